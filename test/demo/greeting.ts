// The code that the demo runs in Envoy: the native module of the examples, or Lua where that cannot be built.
import { execFile } from "node:child_process";
import { createHash } from "node:crypto";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { promisify } from "node:util";
import type { Shop } from "./app.ts";

export type Builds = {
  /** Why the builds are Lua scripts, if they are. */
  readonly whyLua?: string;
  readonly hello: Shop["greeting"];
  readonly bonjour: Shop["greeting"];
};

const source = path.join(import.meta.dirname, "../../examples/native-module/greeting.c");

/** Makes two builds, which differ in the value of the header x-greeting. */
export async function buildGreetings(folder: string, compiler = process.env["CC"] || "cc"): Promise<Builds> {
  const inLua = (whyLua: string) => ({ whyLua, hello: script("hello"), bonjour: script("bonjour") });
  if (process.platform !== "linux") return inLua("Native modules need Linux");
  try {
    return { hello: await compile(compiler, folder, "hello"), bonjour: await compile(compiler, folder, "bonjour") };
  } catch (error) {
    const { code, stderr } = error as { readonly code?: unknown; readonly stderr?: string };
    return inLua(
      code === "ENOENT"
        ? `There is no C compiler (${compiler} was not found)`
        : `The C compiler ${compiler} failed (${stderr?.trim().split("\n")[0] || String(code)})`,
    );
  }
}

async function compile(compiler: string, folder: string, greeting: string): Promise<Shop["greeting"]> {
  const library = path.join(folder, `lib${greeting}.so`);
  await promisify(execFile)(compiler, [
    "-std=c23",
    "-shared",
    "-fPIC",
    `-DGREETING="${greeting}"`,
    "-o",
    library,
    source,
  ]);
  const sha256 = createHash("sha256")
    .update(await readFile(library))
    .digest("hex");
  return { dynamicModule: { url: pathToFileURL(library).href, sha256, filterName: "greeting" } };
}

const script = (greeting: string): Shop["greeting"] => ({
  lua: { inlineCode: `function envoy_on_response(handle) handle:headers():replace("x-greeting", "${greeting}") end` },
});
