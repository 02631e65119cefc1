import type { HTTPPathModifier, HTTPRouteMatch } from "@gatewright/crd-types/gateway/v1";
import type { PathChange } from "../../../core/ir/index.ts";
import { isAbsolutePath } from "../../../core/envoy-facts/index.ts";
import type { RuleReport } from "../report.ts";

/** The new path of a rewrite or redirect. Undefined if it is invalid; `report` gets the reason. */
export function translatePathChange(
  modifier: HTTPPathModifier,
  matches: readonly HTTPRouteMatch[],
  field: string,
  report: RuleReport,
): PathChange | undefined {
  const { type, replaceFullPath, replacePrefixMatch } = modifier;
  switch (type) {
    case "ReplaceFullPath": {
      if (replaceFullPath === undefined || replacePrefixMatch !== undefined)
        return report.refuse(field, "ReplaceFullPath needs replaceFullPath and no other field");
      const value = parseAbsolutePath(replaceFullPath, `${field}.replaceFullPath`, report);
      return value === undefined ? undefined : { kind: "fullPath", value };
    }
    case "ReplacePrefixMatch": {
      if (replacePrefixMatch === undefined || replaceFullPath !== undefined)
        return report.refuse(field, "ReplacePrefixMatch needs replacePrefixMatch and no other field");
      const isPrefix = matches.length === 1 && (matches[0]?.path?.type ?? "PathPrefix") === "PathPrefix";
      if (!isPrefix)
        return report.refuse(field, "ReplacePrefixMatch needs exactly one match in its rule, of type PathPrefix");
      const value = parseAbsolutePath(replacePrefixMatch, `${field}.replacePrefixMatch`, report);
      return value === undefined ? undefined : { kind: "prefix", value: value.replace(/(?<=.)\/+$/, "") };
    }
    default:
      return report.refuse(`${field}.type`, `${JSON.stringify(type)} is not supported`);
  }
}

/** Percent-encodes spaces and the characters beyond ASCII, which a URL cannot have. */
export const encodedForUrl = (text: string): string =>
  text.toWellFormed().replaceAll(/[ \u0080-\u{10ffff}]/gu, encodeURIComponent);

/** Validates a path, and encodes it. An empty one means the root. */
function parseAbsolutePath(text: string, field: string, report: RuleReport): string | undefined {
  const path = text === "" ? "/" : encodedForUrl(text);
  if (isAbsolutePath(path)) return path;
  return report.refuse(field, `${JSON.stringify(text)} is not an absolute path: ${invalidPathReason(path)}`);
}

function invalidPathReason(path: string): string {
  if (!path.startsWith("/")) return "it must start with /";
  if (/[?#]/.test(path)) return "only a redirect can have a query or a fragment; write ? as %3F, and # as %23";
  return path.length > 1024 ? "it is longer than 1024 characters when it is encoded" : "it has a control character";
}
