// Describes a request class (a set of requests that are routed alike) as a URL with conditions and exceptions.
import { literalPrefix } from "../../core/regex/index.ts";
import { CannotSay } from "../../core/replay/index.ts";
import {
  all,
  findRequest,
  not,
  operandsOf,
  type PartTest,
  type RequestCondition,
  type RequestSpace,
} from "./condition.ts";
import type { RequestClass, UndecidedClass } from "./derive.ts";
import { anyPathTest } from "./matchers.ts";
import type { HostComparison } from "./listener-hosts.ts";

export type RequestsDescription = {
  /** Scheme, host, port and path. The host may be a wildcard, and the path a regular expression. */
  readonly url: string;
  /** How the URL's path matches. Absent for connections. */
  readonly pathType?: "PathPrefix" | "Exact" | "RegularExpression";
  /** What else the requests have, such as `method POST`. */
  readonly when: readonly string[];
  /** The requests among these that belong to other classes. */
  readonly except: readonly string[];
};

/** The most exceptions that a description lists. */
const maxExceptions = 5;

const defaultPorts: Readonly<Record<string, number>> = { http: 80, https: 443 };

/** Scheme, host and port. The ports of an assumed Gateway are made up, so they are left out. */
export function urlOriginOf(
  { listenerHost: { gateway = "", scheme, port }, selected }: HostComparison,
  host: string,
): string {
  const isAssumed = selected[1].configuration.isAssumed?.({ kind: "Gateway", key: gateway });
  return `${scheme}://${host}${isAssumed || port === defaultPorts[scheme] ? "" : `:${port}`}`;
}

export const isHttpLocation = ({ listenerHost }: HostComparison): boolean => listenerHost.scheme.startsWith("http");

function maybeSatisfiable(condition: RequestCondition, space: RequestSpace | undefined): boolean {
  try {
    return space === undefined || findRequest(condition, space) !== undefined;
  } catch (error) {
    if (error instanceof CannotSay) return true;
    throw error;
  }
}

/**
 * Whether a class has only unusual spellings of its path, such as with `;` parameters, to which a filter's exception
 * does not apply.
 */
export const hasOnlyUnusualPaths = ({ shown, space, outcomes }: RequestClass): boolean =>
  outcomes[1].shares.some(({ filters }) => filters.some(({ cases }) => cases.length > 1)) &&
  !maybeSatisfiable(shown, space);

const isPathTest = (part: RequestCondition): part is PartTest => part.kind === "test" && part.on === "path";

const pathSpecificity = ({ by, value }: PartTest): number =>
  by === "exact" ? Number.MAX_SAFE_INTEGER : by === "regex" ? literalPrefix(value).length + 0.5 : value.length;

const conditionKey = (condition: RequestCondition): string => JSON.stringify(condition);

/** How the paths of an unusual class differ from the one that is shown. */
function describePathSpelling(requests: RequestClass | UndecidedClass, { value }: PartTest): readonly string[] {
  const [sent = ""] = (requests.kind === "class" && requests.isUnusual && requests.sample.get("path")) || [];
  if (sent.includes(";") && !value.includes(";")) return ['path with ";"'];
  return !sent.startsWith(value) && sent.toLowerCase().startsWith(value.toLowerCase()) ? ["path in another case"] : [];
}

export function describeRequests(requests: RequestClass | UndecidedClass): RequestsDescription {
  const { listenerHost } = requests;
  const space = requests.kind === "class" ? requests.space : undefined;
  const parts = [...new Map(operandsOf("all", requests.shown).map((part) => [conditionKey(part), part])).values()];
  const required = parts.filter((part) => part.kind !== "not" && conditionKey(part) !== conditionKey(anyPathTest));
  const [path = anyPathTest] = required
    .filter(isPathTest)
    .toSorted((left, right) => pathSpecificity(right) - pathSpecificity(left));
  const [sampleHost] = (requests.kind === "class" && requests.sample.get("host")) || [];
  const isOneHost = required.some((part) => part.kind === "test" && part.on === "host" && part.by === "exact");
  const origin = urlOriginOf(requests, (isOneHost && sampleHost) || listenerHost.host);
  const hostNotes = [
    ...(listenerHost.serverName === undefined ? [] : [`on a connection for ${listenerHost.serverName}`]),
    ...(listenerHost.gateway === undefined
      ? [`from pods${listenerHost.clientNamespace ? ` of ${listenerHost.clientNamespace}` : ""}`]
      : []),
  ];
  if (!isHttpLocation(requests)) return { url: origin, when: hostNotes, except: [] };
  const extraConditions = required.filter((part) => part !== path && maybeSatisfiable(all([path, not(part)]), space));
  const requiredKeys = new Set(required.map(conditionKey));
  const excluded = parts.flatMap((part) => (part.kind === "not" ? operandsOf("any", part.of) : []));
  return {
    url: origin + (path.value.replace(/^\^/, "").startsWith("/") ? "" : "/") + path.value.replace(/^\^/, ""),
    pathType: path.by === "exact" ? "Exact" : path.by === "regex" ? "RegularExpression" : "PathPrefix",
    when: [
      ...hostNotes,
      ...describePathSpelling(requests, path),
      ...extraConditions
        .filter((part) => !isOneHost || part.kind !== "test" || part.on !== "host")
        .map(describeCondition),
    ],
    except: listExceptions(all(required), excluded, requiredKeys, space),
  };
}

/** Leaves out the exceptions that concern none of the requests, or that a wider one covers. */
function listExceptions(
  required: RequestCondition,
  excluded: readonly RequestCondition[],
  requiredKeys: ReadonlySet<string>,
  space: RequestSpace | undefined,
): readonly string[] {
  const listed: RequestCondition[] = [];
  // Envoy tries the narrow routes first, so the wide ones are at the end.
  const isNotAlreadyRequired = (part: RequestCondition) =>
    !requiredKeys.has(conditionKey(part)) && conditionKey(part) !== conditionKey(anyPathTest);
  // A class of unusual paths has the same match as the rule for the usual ones, which is thus no exception.
  const widestFirst = excluded.filter((each) => operandsOf("all", each).some(isNotAlreadyRequired)).toReversed();
  for (const [index, each] of widestFirst.entries()) {
    if (!maybeSatisfiable(all([required, each, ...listed.map(not)]), space)) continue;
    if (listed.length === maxExceptions) return [...texts(), `up to ${widestFirst.length - index} more`];
    listed.push(each);
  }
  return texts();

  function texts(): readonly string[] {
    return listed
      .map((each) => describeCondition(all(operandsOf("all", each).filter(isNotAlreadyRequired))))
      .toSorted();
  }
}

function describeCondition(condition: RequestCondition): string {
  const nested = (part: RequestCondition) =>
    part.kind === "all" || part.kind === "any" ? `(${describeCondition(part)})` : describeCondition(part);
  switch (condition.kind) {
    case "test":
      return describeTest(condition);
    case "not":
      return `not ${nested(condition.of)}`;
    case "all":
      return condition.of.map(nested).join(" with ");
    case "any":
      return condition.of.map(nested).join(" or ");
  }
}

function describeTest({ on, by, value }: PartTest): string {
  if (by === "range") return `from ${value}`;
  if (by === "present") return on;
  if (on === "path") return { exact: `exactly ${value}`, segments: value, prefix: `${value}…`, regex: `~${value}` }[by];
  if (on === "host" && by === "regex") return `host ${value.replace(".+", "*").replaceAll("\\", "")}`;
  if (by !== "exact") return `${on} ~${value}${by === "prefix" ? ".*" : ""}`;
  return on.includes(" ") ? `${on}=${value}` : `${on} ${value}`;
}
