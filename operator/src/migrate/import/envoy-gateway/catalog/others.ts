// What the import does with each field of Envoy Gateway's EnvoyProxy, HTTPRouteFilter and Backend. In paths, `{a,b}` is
// either, `[]` each item, `.*` all below, and `=x|y` these values. A catalog's regex selects its guards: top-level
// fields for which `failClosedOrDrop` makes the targets return 403. It drops any other top-level field as a whole.
import { listOf } from "../../../../core/lib/index.ts";
import { parseDurationMs } from "../../../../core/kubernetes-facts/index.ts";
import { dig } from "../../input/objects.ts";
import type { SpecField } from "../field.ts";
import {
  createFieldCatalog,
  differs,
  dropField,
  failClosedOrDrop,
  mapByTable,
  needsConfirmation,
  noEffect,
  same,
  settingRow,
} from "./rows.ts";
import { objectRefFields } from "./security.ts";

const kubernetesPath = "provider.kubernetes";
const workloadPath = `${kubernetesPath}.{envoyDeployment,envoyDaemonSet}`;
const servicePath = `${kubernetesPath}.envoyService`;
const tracingPath = "telemetry.tracing";

function convertUtilizationTargets({ value }: SpecField): unknown {
  const targetOf = (name: string) =>
    dig(
      listOf(value).find((metric) => dig(metric, "resource", "name") === name),
      "resource",
      "target",
      "averageUtilization",
    );
  return { targetCPUPercent: targetOf("cpu"), targetMemoryPercent: targetOf("memory") };
}

/** `provider` is a guard, since it can keep the load balancer private. In the catalogs below, all fields are. */
export const envoyProxyCatalog = createFieldCatalog(/^(provider|preserveRouteOrder|filterOrder)$/, [
  same("mergeType=Replace|StrategicMerge|JSONMerge provider.type=Kubernetes", "the Gateway's MeshConfig"),
  noEffect("provider.{type=Host,host.*}", "gatewright standalone runs Envoy without a cluster"),
  settingRow(`${kubernetesPath}.envoyDeployment.replicas concurrency`, "proxy."),
  settingRow(`${workloadPath}.container.resources.*`, "proxy."),
  settingRow(`${workloadPath}.pod.annotations.*`, "proxy.podAnnotations"),
  settingRow(`${workloadPath}.pod.labels.*`, "proxy.podLabels"),
  settingRow(
    `${workloadPath}.pod.{affinity,nodeSelector,tolerations,topologySpreadConstraints,priorityClassName}.*`,
    "proxy.scheduling.",
    undefined,
    "selectors for the labels of Envoy Gateway's pods do not match the new pods",
  ),
  settingRow(`${workloadPath}.strategy.rollingUpdate.*`, "proxy."),
  noEffect(
    `${workloadPath}.{name,strategy.type=RollingUpdate} ${kubernetesPath}.{envoyService,envoyHpa,envoyPDB}.name`,
    "Gatewright's default applies",
  ),
  differs(
    `${workloadPath}.{container.{image,imageRepository},pod.imagePullSecrets.*}`,
    "the image is the one that Gatewright is tested with",
  ),
  differs(
    `${workloadPath}.{container,pod}.securityContext.*`,
    "the pods meet the Pod Security level restricted; proxy.patches of the class's MeshConfig can change that",
  ),
  dropField(
    `${workloadPath}.{container.volumeMounts.*,pod.volumes.*,initContainers.*} ${kubernetesPath}.envoyServiceAccount.*`,
    "this gives the pods privileges, so set the equivalent in proxy of the class's MeshConfig",
  ),
  dropField(
    `${workloadPath}.container.env.*`,
    "set plain values in proxy.env, and others by proxy.patches of the class's MeshConfig",
  ),
  dropField(
    `${kubernetesPath}.useListenerPortAsContainerPort`,
    "Envoy always binds the port of the listener; to use host ports, set proxy.network",
  ),
  settingRow(`${kubernetesPath}.envoyHpa.{minReplicas,maxReplicas,behavior.*}`, "proxy.autoscaling."),
  settingRow(
    `${kubernetesPath}.envoyHpa.metrics.*`,
    "proxy.autoscaling",
    convertUtilizationTargets,
    "only CPU and memory utilization targets are imported",
  ),
  settingRow(`${kubernetesPath}.envoyPDB.maxUnavailable`, "proxy.disruption."),
  differs(`${kubernetesPath}.envoyPDB.minAvailable`, "one Envoy may be unavailable at a time"),
  dropField(
    `${workloadPath}.{patch.*,strategy.type} ${kubernetesPath}.{envoyHpa,envoyPDB}.patch.*`,
    "adapt it to the new objects in proxy.patches of the class's MeshConfig, which applies to all its Gateways",
  ),
  settingRow(
    `${servicePath}.{type,allocateLoadBalancerNodePorts,externalTrafficPolicy,loadBalancerClass,{annotations,labels,loadBalancerSourceRanges}.*}`,
    "proxy.service.",
  ),
  dropField(
    `${servicePath}.loadBalancerIP`,
    "the old load balancer has this address; set another one in the Gateway's addresses",
  ),
  failClosedOrDrop(
    `${servicePath}.patch.*`,
    "the patch may keep the load balancer private: set the equivalent in proxy.service, or in proxy.patches of the class's MeshConfig",
  ),
  settingRow(
    "ipFamily",
    "proxy.service",
    mapByTable({
      IPv4: { ipFamilyPolicy: "SingleStack", ipFamilies: ["IPv4"] },
      IPv6: { ipFamilyPolicy: "SingleStack", ipFamilies: ["IPv6"] },
      DualStack: { ipFamilyPolicy: "RequireDualStack" },
      PreferDualStack: { ipFamilyPolicy: "PreferDualStack" },
    }),
  ),
  settingRow(
    "logging.level.*",
    "proxy.logLevel",
    (level) => level.at("default").text,
    "all of Envoy's components log at the default level",
  ),
  settingRow("shutdown.drainTimeout", "proxy.drainSeconds", ({ text = "" }) =>
    Math.ceil((parseDurationMs(text) ?? 0) / 1000),
  ),
  differs("shutdown.{minDrainDuration,healthCheckFailureDelay}", "proxy.drainSeconds is the only shutdown timeout"),
  same("telemetry.accessLog.disable", "no access log"),
  differs(
    "telemetry.accessLog.settings.*",
    "telemetry.accessLog; a Gateway has one log, without metadata, which goes to the first OpenTelemetry sink or else to the standard output. Matches for error statuses become only.errors; with other matches, all requests are logged. The type Listener adds failedHandshakes, and Upstream adds attempts",
  ),
  differs(
    `${tracingPath}.provider.{type=OpenTelemetry,host,port,backendRefs[].{group,kind,name,namespace,port}}`,
    "telemetry.tracing; spans have other names and attributes, and backends get another Traceparent",
  ),
  same(
    `${tracingPath}.{samplingRate,samplingFraction.*,provider.{serviceName,openTelemetry.headers.*}}`,
    "telemetry.tracing",
  ),
  differs(`${tracingPath}.{customTags,tags}.*`, "attributes, for literal values and request headers"),
  dropField(`${tracingPath}.provider.{type,zipkin.*}`, "spans are sent only by OTLP: name an OpenTelemetry collector"),
  dropField(
    `${tracingPath}.{{client,overall}SamplingFraction.*,spanName.*,provider.openTelemetry.{resourceAttributes,sampler}.*}`,
    "Gatewright's default applies",
  ),
  dropField(`${tracingPath}.provider.backendSettings.*`, "give the collector's Service a ServicePolicy"),
  dropField("telemetry.metrics.sinks.*", "Envoys push no metrics: let the collector scrape them"),
  differs(
    "telemetry.metrics.{prometheus,matches,clusterStatName,enableVirtualHostStats,enablePerEndpointStats,enableRequestResponseSizesStats,enableGRPCStats}.*",
    "Envoys serve metrics for Prometheus, with different cluster names",
  ),
  differs("telemetry.{healthCheckLog,requestID}.*", "Gatewright's default applies"),
  same(`backendTLS.clientCertificateRef.${objectRefFields}`, "tls.backend of the Gateway"),
  dropField("backendTLS.{minVersion,maxVersion,ciphers.*}", "set it in the options of each BackendTLSPolicy"),
  dropField("backendTLS.alpnProtocols.*", "set protocol in the ServicePolicy of each backend"),
  dropField("backendTLS.{ecdhCurves,fingerprints,signatureAlgorithms}.*", "Gatewright's default applies"),
  failClosedOrDrop(
    "preserveRouteOrder",
    "rules have the Gateway API's precedence, so a request may reach a rule with other guards",
  ),
  failClosedOrDrop("filterOrder.*", "the filters keep their default order, so a guard may see different headers"),
  dropField("bootstrap.* extraArgs.*", "Gatewright writes Envoy's bootstrap and arguments itself"),
  dropField("mergeGateways", "each Gateway has its own Envoys and address; ListenerSets can share a Gateway"),
  differs(
    "geoIP.*",
    "the operator fetches the databases that authorization needs, from the URLs in the class's MeshConfig",
  ),
  dropField("dynamicModules.* wasmModules.*", "name the URL of each module in a TrafficExtension"),
  noEffect("routingType=Endpoint lua.* luaValidation mergeBackends.*", "it concerns only Envoy Gateway itself"),
  differs("routingType=Service", "routeTo: ClusterIP, for the Services of the routes in the input"),
]);

export const httpRouteFilterCatalog = createFieldCatalog(/^/, [
  same("directResponse.{statusCode,contentType,header.{set,add}[].{name,value}}", "directResponse"),
  differs(
    "directResponse.body.{type=Inline|ValueRef,inline,valueRef.{group,kind,name}}",
    "directResponse; commands such as %REQ()% stay text",
  ),
  same("urlRewrite.path.{type=ReplaceRegexMatch,replaceRegexMatch.substitution}", "pathRewrite"),
  needsConfirmation(
    differs("urlRewrite.path.replaceRegexMatch.pattern", "pathRewrite; only the first match in a path is replaced"),
    ({ text = "" }) => !text.startsWith("^") || text.includes("|"),
  ),
  same("urlRewrite.hostname.type=Backend", "URLRewrite, if the rule's backend is a Backend with one name"),
  failClosedOrDrop("urlRewrite.hostname.{type,header,pathRegex.*}", "a rule can only set a fixed host"),
  differs("urlRewrite.appendXForwardedHost", "the backend gets X-Forwarded-Host if the host is rewritten"),
  differs(
    `credentialInjection.{header,overwrite,credential.valueRef.${objectRefFields}}`,
    "header_mutation; write each % in the Secret as %%, or use backendCredential",
  ),
  failClosedOrDrop("matches.*", "a rule cannot match cookies: match the Cookie header with a regex"),
  failClosedOrDrop("grpcJSONTranscoder.*", "write the opaque form of grpc_json_transcoder"),
  dropField("requestMirror.*", "the mirror gets the host of the request"),
  dropField("backendPriority", "name the standby in failover of a ServicePolicy"),
]);

export const backendCatalog = createFieldCatalog(/^/, [
  same(
    "type=Endpoints|KubernetesService kubernetesService.{name,port} endpoints[].{ip.{address,port},fqdn.{hostname,port}}",
    "a Service",
  ),
  same("appProtocols[]", "appProtocol of the Service's port"),
  failClosedOrDrop("type=DynamicResolver", "Gatewright does not forward to the host that a client names"),
  failClosedOrDrop("endpoints[].unix.*", "Envoy does not connect to Unix sockets"),
  differs("endpoints[].{hostname,zone}", "all endpoints are treated equally"),
  dropField("fallback", "its backendRefs get the weight 0: name its Service in failover of a ServicePolicy"),
  same(
    "tls.{sni,autoSNIFromEndpointHostname,wellKnownCACertificates,caCertificateRefs[].{group,kind,name}}",
    "a BackendTLSPolicy",
  ),
  same("tls.insecureSkipVerify", "unverifiedTLS of a ServicePolicy"),
  dropField(
    "tls.clientCertificateRef.*",
    "name the certificate in tls.backend of the Gateway, for all its backends, or write an XBackend",
  ),
  dropField("tls.{minVersion,maxVersion,ciphers.*}", "set it in the options of the BackendTLSPolicy"),
  differs("tls.alpnProtocols.*", "protocol of a ServicePolicy; only h2 and http/1.1 count"),
  dropField("tls.{ecdhCurves,fingerprints,signatureAlgorithms}.*", "Gatewright's default applies"),
]);
