// For migrations: finds the routes that lose the protection of another implementation's policy, such as an Envoy
// Gateway SecurityPolicy. A route without a guard is open.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { ForeignPolicy, PolicyTarget, Substitute } from "../../cluster/source/index.ts";
import { type Fields, fieldOf, fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { isStoredKind, type Store } from "../../core/store/index.ts";
import { matchesSelector, parseParentKey, parseRouteKey, type Translation } from "../../gatewayapi/index.ts";

type TranslatedRoutes = Pick<Translation, "attachments"> & { readonly store: Store };
type AttachmentPoint = {
  readonly kind: string;
  readonly key: string;
  /** The name of a listener or a rule. If undefined, any fits. */
  readonly section?: string;
  readonly rule?: unknown;
};

/** A rule, one of its listeners, that listener's parent, and its Gateway. A guard on any of these protects the rule. */
type AttachmentChain = readonly AttachmentPoint[];

/** Routes that a policy applies to. */
type CoveredRoute = {
  readonly name: string;
  /** The chains on which the policy used to apply. */
  readonly chains: readonly AttachmentChain[];
  /**
   * Set if the policy targets another Gateway of the route. We cannot know which of `chains` replace that Gateway, so a
   * guard on any of them is enough.
   */
  readonly isAnyEnough?: boolean;
};

export type PolicyLoss = {
  readonly message: string;
  /** Whether a guard has no replacement on a Gateway that `isOurs`, or on a route that the files lack. */
  readonly isGuardLost: boolean;
};

const maxNamedRoutes = 3;

/** Extends the warning about another implementation's policy with the routes that the policy was meant to cover. */
export const appendUnprotectedRoutes = (
  message: string,
  policy: ForeignPolicy | undefined,
  translation: TranslatedRoutes,
): string => (policy === undefined ? message : describePolicyLoss(message, policy, translation, () => true).message);

export function describePolicyLoss(
  message: string,
  policy: ForeignPolicy,
  translation: TranslatedRoutes,
  isOurs: (gateway: string) => boolean,
): PolicyLoss {
  const { substitutes = [] } = policy;
  const guards = substitutes.filter(({ forms }) => forms !== undefined);
  const hasSubstitute = createSubstituteFinder(policy, translation.store);
  const missingGuardsOf = ({ chains, isAnyEnough }: CoveredRoute) =>
    guards.filter((guard) => (isAnyEnough ? [chains.flat()] : chains).some((chain) => !hasSubstitute(guard, chain)));
  const covered = policy.isNamedByRules
    ? routesUsingMiddleware(policy, translation)
    : routesCoveredBy(policy, translation, isOurs);
  const unguarded = covered.filter((each) => missingGuardsOf(each).length > 0);
  const isReplaced = ({ chains }: CoveredRoute) =>
    !policy.isNamedByRules && substitutes.every((setting) => chains.every((chain) => hasSubstitute(setting, chain)));
  const affectedRoutes = guards.length > 0 ? unguarded : covered.filter((each) => !isReplaced(each));
  if (affectedRoutes.length === 0) return { message, isGuardLost: false };
  const rest = affectedRoutes.length > maxNamedRoutes ? ` and ${affectedRoutes.length - maxNamedRoutes} more` : "";
  const named =
    affectedRoutes
      .slice(0, maxNamedRoutes)
      .map(({ name }) => name)
      .join(", ") + rest;
  const needed = [
    ...new Set((guards.length > 0 ? unguarded.flatMap(missingGuardsOf) : substitutes).map(({ text }) => text)),
  ];
  const remedyText = `unless ${needed.join(" and ")} ${needed.length > 1 ? "take" : "takes"} its place`;
  const effect = guards.length > 0 ? "be open" : "be served without it";
  const isOnOurGateway = ({ chains }: CoveredRoute) => {
    const gateways = chains.flat().filter(({ kind }) => kind === "Gateway");
    return gateways.length === 0 || gateways.some(({ key }) => isOurs(key));
  };
  const isRefused = policy.isNamedByRules === true && affectedRoutes.some(({ chains }) => chains.flat().length > 1);
  return {
    message: `${message}: ${named} will ${isRefused ? "answer 500" : effect}, ${remedyText}`,
    isGuardLost: unguarded.some(isOnOurGateway),
  };
}

const isImportedFrom = ({ kind, key }: ForeignPolicy, { metadata }: Pick<HTTPFilter, "metadata">): boolean =>
  metadata.annotations?.["gatewright.dev/imported-from"] === `${kind} ${key}`;

const allHttpFilters = ({ objects: { HTTPFilter: filters } }: Store): readonly HTTPFilter[] =>
  [...filters.keys()].flatMap((key) => filters.get(key) ?? []);

/** Removes the targets at which an older policy of Envoy Gateway takes precedence: only the oldest applies. */
export function withoutOverriddenTargets(
  policy: ForeignPolicy,
  all: readonly ForeignPolicy[],
  store: Store,
): ForeignPolicy {
  const { kind: ownKind, key: ownKey = "", createdAt } = policy;
  const isImported = (each: ForeignPolicy) => allHttpFilters(store).some((filter) => isImportedFrom(each, filter));
  // If the policies have no creation timestamps, `import` has asked the user which one is older.
  const isOlder = (other: ForeignPolicy) =>
    createdAt && other.createdAt
      ? `${other.createdAt} ${other.key}` < `${createdAt} ${ownKey}`
      : isImported(other) && !isImported(policy);
  const competing = all.filter(
    (other) => other.kind === ownKind && namespaceOf(other.key ?? "") === namespaceOf(ownKey),
  );
  const isOverridden = ({ kind, namespace, name, sectionName }: PolicyTarget) =>
    competing.some(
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
    return named.some(isOverridden) ? named.filter((each) => !isOverridden(each)) : target;
  });
  return { ...policy, targets };
}

function attachedRoutes({ attachments, store }: TranslatedRoutes) {
  return [...attachments.keys()].toSorted().flatMap((id) => {
    const route = parseRouteKey(id);
    const spec: unknown = store.objects[route.kind].get(route.key)?.spec;
    const specRules = listOf(fieldOf(spec, "rules"));
    const rules = (specRules.length > 0 ? specRules : [{}]).map((rule) => ({
      ...route,
      section: textOf(fieldOf(rule, "name")),
      rule,
    }));
    const chains = (attachments.get(id)?.parents ?? []).flatMap(({ gateway, parent, listeners }) =>
      listeners.flatMap(({ listener: section }) =>
        rules.map(
          (rule): AttachmentChain => [
            rule,
            { ...parseParentKey(parent), section },
            { kind: "Gateway", key: gateway, section },
          ],
        ),
      ),
    );
    return chains.length === 0 ? [] : { name: `${route.kind} ${route.key}`, chains, key: route.key, spec };
  });
}

function routesCoveredBy(
  { targets }: ForeignPolicy,
  translation: TranslatedRoutes,
  isOurs: (gateway: string) => boolean,
): readonly CoveredRoute[] {
  const { store } = translation;
  // A route can have the other implementation's Gateway as a second parent.
  const routes = attachedRoutes(translation).map(({ name, chains, key, spec }) => {
    const points = chains.flat();
    const parents = listOf(fieldOf(spec, "parentRefs"))
      .map(fieldsOf)
      .map(({ kind, namespace, name: parent, sectionName }) => ({
        kind: textOf(kind),
        key: `${textOf(namespace) || namespaceOf(key)}/${textOf(parent)}`,
        ...(typeof sectionName === "string" && { section: sectionName }),
      }));
    const foreignParents = parents.filter(
      (parent) => !points.some((point) => point.kind === parent.kind && point.key === parent.key),
    );
    const chainsOnOurGateways = chains.filter((chain) =>
      chain.some((point) => point.kind === "Gateway" && isOurs(point.key)),
    );
    const candidates = chainsOnOurGateways.length > 0 ? chainsOnOurGateways : chains;
    const targeted = candidates.filter((chain) =>
      chain.some((point) => targets.some((target) => isTarget(target, point, store))),
    );
    const isAnyEnough = targeted.length === 0;
    return { name, chains: isAnyEnough ? candidates : targeted, isAnyEnough, all: [...points, ...foreignParents] };
  });
  const covered = targets.flatMap((target): readonly CoveredRoute[] => {
    const known = routes.filter(({ all }) => all.some((point) => isTarget(target, point, store)));
    return known.length > 0 ? known : routesOutsideFiles(target, store);
  });
  return [...new Map(covered.map((each) => [each.name, each])).values()];
}

/** Describes the routes of a target that has none in the files. They may exist all the same, as in a chart. */
function routesOutsideFiles(target: PolicyTarget, store: Store): readonly CoveredRoute[] {
  const { kind, namespace = "", name, selector } = target;
  if (!isStoredKind(kind)) return [];
  const present = [...store.objects[kind].keys()].filter((key) => isTarget(target, { kind, key }, store));
  if (kind === "Gateway")
    return present.map((key) => ({ name: `the routes of Gateway ${key}`, chains: [[{ kind, key }]] }));
  if (present.length > 0 || !kind.endsWith("Route")) return [];
  const key = `${namespace}/${name ?? ""}`;
  const routes = selector === undefined ? `${kind} ${key}` : `the ${kind}s that it selects`;
  return [{ name: `${routes} (not among the files)`, chains: [[{ kind, key }]] }];
}

const extensionRefsIn = (rule: unknown): readonly Fields[] =>
  listOf(fieldOf(rule, "filters")).map((filter) => fieldsOf(fieldOf(filter, "extensionRef")));

/** The routes whose rules name a Middleware. Without any, an entry point may apply it to all routes of its namespace. */
function routesUsingMiddleware(
  { kind, key = "" }: ForeignPolicy,
  translation: TranslatedRoutes,
): readonly CoveredRoute[] {
  const referringRoutes = attachedRoutes(translation).filter((route) =>
    listOf(fieldOf(route.spec, "rules"))
      .flatMap(extensionRefsIn)
      .some((ref) => ref["kind"] === kind && `${namespaceOf(route.key)}/${textOf(ref["name"])}` === key),
  );
  const chains = [[{ kind: "Namespace", key }]];
  return referringRoutes.length > 0 ? referringRoutes : [{ name: "routes that get it from an entry point", chains }];
}

const isEnforced = (form: unknown): boolean => form !== undefined && !textOf(fieldOf(form, "mode")).endsWith("AUDIT");

const refusesAll = ({ spec: { rbac } }: HTTPFilter): boolean =>
  isEnforced(rbac) &&
  rbac?.action === "DENY" &&
  listOf(rbac.policies).some((each) => Object.keys(fieldsOf(each)).join() === "name");

/**
 * Returns a test for whether one of some attachment points has a substitute for a guard or setting of the policy. A
 * substitute's `forms` are the kinds of filter that can replace a guard, and its `signs` are the fields that can
 * replace another setting.
 */
function createSubstituteFinder(policy: ForeignPolicy, store: Store) {
  const { TrafficExtension: extensions, Gateway: gateways } = store.objects;
  const all = allHttpFilters(store);
  const specAt = ({ kind, key }: AttachmentPoint): unknown =>
    isStoredKind(kind) ? fieldOf(store.objects[kind].get(key), "spec") : undefined;

  function filterAppliesAt({ metadata: { name, namespace = "" }, spec }: HTTPFilter, point: AttachmentPoint): boolean {
    if (namespace !== namespaceOf(point.key)) return false;
    // We cannot know the labels of a route that the files lack.
    const isSelected = (selector: Fields) =>
      specAt(point) === undefined
        ? selector["kind"] === point.kind
        : isTarget({ kind: textOf(selector["kind"]), selector }, point, store);
    return (
      point.kind === "Namespace" ||
      extensionRefsIn(point.rule).some((ref) => ref["kind"] === "HTTPFilter" && ref["name"] === name) ||
      (spec.targetRefs ?? []).some((ref) => isTarget({ ...ref, kind: ref.kind ?? "" }, point, store)) ||
      (spec.targetSelectors ?? []).map(fieldsOf).some(isSelected)
    );
  }

  function extensionRunsAt(extension: string, point: AttachmentPoint): boolean {
    const { targetRefs = [], selector } = extensions.get(extension)?.spec ?? {};
    const gateway = point.kind === "Gateway" ? gateways.get(point.key) : undefined;
    if (targetRefs.some(({ kind, name }) => kind === "GatewayClass" && name === gateway?.spec.gatewayClassName))
      return true;
    if (namespaceOf(extension) !== namespaceOf(point.key)) return false;
    if (point.kind === "Namespace") return true;
    const targetsObject = (kind: string, name: unknown) =>
      targetRefs.some((ref) => ref.kind === kind && ref.name === name);
    if (gateway === undefined) {
      const backends = listOf(fieldOf(point.rule, "backendRefs"));
      return backends.length > 0 && backends.every((backend) => targetsObject("Service", fieldOf(backend, "name")));
    }
    const { name = "" } = gateway.metadata;
    const labels = { ...gateway.spec.infrastructure?.labels, "gateway.networking.k8s.io/gateway-name": name };
    return targetRefs.length > 0
      ? targetsObject("Gateway", name)
      : matchesSelector(labelSelectorOf(fieldsOf(selector)), labels);
  }

  /** Whether the rule, one of its filters, a ServicePolicy of its backends or a MeshConfig has this setting. */
  function hasSetting(settingField: string, points: readonly AttachmentPoint[]): boolean {
    const { ServicePolicy: policies, MeshConfig: configs } = store.objects;
    const [rule, namespace] = [points[0]?.rule, namespaceOf(points[0]?.key ?? "")];
    const backends = listOf(fieldOf(rule, "backendRefs")).map((backend) => fieldOf(backend, "name"));
    const isOfBackend = (name: string) =>
      namespaceOf(name) === namespace &&
      policies.get(name)?.spec.targetRefs?.some((target) => backends.includes(target.name));
    const holders = [
      rule,
      ...listOf(fieldOf(rule, "filters")),
      ...all.filter((filter) => points.some((point) => filterAppliesAt(filter, point))).map(({ spec }) => spec),
      ...[...configs.keys()].map((name) => configs.get(name)?.spec),
    ];
    return settingField === "ServicePolicy"
      ? [...policies.keys()].some(isOfBackend)
      : holders.some((holder) => fieldOf(holder, settingField) !== undefined);
  }

  return ({ forms, signs = [] }: Substitute, points: readonly AttachmentPoint[]): boolean => {
    if (forms === undefined) return signs.some((settingField) => hasSetting(settingField, points));
    const replacesGuard = (filter: HTTPFilter) => {
      const { spec } = filter;
      // An imported filter only audits, or has exceptions, where the policy did the same.
      const isImported = isImportedFrom(policy, filter);
      const has = (form: unknown) => (isImported ? form !== undefined : isEnforced(form));
      return (
        (refusesAll(filter) && (isImported || spec.except === undefined)) ||
        forms.some((form) => has(fieldOf(spec, form)) || spec.filter === `envoy.filters.http.${form}`)
      );
    };
    return (
      all.some((filter) => replacesGuard(filter) && points.some((point) => filterAppliesAt(filter, point))) ||
      (forms.includes("TrafficExtension") &&
        [...extensions.keys()].some((key) => points.some((point) => extensionRunsAt(key, point)))) ||
      (forms.includes("client-ca") &&
        points.some((point) =>
          /"gatewright\.dev\/client-ca"|"caCertificateRefs"/.test(JSON.stringify(specAt(point) ?? "")),
        ))
    );
  };
}

function isTarget(target: PolicyTarget, { kind, key, section }: AttachmentPoint, { objects }: Store): boolean {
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
