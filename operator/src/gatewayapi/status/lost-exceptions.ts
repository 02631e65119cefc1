// Warns of entries in a filter's `except` that have no effect: they name a missing route, or are ignored on a rule
// whose rewrite or headers could lead to a path that the filter protects.
import { type HTTPFilter, HTTPFilterReasonTargetNotFound } from "@gatewright/crd-types/config/v1";
import type { TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import { commonPathPrefix } from "../../access/index.ts";
import { filtersOfHost, isSameRule, keyOfOrigin, type PathMatch, type VirtualHost } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { parseRegex } from "../../core/regex/index.ts";
import { objectKey, type Store, storeKeyOf } from "../../core/store/index.ts";
import { exceptedRouteKindsOf } from "../filters/index.ts";
import { formatList } from "../messages.ts";
import type { Problem } from "../problem.ts";
import { indexHostFindings } from "./findings.ts";

export type IgnoredExceptionFinder = (object: HTTPFilter | TrafficExtension) => readonly Problem[];

export function createIgnoredExceptions(graph: Graph, store: Store, hosts: Table<VirtualHost>): IgnoredExceptionFinder {
  const ignoredAt = indexHostFindings(graph, "hostsWithLostExceptions", hosts, ignoredExceptionsOn);
  return (object) => {
    const ignored = ignoredAt(`${object.kind} ${storeKeyOf(object)}`);
    const found = [...new Set(ignored.flatMap((each) => each.map(({ rule }) => rule)))].toSorted();
    if (found.length === 0) return missingRouteProblems(object, store);
    const message = `an exception is ignored for ${formatList(found)}, because a rewrite, or a header such as X-Original-URL that another namespace sets, could lead to a guarded path; remove that header, or move the exempt requests to a route that rewrites only to exempt paths, and list that route in except.routes`;
    return [{ reason: "no-effect", message, isWarning: true }, ...missingRouteProblems(object, store)];
  };
}

const missingRouteProblems = ({ metadata, spec }: HTTPFilter | TrafficExtension, store: Store): readonly Problem[] =>
  (spec.except ?? []).flatMap(({ routes = [] }, entry) =>
    routes.flatMap((route, index): Problem | [] => {
      const [key, kinds] = [
        objectKey(route.namespace ?? metadata.namespace ?? "", route.name),
        exceptedRouteKindsOf(route),
      ];
      if (kinds.some((kind) => store.objects[kind].get(key))) return [];
      return {
        reason: HTTPFilterReasonTargetNotFound,
        field: `spec.except[${entry}].routes[${index}]`,
        subject: { kind: route.kind ?? "HTTPRoute", key, trouble: "missing" },
        message: `${kinds.join(" or ")} ${key} does not exist`,
      };
    }),
  );

const ignoredExceptionsOn = (host: VirtualHost) =>
  filtersOfHost(host).flatMap(({ origin, except = [] }) =>
    except
      .flatMap(({ path, unless = [] }) => unless.filter((rule) => path === undefined || mayOverlap(path, rule.path)))
      .filter(({ rule }) => !host.routes.some((each) => each.unlistedHosts && isSameRule(each.origin, rule)))
      .map(({ rule }) => ({
        about: `${origin?.kind} ${keyOfOrigin(origin)}`,
        rule: `${rule.field ?? "a rule"} of ${rule.kind} ${keyOfOrigin(rule)}`,
      })),
  );

/**
 * Whether a path may match both. The guard assumes that every regex matches the exempt paths, but a rule that matches
 * none of them needs no warning.
 */
function mayOverlap(one: PathMatch, other: PathMatch): boolean {
  if (one.kind !== "regex") return other.kind !== "regex" || mayOverlap(other, one);
  if (other.kind === "exact") {
    const regex = parseRegex(one.value);
    return regex.kind === "invalid" || regex.matches(other.value);
  }
  return (
    commonPathPrefix(one).startsWith(commonPathPrefix(other)) ||
    commonPathPrefix(other).startsWith(commonPathPrefix(one))
  );
}
