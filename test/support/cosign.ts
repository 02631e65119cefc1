// The real cosign, with a home of its own. It reaches only the registry and the servers that a test names.
import { execFile } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import type { Registry } from "./registry.ts";
import { needReleaseTools } from "./release-tools.ts";

export type KeyPair = { readonly file: string; readonly publicFile: string; readonly publicKey: string };

/** `tag`: a tag that ends in `.sig`, as cosign 2 writes. `bundle`: a Sigstore bundle that refers to the image. */
export type Layout = "tag" | "bundle";
export const layouts: readonly Layout[] = ["tag", "bundle"];

export type Cosign = {
  /** Returns what it prints. Rejects if it fails. */
  readonly run: (...args: readonly string[]) => Promise<string>;
  /** Has the registry's login and the password of the keys. */
  readonly env: NodeJS.ProcessEnv;
  readonly caFile: string;
  /** Generates a key, or imports a private one in PEM. */
  readonly makeKey: (name: string, pem?: string) => Promise<KeyPair>;
  /** Options that sign with a key and without a log. */
  readonly withKey: (key: KeyPair, layout?: Layout) => readonly string[];
  readonly verify: (image: string, key: KeyPair) => Promise<string>;
};

export async function findCosign(folder: string, registry: Registry): Promise<Cosign> {
  const PATH = await needReleaseTools();
  const at = (name: string) => join(folder, name);
  await writeFile(at("config.json"), registry.dockerConfig);
  await writeFile(at("ca.crt"), registry.authority);
  await writeFile(at("empty-root.json"), '{"mediaType":"application/vnd.dev.sigstore.trustedroot+json;version=0.1"}');
  const env = {
    PATH,
    HOME: folder,
    DOCKER_CONFIG: folder,
    SSL_CERT_FILE: at("ca.crt"),
    COSIGN_PASSWORD: "a pass phrase",
    // Otherwise it would ask Sigstore for its trust root.
    TUF_MIRROR: pathToFileURL(at("no-mirror")).href,
  };
  const run: Cosign["run"] = async (...args) => (await promisify(execFile)("cosign", args, { env })).stdout;
  return {
    run,
    env,
    caFile: at("ca.crt"),
    makeKey: async (name, pem) => {
      if (pem !== undefined) await writeFile(at(`${name}.pem`), pem);
      const command = pem === undefined ? ["generate-key-pair"] : ["import-key-pair", `--key=${at(`${name}.pem`)}`];
      await run(...command, `--output-key-prefix=${at(name)}`);
      const publicFile = at(`${name}.pub`);
      return { file: at(`${name}.key`), publicFile, publicKey: await readFile(publicFile, "utf8") };
    },
    withKey: ({ file }, layout = "bundle") => [
      "--yes",
      `--key=${file}`,
      "--use-signing-config=false",
      "--tlog-upload=false",
      `--new-bundle-format=${layout === "bundle"}`,
    ],
    verify: (image, { publicFile }) =>
      run("verify", `--key=${publicFile}`, "--insecure-ignore-tlog", `--trusted-root=${at("empty-root.json")}`, image),
  };
}
