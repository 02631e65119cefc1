// Finds the requests for which an `rbac` filter blocks unauthenticated clients. Paths and methods are evaluated
// directly. The rest of a policy concerns the client, so it is evaluated for several kinds of clients.
import {
  type Permission,
  type Principal,
  type RBAC,
  RBAC_Action,
} from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { deepEqual } from "../../core/lib/index.ts";
import { matchesHeader } from "../../core/replay/index.ts";
import { claimsNamespace } from "../../filters/index.ts";
import {
  all,
  always,
  any,
  type Condition,
  conditionOfHeader,
  conditionOfString,
  never,
  not,
  pathPrefix,
  test,
  type Test,
} from "../../core/conditions/index.ts";
import { type AddressSource, isWide } from "./assumptions.ts";

type Rules = Pick<RBAC, "action" | "policies">;
type Term = Permission["rule"] | Principal["identifier"];

/**
 * - `everyone`: whoever the client is, and whatever it sends.
 * - `stranger`: a client without credentials, at an address that no policy names, which sends no special header.
 * - `clever stranger`: such a client, but it sends whichever headers help.
 * - `someone`: the most privileged client.
 * - `sender`: like `someone`, but with the address and headers that the request has.
 */
export type Client = "everyone" | "stranger" | "clever stranger" | "someone" | "sender";

type Setting = {
  /** Whether the filter has values from a Secret, which must not appear in a displayed condition. */
  readonly isSecret: boolean;
  /** Set to ignore methods: the request is assumed to have whichever method lets it pass. */
  readonly isByPath?: true;
  /** The address sources that the client can forge: in these, it has whichever address lets it pass. */
  readonly forged?: readonly AddressSource[];
};

/** The requests with which this client passes. */
export function passing(rules: Rules, client: Client, setting: Setting): Condition {
  if (client !== "stranger" && client !== "clever stranger") return passingFrom(undefined, rules, client, setting);
  const [ipv4, ipv6] = [passingFrom(4, rules, client, setting), passingFrom(6, rules, client, setting)];
  return deepEqual(ipv4, ipv6) ? ipv4 : any([ipv4, ipv6]);
}

/** `family` is the IP family of the client's address. It matters because every address is in `0.0.0.0/0` or `::/0`. */
function passingFrom(
  family: 4 | 6 | undefined,
  { action, policies }: Rules,
  client: Client,
  setting: Setting,
): Condition {
  const { isSecret, isByPath } = setting;
  /** `helps` is the truth value that the term must have for the request to pass. */
  function evaluate(term: Term, helps: boolean): Condition {
    const parts = partsOf(term);
    if (term.case === "any") return always;
    if (term.case === "notRule") return not(evaluate(term.value.rule, !helps));
    if (term.case === "notId") return not(evaluate(term.value.identifier, !helps));
    if (parts !== undefined) {
      const operands = parts.map((part) => evaluate(part, helps));
      return term.case?.startsWith("and") ? all(operands) : (asSegments(operands) ?? any(operands));
    }
    if (!isSecret && term.case === "urlPath") return conditionOfString("path", term.value.rule.value);
    if (!isSecret && !isByPath && term.case === "header" && term.value.name === ":method")
      return conditionOfHeader(term.value);
    const sent = client === "sender" && !isSecret ? conditionOfSender(term) : undefined;
    if (sent !== undefined) return sent;
    return (isInWholeFamily(term, family) ?? assume(term, client, helps, setting)) ? always : never;
  }
  if (action === RBAC_Action.LOG) return always;
  const allows = action === RBAC_Action.ALLOW;
  const matched = Object.values(policies).map(({ permissions, principals }) =>
    all([
      any(permissions.map(({ rule }) => evaluate(rule, allows))),
      any(principals.map(({ identifier }) => evaluate(identifier, allows))),
    ]),
  );
  return allows ? any(matched) : not(any(matched));
}

function partsOf(term: Term): readonly Term[] | undefined {
  if (term.case === "andRules" || term.case === "orRules") return term.value.rules.map(({ rule }) => rule);
  if (term.case === "andIds" || term.case === "orIds") return term.value.ids.map(({ identifier }) => identifier);
  return undefined;
}

/** Recognizes the typed form's `pathPrefix`. */
function asSegments([exact, below, ...others]: readonly Condition[]): Condition | undefined {
  if (exact?.kind !== "test" || below?.kind !== "test" || others.length > 0) return undefined;
  const isPair = exact.by === "exact" && below.by === "prefix" && below.value === `${exact.value}/`;
  return isPair && exact.on === "path" && below.on === "path" && !exact.value.endsWith("/")
    ? pathPrefix(exact.value)
    : undefined;
}

function isInWholeFamily(term: Term, family: 4 | 6 | undefined): boolean | undefined {
  const range = family && rangeIn(term);
  return range?.endsWith("/0") ? range.includes(":") === (family === 6) : undefined;
}

function assume(term: Term, client: Client, helps: boolean, { isSecret, forged = [] }: Setting): boolean {
  if (client === "everyone") return !helps;
  if (client === "someone" || client === "sender") return helps;
  if (forged.some((source) => source === sourceIn(term))) return helps;
  const range = rangeIn(term);
  if (range !== undefined) return isWide(range) ? helps : false;
  if (isCredential(term, isSecret)) return false;
  if (client === "clever stranger") return helps;
  const isHeader = term.case === "header" && !/^(:|host$|x-forwarded-)/i.test(term.value.name);
  return (isHeader ? matchesHeader(term.value, []) : undefined) ?? !helps;
}

/** Where the term takes the client's address from, if it is about that address, or about its country or network. */
function sourceIn(term: Term): AddressSource | undefined {
  if (term.case === "directRemoteIp") return "socket";
  if (term.case === "sourceIp") return "connection";
  const isPlace = term.case === "header" && term.value.name.startsWith("x-gatewright-");
  return term.case === "remoteIp" || isPlace ? "request" : undefined;
}

/** A part of a policy that tests only the method, and the paths to which that test is limited. */
export type MethodTest = { readonly when: Condition; readonly paths?: readonly Test[] };

export function methodTestsOf({ policies }: Rules): readonly MethodTest[] {
  const ofMethod = (term: Term) =>
    term.case === "header" && term.value.name === ":method" ? conditionOfHeader(term.value) : [];
  function pathsIn(term: Term): readonly Test[] | undefined {
    if (term.case === "urlPath") return [conditionOfString("path", term.value.rule.value)];
    const parts = term.case === "orRules" ? (partsOf(term) ?? []).map(pathsIn) : [undefined];
    return parts.every((each) => each !== undefined) ? parts.flat() : undefined;
  }
  function testsAmong(terms: readonly Term[], isOr: boolean, outer?: readonly Test[]): readonly MethodTest[] {
    const [own, paths] = [terms.flatMap(ofMethod), outer ?? (isOr ? undefined : terms.map(pathsIn).find(Boolean))];
    const inner = terms.flatMap((term) => {
      const negated =
        term.case === "notRule" ? term.value.rule : term.case === "notId" ? term.value.identifier : undefined;
      const parts = negated ? [negated] : partsOf(term);
      return parts ? testsAmong(parts, !term.case?.startsWith("and"), paths) : [];
    });
    return [...(own.length > 0 ? [{ when: isOr ? any(own) : all(own), ...(paths && { paths }) }] : []), ...inner];
  }
  return Object.values(policies).flatMap((policy) => [
    ...testsAmong(
      policy.permissions.map(({ rule }) => rule),
      true,
    ),
    ...testsAmong(
      policy.principals.map(({ identifier }) => identifier),
      true,
    ),
  ]);
}

/** The ranges by which the rules admit clients, for each source that they use. The easiest to forge comes first. */
export function admittedAddresses({ action, policies }: RBAC) {
  function helping(term: Term, helps: boolean): readonly Term[] {
    if (term.case === "notRule") return helping(term.value.rule, !helps);
    if (term.case === "notId") return helping(term.value.identifier, !helps);
    return partsOf(term)?.flatMap((part) => helping(part, helps)) ?? (helps ? [term] : []);
  }
  const terms = termsOf(policies).flatMap((term) => helping(term, action === RBAC_Action.ALLOW));
  return (["request", "connection", "socket"] as const).flatMap((source) => {
    const own = terms.filter((term) => sourceIn(term) === source);
    return own.length === 0 ? [] : { source, ranges: own.flatMap((term) => rangeIn(term) ?? []) };
  });
}

const termsOf = (policies: RBAC["policies"]): readonly Term[] =>
  Object.values(policies).flatMap(({ permissions, principals }) => [
    ...permissions.map(({ rule }) => rule),
    ...principals.map(({ identifier }) => identifier),
  ]);

const rangeIn = (term: Term): string | undefined =>
  term.case === "remoteIp" || term.case === "directRemoteIp" || term.case === "sourceIp"
    ? `${term.value.addressPrefix}/${term.value.prefixLen ?? 0}`
    : undefined;

/** Whether an unauthenticated client cannot make the term true. */
function isCredential(term: Term, isSecret: boolean): boolean {
  if (term.case === "authenticated") return true;
  if (term.case === "custom") return term.value.typedConfig?.typeUrl.endsWith(".mtls_authenticated.v3.Config") === true;
  if (term.case === "header") {
    const { name, invertMatch, headerMatchSpecifier: wanted } = term.value;
    const isExact = wanted.case === "stringMatch" && wanted.value.matchPattern.case === "exact" && !invertMatch;
    // The filter itself sets the headers for the client's country and network.
    return isExact && (name.startsWith("x-gatewright-") || (isSecret && !name.startsWith(":")));
  }
  const metadata =
    term.case === "sourcedMetadata" ? term.value.metadataMatcher : term.case === "metadata" ? term.value : undefined;
  return metadata?.filter === claimsNamespace && !metadata.invert;
}

function conditionOfSender(term: Term): Condition | undefined {
  const range = rangeIn(term);
  if (range !== undefined) return test("client", "range", range);
  if (term.case !== "header" || /^(:|x-gatewright-)/.test(term.value.name)) return undefined;
  return term.value.headerMatchSpecifier.case === "stringMatch" ? conditionOfHeader(term.value) : undefined;
}

/** Whether the rules decide only by path, method and address. Headers do not count, since filters may change them. */
export function decidesByAddress({ policies }: RBAC): boolean {
  function isPlain(term: Term): boolean {
    if (term.case === "notRule") return isPlain(term.value.rule);
    if (term.case === "notId") return isPlain(term.value.identifier);
    if (term.case === "header") return term.value.name === ":method";
    return partsOf(term)?.every(isPlain) ?? ["any", "urlPath", "remoteIp"].includes(term.case ?? "");
  }
  return termsOf(policies).every(isPlain);
}
