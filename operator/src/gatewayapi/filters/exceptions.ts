// Validates and translates `except`, which lists the requests that skip an HTTPFilter or a TrafficExtension.
import type { ExceptedPath, ExceptedRoute, HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import {
  exceptedRouteKey,
  type FilterException,
  maxRegexProgramSize,
  originAt,
  parseRanges,
  type PathMatch,
} from "../../core/ir/index.ts";
import { expressionsProblem, regexProblem } from "../../core/regex/index.ts";
import { isAbsolutePath } from "../../core/envoy-facts/index.ts";
import { normalPath, normalPathRegex } from "../normal-path.ts";
import { objectKey } from "../../core/kubernetes-facts/index.ts";
import { type FormProblem, isUnambiguousPath, patternIgnoringParameters } from "../../filters/index.ts";

type DeclaredException = NonNullable<HTTPFilterSpec["except"]>[number] & { field: string; isPublicPath: boolean };

/** The exceptions, with those of `oidc.publicPaths`, or the first mistake in them. */
export function translateExceptions(
  spec: Pick<HTTPFilterSpec, "except" | "oidc">,
  namespace = "",
): readonly FilterException[] | FormProblem {
  const [except, publicPaths] = [spec.except ?? [], spec.oidc?.publicPaths ?? []];
  const declared: readonly DeclaredException[] = [
    ...except.map((entry, index) => ({ ...entry, field: `spec.except[${index}].path.value`, isPublicPath: false })),
    ...publicPaths.map((path, index) => ({ path, field: `spec.oidc.publicPaths[${index}].value`, isPublicPath: true })),
  ];
  const tooLarge = expressionsProblem(
    declared.flatMap(({ path }) => (path?.type === "RegularExpression" ? path.value : [])),
  );
  if (tooLarge) return { field: except.length > 0 ? "spec.except" : "spec.oidc.publicPaths", message: tooLarge };
  const exceptions: FilterException[] = [];
  for (const { hostnames, methods, clientCIDRs, routes, path: declaredPath, field, isPublicPath } of declared) {
    const path = declaredPath && translatePath(declaredPath);
    if (typeof path === "string") return { field, message: path };
    exceptions.push({
      ...(hostnames && { hostnames: hostnames.map((name) => name.toLowerCase()) }),
      ...(path && { path }),
      ...(isPublicPath && { isPublicPath }),
      ...(methods && { methods }),
      ...(clientCIDRs && { clients: parseRanges(clientCIDRs) }),
      ...(routes && {
        routes: routes.flatMap((route) =>
          exceptedRouteKindsOf(route).map((kind) =>
            exceptedRouteKey(originAt(kind, objectKey(route.namespace ?? namespace, route.name))),
          ),
        ),
      }),
    });
  }
  return exceptions;
}

export const exceptedRouteKindsOf = ({ kind }: ExceptedRoute) =>
  (["HTTPRoute", "GRPCRoute"] as const).filter((each) => (kind ?? each) === each);

/** The match, or what is wrong with it. */
function translatePath({ type = "PathPrefix", value }: ExceptedPath): PathMatch | string {
  if (type === "RegularExpression") {
    const problem = regexProblem(value, maxRegexProgramSize);
    if (problem !== undefined) return problem;
    const pattern = normalPathRegex(value);
    return patternIgnoringParameters(pattern) === undefined
      ? "the regular expression is too large"
      : { kind: "regex", value: pattern };
  }
  const path = normalPath(value);
  if (!isAbsolutePath(path)) return `${JSON.stringify(value)} is not an absolute path without query and fragment`;
  if (!isUnambiguousPath(path))
    return `${JSON.stringify(value)} would match no request: backends differ in how they interpret //, dot segments, ; and escapes such as %2F`;
  return type === "Exact" ? { kind: "exact", value: path } : { kind: "prefix", value: path.replace(/(?<=.)\/$/, "") };
}
