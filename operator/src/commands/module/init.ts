// `gatewright module init` creates the project of a new module from a template.
//
// The templates declare Envoy's ABI themselves, and must follow its changes. They do not use Envoy's SDKs, whose
// problems show up late or only in a cluster: the SDKs are fetched from Envoy's repository, the Rust SDK needs libclang
// and links a library that Envoy's image lacks, and the Go SDK needs `GODEBUG=cgocheck=0`. The module's settings are a
// TrafficExtension from the start, so there is no second format to learn and convert.
import { mkdir, readdir, readFile, writeFile } from "node:fs/promises";
import { basename, dirname, join, relative, resolve } from "node:path";
import { InputError } from "./input-error.ts";

/** Stands for the module's name in the templates. */
const placeholder = "my-module";

/** Returns the module's name, which is that of its folder. */
export async function initModule(folder: string, language: string): Promise<string> {
  const name = basename(resolve(folder));
  if (!/^[a-z](?:[-a-z0-9]{0,61}[a-z0-9])?$/.test(name))
    throw new InputError(
      `the module is named after its folder, so "${name}" must be lower-case letters, digits and hyphens`,
    );
  await mkdir(folder, { recursive: true });
  if ((await readdir(folder)).some((entry) => entry !== ".git")) throw new InputError(`${folder} is not empty`);
  for (const part of ["common", language]) {
    const template = join(import.meta.dirname, "templates", part);
    for (const entry of await readdir(template, { recursive: true, withFileTypes: true })) {
      if (!entry.isFile()) continue;
      const source = join(entry.parentPath, entry.name);
      // The templates have `gitignore` without the dot, because npm does not pack files named `.gitignore`.
      const target = join(folder, relative(template, source).replace(/^gitignore$/, ".gitignore"));
      const text = await readFile(source, "utf8");
      await mkdir(dirname(target), { recursive: true });
      await writeFile(target, text.replaceAll(placeholder, name));
    }
  }
  return name;
}
