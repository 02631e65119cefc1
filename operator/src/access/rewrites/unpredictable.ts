// If a `pathRewrite` does more than replace a prefix, no route can match the requests that it takes to guarded paths.
// So the rule checks each result: the policies of the guarded rule judge it, and any other guard is replaced by 403.
import { create, toBinary } from "@bufbuild/protobuf";
import {
  type Permission,
  PermissionSchema,
  RBAC_Action,
} from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { RBACPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import {
  type FilterList,
  pathChangeOf,
  type PathMatch,
  type PathsToAuthorize,
  type RequestFilter,
  type RouteMatch,
} from "../../core/ir/index.ts";
import { escapeRegex } from "../../core/regex/index.ts";
import {
  metadataReadBy,
  overridingHeaders,
  regexHeaderMatcher,
  regexStringMatcher,
  wholePathPattern,
} from "../../filters/index.ts";
import { methodOverridePattern } from "../override-headers.ts";
import { admitsAnonymousClients, bypassedAccessGuards, type Guard, isRbacGuard } from "../rules/guards.ts";
import { allPaths, literalPrefixOf, matchesAllRequests } from "../rules/paths.ts";
import { exemptionsOf, type HostRule, type HostRules } from "../rules/rules.ts";
import type { RewriteBypass } from "./bypasses.ts";
import { hasOtherAuthentication } from "./own-authentication.ts";
import { isExactRewrite } from "./paths.ts";
import { backendPathsOf, rewriteOverlapOf } from "./reach.ts";

/** The filters that judge the results of a rewrite in place of the guards of another rule. */
export type ResultCheck = {
  readonly filters: FilterList;
  readonly paths: PathsToAuthorize;
  readonly refuses: boolean;
  /** Whether these guards are in the namespace of the rewriting route, which may then do without them. */
  readonly ownsGuards: boolean;
};

/** Undefined if routes handle the bypass, or if we cannot tell which paths are guarded. */
export function resultCheckOf(rewriting: HostRule, bypass: RewriteBypass, rules: HostRules): ResultCheck | undefined {
  const { guarded, remedy, enforced } = bypass;
  const [{ match }, target, change] = [guarded.route, backendPathsOf(guarded.route), pathChangeOf(guarded.route)];
  if (remedy || target === undefined || (change && !isExactRewrite(match.path, change))) return undefined;
  if (rewriteOverlapOf(rewriting.route, guarded.route).kind !== "unknown") return undefined;
  if (hasOtherAuthentication(rewriting, guarded)) return undefined;
  const lost = bypassedAccessGuards(rewriting.guards, guarded.guards).filter(
    ({ id }) => !enforced.some((each) => each.id === id),
  );
  const exempt = (change ? [] : exemptionsOf(rewriting, guarded, rules))
    .filter(({ of: rule }) => rule === undefined || pathChangeOf(rule) === undefined)
    .map((each) => each.match)
    .filter(({ queryParams, marks }) => queryParams.length === 0 && marks === undefined);
  const paths = {
    path: { ...target, value: literalPrefixOf(target) },
    ...(match.method && { method: match.method }),
    except: exempt.flatMap((each) =>
      each.path.kind !== "regex" && matchesAllRequests(each, each.path) ? each.path : [],
    ),
  };
  const isOpen = (guard: Guard) => admitsAnonymousClients(guard, guarded.route);
  const policyOf = (guard: Guard): FilterList => {
    if (guard.filter === undefined || !isRbacGuard(guard) || metadataReadBy(guard.filter).length > 0) return [];
    const { isTargeting: _targeting, exceptOnHost: _onHost, except, ...filter } = guard.filter;
    return except ? [] : [filter];
  };
  // A policy would also judge the paths that only begin like those of a regex.
  const isReplaced = (guard: Guard) => isOpen(guard) || (target.kind !== "regex" && policyOf(guard).length > 0);
  const refuses = !lost.every(isReplaced);
  const filters = refuses ? [refusalOf({ ...match, path: target }, exempt)] : lost.flatMap(policyOf);
  const ownsGuards = lost.every(
    ({ filter }) => (filter?.origin ?? guarded.route.origin).namespace === rewriting.route.origin.namespace,
  );
  return filters.length > 0 ? { filters, paths, refuses, ownsGuards } : undefined;
}

const permission = (rule: Permission["rule"]) => create(PermissionSchema, { rule });
const allOf = (rules: readonly Permission[]) =>
  create(PermissionSchema, { rule: { case: "andRules", value: { rules: [...rules] } } });
const anyOf = (rules: readonly Permission[]) =>
  create(PermissionSchema, { rule: { case: "orRules", value: { rules: [...rules] } } });
const noneOf = (value: Permission) => permission({ case: "notRule", value });

const hasHeader = (name: string, pattern: string) =>
  create(PermissionSchema, { rule: { case: "header", value: regexHeaderMatcher(name, pattern) } });

const hasOverride = (pattern: string) => overridingHeaders.method.map((name) => hasHeader(name, pattern));

function hasPath(path: PathMatch): Permission {
  const pattern = path.kind === "prefix" && path.value === allPaths.value ? "/.*" : wholePathPattern(path);
  return create(PermissionSchema, {
    rule: { case: "urlPath", value: { rule: { case: "path", value: regexStringMatcher(pattern) } } },
  });
}

const testsOf = ({ path, headers }: RouteMatch): readonly Permission[] => [
  hasPath(path),
  ...headers.map(({ name, kind, value }) => hasHeader(name, kind === "exact" ? escapeRegex(value) : value)),
];

/** A policy that denies the requests of a match, whatever their query is. Like any, it covers the variants of paths. */
function refusalOf(guarded: RouteMatch, exempt: readonly RouteMatch[]): RequestFilter {
  const { method } = guarded;
  const denied = allOf([
    ...testsOf(guarded),
    ...(method ? [anyOf([hasHeader(":method", method), ...hasOverride(methodOverridePattern(method))])] : []),
    ...exempt.map((each) =>
      noneOf(
        allOf([
          ...testsOf(each),
          ...(each.method ? [hasHeader(":method", each.method), noneOf(anyOf(hasOverride(".+")))] : []),
        ]),
      ),
    ),
  ]);
  const policy = { permissions: [denied], principals: [{ identifier: { case: "any", value: true } } as const] };
  const message = create(RBACPerRouteSchema, {
    rbac: { rules: { action: RBAC_Action.DENY, policies: { "guarded-rewrite": policy } } },
  });
  return {
    filter: "envoy.filters.http.rbac",
    config: {
      typeUrl: `type.googleapis.com/${RBACPerRouteSchema.typeName}`,
      value: toBinary(RBACPerRouteSchema, message),
    },
  };
}
