// Converts the backends of Ingresses to backendRefs, and their nginx annotations to ServicePolicies and TLS policies.
import type { ServicePolicySpec } from "@gatewright/crd-types/config/v1";
import { fieldsOf, listOf, textOf } from "../../../core/lib/index.ts";
import { parseDurationMs } from "../../../core/kubernetes-facts/index.ts";
import { dig, namespacedName } from "../input/objects.ts";
import type { IngressBackend } from "../nginx/ingress.ts";
import { findLocation, statementsAt } from "../nginx/locations.ts";
import { type NginxServer, wildcardOf } from "../nginx/servers.ts";
import {
  expandVariables,
  headerOfVariable,
  hostVariables,
  isHostname,
  isValidNamespacedName,
  parseCount,
  parseNamespacedRef,
} from "../nginx/values.ts";
import { createManifest, joinObjectName, shortHash } from "./output.ts";
import { blockLocation, formatSeconds, type LocationScope, type NginxConversion, noteSubject } from "./scope.ts";

/** A reference to a Service, with the number of its port, which a route needs. */
export function toBackendRef(scope: LocationScope, backend: IngressBackend, kind = "HTTPRoute") {
  const { name, port } = backend;
  const why = `the input has no Service ${namespacedName(backend)} with the port "${port}": add the Service, or give the port's number`;
  const number =
    typeof port === "number"
      ? port
      : Number(blockLocation(scope, `port-${name}-${port}`, why, { PORT: "the number of the port" }) ?? 80);
  checkTargetPort(scope, backend);
  return {
    ...scope.output.refer({ kind, namespace: scope.location.settings.ingress.namespace }, "Service", backend),
    port: number,
  };
}

/** nginx connects to the `targetPort` of an external name. Kubernetes ignores that field, and so does Gatewright. */
function checkTargetPort(scope: LocationScope, backend: IngressBackend): void {
  const spec = dig(scope.controller.lookup("Service", namespacedName(backend))?.value, "spec");
  const configured = listOf(dig(spec, "ports")).find((each) => dig(each, "port") === backend.port);
  const targetPort = dig(configured, "targetPort");
  if (dig(spec, "type") === "ExternalName" && typeof targetPort === "number" && targetPort !== backend.port)
    scope.notes.confirm(
      noteSubject(scope, `target-port-${backend.name}`),
      `nginx connects to the targetPort ${targetPort} of the ExternalName Service ${namespacedName(backend)}, and Envoy to its port ${backend.port}: set that port to ${targetPort} in the Service and the Ingress, and import again`,
    );
}

/** The target of a backend's policy: one port if the port's name is known, and otherwise the whole Service. */
function policyTarget({ controller }: NginxConversion, backend: IngressBackend) {
  const { namespace, name, port } = backend;
  const ports = listOf(dig(controller.lookup("Service", namespacedName(backend))?.value, "spec", "ports"));
  const sectionName = textOf(
    dig(
      ports.find((each) => dig(each, "port") === port),
      "name",
    ),
  );
  return {
    file: `${namespace}/_services.yaml`,
    metadata: { name: sectionName ? joinObjectName(name, sectionName) : name, namespace },
    target: { name, ...(sectionName && { sectionName }) },
  };
}

/** Adds fields to a backend's ServicePolicy. A field that is already set keeps its value, as in ingress-nginx. */
export function addServicePolicy(
  conversion: NginxConversion,
  backend: IngressBackend,
  fields: Omit<ServicePolicySpec, "targetRefs">,
): void {
  const { output } = conversion;
  const { file, metadata, target } = policyTarget(conversion, backend);
  output.add(
    file,
    createManifest("ServicePolicy", metadata, {
      targetRefs: [target],
      ...fields,
      ...fieldsOf(output.specOf("ServicePolicy", metadata)),
    }),
  );
}

function addTlsPolicy(scope: LocationScope, backend: IngressBackend, validation: object): void {
  const { file, metadata, target } = policyTarget(scope, backend);
  scope.output.add(
    file,
    createManifest("BackendTLSPolicy", metadata, {
      targetRefs: [{ group: "", kind: "Service", ...target }],
      validation,
    }),
  );
}

function askToAllowUnverifiedTls(
  scope: LocationScope,
  topic: string,
  backend: IngressBackend,
  hostname?: string,
): void {
  const why = `nginx does not verify the certificate of Service ${namespacedName(backend)}, and Gatewright does unless you allow it`;
  const choices = { unverified: "use TLS without verification, and allow that in the GatewayClass" };
  if (blockLocation(scope, topic, why, choices) === undefined) return;
  scope.needs.add("unverified TLS");
  addServicePolicy(scope, backend, { unverifiedTLS: hostname === undefined ? {} : { hostname } });
}

export function addBackendPolicies(scope: LocationScope, backend: IngressBackend): void {
  const { get } = scope.location.settings;
  const protocol = get("backend-protocol")?.toUpperCase() ?? "HTTP";
  if (protocol === "FCGI")
    blockLocation(scope, "backend-protocol", "Envoy does not support FastCGI: put a web server into the pod", {});
  if (protocol === "AUTO_HTTP")
    blockLocation(scope, "backend-protocol", "a port of a Service can have only one protocol: choose HTTP or HTTPS", {
      open: "use HTTP",
    });
  if (protocol === "HTTPS" || protocol === "GRPCS") addBackendTls(scope, backend);
  if (scope.closed.has(scope.location)) return;
  if (protocol.startsWith("GRPC")) addServicePolicy(scope, backend, { protocol: "HTTP2" });
  const connectSeconds = parseCount(get("proxy-connect-timeout"));
  if (connectSeconds && connectSeconds !== 5)
    addServicePolicy(scope, backend, { connectTimeout: formatSeconds(connectSeconds) });
  addMaxConnectionAge(scope, backend);
  if (!convertServiceUpstream(scope, backend)) addLoadBalancing(scope, backend);
}

function addMaxConnectionAge(scope: LocationScope, backend: IngressBackend): void {
  const [topic, { config, configMap: source }] = ["upstream-keepalive-time", scope.controller];
  const configured = config.get(topic)?.trim().replace(/^\d+$/, "$&s");
  if (configured === undefined) return;
  const seconds = Math.ceil((parseDurationMs(configured) ?? 0) / 1000);
  if (seconds > 0 && seconds <= 86_400) addServicePolicy(scope, backend, { maxConnectionAge: formatSeconds(seconds) });
  else scope.notes.add({ source, topic }, "differs", "it is not imported: maxConnectionAge takes a time up to 24h");
}

/** Converts `service-upstream`, unless another Ingress balances among the pods. Returns whether the cluster IP is used. */
function convertServiceUpstream(scope: LocationScope, backend: IngressBackend): boolean {
  const earlier = fieldsOf(scope.output.specOf("ServicePolicy", policyTarget(scope, backend).metadata));
  const { isOn, get } = scope.location.settings;
  const isWanted = isOn("service-upstream");
  const isUsed = "routeTo" in earlier || (isWanted && !("loadBalancing" in earlier));
  if (isUsed) addServicePolicy(scope, backend, { routeTo: "ClusterIP" });
  const dropped = isUsed ? ["upstream-hash-by", "load-balance"].filter(get) : isWanted ? ["service-upstream"] : [];
  const why = `it is left out: Envoy connects to the ${isUsed ? "cluster IP" : "pods"} of Service ${namespacedName(backend)} for all its Ingresses`;
  for (const topic of dropped) scope.notes.add(noteSubject(scope, topic), "differs", why);
  return isUsed;
}

function addBackendTls(scope: LocationScope, backend: IngressBackend): void {
  const { get } = scope.location.settings;
  const [configured, hostname] = [get("proxy-ssl-secret"), get("proxy-ssl-name")];
  const secret = parseNamespacedRef(configured ?? "", backend.namespace);
  const hasName = hostname !== undefined && isHostname(hostname);
  if (configured !== undefined)
    scope.notes.confirm(
      noteSubject(scope, "proxy-ssl-secret"),
      "the client certificate is not sent: a Gateway has a single certificate for all backends, in spec.tls.backend",
    );
  if (configured === undefined || get("proxy-ssl-verify") !== "on")
    askToAllowUnverifiedTls(
      scope,
      "backend-protocol",
      backend,
      hasName && get("proxy-ssl-server-name") === "on" ? hostname : undefined,
    );
  else if (hasName && isValidNamespacedName(secret) && secret.namespace === backend.namespace)
    addTlsPolicy(scope, backend, { hostname, caCertificateRefs: [{ group: "", kind: "Secret", name: secret.name }] });
  else
    blockLocation(
      scope,
      "proxy-ssl-verify",
      "to get a BackendTLSPolicy, set proxy-ssl-name and put the Secret into the namespace of the Service",
      {},
    );
}

function hashKeyOfVariable(variable: string) {
  if (hostVariables.includes(variable)) return { type: "Host" } as const;
  if (variable.endsWith("remote_addr")) return { type: "ClientAddress" } as const;
  if (variable === "uri" || variable === "request_uri") return { type: variable === "uri" ? "Path" : "URL" } as const;
  const [, kind, name = ""] = /^(http|cookie|arg)_(.+)$/.exec(variable) ?? [];
  if (kind === undefined) return undefined;
  return {
    type: kind === "http" ? "Header" : kind === "arg" ? "QueryParameter" : "Cookie",
    name: headerOfVariable(variable) ?? name,
  } as const;
}

function addLoadBalancing(scope: LocationScope, backend: IngressBackend): void {
  const { get } = scope.location.settings;
  const configured = get("upstream-hash-by");
  const keys = [...(configured ?? "").matchAll(/\$\{?(\w+)/g)].map(([, variable = ""]) => hashKeyOfVariable(variable));
  // nginx chooses between a Service and its canary at random. Setting that explicitly avoids a warning on the rule.
  const hasCanary = () => [...scope.servers.values()].some(({ locations }) => locations.some(({ canary }) => canary));
  if (keys.length > 0 && keys.every((key) => key !== undefined))
    addServicePolicy(scope, backend, {
      loadBalancing: { algorithm: "Maglev", hashBy: keys, ...(hasCanary() && { hashAcrossBackends: false }) },
    });
  else if (configured !== undefined)
    scope.notes.confirm(
      noteSubject(scope, "upstream-hash-by"),
      `Envoy cannot hash by ${configured}, so requests go to any pod`,
    );
  else if (get("load-balance") === "round_robin")
    addServicePolicy(scope, backend, { loadBalancing: { algorithm: "RoundRobin" } });
}

/** The backend and path behind a URL. Without `host`, the request keeps its own host. */
export type UrlTarget = { readonly backend: IngressBackend; readonly path: string; readonly host?: string };

/**
 * Finds the Service behind a URL: by its name in the cluster, through the Ingresses, or as an external name. If there
 * is none, returns a string that says why.
 */
export function resolveUrlBackend(scope: LocationScope, configured: string, topic = "auth-url"): UrlTarget | string {
  const { server, servers, controller } = scope;
  const sameHostPlaceholder = "own.invalid";
  const text = expandVariables(configured, (name) =>
    hostVariables.includes(name) ? sameHostPlaceholder : name === "scheme" ? "https" : undefined,
  );
  const url = URL.parse(text);
  if (url === null || !/^https?:\/\/[^$@]*$/.test(text) || !isHostname(url.hostname))
    return `${topic} must be an HTTP URL with a hostname, and only its host can be a variable`;
  const { hostname: host, pathname, search } = url;
  const path = pathname + search;
  if (host === sameHostPlaceholder) return resolveThroughIngress(scope, server, pathname, { path });
  const isTls = url.protocol === "https:";
  const port = Number(url.port || (isTls ? 443 : 80));
  const [name = "", namespace = "", domain] = host.split(".");
  if (domain === "svc" || (domain === undefined && controller.lookup("Service", `${namespace}/${name}`))) {
    if (isTls) askToAllowUnverifiedTls(scope, topic, { namespace, name, port });
    return { backend: { namespace, name, port }, path, host };
  }
  const serving = servers.get(host) ?? servers.get(wildcardOf(host));
  return serving
    ? resolveThroughIngress(scope, serving, pathname, { path, host })
    : { backend: addExternalNameService(scope, topic, host, port, isTls), path, host };
}

function resolveThroughIngress(
  scope: LocationScope,
  server: NginxServer,
  pathname: string,
  target: Omit<UrlTarget, "backend">,
): UrlTarget | string {
  const location = findLocation(server, pathname);
  if (location?.backend === undefined) return `no Ingress in the input serves ${server.host}${pathname}`;
  // Checks that the location has no authentication or statements of its own, which a request straight to the Service
  // would skip.
  const isPlain =
    !["auth-type", "auth-url"].some(location.settings.get) &&
    statementsAt(server, location).every((each) => each.kind === "header" || server.statements.includes(each));
  if (!isPlain) return `${server.host}${pathname} has guards or rewrites of its own: use the URL of its Service`;
  addBackendPolicies({ ...scope, server, location }, location.backend);
  return { ...target, backend: location.backend };
}

function addExternalNameService(
  scope: LocationScope,
  topic: string,
  host: string,
  port: number,
  isTls: boolean,
): IngressBackend {
  const metadata = {
    name: `external-${shortHash([host, port])}`,
    namespace: scope.location.settings.ingress.namespace,
  };
  const backend = { ...metadata, port };
  scope.output.add(
    policyTarget(scope, backend).file,
    createManifest("Service", metadata, { type: "ExternalName", externalName: host, ports: [{ port }] }),
  );
  if (isTls) addTlsPolicy(scope, backend, { hostname: host, wellKnownCACertificates: "System" });
  scope.notes.add(
    noteSubject(scope, topic),
    "differs",
    `${host} is reached through the new Service ${metadata.name}${isTls ? ", and its certificate is verified" : ""}`,
  );
  return backend;
}
