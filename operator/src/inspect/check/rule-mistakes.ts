import { namespaceOf, parseIpRange } from "../../core/lib/index.ts";
import { answeringFilters } from "../../filters/index.ts";
import { covers, parseRouteKey, type RankedRoute } from "../../gatewayapi/index.ts";
import type { ConditionOptions } from "./conditions.ts";
import type { Told } from "./reporter.ts";
import type { Translated } from "./translate.ts";

type Mistake = Pick<Told, "field" | "rule" | "message" | "hint">;

type Rule = {
  readonly backendRefs?: readonly { readonly weight?: number }[];
  readonly filters?: readonly { readonly extensionRef?: { readonly name: string } }[];
};

/** Reports rules and exceptions that are valid, but cannot do what their authors intended. */
export function tellRuleMistakes(translated: Translated, { assumed, isComplete, reporter }: ConditionOptions): void {
  const { attachments, rules, store } = translated;
  for (const routeKey of attachments.keys()) {
    const { kind, key } = parseRouteKey(routeKey);
    const view = rules.get(routeKey);
    if ((kind !== "HTTPRoute" && kind !== "GRPCRoute") || view === undefined) continue;
    // What keeps a route from being served is reported first.
    const parents = attachments.get(routeKey)?.parents.filter(({ parent }) => !isComplete || !assumed.has(parent));
    if (!parents?.some(({ accepted }) => accepted.status === "True")) continue;
    const stated: readonly Rule[] = store.objects[kind].get(key)?.spec.rules ?? [];
    const namespace = namespaceOf(key);
    const mayAnswer = ({ filters = [] }: Rule) =>
      filters.some(
        ({ extensionRef }) => extensionRef && filterMayAnswer(translated, assumed, `${namespace}/${extensionRef.name}`),
      );
    const routes = view.rules.flatMap((rule) => rule.routes);
    const unanswered = routes.filter(({ route: { action }, rank }) => {
      const rule = stated[rank.rule];
      const hasProblem = view.problems?.some(({ field }) => field?.startsWith(`spec.rules[${rank.rule}]`));
      if (rule === undefined || hasProblem) return false;
      const hasBackend = rule.backendRefs?.some(({ weight = 1 }) => weight > 0);
      return action.kind === "respond" && action.answer === undefined && !hasBackend && !mayAnswer(rule);
    });
    const mistakes = [
      ...(stated.length === 0 ? [noRule] : []),
      // The code of a TrafficExtension may answer any request.
      ...(store.objects.TrafficExtension.size() > 0 ? [] : unanswered.map((each) => noBackend(each, stated))),
      ...(kind === "HTTPRoute" ? routes.flatMap(misreadPath) : []),
    ];
    for (const mistake of mistakes) reporter.tell({ kind, key, severity: "warning", ...mistake });
  }
  for (const key of store.objects.HTTPFilter.keys())
    for (const mistake of exceptionMistakes(translated, key))
      reporter.tell({ kind: "HTTPFilter", key, severity: "warning", ...mistake });
}

/** Finds the exceptions of an HTTPFilter that match every request, or miss the requests that they were meant for. */
function exceptionMistakes(translated: Translated, key: string): readonly Mistake[] {
  const except = translated.store.objects.HTTPFilter.get(key)?.spec.except ?? [];
  return except.flatMap(({ path, hostnames, methods, clientCIDRs, routes }, index): readonly Mistake[] => {
    const field = `spec.except[${index}]`;
    const { type = "PathPrefix", value = "" } = path ?? {};
    const isRegex = type === "RegularExpression";
    const takesAllPaths = isRegex ? /^\^?\/?\.\*\$?$/.test(value) : type === "PathPrefix" && value === "/";
    const family = clientCIDRs && wholeFamilyIn(clientCIDRs);
    if (family && (path === undefined || takesAllPaths) && (hostnames ?? methods ?? routes) === undefined) {
      const message = `it matches every ${family} address, so all these clients skip the filter`;
      return [
        {
          field: `${field}.clientCIDRs`,
          rule: "no-effect",
          message,
          hint: "list only the ranges of the clients that may skip it",
        },
      ];
    }
    if (takesAllPaths && (hostnames ?? methods ?? clientCIDRs ?? routes) === undefined) {
      const message = "it matches every path, so requests skip the filter";
      return [{ field: `${field}.path`, rule: "no-effect", message, hint: "the type Exact matches / alone" }];
    }
    const served = hostnames && hostsOfTargets(translated, key);
    return (hostnames ?? []).flatMap((hostname, at): readonly Mistake[] => {
      if (served === undefined || served.some((host) => covers(host, hostname) || covers(hostname, host))) return [];
      const message = `the routes that the filter targets serve ${served.join(", ")}, and not ${hostname}`;
      return [{ field: `${field}.hostnames[${at}]`, rule: "no-effect", message }];
    });
  });
}

/** The IP family whose whole address space these ranges cover together. */
function wholeFamilyIn(cidrs: readonly string[]): string | undefined {
  const ranges = cidrs.map(parseIpRange).toSorted((left, right) => Number(left.first - right.first));
  const isWhole = (bits: 32 | 128) =>
    ranges
      .filter((range) => range.bits === bits)
      .reduce((next, { first, last }) => (first <= next && last >= next ? last + 1n : next), 0n) ===
    1n << BigInt(bits);
  return isWhole(32) ? "IPv4" : isWhole(128) ? "IPv6" : undefined;
}

/** The hostnames of a filter's targets. They are known only if all targets are routes with explicit hostnames. */
function hostsOfTargets({ store }: Translated, key: string): readonly string[] | undefined {
  const { targetRefs = [], targetSelectors = [] } = store.objects.HTTPFilter.get(key)?.spec ?? {};
  const namespace = namespaceOf(key);
  const hosts = targetRefs.map(({ kind, name }) =>
    kind === "HTTPRoute" || kind === "GRPCRoute"
      ? (store.objects[kind].get(`${namespace}/${name}`)?.spec.hostnames ?? [])
      : [],
  );
  const isKnown = hosts.length > 0 && targetSelectors.length === 0 && hosts.every((each) => each.length > 0);
  return isKnown ? [...new Set(hosts.flat())] : undefined;
}

/** Reports exceptions whose paths are written in the syntax of another type of match. */
export function tellMisreadExceptions({ store }: Translated, { reporter }: ConditionOptions): void {
  const kind = "HTTPFilter";
  for (const key of store.objects[kind].keys()) {
    const { except = [], oidc } = store.objects[kind].get(key)?.spec ?? {};
    const paths = [
      ...except.map(({ path }, index) => [`spec.except[${index}].path.value`, path] as const),
      ...(oidc?.publicPaths ?? []).map((path, index) => [`spec.oidc.publicPaths[${index}].value`, path] as const),
    ];
    for (const [field, path] of paths) {
      const found = path && (path.type === "RegularExpression" ? globInRegex : patternInPath)(path.value);
      if (found) reporter.tell({ kind, key, severity: "warning", field, rule: "literal-path", ...found });
    }
  }
}

/** Whether an HTTPFilter may answer all requests itself, so that its rule needs no backend. */
function filterMayAnswer({ store }: Translated, assumed: ReadonlySet<string>, key: string): boolean {
  const spec = store.objects.HTTPFilter.get(key)?.spec;
  if (spec === undefined || assumed.has(`HTTPFilter ${key}`)) return true;
  // A policy without conditions matches every request.
  if (spec.rbac?.action === "DENY" && spec.rbac.policies.some((each) => !each.principals && !each.permissions))
    return true;
  if (answeringFilters.some(({ name }) => name in spec)) return true;
  return (spec.lua ?? spec.externalProcessor ?? spec.oidc ?? spec.filter) !== undefined;
}

const noRule: Mistake = {
  field: "spec.rules",
  rule: "no-backend",
  message: "the route has no rule, so it sends no request to a backend",
};

function noBackend({ route: { action, match }, rank }: RankedRoute, rules: readonly Rule[]): Mistake {
  const { backendRefs = [], filters = [] } = rules[rank.rule] ?? {};
  // The API server gives an HTTPRoute without rules one for all paths.
  const mayBeDefault = rules.length === 1 && filters.length === 0 && match.path.value === "/";
  const cause =
    backendRefs.length > 0
      ? "all backends of the rule have the weight 0"
      : mayBeDefault
        ? "the route has no rule with a backend"
        : "the rule has no backend, and no filter that answers";
  const message = `${cause}, so its requests get ${action.kind === "respond" ? action.status : 500}`;
  return { field: `spec.rules[${rank.rule}]`, rule: "no-backend", message };
}

/** Finds a path that is written in the syntax of another type of match, or of another router. */
function misreadPath({ route: { match }, rank }: RankedRoute): readonly Mistake[] {
  const { kind, value } = match.path;
  const found = kind === "regex" ? globInRegex(value) : patternInPath(value);
  return found
    ? [{ field: `spec.rules[${rank.rule}].matches[${rank.match}].path.value`, rule: "literal-path", ...found }]
    : [];
}

type Misreading = Pick<Mistake, "message" | "hint">;

function patternInPath(value: string): Misreading | undefined {
  const [pattern] = /\*|\.\+|(?<=\/):[A-Za-z_]\w*/.exec(value) ?? [];
  if (pattern === undefined) return undefined;
  const [, prefix] = /^([^*:(]*?)\/?\(?(?:\.?\*+|\.\+)\)?$/.exec(value) ?? [];
  const regex = value.replaceAll(/(?<=\/):[A-Za-z_]\w*/g, "[^/]+").replaceAll(/(?<!\.)\*+/g, ".*");
  return {
    message: `${pattern} is not a wildcard here: this type of match compares these characters literally`,
    hint:
      prefix === undefined
        ? `the regular expression ${regex} matches any text there`
        : `the prefix ${prefix || "/"} matches all paths below it`,
  };
}

function globInRegex(value: string): Misreading | undefined {
  if (/^\^?[a-z]{2}[^|]*$/i.test(value))
    return { message: "it matches no path: the regex must match the whole path, which starts with /" };
  if (!/^[\w/-]*\/\*$/.test(value)) return undefined;
  return {
    message: "/* matches only slashes in a regular expression",
    hint: `the prefix ${value.slice(0, -2) || "/"} matches all paths below it`,
  };
}
