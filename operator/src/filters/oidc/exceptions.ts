// The requests that need no session. The login and the verifier must agree on them.
import type { PublicPath } from "@gatewright/crd-types/config/v1";
import type { HeaderMatcherSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { escapeRegex } from "../../core/lib/index.ts";
import type { Init } from "../../core/proto/index.ts";

type HeaderMatcher = Init<typeof HeaderMatcherSchema>;

/**
 * Matches the rest of a path below a public prefix. It excludes `;` and backslashes, and escapes of `;`, a backslash,
 * `/`, `.`, `%` or a control character: with any of them, some backend would read the path as one outside of the
 * prefix.
 */
const plain = String.raw`(?:[^?;%\\]|%(?i:2[0-46-9a-d]|3[^b?;%\\]|5[^c?;%\\]|[46-9a-f][0-9a-f]))*`;

const prefixOf = (value: string): string => value.replace(/\/$/, "");

/**
 * Matches a public path only as it is spelled, since a backend could read another spelling as a path that is not
 * public.
 */
export function publicMatcher({ type, value }: PublicPath): HeaderMatcher {
  const path = type === "Exact" ? escapeRegex(value) : `${escapeRegex(prefixOf(value))}(?:/${plain})?`;
  const matchPattern = { case: "safeRegex", value: { regex: String.raw`${path}(?:\?.*)?` } } as const;
  return { name: ":path", headerMatchSpecifier: { case: "stringMatch", value: { matchPattern } } };
}

export const covers = ({ type, value }: PublicPath, path: string): boolean =>
  type === "Exact" ? path === value : `${path}/`.startsWith(`${prefixOf(value)}/`);

export const bearerMatcher: HeaderMatcher = {
  name: "authorization",
  headerMatchSpecifier: {
    case: "stringMatch",
    value: { matchPattern: { case: "prefix", value: "Bearer " }, ignoreCase: true },
  },
};
