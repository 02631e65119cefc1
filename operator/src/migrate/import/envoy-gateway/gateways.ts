// Converts each Gateway of Envoy Gateway to a new one, with a MeshConfig built from its EnvoyProxy and its policies.
import { deepEqual, fieldOf, type Fields, fieldsOf } from "../../../core/lib/index.ts";
import { configGroup, createManifest } from "../convert/output.ts";
import { dig, namespacedName, type SourceObject } from "../input/objects.ts";
import {
  addObject,
  describeObject,
  type EnvoyGatewayConversion,
  failClosedFilter,
  findAdmissionError,
  importedName,
  metadataFor,
  readReference,
  withoutRejectedSettings,
} from "./conversion.ts";
import { deepMerge, type SpecField, specFieldOf, withoutUndefined } from "./field.ts";
import { importedClass } from "./gateway-class.ts";
import { convertPatches, patchPoliciesOf } from "./patches.ts";
import { type AttachingConversion, attachToListeners } from "./attachment.ts";
import { mergedFeatureReader, type PolicyIndex } from "./policies.ts";
import { findEnvoyProxies } from "./proxies.ts";
import { convertRouteDefaults } from "./route-defaults.ts";
import { replacementMetadata } from "./routes.ts";
import { convertTelemetry, untracedRoutesOf } from "./telemetry.ts";
import { releaseTakenHosts } from "./taken-hosts.ts";
import type { SourceListener } from "./topology.ts";

/** The defaults of Envoy Gateway that differ from ours. */
const envoyGatewayDefaults = {
  clients: { headersWithUnderscores: "Reject", errorPage: false },
  paths: { escapedSlashes: "UnescapeAndRedirect" },
};
const tlsDefaults = { clients: { tls: { sessionResumption: "Disabled" } } };

/** While the old load balancer exists, the new one must not claim its DNS name or its address. */
function withoutLbIdentity(
  { notes, options }: AttachingConversion,
  source: SourceObject,
  annotations: unknown,
): unknown {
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

function proxySettingsOf(
  context: AttachingConversion,
  gateway: SourceObject,
  proxies: readonly SourceObject[],
): Fields {
  const stated = fieldsOf(proxies.map((proxy): unknown => context.verdicts.settingsOf(proxy)).reduce(deepMerge, {}));
  const lastSetField = (name: string) =>
    proxies.map((proxy) => specFieldOf(proxy).at(name)).findLast(({ isSet }) => isSet);
  const service = fieldsOf(dig(stated, "proxy", "service"));
  const proxy = {
    ...fieldsOf(stated["proxy"]),
    kind: lastSetField("provider.kubernetes.envoyDaemonSet") && "DaemonSet",
    service: {
      // Envoy Gateway's default, with which Envoy sees the addresses of clients.
      externalTrafficPolicy: "Local",
      ...service,
      ...(service["type"] === "ClusterIP" && { externalTrafficPolicy: undefined }),
      annotations: withoutLbIdentity(context, proxies.at(-1) ?? gateway, service["annotations"]),
    },
  };
  const telemetry = withoutUndefined(
    convertTelemetry(context, gateway, mergedFeatureReader(proxies, proxies.at(-1) ?? gateway)("telemetry")),
  );
  return { proxy, telemetry: Object.keys(telemetry).length > 0 ? telemetry : undefined };
}

/** The settings that decide which address is the client's. */
const clientAddressSettings = ["trustedProxies", "proxyProtocol"];

/**
 * Gatewright has one set of these settings for a whole Gateway, whereas in Envoy Gateway each listener can have its own
 * ClientTrafficPolicy.
 */
function clientSettingsOf(
  { verdicts, notes }: AttachingConversion,
  listeners: readonly SourceListener[],
  policies: PolicyIndex,
): Fields {
  const settingsOf = (policy: SourceObject | undefined): Fields => {
    if (policy === undefined) return {};
    const [stated, flag] = [specFieldOf(policy).at("proxyProtocol"), specFieldOf(policy).at("enableProxyProtocol")];
    const proxyProtocol = stated.at("optional").isTrue
      ? "Optional"
      : stated.isSet || flag.isTrue
        ? "Required"
        : undefined;
    return fieldsOf(deepMerge(verdicts.settingsOf(policy), proxyProtocol && { clients: { proxyProtocol } }));
  };
  // The team of a ListenerSet may not change the other listeners.
  const isShared = (listener: SourceListener) => {
    const { gateway, parent } = listener;
    const source = policies.above(listener);
    if (source === undefined || source.namespace !== parent.namespace || parent.namespace === gateway.namespace)
      return true;
    const why = `its settings of connections and paths are left out, since they would apply to all of ${describeObject(gateway)}`;
    const choices = { accept: "leave them out", all: "apply them to all listeners" };
    return (
      Object.keys(settingsOf(source)).length === 0 ||
      notes.ask({ source, topic: "connections" }, why, choices) === "all"
    );
  };
  const all = [...new Set(listeners.map(policies.above))];
  const shared = [...new Set(listeners.filter(isShared).map(policies.above))];
  const result = fieldsOf(shared.map((policy): unknown => settingsOf(policy)).reduceRight(deepMerge, {}));
  const clients = { ...fieldsOf(result["clients"]) };
  for (const name of clientAddressSettings) {
    const affectedListeners = listeners.filter(({ isHttp, field }) =>
      name === "trustedProxies" ? isHttp : field.at("protocol").text !== "UDP",
    );
    const [first, ...others] = affectedListeners.map((listener) =>
      dig(settingsOf(policies.above(listener)), "clients", name),
    );
    if (others.every((other) => deepEqual(other, first))) continue;
    const answers = all.flatMap((policy) => {
      if (policy === undefined || dig(settingsOf(policy), "clients", name) === undefined) return [];
      const field = specFieldOf(policy).at(name === "trustedProxies" ? "clientIPDetection" : "proxyProtocol");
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
export function convertGateway(
  context: AttachingConversion,
  gateway: SourceObject,
  clientPolicies: PolicyIndex,
  backendPolicies: PolicyIndex,
): SpecField | undefined {
  const { notes, verdicts, options, output } = context;
  const spec = specFieldOf(gateway);
  const name = importedName(context, gateway.name);
  const listeners = context.listeners.filter((listener) => listener.gateway === gateway);
  const proxies = findEnvoyProxies(context, gateway);
  const patches = patchPoliciesOf(context, gateway);
  const parts: readonly unknown[] = [
    envoyGatewayDefaults,
    listeners.some(({ field }) => field.at("tls.certificateRefs").isSet) ? tlsDefaults : {},
    convertRouteDefaults(context, gateway, backendPolicies),
    clientSettingsOf(context, listeners, clientPolicies),
    proxySettingsOf(context, gateway, proxies),
    untracedRoutesOf(context, gateway, backendPolicies),
    ...patches.map((policy) => convertPatches(context, policy, gateway)),
  ];
  const settings = withoutRejectedSettings("MeshConfig", fieldsOf(parts.reduce(deepMerge)), (path, why) => {
    const message = `${path} is left out of its MeshConfig: ${why}`;
    if (/^(proxy\.service|clients\.trustedProxies|$)/.test(path)) verdicts.refuse(spec.at("infrastructure"), message);
    else notes.confirm({ source: gateway, topic: "settings" }, message);
  });
  addObject(context, gateway, createManifest("MeshConfig", metadataFor(gateway, name), settings));

  const listenersOf = (parent: SourceObject) =>
    listeners.flatMap((each) =>
      each.parent === parent
        ? { ...fieldsOf(each.field.value), tls: convertListenerTls(context, each, clientPolicies.above(each)) }
        : [],
    );
  const certificate = proxies
    .map((proxy) => specFieldOf(proxy).at("backendTLS.clientCertificateRef"))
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
  const newGatewaySpec = {
    ...fieldsOf(spec.value),
    gatewayClassName: importedClass,
    addresses: options.isInPlace ? spec.at("addresses").value : undefined,
    infrastructure: {
      labels: spec.at("infrastructure.labels").value,
      annotations: withoutLbIdentity(context, gateway, spec.at("infrastructure.annotations").value),
      parametersRef: { group: configGroup, kind: "MeshConfig", name },
    },
    tls: deepMerge(clientCertificateRef && { backend: { clientCertificateRef } }, spec.at("tls").value),
    listeners: listenersOf(gateway),
  };
  addObject(context, gateway, createManifest("Gateway", replacementMetadata(context, gateway, name), newGatewaySpec));
  for (const set of new Set(listeners.map(({ parent }) => parent).filter((parent) => parent !== gateway))) {
    const parentRef = { ...fieldsOf(fieldOf(specFieldOf(set).value, "parentRef")), name };
    const metadata = replacementMetadata(context, set, importedName(context, set.name));
    addObject(context, set, createManifest("ListenerSet", metadata, { parentRef, listeners: listenersOf(set) }));
  }
  for (const listener of listeners) {
    const policy = clientPolicies.above(listener);
    if (policy && listener.field.at("tls").isSet && specFieldOf(policy).at("tls.clientValidation").isSet)
      releaseTakenHosts(context, listener);
  }
  notes.add(
    { source: gateway, topic: "gatewayClassName" },
    "same",
    `Gateway ${namespacedName({ ...gateway, name })} has the class ${importedClass}`,
  );
  for (const source of [gateway, ...proxies, ...patches].filter(verdicts.isClosed))
    attachToListeners(context, failClosedFilter(specFieldOf(source)), listeners);
  return proxies.map((proxy) => specFieldOf(proxy).at("routingType")).findLast(({ isSet }) => isSet);
}

const isSupportedCipher = (cipher: string): boolean =>
  findAdmissionError(
    createManifest("MeshConfig", { name: "imported" }, { clients: { tls: { ciphers: [cipher] } } }),
  ) === undefined;

/** The `tls` of a listener, with the TLS settings of its ClientTrafficPolicy as options. */
function convertListenerTls(
  conversion: EnvoyGatewayConversion,
  listener: SourceListener,
  policy: SourceObject | undefined,
): unknown {
  const { verdicts, output } = conversion;
  const { field, parent, gateway, isHttp } = listener;
  const own = field.at("tls");
  if (policy === undefined || !own.isSet || own.at("mode").text === "Passthrough") return own.value;
  const tls = specFieldOf(policy).at("tls");
  const validation = tls.at("clientValidation");
  const mode = validation.at("mode").text ?? (validation.at("optional").isTrue ? "VerifyIfGiven" : "RequireAndVerify");
  const refs = validation.at("caCertificateRefs");
  const authorities = refs.items.map((ref) => readReference(conversion, ref, "Secret"));
  if (validation.isSet && mode !== "Request" && authorities.length === 0)
    verdicts.refuse(refs, "client certificates need a CA");
  if (authorities.length > 0 && specFieldOf(gateway).at("tls.frontend").isSet)
    verdicts.refuse(refs, "the Gateway's tls.frontend names CAs too, and a listener can have only one of the two");
  if (verdicts.outcomesOf(policy).has("tls")) return own.value;
  const references = authorities.map((to) => {
    if (to.kind === "ClusterTrustBundle") return `${to.kind}/${to.name}`;
    const { namespace = [] } = output.refer({ kind: parent.kind, namespace: parent.namespace }, to.kind, to);
    return [to.kind, namespace, to.name].flat().join("/");
  });
  const version = (name: string) => (/^1\.[0-3]$/.test(tls.at(name).text ?? "") ? tls.at(name).text : undefined);
  const options = Object.entries({
    "min-version": version("minVersion"),
    "max-version": version("maxVersion"),
    ciphers: tls
      .at("ciphers")
      .texts.flatMap((each) => each.match(/[\w-]+/g) ?? [])
      .filter(isSupportedCipher)
      .join(","),
    alpn: tls
      .at("alpnProtocols")
      .texts.filter((each) => !isHttp || each === "h2" || each === "http/1.1")
      .join(","),
    "client-ca": references.join(","),
    "client-certificate": references.length > 0 && /^(VerifyIfGiven|Request)$/.test(mode) ? "Optional" : undefined,
  }).flatMap(([name, value]) => (value ? [[`gatewright.dev/${name}`, value]] : []));
  if (options.length === 0) return own.value;
  return withoutUndefined({
    ...fieldsOf(own.value),
    options: { ...fieldsOf(own.at("options").value), ...Object.fromEntries(options) },
  });
}
