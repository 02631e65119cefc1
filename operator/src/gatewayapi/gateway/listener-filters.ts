// Resolves, validates and orders a listener's filters (GEP-5224), and the HTTPFilters that target it. If a guard is
// unusable, the listener refuses all requests.
import {
  type HTTPExternalAuthFilter,
  HTTPProtocolType,
  type Listener,
  type ListenerEntry,
  type ListenerFilter,
  ListenerFilterExtensionRef,
  ListenerFilterExternalAuth,
  ListenerReasonRefNotPermitted,
  ListenerReasonUnsupportedValue,
  type LocalObjectReference,
} from "@gatewright/crd-types/gateway/v1";
import { keyOfOrigin, type RequestFilter, type RouteExtension } from "../../core/ir/index.ts";
import type { Table } from "../../core/lib/index.ts";
import { objectKey } from "../../core/store/index.ts";
import { authenticates, decidesWhoMayPass, refuseAll, traitsOf } from "../../filters/index.ts";
import { isHttp } from "../attach/index.ts";
import type { BackendView } from "../backends/index.ts";
import { flattenProblem, joinProblems, type Problem, unusableFilterProblem } from "../problem.ts";
import { classDenialProblem, type ClassFilters, connectionGuardOf, withRateLimitCounter } from "../filters/index.ts";
import { type ListenerParentKind, parentKey } from "../listener-parents.ts";
import {
  type FilterLists,
  isMissingClaimsStub,
  orderFilters,
  orderProblemsIn,
  toWrittenFilter,
} from "../order/index.ts";
import type { Grants } from "../refs/index.ts";
import {
  createReferences,
  type References,
  type ResolvedFilterRef,
  translateExternalAuth,
  type UnresolvedBackendRef,
} from "../routes/index.ts";
import type { FilterView, ListenerView, WrittenFilter } from "../views.ts";
import type { AttachedFilter, AttachedFilters } from "./attached-filters.ts";
import { filtersToPassOn, isBinding, type PassedFilter, type TakenGuards } from "./passed-guards.ts";

export type CheckedFilters = {
  /**
   * The request filters, in the listener's order. If one is invalid, a single filter that refuses all requests replaces
   * them.
   */
  readonly requests: readonly RequestFilter[];
  readonly behindRefusal?: ListenerView["filtersBehindRefusal"];
  readonly blocked?: true;
  /** The HTTPFilters that target the listener. Never empty. */
  readonly attached?: ListenerView["attached"];
  readonly addressLists?: ListenerView["addressLists"];
  /** Set if a guard targets this listener alone, so that the other listeners of its port may lack that guard. */
  readonly hasOwnGuard?: true;
  /** The filters that also hold for the hosts that other namespaces take from the listener. */
  readonly passedOn?: readonly PassedFilter[];
  /** Why the listener is not accepted. */
  readonly refusal?: Problem;
  /** Why the listener's references are not resolved. */
  readonly unresolved?: Problem;
};

export type FilterTables = {
  /** Keyed by HTTPFilter key. */
  readonly filters: Table<FilterView>;
  /** Keyed by Gateway key. */
  readonly classFilters: Table<ClassFilters>;
  /** The backends that listeners refer to, keyed by `formatBackendKey`. */
  readonly listenerBackends: Pick<Table<BackendView>, "get">;
  readonly attachedFilters?: AttachedFilters;
};

// The API documents these reasons, but its Go types lack them.
const invalidFilterReason = "InvalidListenerFilter";
const invalidFilterRefReason = "InvalidListenerFilterRef";
const invalidOrderReason = "InvalidListenerFilterOrder";

/** The Gateway or ListenerSet that has a listener. */
export type ParentOfListener = {
  readonly kind: ListenerParentKind;
  readonly namespace: string;
  /** Key of the Gateway that serves the listener. */
  readonly gateway: string;
  /** The owner's key, if it is a ListenerSet. */
  readonly set?: string;
  /** The guards that the listener of this name takes from wider ones. */
  readonly takenBy?: ((listener: string) => readonly TakenGuards[]) | undefined;
};

export const declaredListenerFilters = ({
  filters,
}: Pick<Listener | ListenerEntry, "filters">): readonly ListenerFilter[] => filters?.requests ?? [];

export function checkListenerFilters(
  listener: Pick<Listener | ListenerEntry, "filters" | "hostname"> & Partial<Pick<Listener, "name" | "protocol">>,
  owner: ParentOfListener,
  grants: Grants,
  { filters, classFilters, listenerBackends, attachedFilters }: FilterTables,
): CheckedFilters {
  const taken = takenFiltersOf(owner, listener.name);
  const { name = "", protocol = HTTPProtocolType, hostname = "*" } = listener;
  const parent = parentKey(owner.kind, owner.set ?? owner.gateway);
  const lists = attachedFilters?.(owner.gateway, parent, name) ?? [];
  if (!isHttp(protocol)) return checkConnectionGuards(lists.flat(), taken, owner, filters);
  const declared = declaredListenerFilters(listener);
  if (declared.length + taken.length === 0 && lists.every((list) => list.length === 0)) return none;
  const references = createReferences(owner.namespace, { grants, filters, backends: listenerBackends }, owner.kind);
  const context = { references, allowed: () => classFilters.get(owner.gateway), hostname };
  const attached = lists.map((list) => list.map((filter) => checkAttached(filter, context)));
  const attachedAs = ({ extensionRef }: ListenerFilter) =>
    attached
      .flat()
      .find(({ key }) => extensionRef?.kind === "HTTPFilter" && key === objectKey(owner.namespace, extensionRef.name));
  const [inherited = [], targeting = []] = attached.map((list) => list.flatMap(effectiveFilterOf));
  const entries: WrittenFilter[] = [];
  const unusableListed: PassedFilter[] = [];
  const listed = declared.flatMap((filter, index): readonly CheckedFilter[] => {
    const field = `filters.requests[${index}]`;
    const own = checkFilter(filter, field, context);
    if (own.kind !== "filter") {
      const { kind, name: named = "" } = filter.extensionRef ?? {};
      unusableListed.push(kind === "HTTPFilter" ? { key: objectKey(owner.namespace, named) } : {});
      return [own];
    }
    // A filter that the listener names, and that also targets it by `targetRefs`, runs only once.
    const duplicate = attachedAs(filter);
    entries.push(toWrittenFilter(duplicate?.filter ?? own.filter, field));
    return duplicate ? [] : [own];
  });
  const outcomes = attached.flat().map(({ key, problem }) => ({ key, ...(problem && { problem }) }));

  const written = listed.flatMap((each) => (each.kind === "filter" ? each.filter : []));
  const ofWider = checkTaken(taken, context);
  const ordered = orderListenerFilters(
    {
      inherited: inherited.filter(({ origin }) => taken.every(({ key }) => key !== keyOfOrigin(origin))),
      taken: ofWider.filters,
      targeting,
      written,
    },
    context.allowed(),
  );
  const demanded = [
    ...entries.map(({ filter }) => filter),
    ...attached.flat().map((each) => (each.namesListener ?? each.allowsPlainPassword) && each.filter),
  ];
  const requests = ordered.map(
    (each): RequestFilter =>
      protocol === HTTPProtocolType && authenticates(each) && demanded.includes(each)
        ? { ...each, guardsRedirects: true }
        : each,
  );
  const obstacles = orderProblemsIn(entries, ordered, true).map((note) => ({ reason: invalidOrderReason, ...note }));
  const problemsOf = (kind: "refused" | "unresolved") =>
    listed.flatMap((each) => (each.kind === kind ? each.problem : []));
  const refusal = joinProblems([...problemsOf("refused"), ...obstacles]);
  const unusable = attached.flat().flatMap(unusableGuardProblem);
  const unresolved = joinProblems([...ofWider.problems, ...unusable, ...problemsOf("unresolved")]);
  const isBlocked = (refusal ?? unresolved) !== undefined;
  return {
    requests: isBlocked ? refusingFiltersFor(refusal, unresolved) : requests,
    ...(isBlocked && { blocked: true }),
    ...(hasOwnGuard(lists.flat(), owner) && { hasOwnGuard: true }),
    ...(outcomes.length > 0 && { attached: outcomes }),
    ...passedOnBy(owner, requests, attached.flat(), [...unusableListed, ...obstacles.slice(0, 1).map(() => ({}))]),
    ...(refusal && { refusal }),
    ...(unresolved && { unresolved }),
    ...(!isBlocked && blockIfNoClaims(requests)),
  };
}

const takenFiltersOf = ({ takenBy }: ParentOfListener, listener = ""): readonly PassedFilter[] =>
  (takenBy?.(listener) ?? []).flatMap(({ filters }) => filters);

function passedOnBy(
  owner: ParentOfListener,
  requests: readonly RequestFilter[],
  attached: readonly CheckedAttached[],
  unusableListed: readonly PassedFilter[],
): Pick<CheckedFilters, "passedOn"> {
  const { own = [], shared = [] } = Object.groupBy(attached, (each) => (isOwn(each, owner) ? "own" : "shared"));
  const ofGateway = shared.map(({ key }) => key);
  const passedOn = [
    ...filtersToPassOn(requests, ofGateway, owner.namespace),
    ...own.flatMap(({ key, isGuard, filter }) => (isGuard && filter === undefined ? { key } : [])),
    ...unusableListed,
  ];
  return passedOn.length === 0 ? {} : { passedOn };
}

const orderListenerFilters = (lists: FilterLists, settings: ClassFilters | undefined) =>
  orderFilters(lists, { place: "listener", order: settings?.order });

const refusingFiltersFor = (...problems: readonly (Problem | undefined)[]): readonly RequestFilter[] => [
  { ...refuseAll, causes: problems.flatMap((problem) => (problem ? flattenProblem(problem) : [])) },
];

const isOwn = ({ target }: AttachedFilter, { gateway }: ParentOfListener): boolean =>
  target !== parentKey("Gateway", gateway);

const hasOwnGuard = (attached: readonly AttachedFilter[], owner: ParentOfListener): boolean =>
  attached.some((each) => each.isGuard && isOwn(each, owner));

const unusableWiderGuard: Problem = {
  reason: invalidFilterRefReason,
  message:
    "a guard of the listener from which this one takes its hosts cannot be used here, so all clients are refused",
};

/** The filters of wider listeners, each once. One that excepts the host stays, since it removes forged identities. */
function checkTaken(taken: readonly PassedFilter[], context: FilterCheckContext) {
  const resolved = taken
    .filter(({ key }, index) => key === undefined || taken.findIndex((each) => each.key === key) === index)
    .filter(({ filter, isExcepted }) => !isExcepted || (filter !== undefined && !isMissingClaimsStub(filter)))
    .map(({ key, filter }) =>
      key === undefined ? filter : (filter ?? checkAttached({ key, target: key, isGuard: true }, context).filter),
    );
  return {
    filters: resolved.filter((filter) => filter !== undefined),
    problems: resolved.includes(undefined) ? [unusableWiderGuard] : [],
  };
}

/**
 * The guards of a TCP, TLS or UDP listener. An HTTP-only guard makes such a listener fail closed only if it names the
 * listener. On a whole Gateway, the guard is meant for the HTTP listeners.
 */
function checkConnectionGuards(
  all: readonly AttachedFilter[],
  taken: readonly PassedFilter[],
  owner: ParentOfListener,
  filters: Table<FilterView>,
): CheckedFilters {
  const attached = all.filter(({ role, namesListener }) => role === "list" || (role === "guard" && namesListener));
  const ofWider = taken
    .filter((each) => isBinding(each) && (each.filter === undefined || mayRefuseClients(each.filter)))
    .map(({ key = "" }) => connectionGuardOf(key, filters.get(key)))
    .map(({ list, problem }) => ({ list, ...(problem && { problem: unusableWiderGuard }) }));
  if (attached.length + ofWider.length === 0) return none;
  const guards = [...ofWider, ...attached.map(({ key }) => connectionGuardOf(key, filters.get(key)))];
  const passedOn = attached.flatMap((each) => (isOwn(each, owner) ? { key: each.key } : []));
  const unresolved = joinProblems(guards.flatMap(({ problem }) => problem ?? []));
  return {
    requests: [],
    addressLists: guards.map(({ list }) => list),
    ...(hasOwnGuard(attached, owner) && { hasOwnGuard: true }),
    ...(passedOn.length > 0 && { passedOn }),
    ...(unresolved && { unresolved, blocked: true }),
  };
}

const mayRefuseClients = (filter: RequestFilter): boolean =>
  isMissingClaimsStub(filter) || decidesWhoMayPass(traitsOf(filter));

/**
 * Blocks a listener if one of its guards checks token claims, but no `jwt` or `oidc` filter runs before it. The guard's
 * replacement stays in the list of filters, so that the guard's own status can report the problem.
 */
function blockIfNoClaims(requests: readonly RequestFilter[]): Pick<CheckedFilters, "blocked" | "unresolved"> {
  const [cause] = requests.find(isMissingClaimsStub)?.causes ?? [];
  return cause ? { blocked: true, unresolved: { ...cause, message: `${cause.message}; requests get 500` } } : {};
}

/** If there is a problem, puts a listener's filters behind one that refuses all requests. */
export const refuseAllIfProblem = (refusal: Problem | undefined, filters: CheckedFilters): CheckedFilters =>
  refusal === undefined
    ? filters
    : { ...filters, requests: refusingFiltersFor(refusal), behindRefusal: filters.requests, blocked: true, refusal };

const none: CheckedFilters = { requests: [] };

type CheckedFilter =
  | { readonly kind: "filter"; readonly filter: RequestFilter }
  | { readonly kind: "refused" | "unresolved"; readonly problem: Problem };

type FilterCheckContext = {
  readonly hostname: string;
  readonly references: References;
  readonly allowed: () => ClassFilters | undefined;
};

const refused = (field: string, problem: string | Problem, reason: string = invalidFilterReason): CheckedFilter => ({
  kind: "refused",
  problem: typeof problem === "string" ? { reason, field, message: problem } : { ...problem, reason, field },
});

function checkFilter(
  { type, externalAuth, extensionRef }: ListenerFilter,
  at: string,
  context: FilterCheckContext,
): CheckedFilter {
  if (type === ListenerFilterExternalAuth && externalAuth !== undefined && extensionRef === undefined)
    return checkExternalAuth(externalAuth, `${at}.externalAuth`, context.references);
  if (type === ListenerFilterExtensionRef && extensionRef !== undefined && externalAuth === undefined)
    return checkExtension(extensionRef, `${at}.extensionRef`, context);
  return type === ListenerFilterExternalAuth || type === ListenerFilterExtensionRef
    ? refused(at, `a filter of type ${type} must set the field for that type, and no other`)
    : refused(`${at}.type`, `${JSON.stringify(type)} is not supported`, ListenerReasonUnsupportedValue);
}

function checkExtension(ref: LocalObjectReference, at: string, context: FilterCheckContext): CheckedFilter {
  const target = context.references.filter(ref);
  if (target.kind === "unresolved") return unresolvedRef(target, at);
  const filter = filterOrProblem(target, `listener ${context.hostname}`, context);
  return "reason" in filter ? refused(at, filter) : { kind: "filter", filter };
}

/**
 * The filter as a listener runs it, or why it cannot. `counter` identifies the requests that share a rate limit
 * counter.
 */
function filterOrProblem(
  target: ResolvedFilterRef,
  counter: string,
  { allowed }: FilterCheckContext,
): RouteExtension | Problem {
  if (target.kind === "setting")
    return { reason: invalidFilterReason, message: `${target.form} is supported on rules, not on listeners` };
  if (traitsOf(target.extension).rewritesPath)
    return {
      reason: invalidFilterReason,
      message: "a filter that may change the path is supported on rules, not on listeners",
    };
  const problem = target.need && classDenialProblem(target.need, allowed());
  return problem ?? withRateLimitCounter(counter, target.extension);
}

type CheckedAttached = AttachedFilter & { readonly filter?: RequestFilter; readonly problem?: Problem };

function checkAttached(attached: AttachedFilter, context: FilterCheckContext): CheckedAttached {
  const target = context.references.attached(attached.key);
  if (target.kind === "unresolved") {
    const { kind: _, ...problem } = target;
    return { ...attached, problem };
  }
  const filter = filterOrProblem(target, attached.target, context);
  return "reason" in filter
    ? { ...attached, problem: filter }
    : { ...attached, filter: { ...filter, isTargeting: true } };
}

const effectiveFilterOf = ({ filter, standIn }: CheckedAttached): RequestFilter | [] =>
  filter ?? (standIn ? { ...standIn, isTargeting: true } : []);

/** If a guard is unusable, the listener fails closed. The guard's own status has the details. */
const unusableGuardProblem = ({ key, isGuard, filter }: CheckedAttached): Problem | [] =>
  isGuard && filter === undefined
    ? unusableFilterProblem(key, `HTTPFilter ${key}, which guards the listener, cannot be used; requests get 500`)
    : [];

/**
 * Reports a reference that cannot be followed. A filter that exists but is invalid makes the listener not `Accepted`;
 * any other cause counts against `ResolvedRefs`.
 */
function unresolvedRef({ reason, subject, message }: UnresolvedBackendRef, at: string): CheckedFilter {
  const problem = { reason, ...(subject && { subject }), message };
  if (reason === "InvalidFilter") return refused(at, problem);
  const isForbidden = reason === ListenerReasonRefNotPermitted;
  return {
    kind: "unresolved",
    problem: { ...problem, field: at, reason: isForbidden ? reason : invalidFilterRefReason },
  };
}

function checkExternalAuth(auth: HTTPExternalAuthFilter, at: string, references: References): CheckedFilter {
  const filter = translateExternalAuth(auth, references, "listenerAuthorization");
  if (filter.kind === "filter") return filter;
  if (filter.kind === "unresolved") return unresolvedRef(filter, `${at}.backendRef`);
  const { field, message, isUnknown } = filter;
  return refused(`${at}.${field}`, message, isUnknown && ListenerReasonUnsupportedValue);
}
