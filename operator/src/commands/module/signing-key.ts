import { readFile } from "node:fs/promises";
import { Sensitive } from "../../core/lib/index.ts";
import { loadSigning } from "../../modules/index.ts";
import { InputError } from "./input-error.ts";

/** Opens the key of `--key` as cosign does, and returns a function that signs an image with it. */
export async function signerFor(source: string, env: NodeJS.ProcessEnv) {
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
