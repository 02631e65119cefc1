// The engine reads CRDs, Envoy's descriptors and Lua scripts from files. A bundler takes only code along, so the package
// has them as the module `embedded.js`, and this file replaces `import.meta` and `node:fs` for their readers.
import { pathToFileURL } from "node:url";
import { brotliDecompressSync } from "node:zlib";

declare const require: (name: string) => Readonly<Record<string, string>>;

/** Replaces `import.meta.resolve`. The file need not exist. */
export const resolveFile = (name: string): string => pathToFileURL(name.replace("@gatewright/crd-types", "")).href;

/** Replaces `import.meta.dirname`, by which filters find their scripts. */
export const kitFolder = "/filters/kit";

const contentOf = (file: string): string | undefined =>
  require("./embedded.js")[file.split(/[\\/]/).slice(1).join("/")];

export const existsSync = (file: string): boolean => contentOf(file) !== undefined;

export function readFileSync(file: string, encoding?: "utf8"): Buffer | string {
  const content = contentOf(file);
  if (content === undefined) throw new Error(`the package lacks ${file}`);
  const bytes = brotliDecompressSync(Buffer.from(content, "base64"));
  return encoding === undefined ? bytes : bytes.toString(encoding);
}
