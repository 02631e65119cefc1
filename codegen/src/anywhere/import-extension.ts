import { existsSync, readFileSync } from "node:fs";
import path from "node:path";

export const importExtensions = ["js", "ts", "none"] as const;

/** How the generated files import each other: `js` in code that is compiled, `ts` in code that Node runs directly. */
export type ImportExtension = (typeof importExtensions)[number];

type PackageJson = { readonly type?: unknown; readonly dependencies?: object; readonly devDependencies?: object };

/** In CommonJS, these tools run TypeScript without a build, and do not find `a.ts` by the name `a.js`. */
const typeScriptRunners = ["ts-node", "jest", "ts-jest"];

/** The extension that works in the project that has this folder. */
export function defaultExtension(folder: string): ImportExtension {
  const { type, dependencies, devDependencies } = nearestPackageJson(path.resolve(folder));
  const installed = { ...dependencies, ...devDependencies };
  return type !== "module" && typeScriptRunners.some((name) => name in installed) ? "none" : "js";
}

function nearestPackageJson(folder: string): PackageJson {
  const file = path.join(folder, "package.json");
  if (!existsSync(file)) return path.dirname(folder) === folder ? {} : nearestPackageJson(path.dirname(folder));
  try {
    return JSON.parse(readFileSync(file, "utf8")) ?? {};
  } catch {
    // The project's own tools report a broken package.json.
    return {};
  }
}
