// References to Services, and the policies for connections to them.
import type { ServicePolicySpec } from "@gatewright/crd-types/config/v1";
import { fieldsOf, listOf, parseDurationMs, textOf } from "../../../core/lib/index.ts";
import { dig, keyOf } from "../input/objects.ts";
import type { Backend } from "../nginx/ingress.ts";
import { findLocation, statementsAt } from "../nginx/locations.ts";
import { type Server, wildcardOf } from "../nginx/servers.ts";
import { expand, headerOf, hostVariables, isHostname, isReference, parseCount, qualified } from "../nginx/values.ts";
import { manifest, nameOf, shortHash } from "./output.ts";
import { about, block, type Conversion, formatSeconds, type Scope } from "./scope.ts";

/** A reference to a Service, with the number of its port, which a route needs. */
export function backendRef(scope: Scope, backend: Backend, kind = "HTTPRoute") {
  const { name, port } = backend;
  const why = `the input has no Service ${keyOf(backend)} with the port "${port}": add the Service, or give the port's number`;
  const number =
    typeof port === "number"
      ? port
      : Number(block(scope, `port-${name}-${port}`, why, { PORT: "the number of the port" }) ?? 80);
  checkTargetPort(scope, backend);
  return {
    ...scope.output.refer({ kind, namespace: scope.location.settings.ingress.namespace }, "Service", backend),
    port: number,
  };
}

/** nginx connects to the `targetPort` of an external name. Kubernetes ignores that field, and so does Gatewright. */
function checkTargetPort(scope: Scope, backend: Backend): void {
  const spec = dig(scope.controller.lookup("Service", keyOf(backend))?.value, "spec");
  const stated = listOf(dig(spec, "ports")).find((each) => dig(each, "port") === backend.port);
  const targetPort = dig(stated, "targetPort");
  if (dig(spec, "type") === "ExternalName" && typeof targetPort === "number" && targetPort !== backend.port)
    scope.notes.confirm(
      about(scope, `target-port-${backend.name}`),
      `nginx connects to the targetPort ${targetPort} of the ExternalName Service ${keyOf(backend)}, and Envoy to its port ${backend.port}: set that port to ${targetPort} in the Service and the Ingress, and import again`,
    );
}

/** The target of a backend's policy: one port if the port's name is known, and otherwise the whole Service. */
function policyTarget({ controller }: Conversion, backend: Backend) {
  const { namespace, name, port } = backend;
  const ports = listOf(dig(controller.lookup("Service", keyOf(backend))?.value, "spec", "ports"));
  const sectionName = textOf(
    dig(
      ports.find((each) => dig(each, "port") === port),
      "name",
    ),
  );
  return {
    file: `${namespace}/_services.yaml`,
    metadata: { name: sectionName ? nameOf(name, sectionName) : name, namespace },
    target: { name, ...(sectionName && { sectionName }) },
  };
}

/** Adds fields to a backend's ServicePolicy. A field that is already set keeps its value, as in ingress-nginx. */
export function addPolicy(
  conversion: Conversion,
  backend: Backend,
  fields: Omit<ServicePolicySpec, "targetRefs">,
): void {
  const { output } = conversion;
  const { file, metadata, target } = policyTarget(conversion, backend);
  output.add(
    file,
    manifest("ServicePolicy", metadata, {
      targetRefs: [target],
      ...fields,
      ...fieldsOf(output.specOf("ServicePolicy", metadata)),
    }),
  );
}

function addTlsPolicy(scope: Scope, backend: Backend, validation: object): void {
  const { file, metadata, target } = policyTarget(scope, backend);
  scope.output.add(
    file,
    manifest("BackendTLSPolicy", metadata, { targetRefs: [{ group: "", kind: "Service", ...target }], validation }),
  );
}

function askUnverified(scope: Scope, topic: string, backend: Backend, hostname?: string): void {
  const why = `nginx does not verify the certificate of Service ${keyOf(backend)}, and Gatewright does unless you allow it`;
  const choices = { unverified: "use TLS without verification, and allow that in the GatewayClass" };
  if (block(scope, topic, why, choices) === undefined) return;
  scope.needs.add("unverified TLS");
  addPolicy(scope, backend, { unverifiedTLS: hostname === undefined ? {} : { hostname } });
}

export function addBackendPolicies(scope: Scope, backend: Backend): void {
  const { get } = scope.location.settings;
  const protocol = get("backend-protocol")?.toUpperCase() ?? "HTTP";
  if (protocol === "FCGI")
    block(scope, "backend-protocol", "Envoy does not support FastCGI: put a web server into the pod", {});
  if (protocol === "AUTO_HTTP")
    block(scope, "backend-protocol", "a port of a Service can have only one protocol: choose HTTP or HTTPS", {
      open: "use HTTP",
    });
  if (protocol === "HTTPS" || protocol === "GRPCS") addTls(scope, backend);
  if (scope.closed.has(scope.location)) return;
  if (protocol.startsWith("GRPC")) addPolicy(scope, backend, { protocol: "HTTP2" });
  const connectSeconds = parseCount(get("proxy-connect-timeout"));
  if (connectSeconds && connectSeconds !== 5)
    addPolicy(scope, backend, { connectTimeout: formatSeconds(connectSeconds) });
  addMaxAge(scope, backend);
  if (!addClusterIp(scope, backend)) addBalancing(scope, backend);
}

function addMaxAge(scope: Scope, backend: Backend): void {
  const [topic, { config, configMap: source }] = ["upstream-keepalive-time", scope.controller];
  const stated = config.get(topic)?.trim().replace(/^\d+$/, "$&s");
  if (stated === undefined) return;
  const seconds = Math.ceil((parseDurationMs(stated) ?? 0) / 1000);
  if (seconds > 0 && seconds <= 86_400) addPolicy(scope, backend, { maxConnectionAge: formatSeconds(seconds) });
  else scope.notes.add({ source, topic }, "differs", "it is not imported: maxConnectionAge takes a time up to 24h");
}

/** Converts `service-upstream`, unless another Ingress balances among the pods. Returns whether the cluster IP is used. */
function addClusterIp(scope: Scope, backend: Backend): boolean {
  const earlier = fieldsOf(scope.output.specOf("ServicePolicy", policyTarget(scope, backend).metadata));
  const { isOn, get } = scope.location.settings;
  const isWanted = isOn("service-upstream");
  const isUsed = "routeTo" in earlier || (isWanted && !("loadBalancing" in earlier));
  if (isUsed) addPolicy(scope, backend, { routeTo: "ClusterIP" });
  const lost = isUsed ? ["upstream-hash-by", "load-balance"].filter(get) : isWanted ? ["service-upstream"] : [];
  const why = `it is left out: Envoy connects to the ${isUsed ? "cluster IP" : "pods"} of Service ${keyOf(backend)} for all its Ingresses`;
  for (const topic of lost) scope.notes.add(about(scope, topic), "differs", why);
  return isUsed;
}

function addTls(scope: Scope, backend: Backend): void {
  const { get } = scope.location.settings;
  const [stated, hostname] = [get("proxy-ssl-secret"), get("proxy-ssl-name")];
  const secret = qualified(stated ?? "", backend.namespace);
  const hasName = hostname !== undefined && isHostname(hostname);
  if (stated !== undefined)
    scope.notes.confirm(
      about(scope, "proxy-ssl-secret"),
      "the client certificate is not sent: a Gateway has a single certificate for all backends, in spec.tls.backend",
    );
  if (stated === undefined || get("proxy-ssl-verify") !== "on")
    askUnverified(
      scope,
      "backend-protocol",
      backend,
      hasName && get("proxy-ssl-server-name") === "on" ? hostname : undefined,
    );
  else if (hasName && isReference(secret) && secret.namespace === backend.namespace)
    addTlsPolicy(scope, backend, { hostname, caCertificateRefs: [{ group: "", kind: "Secret", name: secret.name }] });
  else
    block(
      scope,
      "proxy-ssl-verify",
      "to get a BackendTLSPolicy, set proxy-ssl-name and put the Secret into the namespace of the Service",
      {},
    );
}

function hashKey(variable: string) {
  if (hostVariables.includes(variable)) return { type: "Host" } as const;
  if (variable.endsWith("remote_addr")) return { type: "ClientAddress" } as const;
  if (variable === "uri" || variable === "request_uri") return { type: variable === "uri" ? "Path" : "URL" } as const;
  const [, kind, name = ""] = /^(http|cookie|arg)_(.+)$/.exec(variable) ?? [];
  if (kind === undefined) return undefined;
  return {
    type: kind === "http" ? "Header" : kind === "arg" ? "QueryParameter" : "Cookie",
    name: headerOf(variable) ?? name,
  } as const;
}

function addBalancing(scope: Scope, backend: Backend): void {
  const { get } = scope.location.settings;
  const stated = get("upstream-hash-by");
  const keys = [...(stated ?? "").matchAll(/\$\{?(\w+)/g)].map(([, variable = ""]) => hashKey(variable));
  // nginx chooses between a Service and its canary at random. Setting that explicitly avoids a warning on the rule.
  const hasCanary = () => [...scope.servers.values()].some(({ locations }) => locations.some(({ canary }) => canary));
  if (keys.length > 0 && keys.every((key) => key !== undefined))
    addPolicy(scope, backend, {
      loadBalancing: { algorithm: "Maglev", hashBy: keys, ...(hasCanary() && { hashAcrossBackends: false }) },
    });
  else if (stated !== undefined)
    scope.notes.confirm(about(scope, "upstream-hash-by"), `Envoy cannot hash by ${stated}, so requests go to any pod`);
  else if (get("load-balance") === "round_robin")
    addPolicy(scope, backend, { loadBalancing: { algorithm: "RoundRobin" } });
}

/** The backend and path behind a URL. Without `host`, the request keeps its own host. */
export type UrlTarget = { readonly backend: Backend; readonly path: string; readonly host?: string };

/**
 * Finds the Service behind a URL: by its name in the cluster, through the Ingresses, or as an external name. If there
 * is none, returns a string that says why.
 */
export function traceUrl(scope: Scope, stated: string, topic = "auth-url"): UrlTarget | string {
  const { server, servers, controller } = scope;
  const own = "own.invalid";
  const text = expand(stated, (name) => (hostVariables.includes(name) ? own : name === "scheme" ? "https" : undefined));
  const url = URL.parse(text);
  if (url === null || !/^https?:\/\/[^$@]*$/.test(text) || !isHostname(url.hostname))
    return `${topic} must be an HTTP URL with a hostname, and only its host can be a variable`;
  const { hostname: host, pathname, search } = url;
  const path = pathname + search;
  if (host === own) return throughIngress(scope, server, pathname, { path });
  const isTls = url.protocol === "https:";
  const port = Number(url.port || (isTls ? 443 : 80));
  const [name = "", namespace = "", domain] = host.split(".");
  if (domain === "svc" || (domain === undefined && controller.lookup("Service", `${namespace}/${name}`))) {
    if (isTls) askUnverified(scope, topic, { namespace, name, port });
    return { backend: { namespace, name, port }, path, host };
  }
  const serving = servers.get(host) ?? servers.get(wildcardOf(host));
  return serving
    ? throughIngress(scope, serving, pathname, { path, host })
    : { backend: externalService(scope, topic, host, port, isTls), path, host };
}

function throughIngress(
  scope: Scope,
  server: Server,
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

function externalService(scope: Scope, topic: string, host: string, port: number, isTls: boolean): Backend {
  const metadata = {
    name: `external-${shortHash([host, port])}`,
    namespace: scope.location.settings.ingress.namespace,
  };
  const backend = { ...metadata, port };
  scope.output.add(
    policyTarget(scope, backend).file,
    manifest("Service", metadata, { type: "ExternalName", externalName: host, ports: [{ port }] }),
  );
  if (isTls) addTlsPolicy(scope, backend, { hostname: host, wellKnownCACertificates: "System" });
  scope.notes.add(
    about(scope, topic),
    "differs",
    `${host} is reached through the new Service ${metadata.name}${isTls ? ", and its certificate is verified" : ""}`,
  );
  return backend;
}
