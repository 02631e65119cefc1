// Each Gateway is converted to a new Gateway with its own MeshConfig, which is built from its EnvoyProxy and its
// policies.
import { deepEqual, type Fields, fieldOf, fieldsOf } from "../../../core/lib/index.ts";
import { configGroup, manifest } from "../convert/output.ts";
import { dig, keyOf, type SourceObject } from "../input/objects.ts";
import { addObject, closedFilter, describe, metadataFor, newName, withoutRejected } from "./conversion.ts";
import { compact, type Field, merged, specOf } from "./field.ts";
import { importedClass } from "./gateway-class.ts";
import { tlsOf } from "./listener-tls.ts";
import { convertPatches, patchPoliciesOf } from "./patches.ts";
import { attachToListeners, type Placing } from "./placement.ts";
import { featuresOf, type Policies } from "./policies.ts";
import { proxiesOf } from "./proxies.ts";
import { routeSettingsOf } from "./route-defaults.ts";
import { metadataInPlaceOf } from "./routes.ts";
import { telemetryOf, untracedRoutesOf } from "./telemetry.ts";
import type { Listener } from "./topology.ts";

/** The defaults of Envoy Gateway that differ from ours. */
const defaults = {
  clients: { headersWithUnderscores: "Reject" },
  proxy: { drainSeconds: 60 },
};
const tlsDefaults = { clients: { tls: { sessionResumption: "Disabled" } } };

/** While the old load balancer exists, the new one must not claim its DNS name or its address. */
function withoutClaims({ notes, options }: Placing, source: SourceObject, annotations: unknown): unknown {
  if (options.isInPlace || annotations === undefined) return annotations;
  const { claims = [], others = [] } = Object.groupBy(Object.entries(fieldsOf(annotations)), ([name]) =>
    /external-dns|load-?balancer-?(ip|name)|eip-allocations|private-ipv4|pip-name|lbipam\.cilium\.io\/ips|lb-ipam-ips/i.test(
      name,
    )
      ? "claims"
      : "others",
  );
  for (const [name] of claims)
    notes.add(
      { source, topic: "annotations" },
      "differs",
      `${name} is left out, since the old load balancer still has that name or address`,
    );
  return Object.fromEntries(others);
}

function proxySettingsOf(placing: Placing, gateway: SourceObject, proxies: readonly SourceObject[]): Fields {
  const stated = fieldsOf(proxies.map((proxy): unknown => placing.verdicts.settingsOf(proxy)).reduce(merged, {}));
  const has = (name: string) => proxies.map((proxy) => specOf(proxy).at(name)).findLast(({ isSet }) => isSet);
  const service = fieldsOf(dig(stated, "proxy", "service"));
  const proxy = {
    ...fieldsOf(stated["proxy"]),
    kind: has("provider.kubernetes.envoyDaemonSet") && "DaemonSet",
    service: {
      // Envoy Gateway's default, with which Envoy sees the addresses of clients.
      externalTrafficPolicy: "Local",
      ...service,
      ...(service["type"] === "ClusterIP" && { externalTrafficPolicy: undefined }),
      annotations: withoutClaims(placing, proxies.at(-1) ?? gateway, service["annotations"]),
    },
  };
  const telemetry = compact(telemetryOf(placing, gateway, featuresOf(proxies, proxies.at(-1) ?? gateway)("telemetry")));
  return { proxy, telemetry: Object.keys(telemetry).length > 0 ? telemetry : undefined };
}

/** The settings that decide which address is the client's. */
const addressSettings = ["trustedProxies", "proxyProtocol"];

/**
 * Gatewright has one set of these settings for a whole Gateway, whereas in Envoy Gateway each listener can have its own
 * ClientTrafficPolicy.
 */
function clientSettingsOf({ verdicts, notes }: Placing, listeners: readonly Listener[], policies: Policies): Fields {
  const settingsOf = (policy: SourceObject | undefined): Fields => {
    if (policy === undefined) return {};
    const [stated, flag] = [specOf(policy).at("proxyProtocol"), specOf(policy).at("enableProxyProtocol")];
    const proxyProtocol = stated.at("optional").isTrue
      ? "Optional"
      : stated.isSet || flag.isTrue
        ? "Required"
        : undefined;
    return fieldsOf(merged(verdicts.settingsOf(policy), proxyProtocol && { clients: { proxyProtocol } }));
  };
  // The team of a ListenerSet may not change the other listeners.
  const isShared = (listener: Listener) => {
    const { gateway, parent } = listener;
    const source = policies.above(listener);
    if (source === undefined || source.namespace !== parent.namespace || parent.namespace === gateway.namespace)
      return true;
    const why = `its settings of connections and paths are left out, since they would apply to all of ${describe(gateway)}`;
    const choices = { accept: "leave them out", all: "apply them to all listeners" };
    return (
      Object.keys(settingsOf(source)).length === 0 ||
      notes.ask({ source, topic: "connections" }, why, choices) === "all"
    );
  };
  const all = [...new Set(listeners.map(policies.above))];
  const shared = [...new Set(listeners.filter(isShared).map(policies.above))];
  const result = fieldsOf(shared.map((policy): unknown => settingsOf(policy)).reduceRight(merged, {}));
  const clients = { ...fieldsOf(result["clients"]) };
  for (const name of addressSettings) {
    const concerned = listeners.filter(({ isHttp, field }) =>
      name === "trustedProxies" ? isHttp : field.at("protocol").text !== "UDP",
    );
    const [first, ...others] = concerned.map((listener) => dig(settingsOf(policies.above(listener)), "clients", name));
    if (others.every((other) => deepEqual(other, first))) continue;
    const answers = all.flatMap((policy) => {
      if (policy === undefined || dig(settingsOf(policy), "clients", name) === undefined) return [];
      const field = specOf(policy).at(name === "trustedProxies" ? "clientIPDetection" : "proxyProtocol");
      return [
        verdicts.refuse(
          field,
          "it applies to only some listeners, but Gatewright has this setting only for a whole Gateway",
          {
            all: "apply it to all listeners",
          },
        ),
      ];
    });
    if (!answers.includes("all")) delete clients[name];
  }
  for (const source of shared.filter((each) => each !== undefined)) {
    const own = settingsOf(source);
    if (Object.keys(own).length === 0 || all.every((other) => deepEqual(settingsOf(other), own))) continue;
    const subject = { source, topic: "connections" };
    const message =
      "its settings of connections and paths apply to all listeners of the Gateway; the first listener's take precedence";
    // For a ListenerSet of another namespace, the user was already asked above.
    if (source.namespace === listeners[0]?.gateway.namespace) notes.confirm(subject, message);
    else notes.add(subject, "differs", message);
  }
  return { ...result, clients };
}

/** Writes the successors of a Gateway and its ListenerSets. Returns the `routingType` of its EnvoyProxies. */
export function addGateway(
  placing: Placing,
  gateway: SourceObject,
  client: Policies,
  backend: Policies,
): Field | undefined {
  const { notes, verdicts, options, output } = placing;
  const spec = specOf(gateway);
  const name = newName(placing, gateway.name);
  const listeners = placing.listeners.filter((listener) => listener.gateway === gateway);
  const proxies = proxiesOf(placing, gateway);
  const patches = patchPoliciesOf(placing, gateway);
  const parts: readonly unknown[] = [
    defaults,
    listeners.some(({ field }) => field.at("tls.certificateRefs").isSet) ? tlsDefaults : {},
    routeSettingsOf(placing, gateway, backend),
    clientSettingsOf(placing, listeners, client),
    proxySettingsOf(placing, gateway, proxies),
    untracedRoutesOf(placing, gateway, backend),
    ...patches.map((policy) => convertPatches(placing, policy, gateway)),
  ];
  const settings = withoutRejected("MeshConfig", fieldsOf(parts.reduce(merged)), (path, why) => {
    const message = `${path} is left out of its MeshConfig: ${why}`;
    if (/^(proxy\.service|clients\.trustedProxies|$)/.test(path)) verdicts.refuse(spec.at("infrastructure"), message);
    else notes.confirm({ source: gateway, topic: "settings" }, message);
  });
  addObject(placing, gateway, manifest("MeshConfig", metadataFor(gateway, name), settings));

  const listenersOf = (parent: SourceObject) =>
    listeners.flatMap((each) =>
      each.parent === parent ? { ...fieldsOf(each.field.value), tls: tlsOf(placing, each, client.above(each)) } : [],
    );
  const certificate = proxies
    .map((proxy) => specOf(proxy).at("backendTLS.clientCertificateRef"))
    .findLast(({ isSet }) => isSet);
  const clientCertificateRef =
    certificate &&
    output.refer({ kind: "Gateway", namespace: gateway.namespace }, "Secret", {
      name: certificate.at("name").text ?? "",
      namespace: certificate.source.namespace,
    });
  if (spec.at("addresses").isSet && !options.isInPlace)
    notes.add(
      spec.at("addresses").subject,
      "differs",
      "the old Gateway still uses these addresses, so the new Gateway gets different ones",
    );
  const successor = {
    ...fieldsOf(spec.value),
    gatewayClassName: importedClass,
    addresses: options.isInPlace ? spec.at("addresses").value : undefined,
    infrastructure: {
      labels: spec.at("infrastructure.labels").value,
      annotations: withoutClaims(placing, gateway, spec.at("infrastructure.annotations").value),
      parametersRef: { group: configGroup, kind: "MeshConfig", name },
    },
    tls: merged(clientCertificateRef && { backend: { clientCertificateRef } }, spec.at("tls").value),
    listeners: listenersOf(gateway),
  };
  addObject(placing, gateway, manifest("Gateway", metadataInPlaceOf(placing, gateway, name), successor));
  for (const set of new Set(listeners.map(({ parent }) => parent).filter((parent) => parent !== gateway))) {
    const parentRef = { ...fieldsOf(fieldOf(specOf(set).value, "parentRef")), name };
    const metadata = metadataInPlaceOf(placing, set, newName(placing, set.name));
    addObject(placing, set, manifest("ListenerSet", metadata, { parentRef, listeners: listenersOf(set) }));
  }
  notes.add(
    { source: gateway, topic: "gatewayClassName" },
    "same",
    `Gateway ${keyOf({ ...gateway, name })} has the class ${importedClass}`,
  );
  for (const source of [gateway, ...proxies, ...patches].filter(verdicts.isClosed))
    attachToListeners(placing, closedFilter(specOf(source)), listeners);
  return proxies.map((proxy) => specOf(proxy).at("routingType")).findLast(({ isSet }) => isSet);
}
