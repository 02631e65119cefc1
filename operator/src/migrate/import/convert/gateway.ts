// Builds the Gateway for an IngressClass of ingress-nginx, with its listeners, certificates and routes.
import type { Listener, ParentReference } from "@gatewright/crd-types/gateway/v1";
import { deepEqual } from "../../../core/lib/index.ts";
import { namespacedName } from "../input/objects.ts";
import { isConfigEnabled } from "../nginx/controller.ts";
import { anyHost } from "../nginx/ingress.ts";
import { isPassthrough, type NginxServer, oldestWithAnnotation, wildcardOf } from "../nginx/servers.ts";
import { isValidNamespacedName, type NamespacedName, parseCount, parseNamespacedRef } from "../nginx/values.ts";
import { addNginxGatewayClass, convertCiphers } from "./gateway-class.ts";
import { clientCertificateCA, mayUseSecret } from "./guards.ts";
import { createManifest, gatewayFile, gatewayGroup, joinObjectName, sourceAnnotation } from "./output.ts";
import { addServerRoutes } from "./routes.ts";
import type { NginxConversion } from "./scope.ts";
import { addStreamServices } from "./streams.ts";

const maxListeners = 64;

/** The Gateway or ListenerSet that gets a listener. */
type ListenerParent = { readonly kind: string; readonly namespace: string };

export function addIngressGateway(
  conversion: NginxConversion,
  servers: readonly NginxServer[],
  hasStreams: boolean,
): void {
  const { controller, options, output, notes } = conversion;
  const gateway = { name: controller.className, namespace: options.gatewayNamespace };
  const listeners: Listener[] = [];
  const parents = new Map<string, ParentReference>();

  /**
   * Adds a listener, and returns the parent that its routes name. Beyond the Gateway's limit of listeners, each
   * listener gets a ListenerSet of its own, so that no name depends on the other listeners.
   */
  function addListener(name: string, build: (owner: ListenerParent) => Omit<Listener, "name">): ParentReference {
    const known = parents.get(name);
    if (known !== undefined) return known;
    const kind = listeners.length < maxListeners ? "Gateway" : "ListenerSet";
    const listener: Listener = {
      name,
      ...build({ kind, namespace: gateway.namespace }),
      allowedRoutes: { namespaces: { from: "All" } },
    };
    const set = { name: joinObjectName(gateway.name, name), namespace: gateway.namespace };
    if (kind === "Gateway") listeners.push(listener);
    else
      output.add(gatewayFile, createManifest(kind, set, { parentRef: { name: gateway.name }, listeners: [listener] }));
    const parent = kind === "Gateway" ? { ...gateway, sectionName: name } : { group: gatewayGroup, kind, ...set };
    parents.set(name, parent);
    return parent;
  }

  const filters = addCompressionFilters(conversion);
  const http = addListener("http", () => ({ port: 80, protocol: "HTTP", ...filters }));
  if (hasStreams) addStreamServices(conversion, (name, listener) => addListener(name, () => listener));
  const serversByHost = new Map(servers.map((server) => [server.host, server]));

  function addTlsListener(server: NginxServer): ParentReference | undefined {
    if (isPassthrough(server))
      return addListener(joinObjectName("tls", server.host), () => ({
        hostname: server.host,
        port: 443,
        protocol: "TLS",
        tls: { mode: "Passthrough" },
      }));
    const tls = listenerTlsOf(conversion, server);
    if (tls === undefined) return undefined;
    const wildcardServer = serversByHost.get(wildcardOf(server.host));
    const { host } =
      wildcardServer && !isPassthrough(wildcardServer) && deepEqual(listenerTlsOf(conversion, wildcardServer), tls)
        ? wildcardServer
        : server;
    return addListener(joinObjectName("https", host), (owner) => {
      if (tls.authority) output.refer(owner, "Secret", tls.authority);
      const certificateRefs = [output.refer(owner, "Secret", tls.secret)];
      return {
        ...(host !== anyHost && { hostname: host }),
        port: 443,
        protocol: "HTTPS",
        tls: { certificateRefs, ...(Object.keys(tls.options).length > 0 && { options: tls.options }) },
        ...filters,
      };
    });
  }

  for (const server of servers) {
    const { host, members } = server;
    addServerRoutes(conversion, server, { http, https: addTlsListener(server) });
    if (host.startsWith("*."))
      notes.add(
        { source: members[0].ingress, topic: "rules", hosts: [host], difference: "wildcard-depth" },
        "differs",
        `${host} also matches ${host.replace("*", "a.b")}; in nginx, * is one label`,
      );
  }
  const annotations = {
    [sourceAnnotation]: `IngressClass ${gateway.name}`,
    ...externalDnsAnnotations(conversion, servers),
  };
  const allowedListeners = parents.size > maxListeners ? { allowedListeners: { namespaces: { from: "Same" } } } : {};
  if (gateway.namespace === defaultGatewayNamespace)
    output.add(gatewayFile, createManifest("Namespace", { name: defaultGatewayNamespace }));
  output.add(
    gatewayFile,
    createManifest(
      "Gateway",
      { ...gateway, annotations },
      { gatewayClassName: addNginxGatewayClass(conversion), ...allowedListeners, listeners },
    ),
  );
}

/**
 * The default namespace of the Gateway. The import writes a Namespace object only for this one, because deleting the
 * imported objects must not delete a namespace of the user's.
 */
export const defaultGatewayNamespace = "gatewright-ingress";

function listenerTlsOf(conversion: NginxConversion, server: NginxServer) {
  const secret = server.tls?.secret ?? defaultCertificate(conversion, server);
  if (secret === undefined) return undefined;
  const client = clientCertificateCA(server);
  // If the Secret may not be read, there is no CA, and the rules of the host refuse all requests.
  const authority =
    client &&
    mayUseSecret(conversion, oldestWithAnnotation(server, "auth-tls-secret")?.ingress.namespace ?? "", client.secret)
      ? client.secret
      : undefined;
  const ciphers = convertCiphers(oldestWithAnnotation(server, "ssl-ciphers")?.get("ssl-ciphers"));
  const options = {
    ...(authority && { "gatewright.dev/client-ca": `Secret/${namespacedName(authority)}` }),
    ...(authority && client?.mode.startsWith("optional") && { "gatewright.dev/client-certificate": "Optional" }),
    ...(ciphers.length > 0 && { "gatewright.dev/ciphers": ciphers.join(",") }),
  };
  return { secret, authority, options };
}

function defaultCertificate(
  { controller, notes }: NginxConversion,
  { tls, host, members }: NginxServer,
): NamespacedName | undefined {
  const configuredSecret = parseNamespacedRef(controller.flags.get("default-ssl-certificate") ?? "", "");
  if (isValidNamespacedName(configuredSecret)) return configuredSecret;
  const topic = "default-certificate";
  const answer = notes.ask(
    { topic },
    "nginx serves hosts without a certificate on port 443 too, with its default certificate",
    {
      "NAMESPACE/NAME": "use this Secret for them",
      none: "serve them by HTTP only",
    },
  );
  if (answer !== undefined && answer !== "none") return parseNamespacedRef(answer, "");
  notes.add({ topic, difference: topic }, "differs", "hosts without a certificate are not served by HTTPS");
  if (
    tls !== undefined ||
    (members.some((each) => each.isOn("force-ssl-redirect")) && !isConfigEnabled(controller, "use-forwarded-headers"))
  )
    notes.confirm(
      { source: (tls?.settings ?? members[0]).ingress, topic: "tls", hosts: [host] },
      "the host needs HTTPS but names no Secret: answer the question default-certificate",
    );
  return undefined;
}

function addCompressionFilters({ controller, options, output, notes }: NginxConversion): Pick<Listener, "filters"> {
  const { config, configMap, className } = controller;
  const requests = (
    [
      ["enable-brotli", "Brotli"],
      ["use-gzip", "Gzip"],
    ] as const
  ).flatMap(([topic, algorithm]) => {
    if (!isConfigEnabled(controller, topic)) return [];
    if (options.channel === "standard") {
      notes.add(
        { source: configMap, topic },
        "differs",
        "the standard channel has no listener filters, so responses are not compressed",
      );
      return [];
    }
    const name = algorithm.toLowerCase();
    const types = config.get(`${name}-types`)?.match(/[\w.+-]+\/[\w.+-]+/g);
    const spec = {
      algorithm,
      minSize: parseCount(config.get(`${name}-min-length`)) || 256,
      ...(types && { contentTypes: [...new Set(["text/html", ...types])] }),
    };
    return output.addFilter(
      gatewayFile,
      { name: joinObjectName(className, name), namespace: options.gatewayNamespace },
      { compression: spec },
    );
  });
  return requests.length > 0 ? { filters: { requests } } : {};
}

const certificateWarning =
  "not imported: cert-manager issues no certificate for a Gateway whose Secret is in another namespace; deleting the Ingress deletes its Certificate, so remove the Certificate's ownerReferences first; HTTP-01 solvers must name the Gateway";
const dnsWarning =
  "external-dns needs --source=gateway-httproute, and may move the DNS record as soon as it sees the route";

/** Returns the external-dns annotations that belong on a Gateway, and reports those and cert-manager's. */
function externalDnsAnnotations(
  { notes }: NginxConversion,
  servers: readonly NginxServer[],
): Readonly<Record<string, string>> {
  const moved = new Map<string, string>();
  for (const { host, members } of servers)
    for (const { ingress } of members)
      for (const [topic, value] of ingress.annotations) {
        const subject = { source: ingress, topic, hosts: [host] };
        if (/^(?:acme\.)?cert-manager\.io\/|^certmanager\.k8s\.io\/|^kubernetes\.io\/tls-acme$/.test(topic))
          notes.add(subject, "differs", certificateWarning);
        if (!topic.startsWith("external-dns.")) continue;
        const isOfRoutes = !topic.endsWith("/target");
        if (!isOfRoutes && !moved.has(topic)) moved.set(topic, value);
        const first = moved.get(topic) ?? value;
        const outcome =
          first === value
            ? `moved to the ${isOfRoutes ? "routes" : "Gateway"}`
            : `the Gateway has the value ${first} of an older Ingress`;
        notes.add(subject, "differs", `${outcome}; ${dnsWarning}`);
      }
  return Object.fromEntries(moved);
}
