// Finds out what happens to the routes that another implementation's policy was meant to protect.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { ForeignPolicy, PolicyTarget, Substitute } from "../../cluster/source/index.ts";
import { type Fields, fieldOf, fieldsOf, listOf, namespaceOf, textOf } from "../../core/lib/index.ts";
import { isStoredKind, type Store } from "../../core/store/index.ts";
import { matchesSelector, parseParentKey, parseRouteKey, type Translation } from "../../gatewayapi/index.ts";

type Served = Pick<Translation, "attachments"> & { readonly store: Store };
type Place = {
  readonly kind: string;
  readonly key: string;
  /** The name of a listener or a rule. If undefined, any fits. */
  readonly section?: string;
  readonly rule?: unknown;
};

/**
 * A path to a rule: the rule, one of its listeners, that listener's parent, and its Gateway. A guard on any of these
 * protects the rule.
 */
type Way = readonly Place[];

/** Routes that a policy applies to. */
type Reached = {
  readonly name: string;
  /** The paths to rules (see `Way`) on which the policy used to apply. */
  readonly ways: readonly Way[];
  /**
   * Set if the policy targets another Gateway of the route. We cannot tell which of `ways` replace that Gateway, so a
   * guard on any of them is enough.
   */
  readonly isAnyEnough?: boolean;
};

export type Loss = {
  readonly message: string;
  /** Whether a guard has no replacement on a Gateway that `isOurs`, or on a route that the files lack. */
  readonly isGuardLost: boolean;
};

const maxNamed = 3;

/** Extends the warning about another implementation's policy with the routes that the policy was meant to cover. */
export const withOpenRoutes = (message: string, policy: ForeignPolicy | undefined, served: Served): string =>
  policy === undefined ? message : lossOf(message, policy, served, () => true).message;

export function lossOf(
  message: string,
  policy: ForeignPolicy,
  served: Served,
  isOurs: (gateway: string) => boolean,
): Loss {
  const { substitutes = [] } = policy;
  const guards = substitutes.filter(({ forms }) => forms !== undefined);
  const hasSubstitute = createSubstituteFinder(policy, served.store);
  const lacking = ({ ways, isAnyEnough }: Reached) =>
    guards.filter((guard) => (isAnyEnough ? [ways.flat()] : ways).some((way) => !hasSubstitute(guard, way)));
  const reached = policy.isNamedByRules ? routesNaming(policy, served) : reachedBy(policy, served, isOurs);
  const open = reached.filter((each) => lacking(each).length > 0);
  const isReplaced = ({ ways }: Reached) =>
    !policy.isNamedByRules && substitutes.every((setting) => ways.every((way) => hasSubstitute(setting, way)));
  const concerned = guards.length > 0 ? open : reached.filter((each) => !isReplaced(each));
  if (concerned.length === 0) return { message, isGuardLost: false };
  const rest = concerned.length > maxNamed ? ` and ${concerned.length - maxNamed} more` : "";
  const named =
    concerned
      .slice(0, maxNamed)
      .map(({ name }) => name)
      .join(", ") + rest;
  const needed = [...new Set((guards.length > 0 ? open.flatMap(lacking) : substitutes).map(({ text }) => text))];
  const unless = `unless ${needed.join(" and ")} ${needed.length > 1 ? "take" : "takes"} its place`;
  const effect = guards.length > 0 ? "be open" : "be served without it";
  const isOnOurs = ({ ways }: Reached) => {
    const gateways = ways.flat().filter(({ kind }) => kind === "Gateway");
    return gateways.length === 0 || gateways.some(({ key }) => isOurs(key));
  };
  const isRefused = policy.isNamedByRules === true && concerned.some(({ ways }) => ways.flat().length > 1);
  return {
    message: `${message}: ${named} will ${isRefused ? "answer 500" : effect}, ${unless}`,
    isGuardLost: open.some(isOnOurs),
  };
}

const importedFrom = ({ kind, key }: ForeignPolicy, { metadata }: Pick<HTTPFilter, "metadata">): boolean =>
  metadata.annotations?.["gatewright.dev/imported-from"] === `${kind} ${key}`;

const filtersIn = ({ objects: { HTTPFilter: filters } }: Store): readonly HTTPFilter[] =>
  [...filters.keys()].flatMap((key) => filters.get(key) ?? []);

/**
 * Of Envoy Gateway's policies of one kind, only the oldest applies to a target. Removes the targets for which an older
 * policy takes precedence.
 */
export function withoutLostTargets(policy: ForeignPolicy, all: readonly ForeignPolicy[], store: Store): ForeignPolicy {
  const { kind: ownKind, key: ownKey = "", createdAt } = policy;
  const isImported = (each: ForeignPolicy) => filtersIn(store).some((filter) => importedFrom(each, filter));
  // If the policies have no creation timestamps, `import` has asked the user which one is older.
  const isOlder = (other: ForeignPolicy) =>
    createdAt && other.createdAt
      ? `${other.createdAt} ${other.key}` < `${createdAt} ${ownKey}`
      : isImported(other) && !isImported(policy);
  const rivals = all.filter((other) => other.kind === ownKind && namespaceOf(other.key ?? "") === namespaceOf(ownKey));
  const isLost = ({ kind, namespace, name, sectionName }: PolicyTarget) =>
    rivals.some(
      (other) =>
        other !== policy &&
        other.targets.some(
          (each) => each.sectionName === sectionName && isTarget(each, { kind, key: `${namespace}/${name}` }, store),
        ) &&
        isOlder(other),
    );
  const targets = policy.targets.flatMap((target) => {
    const { selector, ...rest } = target;
    const { kind } = target;
    const named =
      selector === undefined || !isStoredKind(kind)
        ? [target]
        : [...store.objects[kind].keys()]
            .filter((key) => isTarget(target, { kind, key }, store))
            .map((key) => ({ ...rest, namespace: namespaceOf(key), name: key.slice(key.indexOf("/") + 1) }));
    return named.some(isLost) ? named.filter((each) => !isLost(each)) : target;
  });
  return { ...policy, targets };
}

function routesOf({ attachments, store }: Served) {
  return [...attachments.keys()].toSorted().flatMap((id) => {
    const route = parseRouteKey(id);
    const spec: unknown = store.objects[route.kind].get(route.key)?.spec;
    const stated = listOf(fieldOf(spec, "rules"));
    const rules = (stated.length > 0 ? stated : [{}]).map((rule) => ({
      ...route,
      section: textOf(fieldOf(rule, "name")),
      rule,
    }));
    const ways = (attachments.get(id)?.parents ?? []).flatMap(({ gateway, parent, listeners }) =>
      listeners.flatMap(({ listener: section }) =>
        rules.map(
          (rule): Way => [rule, { ...parseParentKey(parent), section }, { kind: "Gateway", key: gateway, section }],
        ),
      ),
    );
    return ways.length === 0 ? [] : { name: `${route.kind} ${route.key}`, ways, key: route.key, spec };
  });
}

function reachedBy(
  { targets }: ForeignPolicy,
  served: Served,
  isOurs: (gateway: string) => boolean,
): readonly Reached[] {
  const { store } = served;
  // A route can have the other implementation's Gateway as a second parent.
  const routes = routesOf(served).map(({ name, ways, key, spec }) => {
    const places = ways.flat();
    const parents = listOf(fieldOf(spec, "parentRefs"))
      .map(fieldsOf)
      .map(({ kind, namespace, name: parent, sectionName }) => ({
        kind: textOf(kind),
        key: `${textOf(namespace) || namespaceOf(key)}/${textOf(parent)}`,
        ...(typeof sectionName === "string" && { section: sectionName }),
      }));
    const others = parents.filter(
      (parent) => !places.some((place) => place.kind === parent.kind && place.key === parent.key),
    );
    const ours = ways.filter((way) => way.some((place) => place.kind === "Gateway" && isOurs(place.key)));
    const candidates = ours.length > 0 ? ours : ways;
    const targeted = candidates.filter((way) =>
      way.some((place) => targets.some((target) => isTarget(target, place, store))),
    );
    const isAnyEnough = targeted.length === 0;
    return { name, ways: isAnyEnough ? candidates : targeted, isAnyEnough, all: [...places, ...others] };
  });
  const reached = targets.flatMap((target): readonly Reached[] => {
    const known = routes.filter(({ all }) => all.some((place) => isTarget(target, place, store)));
    return known.length > 0 ? known : beyondFiles(target, store);
  });
  return [...new Map(reached.map((each) => [each.name, each])).values()];
}

/**
 * Describes the routes of a target that has none in the files. They may exist all the same, since many routes come from
 * charts.
 */
function beyondFiles(target: PolicyTarget, store: Store): readonly Reached[] {
  const { kind, namespace = "", name, selector } = target;
  if (!isStoredKind(kind)) return [];
  const present = [...store.objects[kind].keys()].filter((key) => isTarget(target, { kind, key }, store));
  if (kind === "Gateway")
    return present.map((key) => ({ name: `the routes of Gateway ${key}`, ways: [[{ kind, key }]] }));
  if (present.length > 0 || !kind.endsWith("Route")) return [];
  const key = `${namespace}/${name ?? ""}`;
  const routes = selector === undefined ? `${kind} ${key}` : `the ${kind}s that it selects`;
  return [{ name: `${routes} (not among the files)`, ways: [[{ kind, key }]] }];
}

const extensionRefsIn = (rule: unknown): readonly Fields[] =>
  listOf(fieldOf(rule, "filters")).map((filter) => fieldsOf(fieldOf(filter, "extensionRef")));

/** The routes whose rules name a Middleware. Without any, an entry point may apply it to all routes of its namespace. */
function routesNaming({ kind, key = "" }: ForeignPolicy, served: Served): readonly Reached[] {
  const naming = routesOf(served).filter((route) =>
    listOf(fieldOf(route.spec, "rules"))
      .flatMap(extensionRefsIn)
      .some((ref) => ref["kind"] === kind && `${namespaceOf(route.key)}/${textOf(ref["name"])}` === key),
  );
  const ways = [[{ kind: "Namespace", key }]];
  return naming.length > 0 ? naming : [{ name: "routes that get it from an entry point", ways }];
}

const isEnforced = (form: unknown): boolean => form !== undefined && !textOf(fieldOf(form, "mode")).endsWith("AUDIT");

const refusesAll = ({ spec: { rbac } }: HTTPFilter): boolean =>
  isEnforced(rbac) &&
  rbac?.action === "DENY" &&
  listOf(rbac.policies).some((each) => Object.keys(fieldsOf(each)).join() === "name");

/** Returns a function that tells whether one of some places has a substitute for a guard or setting of the policy. */
function createSubstituteFinder(policy: ForeignPolicy, store: Store) {
  const { TrafficExtension: extensions, Gateway: gateways } = store.objects;
  const all = filtersIn(store);
  const specAt = ({ kind, key }: Place): unknown =>
    isStoredKind(kind) ? fieldOf(store.objects[kind].get(key), "spec") : undefined;

  function appliesAt({ metadata: { name, namespace = "" }, spec }: HTTPFilter, place: Place): boolean {
    if (namespace !== namespaceOf(place.key)) return false;
    // We cannot know the labels of a route that the files lack.
    const isSelected = (selector: Fields) =>
      specAt(place) === undefined
        ? selector["kind"] === place.kind
        : isTarget({ kind: textOf(selector["kind"]), selector }, place, store);
    return (
      place.kind === "Namespace" ||
      extensionRefsIn(place.rule).some((ref) => ref["kind"] === "HTTPFilter" && ref["name"] === name) ||
      (spec.targetRefs ?? []).some((ref) => isTarget({ ...ref, kind: ref.kind ?? "" }, place, store)) ||
      (spec.targetSelectors ?? []).map(fieldsOf).some(isSelected)
    );
  }

  function runsAt(extension: string, place: Place): boolean {
    const { targetRefs = [], selector } = extensions.get(extension)?.spec ?? {};
    const gateway = place.kind === "Gateway" ? gateways.get(place.key) : undefined;
    if (targetRefs.some(({ kind, name }) => kind === "GatewayClass" && name === gateway?.spec.gatewayClassName))
      return true;
    if (namespaceOf(extension) !== namespaceOf(place.key)) return false;
    if (place.kind === "Namespace") return true;
    const names = (kind: string, name: unknown) => targetRefs.some((ref) => ref.kind === kind && ref.name === name);
    if (gateway === undefined) {
      const backends = listOf(fieldOf(place.rule, "backendRefs"));
      return backends.length > 0 && backends.every((backend) => names("Service", fieldOf(backend, "name")));
    }
    const { name = "" } = gateway.metadata;
    const labels = { ...gateway.spec.infrastructure?.labels, "gateway.networking.k8s.io/gateway-name": name };
    return targetRefs.length > 0
      ? names("Gateway", name)
      : matchesSelector(labelSelectorOf(fieldsOf(selector)), labels);
  }

  /** Whether the rule, one of its filters, a ServicePolicy of its backends or a MeshConfig has this setting. */
  function shows(sign: string, places: readonly Place[]): boolean {
    const { ServicePolicy: policies, MeshConfig: configs } = store.objects;
    const [rule, namespace] = [places[0]?.rule, namespaceOf(places[0]?.key ?? "")];
    const backends = listOf(fieldOf(rule, "backendRefs")).map((backend) => fieldOf(backend, "name"));
    const isOfBackend = (name: string) =>
      namespaceOf(name) === namespace &&
      policies.get(name)?.spec.targetRefs?.some((target) => backends.includes(target.name));
    const holders = [
      rule,
      ...listOf(fieldOf(rule, "filters")),
      ...all.filter((filter) => places.some((place) => appliesAt(filter, place))).map(({ spec }) => spec),
      ...[...configs.keys()].map((name) => configs.get(name)?.spec),
    ];
    return sign === "ServicePolicy"
      ? [...policies.keys()].some(isOfBackend)
      : holders.some((holder) => fieldOf(holder, sign) !== undefined);
  }

  return ({ forms, signs = [] }: Substitute, places: readonly Place[]): boolean => {
    if (forms === undefined) return signs.some((sign) => shows(sign, places));
    const fits = (filter: HTTPFilter) => {
      const { spec } = filter;
      // An imported filter only audits, or has exceptions, where the policy did the same.
      const isImported = importedFrom(policy, filter);
      const has = (form: unknown) => (isImported ? form !== undefined : isEnforced(form));
      return (
        (refusesAll(filter) && (isImported || spec.except === undefined)) ||
        forms.some((form) => has(fieldOf(spec, form)) || spec.filter === `envoy.filters.http.${form}`)
      );
    };
    return (
      all.some((filter) => fits(filter) && places.some((place) => appliesAt(filter, place))) ||
      (forms.includes("TrafficExtension") &&
        [...extensions.keys()].some((key) => places.some((place) => runsAt(key, place)))) ||
      (forms.includes("client-ca") &&
        places.some((place) =>
          /"gatewright\.dev\/client-ca"|"caCertificateRefs"/.test(JSON.stringify(specAt(place) ?? "")),
        ))
    );
  };
}

function isTarget(target: PolicyTarget, { kind, key, section }: Place, { objects }: Store): boolean {
  const { namespace = namespaceOf(key), name, sectionName, selector } = target;
  if (target.kind !== kind || namespace !== namespaceOf(key) || !isStoredKind(kind)) return false;
  if (sectionName && section !== undefined && sectionName !== section) return false;
  if (selector === undefined) return key === `${namespace}/${name}`;
  return matchesSelector(labelSelectorOf(selector), objects[kind].get(key)?.metadata.labels ?? {});
}

/** Reads a policy's selector defensively, since nothing has validated the policy. */
export const labelSelectorOf = ({ matchLabels, matchExpressions }: Fields) => ({
  matchLabels: Object.fromEntries(Object.entries(fieldsOf(matchLabels)).map(([key, value]) => [key, textOf(value)])),
  matchExpressions: listOf(matchExpressions)
    .map(fieldsOf)
    .map(({ key, operator, values }) => ({
      key: textOf(key),
      operator: textOf(operator),
      values: listOf(values).map(textOf),
    })),
});
