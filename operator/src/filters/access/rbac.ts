// Which requests an `rbac` filter keeps strangers out of. Paths and methods are evaluated. The rest of a policy is about
// the client, so it is evaluated for several kinds of clients.
import {
  type Permission,
  type Principal,
  type RBAC,
  RBAC_Action,
} from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { matchesHeader } from "../../core/replay/index.ts";
import { claimsNamespace } from "../kit/index.ts";
import { all, always, any, type Condition, never, not, test } from "./condition.ts";
import { conditionOfHeader, conditionOfString, pathPrefix } from "./matchers.ts";

type Term = Permission["rule"] | Principal["identifier"];

/**
 * - `everyone`: whoever the client is, and whatever it sends.
 * - `stranger`: a client without credentials, at an address that no policy names, which sends no special header.
 * - `clever stranger`: such a client, but it sends whichever headers help.
 * - `someone`: the client that the policies like best.
 * - `sender`: like `someone`, but with the address and headers that the request has.
 */
export type Client = "everyone" | "stranger" | "clever stranger" | "someone" | "sender";

/** What a verdict on a filter depends on, besides its configuration. */
export type Circumstances = {
  /** Whether the filter has values from a Secret, which no condition may show. */
  readonly isSecret: boolean;
  /** Whether the Gateway believes any client that states another address for itself. */
  readonly trustsEveryone: boolean;
};

/** The requests with which this client passes. */
export function passing({ action, policies }: RBAC, client: Client, circumstances: Circumstances): Condition {
  const { isSecret } = circumstances;
  /** `helps` is the value of the term that lets the request pass. */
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
    if (!isSecret && term.case === "header" && term.value.name === ":method") return conditionOfHeader(term.value);
    const sent = client === "sender" && !isSecret ? conditionOfSender(term) : undefined;
    if (sent !== undefined) return sent;
    return assume(term, client, helps, circumstances) ? always : never;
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

function assume(term: Term, client: Client, helps: boolean, { isSecret, trustsEveryone }: Circumstances): boolean {
  if (client === "everyone") return !helps;
  if (client === "someone" || client === "sender") return helps;
  if (client === "clever stranger" && trustsEveryone && readsStatedAddress(term)) return helps;
  const range = rangeIn(term);
  if (range !== undefined) return isWide(range) ? helps : false;
  if (isCredential(term, isSecret)) return false;
  if (client === "clever stranger") return helps;
  const isHeader = term.case === "header" && !/^(:|host$|x-forwarded-)/i.test(term.value.name);
  return (isHeader ? matchesHeader(term.value, []) : undefined) ?? !helps;
}

/** Whether the term is about the address that a trusted proxy states, or about its country or network. */
const readsStatedAddress = (term: Term): boolean =>
  term.case === "remoteIp" || (term.case === "header" && term.value.name.startsWith("x-gatewright-"));

const rangeIn = (term: Term): string | undefined =>
  term.case === "remoteIp" || term.case === "directRemoteIp" || term.case === "sourceIp"
    ? `${term.value.addressPrefix}/${term.value.prefixLen ?? 0}`
    : undefined;

/** Whether a range is so large that a stranger may well be in it, as with `0.0.0.0/0` or `2000::/3`. */
export const isWide = (range: string): boolean => /\/[0-6]$|^::ffff:.*\/(9[6-9]|10[0-2])$/.test(range);

/** Whether a stranger cannot make the term true. */
function isCredential(term: Term, isSecret: boolean): boolean {
  if (term.case === "authenticated") return true;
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
  return Object.values(policies).every(({ permissions, principals }) =>
    [...permissions.map(({ rule }) => rule), ...principals.map(({ identifier }) => identifier)].every(isPlain),
  );
}
