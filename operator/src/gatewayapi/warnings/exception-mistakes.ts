// Exceptions of an HTTPFilter that match every request, or miss the requests that they were meant for.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { parseIpRange } from "@gatewright/crd-types/internal";
import { objectKey, type Store } from "../../core/store/index.ts";
import { coversHostname } from "../attach/index.ts";
import type { Problem } from "../problem.ts";
import { pathSyntaxWarnings } from "./misread-paths.ts";

export const exceptionMistakes = (filter: HTTPFilter, store: Store): readonly Problem[] => [
  ...ineffectiveEntries(filter, store),
  ...pathSyntaxMistakes(filter),
];

const noEffect = { reason: "no-effect", isWarning: true } as const;

function ineffectiveEntries(filter: HTTPFilter, store: Store): readonly Problem[] {
  const { except = [] } = filter.spec;
  return except.flatMap(({ path, hostnames, methods, clientCIDRs, routes }, index): readonly Problem[] => {
    const field = `spec.except[${index}]`;
    const { type = "PathPrefix", value = "" } = path ?? {};
    const isRegex = type === "RegularExpression";
    const takesAllPaths = isRegex ? /^\^?\/?\.\*\$?$/.test(value) : type === "PathPrefix" && value === "/";
    const family = clientCIDRs && fullyCoveredIpFamily(clientCIDRs);
    if (family && (path === undefined || takesAllPaths) && (hostnames ?? methods ?? routes) === undefined) {
      const message = `it matches every ${family} address, so all these clients skip the filter`;
      return [
        {
          field: `${field}.clientCIDRs`,
          ...noEffect,
          message,
          hint: "list only the ranges of the clients that may skip it",
        },
      ];
    }
    if (takesAllPaths && (hostnames ?? methods ?? clientCIDRs ?? routes) === undefined) {
      const message = "it matches every path, so requests skip the filter";
      return [{ field: `${field}.path`, ...noEffect, message, hint: "the type Exact matches / alone" }];
    }
    const served = hostnames && hostsOfTargets(filter, store);
    return (hostnames ?? []).flatMap((hostname, at): readonly Problem[] => {
      if (
        served === undefined ||
        served.some((host) => coversHostname(host, hostname) || coversHostname(hostname, host))
      )
        return [];
      const message = `the routes that the filter targets serve ${served.join(", ")}, and not ${hostname}`;
      return [{ field: `${field}.hostnames[${at}]`, ...noEffect, message }];
    });
  });
}

/** The IP family whose whole address space these ranges cover together. */
function fullyCoveredIpFamily(cidrs: readonly string[]): string | undefined {
  const ranges = cidrs.map(parseIpRange).toSorted((left, right) => Number(left.first - right.first));
  const isWhole = (bits: 32 | 128) =>
    ranges
      .filter((range) => range.bits === bits)
      .reduce((next, { first, last }) => (first <= next && last >= next ? last + 1n : next), 0n) ===
    1n << BigInt(bits);
  return isWhole(32) ? "IPv4" : isWhole(128) ? "IPv6" : undefined;
}

/** The hostnames of a filter's targets. They are known only if all targets are routes with explicit hostnames. */
function hostsOfTargets(
  { metadata: { namespace = "" }, spec }: HTTPFilter,
  store: Store,
): readonly string[] | undefined {
  const { targetRefs = [], targetSelectors = [] } = spec;
  const hosts = targetRefs.map(({ kind, name }) =>
    kind === "HTTPRoute" || kind === "GRPCRoute"
      ? (store.objects[kind].get(objectKey(namespace, name))?.spec.hostnames ?? [])
      : [],
  );
  const isKnown = hosts.length > 0 && targetSelectors.length === 0 && hosts.every((each) => each.length > 0);
  return isKnown ? [...new Set(hosts.flat())] : undefined;
}

function pathSyntaxMistakes({ spec: { except = [], oidc } }: HTTPFilter): readonly Problem[] {
  const paths = [
    ...except.map(({ path }, index) => [`spec.except[${index}].path.value`, path] as const),
    ...(oidc?.publicPaths ?? []).map((path, index) => [`spec.oidc.publicPaths[${index}].value`, path] as const),
  ];
  return paths.flatMap(([field, path]) =>
    path ? pathSyntaxWarnings(path.value, path.type === "RegularExpression", field) : [],
  );
}
