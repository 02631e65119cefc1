// Recognizes the error messages in Envoy's NACKs and logs, which have no codes. This file has all texts that we rely
// on, as of Envoy 1.40; the tests make a real Envoy produce each of them.

const moduleNotCachedText = "module not cached; background fetch in progress. SHA256: ";

/** The error for a filter whose module Envoy does not have yet. Envoy has already started the download. */
export const moduleDownloadPendingError = (sha256: string): string => moduleNotCachedText + sha256;

const downloadInProgressPattern = new RegExp(`${moduleNotCachedText}([0-9a-f]{64})`, "g");
/** The error for a route that names a file which Envoy has not downloaded. */
const moduleFileMissingPattern = /envoy_dynamic_module_([0-9a-f]{64})\.so: cannot open shared object file/g;

/**
 * The hashes of the module files that an error says Envoy has yet to download. `moduleFileMissingPattern` does not
 * count in an error about a filter, where it means that the file is for another CPU architecture.
 */
export const pendingModuleHashes = (error: string, isFilter: boolean): readonly string[] =>
  [...error.matchAll(downloadInProgressPattern), ...(isFilter ? [] : error.matchAll(moduleFileMissingPattern))].map(
    ([, sha256 = ""]) => sha256,
  );

/** Whether the dynamic linker has not found the module at `path`. */
export const isModuleNotFoundError = (error: string, path: string): boolean =>
  error.includes(`${path}: cannot open shared object file`);

/** Whether Envoy has opened a library, and has not found a function that every module must have. */
export const lacksModuleFunction = (error: string): boolean => error.includes("symbol envoy_dynamic_module_on_");

/**
 * Describes the library that a module needs and the dynamic linker has not found, if the error says so. None of the
 * module's code has run by then.
 */
function missingLibrary(error: string): string | undefined {
  const [, library] = /\s([^\s/]+): cannot open shared object file/.exec(error) ?? [];
  const [, outdated, version] = /([^\s/]+): version `([^']+)' not found/.exec(error) ?? [];
  return library ?? (version && `${version} of ${outdated}`);
}

/** Says which library is missing and what to do about it, for a status. */
export function missingLibraryMessage(error: string): string | undefined {
  const library = missingLibrary(error);
  const remedy = "build the module without it, or set spec.proxy.image in the MeshConfig to an image that has it";
  return library && `the module needs ${library}, which Envoy's image lacks: ${remedy}`;
}

/**
 * Whether an error says that another process uses the port. The listener itself is then valid, and may be accepted
 * later.
 */
export const isBindFailure = (error: string): boolean => /cannot bind/i.test(error);

/**
 * The name of the script that has failed to load, if that is the error. Our sandbox starts each such error with that
 * name.
 */
export const failedScriptOf = (error: string): string | undefined => /^script load error: ([\w.-]+):/.exec(error)?.[1];

/** Whether a script has reached one of its limits while it loaded: filters/lua/limits.lua */
export const isScriptOverLimit = (error: string): boolean => error.includes("trafficExtensions.luaLimits");

/** Whether Envoy could not open this file. */
export const isFileOpenError = (error: string, path: string): boolean => error.includes(`'${path}'`);

/** The part of an error about listeners that follows the name of this listener. */
export const errorOfListener = (error: string, name: string): string => error.split(`${name}: `).at(-1)?.trim() ?? "";

/** Limits how much of Envoy's error is shown. Logs and statuses must not contain the resource, which may hold keys. */
const maxLength = 512;

/**
 * Matches the dump of a resource, which Envoy prints before or after its reason. Protobuf starts such a dump with a
 * `goo.gle/…` link.
 */
const resourceDumpPattern = /goo\.gle\/\w+\s[\s\S]*?(\n: |$)/g;

/** The reason in Envoy's error, on one line, truncated, without the resource. */
export function rejectionMessage(text: string): string {
  const reason = text
    .replaceAll(resourceDumpPattern, "")
    .replaceAll(/\s+/g, " ")
    .replace(/[:\s]+$/, "")
    .trim();
  return reason === "" ? "rejected without a reason" : truncate(reason);
}

function truncate(text: string): string {
  if (text.length <= maxLength) return text;
  let end = maxLength - 1;
  // Do not split a surrogate pair.
  if (/[\uD800-\uDBFF]/.test(text.charAt(end - 1))) end--;
  return `${text.slice(0, end)}…`;
}

/** Characters of resource names: a name inside a longer one does not count as mentioned. */
const nameCharacter = /[\w./|*+-]/;

/** Whether an error mentions a name. Envoy names the clusters and listeners that it rejects, and often others. */
export function errorMentionsName(text: string, name: string): boolean {
  if (name === "") return false;
  for (let at = text.indexOf(name); at !== -1; at = text.indexOf(name, at + 1))
    if (!nameCharacter.test(text.charAt(at - 1)) && !nameCharacter.test(text.charAt(at + name.length))) return true;
  return false;
}
