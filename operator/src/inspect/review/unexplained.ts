// The safety net of `diff`: reports as a gap ("cannot say") each difference between two configurations that the
// comparison of routes does not cover, unless it is listed here as harmless. So a new setting cannot be missed.
import { gatewayOf, isReceiverRouteTable } from "../../core/ir/index.ts";
import { deepEqual, type Fields, fieldOf, type Table } from "../../core/lib/index.ts";
import { isBackendKind } from "../../core/store/index.ts";
import { findReferences, type ObjectFieldRef } from "../overview/index.ts";
import {
  type Configuration,
  mapPair,
  omit,
  type Pair,
  pairListeners,
  type SelectedChain,
} from "../request-classes/index.ts";
import { kindAndKey } from "./assumptions.ts";
import { describeEdits } from "./edits.ts";
import type { ReviewGap } from "./results.ts";
import { distinct, locateObject } from "./reported-outcome.ts";
import type { ReviewVersion } from "./versions.ts";

/** The IR's fields that are compared elsewhere, that are only names, or that decide nothing about a request. */
const ignoredIrFields = {
  proxy: "namespace name uid generation className ports deployment clients hasAgent watchesCgroup",
  deployment:
    "kind replicas autoscaling rollingUpdate disruption resources concurrency splitRouteTables watchContainerMemory drainSeconds minReadySeconds logLevel scheduling service",
  listener: "proxy name port bind filterChains udp accessLog clients captures extensions awaits",
  // The classes of requests already reflect the route defaults, in the timeouts and retries of their rules.
  clients: "ignoresPathCase routeDefaults",
  chain: "name serverNames tls passthrough http tcp",
  tls: "certificates clients parameters",
  http: "routeTable observation tracing countsOnlyErrors",
  connections: "backends cluster failingWeight addressLists",
  table: "proxy name discovery routeAttributes hasLargeWildcards split http3Authority",
};

function settingsOfPort({ configuration, listener }: SelectedChain): Fields {
  const gateway = gatewayOf(listener?.proxy ?? "");
  const proxy = configuration.ir.proxies.get(gateway);
  const own = configuration.store.objects.Gateway.get(gateway)?.spec.tls?.backend;
  const secrets = findReferences({ kind: "Gateway", key: gateway }, { spec: own });
  return {
    "the certificate for backends": secrets.map(({ to }) => [
      to.key,
      configuration.store.objects.Secret.get(to.key)?.data,
    ]),
    ...omit(proxy, ignoredIrFields.proxy),
    ...omit(proxy?.deployment, ignoredIrFields.deployment),
    "the Gateway's Service": proxy?.deployment.service,
    ...omit(listener, ignoredIrFields.listener),
    ...omit(listener?.clients, ignoredIrFields.clients),
    ...omit(listener?.udp, ignoredIrFields.connections),
  };
}

/** The settings of each filter chain, by what it serves. The classes show a chain that only one version has. */
const settingsOfChains = ({ configuration: { ir }, listener }: SelectedChain): ReadonlyMap<string, Fields> =>
  new Map(
    (listener?.filterChains ?? []).flatMap((chain) => {
      const { name, serverNames, tls, http, tcp } = chain;
      const settings = {
        ...omit(chain, ignoredIrFields.chain),
        ...omit(tls, ignoredIrFields.tls),
        "TLS parameters": tls?.parameters,
        certificates: tls?.certificates.map((secret) => ir.secrets.get(secret)?.certificateChain),
        ...omit(http, ignoredIrFields.http),
        ...omit(ir.routeTables.get(http?.routeTable ?? ""), ignoredIrFields.table),
        ...omit(tcp, ignoredIrFields.connections),
      };
      const hosts = listener?.captures ? [name] : serverNames.length > 0 ? serverNames : ["*"];
      return hosts.map((host) => [[host, tls !== undefined, http !== undefined].join(), settings] as const);
    }),
  );

const namesThatDiffer = ([left, right]: Pair<Fields>): readonly string[] =>
  Object.keys({ ...left, ...right }).filter((name) => !deepEqual(left[name], right[name]));

function differingPortSettings(port: Pair<SelectedChain>): readonly string[] {
  if (port.some(({ listener }) => listener === undefined)) return [];
  const [earlier, later] = mapPair(port, settingsOfChains);
  const ofChains = [...later].flatMap(([host, own]) => namesThatDiffer([earlier.get(host) ?? own, own]));
  return [...namesThatDiffer(mapPair(port, settingsOfPort)), ...ofChains].map((name) => name.replace(/Ms$/, ""));
}

/** Extends a text with the edits of the objects that may have caused it. */
const appendEdits = (text: string, versions: Pair<ReviewVersion>, refs: readonly ObjectFieldRef[]): string =>
  [text, ...refs.slice(0, 2).flatMap((ref) => describeEdits(versions, ref))].join("; ");

/** The changed objects among a Gateway, its class, and what these refer to. */
function changedGatewayDependencies(
  { objects }: ReviewVersion,
  gateway: ObjectFieldRef,
  changed: readonly ObjectFieldRef[],
): readonly ObjectFieldRef[] {
  const withReferences = (ref: ObjectFieldRef) => [
    ref,
    ...findReferences(ref, objects.get(kindAndKey(ref))?.object).map(({ to }) => to),
  ];
  const names = new Set(withReferences(gateway).flatMap(withReferences).map(kindAndKey));
  return changed.filter((ref) => names.has(kindAndKey(ref)));
}

/** The changed settings of whole ports. They can affect any request, but the classes leave them out. */
function portSettingGaps(
  versions: Pair<ReviewVersion>,
  changed: readonly ObjectFieldRef[],
  renamed: ReadonlyMap<string, string>,
): readonly ReviewGap[] {
  const [before, after] = versions;
  const found = pairListeners(before.configuration, after.configuration, renamed).flatMap((port) => {
    const { captures, proxy = "" } = port[1].listener ?? {};
    return differingPortSettings(port).map((name) => ({ gateway: captures ? "" : proxy, name }));
  });
  return [...Map.groupBy(found, ({ gateway }) => gateway)].map(([key, own]) => {
    const text = `settings differ that can affect any request: ${distinct(own.map(({ name }) => name)).join(", ")}`;
    const gateway = { kind: "Gateway", key };
    return key === ""
      ? { text: appendEdits(`in the mesh, ${text}`, versions, changed.filter(isClassLevelKind)) }
      : {
          ...locateObject(after, gateway),
          text: appendEdits(text, versions, changedGatewayDependencies(after, gateway, changed)),
        };
  });
}

function mtlsGaps([before, after]: Pair<ReviewVersion>, changed: readonly ObjectFieldRef[]): readonly ReviewGap[] {
  const mtlsOf = ({ configuration: { store } }: ReviewVersion, { kind, key }: ObjectFieldRef) => {
    const spec = kind === "ServicePolicy" ? store.objects.ServicePolicy.get(key)?.spec : undefined;
    return spec?.mtls && [spec.mtls, spec.targetRefs];
  };
  const ofPolicies = changed
    .filter((ref) => !deepEqual(mtlsOf(before, ref), mtlsOf(after, ref)))
    .map((ref) => ({ ...locateObject(after, ref), text: "its mTLS differs, which the nodes of the pods enforce" }));
  const [earlier, later] = [before.configuration.ir.virtualHosts, after.configuration.ir.virtualHosts];
  const ofReceivers = [...later.keys()]
    .filter((key) => isReceiverRouteTable(key) && earlier.get(key) && !deepEqual(earlier.get(key), later.get(key)))
    .map((key) => ({
      text: `the filters or callers of the port with mTLS ${key.split("|").at(-1)?.slice(0, -2)} differ`,
    }));
  return [...ofPolicies, ...ofReceivers];
}

const isClassLevelKind = ({ kind }: ObjectFieldRef): boolean => ["MeshConfig", "GatewayClass", "XMesh"].includes(kind);

/** What translation asks the operator to fetch. `diff` fetches nothing, so it cannot see the effect. */
const fetchPlanTables: Readonly<Record<string, (configuration: Configuration) => Table<unknown> | undefined>> = {
  "how modules are fetched and admitted": ({ extensionPlans }) => extensionPlans,
  "how the keys of providers are fetched": ({ providerOrders }) => providerOrders,
  "which GeoIP databases are fetched": ({ databaseOrders }) => databaseOrders,
};

/** The settings of GatewayClasses that do not reach Envoy. */
function classSettingGaps(versions: Pair<ReviewVersion>, changed: readonly ObjectFieldRef[]): readonly ReviewGap[] {
  const causes = changed.filter((ref) => isClassLevelKind(ref) || ref.kind === "Secret" || ref.kind === "ConfigMap");
  const edited = new Set(changed.filter((ref) => !causes.includes(ref)).map(({ key }) => key));
  const [first] = causes;
  if (first === undefined) return [];
  const [before, after] = mapPair(versions, ({ configuration }) => configuration);
  const differing = Object.entries(fetchPlanTables).flatMap(([what, tableOf]) => {
    const [earlier, later] = [tableOf(before), tableOf(after)];
    const differs = (key: string) =>
      !edited.has(key) && !deepEqual(earlier?.get(key) ?? later?.get(key), later?.get(key));
    return [...(later?.keys() ?? [])].some(differs) ? what : [];
  });
  const [earlier, later] = [before, after].map(({ mesh }) =>
    [...mesh.keys()].map((key) => [mesh.get(key)?.failureMode, fieldOf(mesh.get(key)?.config.spec, "mesh")]),
  );
  if (earlier?.length && later?.length && !deepEqual(earlier, later)) differing.push("how the mesh runs");
  const text = `settings differ for ${differing.join(", and ")}`;
  return differing.length === 0
    ? []
    : [{ ...locateObject(versions[1], first), text: appendEdits(text, versions, causes) }];
}

/** The stubs of these kinds depend on their names, so a changed reference shows in the comparison. */
const hasNameDependentStubs = (kind: string): boolean =>
  isBackendKind(kind) || /^(Secret|ConfigMap|ClusterTrustBundle|HTTPFilter|Gateway|ListenerSet)$/.test(kind);

/** The objects that begin or cease to refer to one that the input lacks, such as a MeshConfig. */
function assumedObjectGaps(versions: Pair<ReviewVersion>, changed: readonly ObjectFieldRef[]): readonly ReviewGap[] {
  return changed.flatMap((ref) => {
    const objects = mapPair(versions, (version) => version.objects.get(kindAndKey(ref))?.object);
    const [before, after] = mapPair(objects, (object) =>
      findReferences(ref, object).flatMap(({ to }) => (hasNameDependentStubs(to.kind) ? [] : kindAndKey(to))),
    );
    const unknown = [...new Set(before).symmetricDifference(new Set(after))].filter((name) =>
      versions[1].assumed.has(name),
    );
    if (objects.includes(undefined) || unknown.length === 0) return [];
    return {
      ...locateObject(versions[1], ref),
      text: `only one version refers to ${unknown.join(" or ")}, which the input lacks`,
    };
  });
}

/** The differences that no class of requests shows. `renamed` is as for `pairListeners`. */
export const uncoveredDifferenceGaps = (
  versions: Pair<ReviewVersion>,
  changed: readonly ObjectFieldRef[],
  renamed: ReadonlyMap<string, string>,
): readonly ReviewGap[] => [
  ...portSettingGaps(versions, changed, renamed),
  ...mtlsGaps(versions, changed),
  ...classSettingGaps(versions, changed),
  ...assumedObjectGaps(versions, changed),
];
