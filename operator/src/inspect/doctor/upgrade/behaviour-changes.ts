// Finds what changes for the objects of a class or an XMesh that needs consent, although no status would show it.
import { fieldAt, listOf, removedFields, textOf } from "../../../core/lib/index.ts";
import {
  coversHostname,
  formatList,
  mergeSettings,
  parseParentKey,
  parseRouteKey,
  targetedServices,
} from "../../../gatewayapi/index.ts";
import type { FormerlyServed } from "../../../stored/index.ts";
import { findReferences } from "../../overview/index.ts";
import type { RequestChange, TranslatedCluster } from "./change.ts";
import { orderChangesOfRules, orderChangesOfTargeting } from "./order-changes.ts";

/** What an object that needs consent serves: the keys of its Gateways, and those of the routes attached to it. */
type Served = { readonly gateways: readonly string[]; readonly routes: readonly string[] };

export function findBehaviourChanges(translated: TranslatedCluster, former: FormerlyServed): readonly RequestChange[] {
  const served = servedBy(translated, former);
  return [
    ...(former.hadDefaults ? [] : newDefaults(former)),
    ...(former.hadFixedOrder ? orderChanges(translated, served, former) : []),
    ...(former.hadReplacement ? inheritedSettings(translated, served) : []),
    ...(former.hadDefaults ? [] : detachedRoutes(translated, served)),
    ...(former.hadDefaults ? [] : extensionsAtGateways(translated, served, former)),
  ];
}

function servedBy({ gateways, attachments }: TranslatedCluster, { kind, name, settings }: FormerlyServed): Served {
  const own = [...gateways.keys()].filter((key) => kind === "GatewayClass" && gateways.get(key)?.className === name);
  const hasMesh = kind === "XMesh" || fieldAt(settings, "mesh", "enabled") === true;
  const isServedHere = (parent: string) => (gateways.get(parent) ? own.includes(parent) : hasMesh);
  const routes = [...attachments.keys()].filter((key) =>
    attachments.get(key)?.parents.some(({ gateway, listeners }) => listeners.length > 0 && isServedHere(gateway)),
  );
  return { gateways: own, routes };
}

/** Describes the fields that `after` has and `before` lacks. */
const addedFields = (before: unknown, after: unknown): readonly string[] =>
  removedFields(after, before).flatMap((path) =>
    path.length === 0 ? [] : `${path.join(".")}: ${JSON.stringify(fieldAt(after, ...path))}`,
  );

function newDefaults({ kind, name: key, settings = {} }: FormerlyServed): readonly RequestChange[] {
  const added = addedFields(settings, mergeSettings({}).spec);
  // This default changes responses of every route, so it must not be lost in the list.
  const slashes =
    fieldAt(settings, "paths", "escapedSlashes") === undefined
      ? [
          "on all its routes, a path with %2F would reach the backend as it is, or get 403 beside a guard, not a redirect",
        ]
      : [];
  const defaults = added.length === 0 ? [] : [`it would get the defaults ${added.join(", ")}`];
  return [...slashes, ...defaults].map((what) => ({ kind, key, what }));
}

function orderChanges(translated: TranslatedCluster, served: Served, former: FormerlyServed): readonly RequestChange[] {
  const { rules, listenerGroups } = translated;
  const order = listOf(fieldAt(former.settings, "extensionFilters", "order")).map(textOf);
  const ofRoutes = served.routes.flatMap((route) => {
    const view = rules.get(route);
    return view ? orderChangesOfRules(view, order).map((what) => ({ ...parseRouteKey(route), what })) : [];
  });
  const ofListeners = [...listenerGroups.keys()].flatMap((parent) => {
    const group = listenerGroups.get(parent);
    return (group && served.gateways.includes(group.gateway) ? group.listeners : []).flatMap(({ name, filters = [] }) =>
      orderChangesOfTargeting(filters, order).map((what) => ({
        ...parseParentKey(parent),
        what: `at listener ${name}, ${what}`,
      })),
    );
  });
  return [...ofRoutes, ...ofListeners];
}

const inheritedSettings = ({ parameters }: TranslatedCluster, { gateways }: Served): readonly RequestChange[] =>
  gateways.flatMap((key) => {
    const own = parameters.get(key);
    const added = own?.kind === "valid" && own.stated ? addedFields(own.stated, own.config?.spec) : [];
    return added.length === 0 ? [] : { kind: "Gateway", key, what: `it would inherit ${added.join(", ")}` };
  });

/**
 * The status of a route says that it loses its default Gateway. But its requests then go to other routes of that
 * Gateway, which may lack its guards.
 */
function detachedRoutes(translated: TranslatedCluster, { gateways, routes }: Served): readonly RequestChange[] {
  const { store, attachments } = translated;
  const refused = gateways.filter((key) =>
    translated.gateways
      .get(key)
      ?.conditions.some(({ type, status }) => type === "DefaultGateway" && status === "False"),
  );
  if (refused.length === 0) return [];
  const leaving = (["HTTPRoute", "GRPCRoute"] as const).flatMap((kind) =>
    [...store.objects[kind].keys()].flatMap((key) => {
      const { useDefaultGateways, hostnames = [] } = store.objects[kind].get(key)?.spec ?? {};
      return useDefaultGateways === "All" ? { kind, key, hostnames } : [];
    }),
  );
  const heirs = routes.flatMap((route) => {
    const parents = attachments.get(route)?.parents.filter(({ gateway }) => refused.includes(gateway)) ?? [];
    const hosts = parents.flatMap(({ listeners }) => listeners.flatMap((each) => each.hosts));
    const heir = parseRouteKey(route);
    const from = leaving
      .filter(({ key, hostnames }) => key !== heir.key && hosts.some((host) => sharesRequests(host, hostnames)))
      .map(({ kind, key }) => `${kind} ${key}`);
    return from.length === 0 ? [] : { ...heir, what: `it may get the requests of ${formatList(from)}` };
  });
  const what = `useDefaultGateways would no longer attach it to Gateway ${formatList(refused)}, unless the class's spec.defaultGateways.namespaces allows that`;
  return [...leaving.map(({ kind, key }) => ({ kind, key, what })), ...heirs];
}

const sharesRequests = (host: string, hostnames: readonly string[]): boolean =>
  hostnames.length === 0 || hostnames.some((each) => coversHostname(host, each) || coversHostname(each, host));

function extensionsAtGateways(
  { store, attachments }: TranslatedCluster,
  { gateways, routes }: Served,
  { settings }: FormerlyServed,
): readonly RequestChange[] {
  if (fieldAt(settings, "trafficExtensions", "atGateways") !== undefined) return [];
  const backends = new Set(
    routes
      .filter((route) => attachments.get(route)?.parents.some(({ gateway }) => gateways.includes(gateway)))
      .map(parseRouteKey)
      .flatMap(({ kind, key }) => findReferences({ kind, key }, store.objects[kind].get(key)))
      .flatMap(({ to }) => (to.kind === "Service" ? to.key : [])),
  );
  return [...store.objects.TrafficExtension.keys()].flatMap((key) => {
    const extension = store.objects.TrafficExtension.get(key);
    const { atGateways, wasm, dynamicModule } = extension?.spec ?? {};
    if (!extension || atGateways !== undefined || (wasm ?? dynamicModule)?.type === "NETWORK") return [];
    const services = targetedServices(extension).filter((each) => backends.has(each));
    const what = `it would also run at Gateways, for their requests to Service ${formatList(services)}`;
    return services.length === 0 ? [] : { kind: "TrafficExtension", key, what };
  });
}
