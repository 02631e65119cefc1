// Replaces `import.meta.resolve` in the bundle, because CommonJS lacks it.
import { dirname } from "node:path";
import { pathToFileURL } from "node:url";

declare const require: { readonly resolve: (name: string) => string };
const types = "@gatewright/crd-types";

/** Returns the `file:` URL for an import path of a generated file of crd-types. The file need not exist. */
export const resolveFile = (name: string): string => {
  const folder = dirname(require.resolve(`${types}/package.json`));
  return `${pathToFileURL(folder).href}/src/generated${name.slice(types.length)}`;
};

declare const __dirname: string;

/** Replaces `import.meta.dirname`, by which filters find their Lua scripts. The build copies those beside the bundle. */
export const kitFolder = `${__dirname}/filters/kit`;
