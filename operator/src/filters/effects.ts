// Whether a filter keeps strangers out. `exposure`, `diff` and `requireGuards` all go by this:
// docs/reference/commands/exposure.md#open-or-guarded
import { type DescMessage, fromBinary, type MessageShape } from "@bufbuild/protobuf";
import type { RBAC } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { ExtAuthzSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_authz/v3/ext_authz_pb";
import {
  type JwtAuthentication,
  JwtAuthenticationSchema,
  type JwtRequirement,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/jwt_authn/v3/config_pb";
import {
  RBACPerRouteSchema,
  RBACSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import type {
  AddressList,
  AddressRange,
  ClientSettings,
  ClientValidation,
  RequestFilter,
  RouteMatch,
} from "../core/ir/index.ts";
import { CannotSay } from "../core/replay/index.ts";
import { all, always, type Condition, type Described, never, not, operandsOf } from "./access/condition.ts";
import { holdsFor } from "./access/coverage.ts";
import { conditionOfMatch, preflight } from "./access/matchers.ts";
import { type Circumstances, type Client, decidesByAddress, isWide, passing } from "./access/rbac.ts";
import { isOf, restrictsAccess, vouchesForHeaders } from "./kit/index.ts";
import { respond } from "./list.ts";
import { buildFilter, isEnvoyFilter, shortNameOf, traitsOf } from "./lookup.ts";

/**
 * - `guards`: a stranger does not get through.
 * - `restricts`: it refuses some requests, but a stranger gets through, as with a rate limit or a deny list.
 * - `unknown`: it may be either, as a script may.
 * - `changes`: it is no guard.
 * - `skipped`: it lets the request pass, whoever sends it.
 * - `refuses`: it answers the request with an error, whoever sends it.
 */
export type Effect = "guards" | "restricts" | "unknown" | "changes" | "skipped" | "refuses";

export type Case = Described & { readonly effect: Effect };

export type Effects = {
  /** The first case that holds for a request applies. The last one always holds. */
  readonly cases: readonly Case[];
  /** The status of the effect `refuses`. */
  readonly status?: number;
  /** For a policy: the requests that it admits. Unless that is exact, it may refuse some of them too. */
  readonly admits?: { readonly when: Condition; readonly isExact: boolean };
};

export const only = (effect: Effect): readonly Case[] => [{ when: always, shown: always, effect }];

/** The configuration that Envoy gets for this filter, if it has this type. */
function builtOf<Desc extends DescMessage>(filter: RequestFilter, schema: Desc): MessageShape<Desc> | undefined {
  const found = buildFilter(filter).filters.find(({ typedConfig }) => typedConfig?.typeUrl?.endsWith(schema.typeName));
  return found && fromBinary(schema, found.typedConfig?.value ?? new Uint8Array());
}

/** The logins that have no setting by which a request without credentials passes. */
const strictLogins = new Set(["apiKeyAuth", "basicAuth", "externalAuth", "forwardAuth", "oidc"]);

export function effectsOf(filter: RequestFilter, circumstances: Circumstances): Effects {
  const traits = traitsOf(filter);
  const type = shortNameOf(filter.filter);
  if (isOf(respond, filter)) return { cases: only("refuses"), status: filter.config.status };
  if (strictLogins.has(type)) return { cases: only("guards") };
  try {
    if (type === "rbac") return effectsOfRbac(filter, circumstances);
    if (type === "jwt") return { cases: casesOfJwt(builtOf(filter, JwtAuthenticationSchema), circumstances.isSecret) };
  } catch (error) {
    if (!(error instanceof CannotSay)) throw error;
    return { cases: only("unknown") };
  }
  const asked = type === "ext_authz" ? builtOf(filter, ExtAuthzSchema) : undefined;
  if (asked && !(asked.failureModeAllow || asked.shadowMode || asked.filterEnabled || asked.filterEnabledMetadata))
    return { cases: only("guards") };
  if (traits.authenticates ?? traits.runsCode ?? (traits.isGuard && traits.changesAnyHeader))
    return { cases: only("unknown") };
  return { cases: only(restrictsAccess(traits) && !vouchesForHeaders(traits) ? "restricts" : "changes") };
}

function effectsOfRbac(filter: RequestFilter, circumstances: Circumstances): Effects {
  const { rules, matcher } = builtOf(filter, RBACSchema) ?? {};
  const written = isEnvoyFilter(filter) ? fromBinary(RBACPerRouteSchema, filter.config.value).rbac?.rules : undefined;
  if (matcher !== undefined) return { cases: only("unknown") };
  if (rules === undefined || written === undefined) return { cases: only("skipped") };
  const casesOf = (client: Client, effect: Effect): readonly Case[] => {
    const conditionIn = (form: RBAC) => {
      const passes = passing(form, client, circumstances);
      return effect === "refuses" ? not(passes) : passes;
    };
    const [when, shown] = [conditionIn(rules), conditionIn(written)];
    // Each alternative is a case of its own, so that it can be shown with its own path.
    const alternatives = operandsOf("any", shown);
    const parts = alternatives.length > 1 ? alternatives : [];
    return [...parts.map((part) => ({ when: all([when, part]), shown: part, effect })), { when, shown, effect }];
  };
  const cases = [
    ...casesOf("someone", "refuses"),
    ...casesOf("everyone", "skipped"),
    ...casesOf("stranger", "restricts"),
    ...casesOf("clever stranger", "unknown"),
    ...only("guards"),
  ];
  const isExact = !circumstances.isSecret && decidesByAddress(rules);
  return { cases, status: 403, admits: { when: passing(rules, "sender", circumstances), isExact } };
}

function casesOfJwt(config: JwtAuthentication | undefined, isSecret: boolean): readonly Case[] {
  if (config === undefined || config.filterStateRules !== undefined) return only("unknown");
  const ofRules = config.rules.map(({ match, requirementType: type }): Case => {
    const when = match ? conditionOfMatch(match) : never;
    if (isSecret && (when.kind !== "test" || when.value !== "/")) throw new CannotSay("rules with secret values");
    const requirement = type.case === "requirementName" ? config.requirementMap[type.value] : type.value;
    return { when, shown: when, effect: needsToken(requirement) ? "guards" : "restricts" };
  });
  const exempt = config.bypassCorsPreflight ? preflight : never;
  return [{ when: exempt, shown: exempt, effect: "skipped" }, ...ofRules, ...only("skipped")];
}

function needsToken(requirement: JwtRequirement | undefined): boolean {
  const type = requirement?.requiresType;
  if (type?.case === "requiresAll") return type.value.requirements.some(needsToken);
  if (type?.case === "requiresAny") return type.value.requirements.every(needsToken);
  return type?.case === "providerName" || type?.case === "providerAndAudiences";
}

const hasWide = (ranges: readonly AddressRange[]): boolean =>
  ranges.some(({ address, prefixLength }) => isWide(`${address}/${prefixLength}`));

/** The `rbac` filter of a TCP, TLS or UDP port keeps strangers out if it admits only narrow ranges. */
export function effectOfAddressList({ action, ranges, except }: AddressList): Effect {
  const isForFew =
    action === "allow" ? !hasWide(ranges) : ranges.filter(({ prefixLength }) => prefixLength === 0).length === 2;
  return isForFew && !hasWide(except) ? "guards" : "restricts";
}

export const effectOfClientValidation = ({ accept }: ClientValidation): Effect =>
  accept === "valid" ? "guards" : "restricts";

/** Whether a stranger may be among the trusted proxies, and so can state any address for itself. */
export const trustsEveryone = ({ trustedProxies }: ClientSettings = {}): boolean =>
  trustedProxies?.kind === "addresses" && hasWide(trustedProxies.ranges);

const known = new WeakMap<RequestFilter, Map<string, readonly Case[]>>();

/**
 * The weakest effect of a filter on the requests of a match. It leaves out those that the filter's author has excepted:
 * by `except`, or as CORS preflights.
 */
export function effectFor(filter: RequestFilter, match: RouteMatch, circumstances: Circumstances): Effect {
  const [variants, id] = [known.get(filter) ?? new Map<string, readonly Case[]>(), Object.values(circumstances).join()];
  const cases = variants.get(id) ?? effectsOf(filter, circumstances).cases;
  known.set(filter, variants.set(id, cases));
  for (const { shown, effect } of cases) {
    const isMet = shown !== preflight && holdsFor(shown, match);
    if (isMet === true || (isMet === undefined && effect !== "guards" && effect !== "refuses")) return effect;
  }
  return "unknown";
}
