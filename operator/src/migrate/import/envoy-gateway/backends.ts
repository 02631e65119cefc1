// Converts Envoy Gateway's Backends to Services, and its settings for upstream connections to ServicePolicies.
import { isIP } from "node:net";
import { deepEqual, type Fields, fieldsOf, listOf } from "../../../core/lib/index.ts";
import { namespaceOf, parseDurationMs } from "../../../core/kubernetes-facts/index.ts";
import { createManifest, joinObjectName } from "../convert/output.ts";
import { dig, namespacedName, type SourceObject } from "../input/objects.ts";
import {
  addObject,
  describeObject,
  type EnvoyGatewayConversion,
  hasReferenceGrant,
  metadataFor,
  readReference,
  withoutRejectedSettings,
} from "./conversion.ts";
import { deepMerge, type SpecField, specFieldOf, undefinedIfEmpty } from "./field.ts";
import { mergedFeatureReader, type PolicyIndex } from "./policies.ts";
import { isOfEnvoyGateway, type SourceRoute } from "./topology.ts";

export type BackendService = {
  readonly name: string;
  readonly namespace: string;
  readonly port: unknown;
  /** The DNS name, if the Backend has just one. */
  readonly host?: string | undefined;
};

const portName = "backend";

const bundleGroup = "certificates.k8s.io";

/** Envoy Gateway finds a ClusterTrustBundle in any group. */
const isBundleInWrongGroup = (ref: SpecField): boolean =>
  ref.at("kind").text === "ClusterTrustBundle" && ref.at("group").text !== bundleGroup;

const caCertificateRefsOf = (field: SpecField) =>
  undefinedIfEmpty(
    field
      .at("caCertificateRefs")
      .items.map((ref) => deepMerge(ref.value, isBundleInWrongGroup(ref) ? { group: bundleGroup } : {})),
  );

/** Both implementations read the user's own BackendTLSPolicies, so the import only says what to change in them. */
export function noteTrustBundles({ all, notes }: EnvoyGatewayConversion): void {
  const refs = all("BackendTLSPolicy").flatMap(
    (policy) => specFieldOf(policy).at("validation.caCertificateRefs").items,
  );
  for (const ref of refs.filter(isBundleInWrongGroup))
    notes.confirm(
      ref.at("group").subject,
      `a Service with this policy gets no requests until the group is ${bundleGroup}`,
    );
}

/** The validation of a Backend's certificate: that of a BackendTLSPolicy for it, or else its own. */
function validationOf({ all }: EnvoyGatewayConversion, backend: SourceObject, host: string | undefined): unknown {
  const tls = specFieldOf(backend).at("tls");
  const isTarget = (ref: SpecField) => isOfEnvoyGateway(ref) && ref.at("name").text === backend.name;
  const policy = all("BackendTLSPolicy").find(
    (each) => each.namespace === backend.namespace && specFieldOf(each).at("targetRefs").items.some(isTarget),
  );
  const sni = tls.at("sni").text;
  const policyValidation = policy && specFieldOf(policy).at("validation");
  if (policyValidation !== undefined)
    return deepMerge(policyValidation.value, {
      hostname: sni,
      caCertificateRefs: caCertificateRefsOf(policyValidation),
    });
  const wellKnownCACertificates = tls.at("wellKnownCACertificates").value;
  return tls.isSet
    ? { hostname: sni ?? host, caCertificateRefs: caCertificateRefsOf(tls), wellKnownCACertificates }
    : undefined;
}

/** The Service of the cluster that a Backend stands for, if any. */
function clusterServiceOf(
  { lookup }: EnvoyGatewayConversion,
  backend: SourceObject,
  host: string | undefined,
  port: unknown,
): BackendService | undefined {
  const named = specFieldOf(backend).at("kubernetesService");
  if (named.isSet)
    return { name: named.at("name").text ?? "", namespace: backend.namespace, port: named.at("port").value };
  const [name = "", namespace = "", domain] = (host ?? "").split(".");
  const isShortServiceName =
    domain === undefined &&
    (namespace === backend.namespace || lookup("Namespace", `default/${namespace}`) !== undefined);
  return domain === "svc" || isShortServiceName ? { name, namespace, port, host } : undefined;
}

const h2cProtocolField = (backend: SourceObject): SpecField | undefined =>
  specFieldOf(backend)
    .at("appProtocols")
    .items.find(({ text }) => text?.endsWith("/h2c"));

/** The import does not edit a Service of the cluster, so the user must give it the Backend's TLS and protocol. */
function reuseClusterService(
  { notes, verdicts }: EnvoyGatewayConversion,
  backend: SourceObject,
  service: BackendService,
  hasTls: boolean,
) {
  const name = `Service ${namespacedName(service)}`;
  if (hasTls)
    verdicts.refuse(
      specFieldOf(backend).at("tls"),
      `give ${name} a BackendTLSPolicy, which applies to all its routes`,
      {
        ignore: "the Service has one",
      },
    );
  if (verdicts.isClosed(backend)) return undefined;
  const h2c = h2cProtocolField(backend);
  const alpn = specFieldOf(backend).at("tls.alpnProtocols");
  if (alpn.isSet) notes.confirm(alpn.subject, `it is left out: set protocol in a ServicePolicy for ${name}`);
  if (h2c) notes.confirm(h2c.subject, `it is left out: give the port of ${name} the appProtocol kubernetes.io/h2c`);
  return service;
}

/** Writes the Service for a Backend. Returns undefined if it cannot be converted. */
function addServiceForBackend(conversion: EnvoyGatewayConversion, backend: SourceObject): BackendService | undefined {
  const { verdicts } = conversion;
  const spec = specFieldOf(backend);
  const endpoints = spec.at("endpoints").items.map((each) => {
    const address = each.at("ip.address").text ?? each.at("fqdn.hostname").text ?? "";
    const addressType = isIP(address) === 0 ? "FQDN" : `IPv${isIP(address)}`;
    return { address, addressType, port: each.at("ip.port").value ?? each.at("fqdn.port").value };
  });
  const [first] = endpoints;
  const host = endpoints.length === 1 && first?.addressType === "FQDN" ? first.address : undefined;
  const validation = validationOf(conversion, backend, host);
  const existing = clusterServiceOf(conversion, backend, host, first?.port);
  if (existing !== undefined) return reuseClusterService(conversion, backend, existing, validation !== undefined);
  if (verdicts.isClosed(backend)) return undefined;
  const name = joinObjectName(backend.name.replaceAll(".", "-"), "backend").replace(/^\d/, "b$&");
  const metadata = metadataFor(backend, name);
  const ports = [{ name: portName, port: first?.port, appProtocol: h2cProtocolField(backend) && "kubernetes.io/h2c" }];
  const slices = (host === undefined ? endpoints : []).map(({ address, addressType, port }, index) => {
    const labelled = { ...metadata, name: `${name}-${index + 1}`, labels: { "kubernetes.io/service-name": name } };
    return {
      ...createManifest("EndpointSlice", labelled),
      addressType,
      ports: [{ name: portName, port }],
      endpoints: [{ addresses: [address] }],
    };
  });
  const skipsVerification = spec.at("tls.insecureSkipVerify").isTrue;
  const targetRefs = [{ group: "", kind: "Service", name }];
  const objects = [
    createManifest(
      "Service",
      metadata,
      host === undefined ? { clusterIP: "None", ports } : { type: "ExternalName", externalName: host, ports },
    ),
    ...slices,
    ...(validation === undefined || skipsVerification
      ? []
      : [createManifest("BackendTLSPolicy", metadata, { targetRefs, validation })]),
  ];
  if (!objects.every((object) => addObject(conversion, backend, object))) return undefined;
  const service = { name, namespace: backend.namespace, port: first?.port, host };
  addTlsSettings(conversion, backend, service);
  return service;
}

/** Adds what a Backend's `tls` says to the ServicePolicy of its Service. */
function addTlsSettings(
  { servicePolicies, needs }: EnvoyGatewayConversion,
  backend: SourceObject,
  service: BackendService,
): void {
  const tls = specFieldOf(backend).at("tls");
  const alpnProtocols = tls.at("alpnProtocols").texts;
  const spec = {
    ...(tls.at("insecureSkipVerify").isTrue && { unverifiedTLS: { hostname: tls.at("sni").text ?? service.host } }),
    ...(alpnProtocols.includes("h2") && { protocol: alpnProtocols.includes("http/1.1") ? "Auto" : "HTTP2" }),
  };
  if (Object.keys(spec).length === 0 || servicePolicies.has(namespacedName(service))) return;
  if (spec.unverifiedTLS) needs.push(["unverifiedTLS", "Allow"]);
  servicePolicies.set(namespacedName(service), { source: backend, spec });
}

/** The Service to which a reference to a Backend leads, or why there is none. */
export function resolveBackendService(
  conversion: EnvoyGatewayConversion,
  ref: SpecField,
): (BackendService & { isFallback: boolean }) | string {
  const key = namespacedName({
    namespace: ref.at("namespace").text ?? ref.owner.namespace,
    name: ref.at("name").text ?? "",
  });
  const backend = conversion.lookup("Backend", key);
  if (backend === undefined) return `Backend ${key} is not in the input`;
  // Envoy Gateway refuses all Backends unless its administrator has enabled them.
  if (listOf(dig(backend.value, "status", "conditions")).some((each) => dig(each, "status") === "False"))
    return `the status of Backend ${key} says that Envoy Gateway does not use it`;
  const service = addServiceForBackend(conversion, backend);
  if (
    service &&
    service.namespace !== backend.namespace &&
    !hasReferenceGrant(conversion, ref.owner, { kind: "Service", ...service })
  )
    conversion.notes.confirm(
      { source: backend, topic: `endpoints/${service.namespace}/${service.name}` },
      `it leads to Service ${namespacedName(service)}, so the import writes a ReferenceGrant into that namespace`,
    );
  return service
    ? { ...service, isFallback: specFieldOf(backend).at("fallback").isTrue }
    : `Backend ${key} is not converted`;
}

/** The server that a filter calls. `field` has a `backendRef` or `backendRefs`. */
export function convertServerRef(conversion: EnvoyGatewayConversion, field: SpecField): Fields | undefined {
  const [ref = field.at("backendRef"), ...others] = field.at("backendRefs").items;
  if (!ref.isSet) return undefined;
  if (others.length > 0) conversion.notes.confirm(field.at("backendRefs").subject, "only the first server is called");
  const { kind, name, namespace } = readReference(conversion, ref, "Service");
  if (!isOfEnvoyGateway(ref))
    return {
      ...(kind !== "Service" && { group: ref.at("group").text, kind }),
      name,
      namespace,
      port: ref.at("port").value,
    };
  const service = resolveBackendService(conversion, ref);
  if (typeof service !== "string") return { name: service.name, namespace: service.namespace, port: service.port };
  conversion.verdicts.refuse(ref.at("name"), service);
  return undefined;
}

/**
 * Whether a policy may change a Service for all its users. It may if it belongs to the Service's team, or to a Gateway
 * that this team uses.
 */
function mayConfigureService(
  { notes }: EnvoyGatewayConversion,
  routes: readonly SourceRoute[],
  policies: PolicyIndex,
  policy: SourceObject,
  key: string,
): boolean {
  const namespace = namespaceOf(key);
  const isChosen = ({ source, listeners }: SourceRoute) =>
    source.namespace === namespace &&
    (policy.kind === "EnvoyProxy" || listeners.some((listener) => policies.above(listener) === policy));
  if (policy.namespace === namespace || routes.some(isChosen)) return true;
  const why = `its settings for Service ${key} are left out, since they would apply to all users of that Service`;
  const choices = { accept: "leave them out", apply: `write a ServicePolicy into the namespace ${namespace}` };
  return notes.ask({ source: policy, topic: `backends/${namespace}` }, why, choices) === "apply";
}

/** With the cluster IP, Envoy has no pods to choose from or to check. */
function withClusterIpRouting(
  { verdicts }: EnvoyGatewayConversion,
  chain: readonly SourceObject[],
  spec: Fields,
): Fields {
  const { loadBalancing: _balancing, healthCheck: _check, outlierDetection: _outliers, ...rest } = spec;
  for (const field of chain.map(specFieldOf).flatMap((each) => [each.at("loadBalancer"), each.at("healthCheck")]))
    if (field.isSet)
      verdicts.refuse(
        field,
        "with routingType: Service, Envoy connects to the cluster IP and does not see single pods",
      );
  return { ...rest, routeTo: "ClusterIP" };
}

/**
 * Gives the Services of routes the settings of their BackendTrafficPolicies. A Service has a single ServicePolicy for
 * all its routes.
 */
export function addServicePolicies(
  conversion: EnvoyGatewayConversion,
  routes: readonly SourceRoute[],
  policies: PolicyIndex,
  routingOfGateways: ReadonlyMap<SourceObject, SpecField | undefined>,
): void {
  const { notes, verdicts, output, servicePolicies } = conversion;
  const uses = routes.flatMap((route) =>
    route.rules.flatMap((rule) => {
      const chain = policies.chain(route, rule, route.listeners[0]);
      const spec = fieldsOf(chain.map((policy): unknown => verdicts.settingsOf(policy)).reduce(deepMerge, {}));
      const routing = [
        ...route.listeners.map(({ gateway }) => routingOfGateways.get(gateway)),
        ...chain.map((policy) => specFieldOf(policy).at("routingType")),
      ].findLast((each) => each?.isSet);
      return rule.at("backendRefs").items.flatMap((ref) => {
        const stated = {
          namespace: ref.at("namespace").text ?? route.source.namespace,
          name: ref.at("name").text ?? "",
        };
        const service = isOfEnvoyGateway(ref) ? resolveBackendService(conversion, ref) : stated;
        const isService = typeof service !== "string" && /^(Service|Backend)$/.test(ref.at("kind").text ?? "Service");
        if (!isService) return [];
        const use = { key: namespacedName(service), route, source: chain.at(-1), spec, chain, rule };
        if (routing?.text !== "Service" || isOfEnvoyGateway(ref)) return use;
        return { ...use, source: use.source ?? routing.source, spec: withClusterIpRouting(conversion, chain, spec) };
      });
    }),
  );
  for (const [key, all] of Map.groupBy(uses, (use) => use.key)) {
    const {
      source,
      spec,
      chain = [],
    } = all.find(
      (use) =>
        Object.keys(use.spec).length > 0 &&
        use.source &&
        mayConfigureService(conversion, routes, policies, use.source, key),
    ) ?? {};
    if (source === undefined || spec === undefined) continue;
    const subject = { source, topic: "backends" };
    notes.add(
      subject,
      "differs",
      "the Services of the routes in the input get a ServicePolicy: import again when you add a route",
    );
    for (const { route } of all.filter((use) => !deepEqual(use.spec, spec))) {
      notes.confirm(
        subject,
        `Service ${key} gets these settings for all its routes, although some routes had different settings`,
      );
      notes.add(
        { source: route.source, topic: "service-settings" },
        "differs",
        `its requests to Service ${key} get the load balancing, health checks and limits of ${describeObject(source)}`,
      );
    }
    const isShared = all.some(({ rule }) => rule.at("backendRefs").items.length > 1);
    if ("loadBalancing" in spec)
      addSessionPersistence(conversion, key, mergedFeatureReader(chain, source)("loadBalancer"), isShared);
    servicePolicies.set(key, { source, spec: { ...spec, ...servicePolicies.get(key)?.spec } });
  }
  for (const [key, { source, spec: stated }] of servicePolicies) {
    const [namespace = "", name = ""] = key.split("/");
    const spec = withoutRejectedSettings("ServicePolicy", { targetRefs: [{ name }], ...stated }, (path, why) =>
      notes.confirm(
        { source, topic: "backends" },
        `${path} is left out of the ServicePolicies for ${describeObject(source)}: ${why}`,
      ),
    );
    if (Object.keys(spec).length > 1 && /^[a-z0-9-]+\/[a-z0-9-]+$/.test(key))
      output.add(
        `${namespace}/_services.yaml`,
        createManifest("ServicePolicy", metadataFor(source, joinObjectName(name, "imported"), namespace), spec),
      );
  }
}

// With a `ttl`, Envoy Gateway sets the cookie that it hashes. Our hash policies set no cookie, so the Service also gets
// session persistence.

/** `balancer` is the `loadBalancer` of the Service's policy. `isShared` says that a rule has other backends beside it. */
function addSessionPersistence(
  conversion: EnvoyGatewayConversion,
  key: string,
  balancer: SpecField,
  isShared: boolean,
): void {
  const { notes, options } = conversion;
  const cookie = balancer.at("consistentHash.cookie");
  const ttl = cookie.at("ttl");
  if (!ttl.isSet) return;
  if (options.channel === "standard" || isShared) {
    const why = isShared
      ? "a rule has several backends: give it sessionPersistence"
      : "the standard channel has no sessions";
    return notes.confirm(
      ttl.subject,
      `it is left out, so a client without the cookie goes to any pod of Service ${key}; ${why}`,
    );
  }
  const [namespace = "", name = ""] = key.split("/");
  const absoluteTimeout = parseDurationMs(ttl.text ?? "") ? ttl.text : undefined;
  const spec = {
    targetRefs: [{ group: "", kind: "Service", name }],
    sessionPersistence: {
      type: "Cookie",
      absoluteTimeout,
      cookie: { name: cookie.at("name").text, lifetimeType: absoluteTimeout && "Permanent" },
    },
  };
  const metadata = metadataFor(balancer.source, joinObjectName(name, "imported"), namespace);
  addObject(
    conversion,
    balancer.source,
    createManifest("XBackendTrafficPolicy", metadata, spec),
    `${namespace}/_services.yaml`,
  );
}
