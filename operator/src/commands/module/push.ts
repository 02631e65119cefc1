// `gatewright module push` packs a dynamic module or wasm plugin as an OCI image, signs it, and pushes it.
import { readFile, rename, rm, writeFile } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { stringify } from "yaml";
import { fieldOf, Sensitive, textOf } from "../../core/lib/index.ts";
import { formatEnvoyVersion, loadAuthoring, loadSigning, parseEnvoyVersion } from "../../modules/index.ts";
import { type ModuleBuild, readModuleBuild } from "./build.ts";
import { type ExtensionOptions, readExtensionManifest } from "./extension.ts";
import { InputError } from "./input-error.ts";

export type PushModuleOptions = ExtensionOptions & {
  readonly envoyVersion?: string;
  readonly caFile?: string;
  readonly insecure: boolean;
  /** The private key that signs the image: a file, or `env://NAME`. */
  readonly key?: string;
  /** The file that gets the TrafficExtension. */
  readonly out?: string;
  readonly env: NodeJS.ProcessEnv;
  /** Gets progress and warnings. */
  readonly report: (line: string) => void;
};

/** Pushes one build, or one for each CPU architecture. Returns the TrafficExtension that runs them, as YAML. */
export async function pushModule(image: string, files: readonly string[], options: PushModuleOptions): Promise<string> {
  const { env, report, caFile, insecure: isInsecure } = options;
  const { packImage, parseImageReference, pushImage, envoyVersionAnnotation } = await loadAuthoring();
  const target = image.replace(/^oci:\/\//, "");
  const stem = parseImageReference(target).repository.split("/").at(-1);
  const sign = options.key === undefined ? undefined : await createImageSigner(options.key, env);
  const builds = await Promise.all(files.map(readModuleBuild));
  const { form, sha256 } = validateAndPickFirst(builds);
  for (const { missing, warnings } of builds) for (const line of [...missing, ...warnings]) report(`warning: ${line}`);
  const buildExtension = await readExtensionManifest(files[0] ?? "", form, options);

  const { metadata } = buildExtension({ url: target, sha256 });
  const declaredVersion = options.envoyVersion ?? textOf(fieldOf(metadata["annotations"], envoyVersionAnnotation));
  const packed = await (form === "wasm"
    ? packImage("plugin.wasm", builds, {})
    : packImage(`lib${stem}.so`, builds, { [envoyVersionAnnotation]: resolveEnvoyVersion(builds, declaredVersion) }));
  const authorities = caFile === undefined ? [] : [await readFile(caFile, "utf8")];
  await pushImage(target, packed, { env, authorities, isInsecure, ...(sign && { sign }) });

  const { digest } = packed.root;
  report(`pushed ${sign ? "and signed " : ""}${target}@${digest}`);
  // The URL has the digest, so the extension keeps its code when the tag moves. For several architectures, `sha256` is
  // the image's digest, since no single file's hash fits all.
  const source = {
    url: `oci://${target}@${digest}`,
    sha256: builds.length > 1 ? digest.replace("sha256:", "") : sha256,
  };
  // kubectl reads YAML 1.1, in which words such as `on` need quotes.
  const yaml = stringify(buildExtension(source), { version: "1.1", lineWidth: 0 });
  if (options.out !== undefined) await replaceFile(options.out, yaml);
  return yaml;
}

/** Replaces a file atomically, through a hidden file, which standalone mode ignores. */
async function replaceFile(file: string, text: string): Promise<void> {
  const hidden = join(dirname(file), `.${basename(file)}.${process.pid}`);
  try {
    await writeFile(hidden, text);
    await rename(hidden, file);
  } finally {
    await rm(hidden, { force: true });
  }
}

function validateAndPickFirst(builds: readonly ModuleBuild[]): ModuleBuild {
  const [first, second] = builds;
  const libraries = builds.filter(({ form }) => form === "dynamicModule");
  const architectures = new Set(libraries.map(({ architecture }) => architecture));
  if (first && (!second || architectures.size === builds.length)) return first;
  throw new InputError("give one wasm plugin, or one library for each CPU architecture");
}

function resolveEnvoyVersion(builds: readonly ModuleBuild[], declaredVersion: string): string {
  const [text, ...others] = new Set(builds.map(({ envoyVersion }) => declaredVersion || envoyVersion));
  if (text === undefined || others.length > 0)
    throw new InputError("the files do not say which Envoy they were built for: add --envoy-version");
  const version = parseEnvoyVersion(text);
  if (version === undefined) throw new InputError(`"${text}" is not an Envoy version, such as 1.40`);
  return formatEnvoyVersion(version);
}

/** Opens the key of `--key` as cosign does, and returns a function that signs an image with it. */
async function createImageSigner(source: string, env: NodeJS.ProcessEnv) {
  const { parsePrivateKey, signImage } = await loadSigning();
  const key = parsePrivateKey(await readKey(source, env), new Sensitive(env["COSIGN_PASSWORD"] ?? ""));
  if (typeof key === "string") throw new InputError(`--key: ${source} ${key}`);
  return (repository: Parameters<typeof signImage>[0], digest: string) => signImage(repository, digest, key);
}

async function readKey(source: string, env: NodeJS.ProcessEnv): Promise<string> {
  // Catch a key that is given in place of its file name, because the error for the missing file would print it.
  if (source.includes("PRIVATE KEY")) throw new InputError("--key takes a file or env://NAME, not the key itself");
  const [, scheme, name = ""] = /^(\w+):\/\/(.*)$/.exec(source) ?? [];
  if (scheme === undefined) return readFile(source, "utf8");
  if (scheme !== "env")
    throw new InputError(`--key takes a file or env://NAME; for ${scheme}://, push without it and run cosign sign`);
  const text = env[name];
  if (!text) throw new InputError(`--key: the variable ${name} is not set`);
  return text;
}
