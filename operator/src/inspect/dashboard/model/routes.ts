// Builds the dashboard's items for routes, with their rules and listeners, and for backends.
import type { BackendRef } from "@gatewright/crd-types/gateway/v1";
import {
  type AttachmentView,
  backendDefinitionOf,
  backendOfCluster,
  formatBackendName,
  isBackendKind,
  type ListenerView,
  parseBackendName,
  parseRouteKey,
  type Problem,
  ruleLabelOf,
  type RulesView,
  targetedBackend,
  type Translation,
} from "../../../gatewayapi/index.ts";
import {
  filtersOfRoute,
  type Ir,
  isSubstituteResponse,
  keyOfOrigin,
  type RedirectAction,
  type RouteMatch,
  statsNameOf,
  virtualHostKey,
  type WeightedBackend,
} from "../../../core/ir/index.ts";
import type { Reconciler } from "../../../serve/reconcile/index.ts";
import type { BackendItem, ListenerItem, RouteAttachment, RouteItem, RuleBackend, RuleItem } from "../items.ts";
import { createLocalReplyFinder } from "./local-replies.ts";
import { uncoveredHosts } from "./certificates.ts";
import type { FailingClusters } from "./connections.ts";
import { describeFilters, describeUserFilters, extensionsByPort } from "./filters.ts";
import { backendId, listenerId, parseObjectName, toObjectName } from "./names.ts";
import { objectKey } from "../../../core/kubernetes-facts/index.ts";
import { sumOf } from "../../../core/lib/index.ts";

type RuleSpec = { readonly name?: string; readonly backendRefs?: readonly BackendRef[] };

/** Caches descriptions by a route's `spec`, so that only the rules of changed routes are described again. */
const ruleItemCache = new WeakMap<object, { readonly view: RulesView; readonly rules: readonly RuleItem[] }>();

/** Routes with a parent of ours, and the ports of Services that are their parents in the mesh. */
export function* routeItems({ translation, store, xds, statuses }: Reconciler): Generator<RouteItem | ListenerItem> {
  const localReplyOf = createLocalReplyFinder({ ...translation, store, xds });
  const { rules, attachments, listenerGroups } = translation;
  const extensions = extensionsByPort(translation.ir, statuses);
  for (const id of rules.keys()) {
    const view = rules.get(id);
    const { kind, key } = parseRouteKey(id);
    const route = store.objects[kind].get(key);
    // The mesh also has rules that come from no route.
    if (view === undefined || route === undefined) continue;
    const object = toObjectName(kind, key);
    const parents = attachments.get(id)?.parents ?? [];
    const attached: RouteAttachment[] = [];
    for (const { parent, gateway, listeners } of parents) {
      const group = listenerGroups.get(parent);
      for (const { listener: name, port, hosts } of listeners) {
        const listener = listenerId(parent, name);
        const found = group?.listeners.find((each) => each.name === name);
        const protocol = found?.protocol ?? "HTTP";
        if (group === undefined) {
          const service = parseObjectName(parent);
          yield {
            type: "listener",
            id: listener,
            object: service,
            gateway: "",
            name,
            protocol,
            port,
            attachedRoutes: 0,
          };
        }
        if (hosts.length === 0 || attached.some((each) => each.listener === listener)) continue;
        const portExtensions = extensions.get(`${group === undefined ? parent : `Gateway ${gateway}`} ${port}`);
        attached.push({
          listener,
          protocol,
          port,
          hosts,
          ...listenerEffects(found, portExtensions, hosts, translation),
        });
      }
    }
    const ruleSpecs: readonly RuleSpec[] = route.spec.rules ?? [];
    const last = ruleItemCache.get(route.spec);
    const ruleItems =
      last?.view === view
        ? last.rules
        : ruleSpecs.map((rule, index) => describeRule(rule, index, view, object.namespace));
    ruleItemCache.set(route.spec, { view, rules: ruleItems });
    const failure = attached.length === 0 && { failure: unattachedReason(parents) };
    const rulesWithReplies = ruleItems.map((rule, index) => {
      const answers = localReplyOf(
        view.rules[index]?.routes.map(({ route: each }) => each) ?? [],
        rule.sample,
        parents,
      );
      const causes = failClosedCausesOf(translation, id, index);
      if (answers === undefined && causes.length === 0) return rule;
      const isClosed = causes.length > 0 && isClosedOnAllHosts(translation.ir, parents, key, index);
      return {
        ...rule,
        ...(answers !== undefined && { answers }),
        ...(causes.length > 0 && { causes }),
        ...(isClosed && { isClosed }),
      };
    });
    yield { type: "route", id, object, attachments: attached, rules: rulesWithReplies, ...failure };
  }
}

/**
 * The route's hosts that the listener's certificates do not cover, and the filters and extensions that the listener
 * applies to the route. `listener` is undefined in the mesh.
 */
function listenerEffects(
  listener: ListenerView | undefined,
  extensions: RouteAttachment["filters"],
  hosts: readonly string[],
  translation: Translation,
) {
  const uncovered = listener ? uncoveredHosts(hosts, listener.certificates, translation) : [];
  const filters = [...describeUserFilters(listener?.filters ?? []), ...(extensions ?? [])];
  return { ...(uncovered.length > 0 && { uncovered }), ...(filters.length > 0 && { filters }) };
}

function failClosedCausesOf({ closedRules }: Translation, route: string, index: number): readonly string[] {
  const ruleItems = closedRules.get(route)?.filter(({ rule }) => rule === `spec.rules[${index}]`) ?? [];
  return [...new Set(ruleItems.map(({ cause }) => cause.message))];
}

/** Only the virtual hosts can tell: a rule with sound backends is closed there, for example by `requireGuards`. */
function isClosedOnAllHosts({ virtualHosts }: Ir, parents: AttachmentView["parents"], key: string, index: number) {
  const served = parents
    .flatMap(({ listeners }) => listeners)
    .flatMap(({ routeTable, hosts }) => hosts.map((host) => virtualHosts.get(virtualHostKey(routeTable, host))))
    .flatMap((host) => host?.routes ?? [])
    .filter(({ origin }) => origin.field === `spec.rules[${index}]` && keyOfOrigin(origin) === key);
  return (
    served.length > 0 &&
    served.every((route) => isSubstituteResponse(route.action) || filtersOfRoute(route).some(({ causes }) => causes))
  );
}

const unattachedReason = (parents: AttachmentView["parents"]): string =>
  parents.find(({ accepted }) => accepted.status !== "True")?.accepted.reason ?? "its listeners do not serve its hosts";

function describeRule(
  { name, backendRefs = [] }: RuleSpec,
  index: number,
  view: RulesView,
  namespace: string,
): RuleItem {
  const routes = view.rules[index]?.routes.flatMap(({ route }) => (route.skips ? [] : route)) ?? [];
  const [sample] = routes.flatMap(({ match }) => sampleRequestFor(match) ?? []);
  const total = sumOf(backendRefs, ({ weight = 1 }) => weight);
  const backends = backendRefs.map((ref, at): RuleBackend => {
    const backendNamespace = ref.namespace ?? namespace;
    const problem = view.problems?.find(({ field }) => field?.startsWith(`spec.rules[${index}].backendRefs[${at}]`));
    return {
      id: backendIdOfRef(ref, backendNamespace),
      share: total === 0 ? 0 : (ref.weight ?? 1) / total,
      ...(problem && { failure: backendFailureText(problem) }),
    };
  });
  const [first] = routes;
  const filters = first ? describeFilters(first) : [];
  return {
    name: name ?? ruleLabelOf(view.rules, index),
    matches: routes.map(({ match }) => describeMatch(match)),
    ...(sample && { sample }),
    ...(first?.action.kind === "redirect" && { redirect: describeRedirect(first.action) }),
    ...(filters.length > 0 && { filters }),
    backends: [
      ...backends,
      ...failoverBackendsOf(first?.action.kind === "forward" ? first.action.backends : view.tcp?.backends),
    ],
  };
}

function failoverBackendsOf(backends: readonly Pick<WeightedBackend, "members">[] = []): readonly RuleBackend[] {
  const failoverBackends = backends
    .flatMap(({ members = [] }) => members.slice(1))
    .flatMap((name) => backendOfCluster(name) ?? []);
  const ids = new Set(failoverBackends.map((backend) => backendId(formatBackendName(backend), backend.port)));
  return [...ids].map((id) => ({ id, share: 0, isStandby: true }));
}

function backendIdOfRef(ref: BackendRef, namespace: string): string {
  const name = targetedBackend(ref, namespace);
  if (name === undefined) return backendId(objectKey(namespace, ref.name), ref.port);
  return backendId(name, backendDefinitionOf(parseBackendName(name).kind).portOf(ref.port));
}

function describeRedirect({ scheme, host = "{host}", port, path, fragment }: RedirectAction): string {
  const usualPort = scheme === "https" ? 443 : scheme === "http" ? 80 : undefined;
  const authority = port === undefined || port === usualPort ? host : `${host}:${port}`;
  return `${scheme ?? "{scheme}"}://${authority}${describePath(path)}${fragment === undefined ? "" : `#${fragment.replace(/\?.*/, "")}`}`;
}

function describePath(path: RedirectAction["path"]): string {
  if (path === undefined) return "{path}";
  if (path.kind === "prefix") return `${path.value.replace(/\/$/, "")}{rest of path}`;
  return (path.kind === "regex" ? path.substitution : path.value).replace(/\?.*/, "");
}

const backendFailureText = ({ subject, reason }: Problem): string =>
  subject && isBackendKind(subject.kind) ? subject.trouble.replace("-", " ") : reason;

const pathSigns = { exact: "= ", prefix: "", regex: "~ " } as const;

const describeMatch = ({ method, path, headers, queryParams }: RouteMatch): string =>
  [
    ...(method === undefined ? [] : [method]),
    pathSigns[path.kind] + path.value,
    ...queryParams.map(({ name, kind, value }) => `?${name}${kind === "exact" ? "=" : "~"}${value}`),
    ...headers.map(({ name, kind, value }) => `${name}${kind === "exact" ? ":" : " ~"} ${value}`),
  ].join(" ");

function sampleRequestFor({ method, path, headers, queryParams }: RouteMatch): RuleItem["sample"] {
  if ([path, ...headers, ...queryParams].some(({ kind }) => kind === "regex")) return undefined;
  const query = queryParams.map(({ name, value }) => `${name}=${value}`.replaceAll(" ", "%20")).join("&");
  return {
    path: query === "" ? path.value : `${path.value}?${query}`,
    ...(method !== undefined && { method }),
    ...(headers.length > 0 && { headers: headers.map(({ name, value }) => `${name}: ${value}`) }),
  };
}

/** The ports of Services that Envoys connect to. */
export function backendItems({ clusters, endpoints }: Ir, failingClusters: FailingClusters): readonly BackendItem[] {
  const failures = new Map(failingClusters);
  const items = new Map<string, BackendItem>();
  for (const name of clusters.keys()) {
    const cluster = clusters.get(name);
    const backend = backendOfCluster(name);
    if (cluster === undefined || backend === undefined) continue;
    // Clusters that only choose among other clusters have no endpoints of their own.
    if (cluster.endpoints.kind === "failover" || cluster.endpoints.kind === "attempts") continue;
    const id = backendId(formatBackendName(backend), backend.port);
    const ready = endpoints.get(name)?.addresses.filter(({ isDraining }) => !isDraining).length ?? 0;
    // A backend can have several clusters, and is failing if any of them is.
    const failing = failures.get(statsNameOf(cluster)) ?? items.get(id)?.failing;
    items.set(id, {
      type: "backend",
      id,
      object: toObjectName(backend.kind, backend.key),
      ...(cluster.endpoints.kind !== "dns" && { endpoints: ready }),
      ...(failing && { failing }),
    });
  }
  return [...items.values()];
}
