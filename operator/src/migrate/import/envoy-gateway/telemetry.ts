// Converts the access log and tracing of Envoy Gateway's EnvoyProxy to `telemetry` of a Gateway's MeshConfig.
import { type Fields, fieldsOf } from "../../../core/lib/index.ts";
import { namespacedName, type SourceObject, stringMapOf } from "../input/objects.ts";
import { type BackendService, resolveBackendService } from "./backends.ts";
import { type EnvoyGatewayConversion, hasReferenceGrant } from "./conversion.ts";
import { type SpecField, undefinedIfEmpty } from "./field.ts";
import type { AttachingConversion } from "./attachment.ts";
import { mergedFeatureReader, type PolicyIndex } from "./policies.ts";
import { isHttpKind, isOfEnvoyGateway } from "./topology.ts";

/** The members of Envoy Gateway's default access log, on which dashboards may rely. */
const defaultLog = {
  ...Object.fromEntries(
    "start_time protocol response_code response_flags response_code_details connection_termination_details upstream_transport_failure_reason bytes_received bytes_sent duration upstream_host upstream_cluster upstream_local_address downstream_local_address downstream_remote_address requested_server_name route_name"
      .split(" ")
      .map((name) => [name, `%${name.toUpperCase()}%`]),
  ),
  ...Object.fromEntries(
    [":authority", "user-agent", "x-forwarded-for", "x-request-id"].map((name) => [name, `%REQ(${name})%`]),
  ),
  method: "%REQ(:METHOD)%",
  "x-envoy-origin-path": "%REQ(X-ENVOY-ORIGINAL-PATH?:PATH)%",
};

/** Only the MeshConfig of a class may log the environment, metadata or filter state. */
const withoutPrivilegedOperators = (format: string): string =>
  format.replaceAll(/%(ENVIRONMENT|\w*METADATA|\w*FILTER_STATE)\([^)]*\)(:\d+)?%/g, "-");

function convertLogFormat(log: SpecField | undefined): Fields {
  const { text } = log?.at("format.text") ?? {};
  if (text !== undefined) return { format: withoutPrivilegedOperators(text.trimEnd()) };
  const members = [...stringMapOf(log?.at("format.json").value)].map(([name, format]) => [
    name,
    withoutPrivilegedOperators(format),
  ]);
  return { json: members.length === 0 ? defaultLog : Object.fromEntries(members) };
}

/** Whether a setting logs only statuses of 400 and above. */
const logsOnlyErrors = (log: SpecField): boolean =>
  log.at("matches").items.length > 0 &&
  log.at("matches").items.every(({ text = "" }) => /^response\.code *(>=?|==) *[45]\d\d$/.test(text.trim()));

/** The Service of a collector, or why there is none. `field` has `backendRefs`, or `host` and `port`. */
function resolveCollectorService(conversion: EnvoyGatewayConversion, field: SpecField): BackendService | string {
  const [ref] = field.at("backendRefs").items;
  if (ref === undefined) {
    const [name = "", namespace = "", domain] = (field.at("host").text ?? "").split(".");
    return domain === "svc"
      ? { name, namespace, port: field.at("port").value ?? 4317 }
      : "its host is not a Service: name the collector in backendRefs";
  }
  if (isOfEnvoyGateway(ref)) return resolveBackendService(conversion, ref);
  const namespace = ref.at("namespace").text ?? ref.owner.namespace;
  return { name: ref.at("name").text ?? "", namespace, port: ref.at("port").value };
}

function convertCollector(
  conversion: EnvoyGatewayConversion,
  gateway: SourceObject,
  field: SpecField,
  headers: SpecField,
): Fields | undefined {
  const { notes, output } = conversion;
  const service = resolveCollectorService(conversion, field);
  if (typeof service === "string") {
    notes.confirm(field.subject, `it is left out: ${service}`);
    return undefined;
  }
  const from = { kind: "MeshConfig", namespace: gateway.namespace };
  if (!hasReferenceGrant(conversion, { ...from, kind: "EnvoyProxy" }, { kind: "Service", ...service }))
    notes.confirm(
      { source: field.source, topic: `collector/${namespacedName(service)}` },
      `its collector is Service ${namespacedName(service)}, so the import writes a ReferenceGrant into that namespace`,
    );
  return { backendRef: { ...output.refer(from, "Service", service), port: service.port }, headers: headers.value };
}

/** A Gateway has one log: that of the first setting with a collector, or else that of the first setting. */
function convertAccessLogSettings(
  conversion: EnvoyGatewayConversion,
  gateway: SourceObject,
  { items: logs }: SpecField,
): Fields {
  const sinks = logs.flatMap((log) => log.at("sinks").items.map((sink) => ({ log, sink })));
  const otelSink = sinks.find(({ sink }) => sink.at("openTelemetry").isSet);
  const providerField = otelSink?.sink.at("openTelemetry");
  const collector = providerField && convertCollector(conversion, gateway, providerField, providerField.at("headers"));
  const destination = collector ? "the first collector" : "the standard output";
  for (const { sink } of sinks.filter((each) => each !== otelSink))
    if (collector || sink.at("file.path").text !== "/dev/stdout")
      conversion.notes.confirm(sink.subject, `it is left out: a Gateway has one log, which goes to ${destination}`);
  const only = logs.length > 0 && logs.every(logsOnlyErrors) ? { errors: true } : undefined;
  const hasType = (type: string) => logs.some((log) => log.at("type").text === type) || undefined;
  const added = { failedHandshakes: hasType("Listener"), attempts: hasType("Upstream") };
  return { ...convertLogFormat(otelSink?.log ?? logs[0]), only, collector, ...added };
}

/** The attributes of spans. `tags` replace the `customTags` of their names, and can have commands such as `%REQ(name)%`. */
function attributesOf({ notes }: EnvoyGatewayConversion, field: SpecField): readonly Fields[] {
  const lists = [field.at("customTags"), field.at("tags")];
  const byName = new Map(
    lists.flatMap((list) => Object.keys(fieldsOf(list.value)).map((name) => [name, list] as const)),
  );
  return [...byName].flatMap(([name, list]): readonly Fields[] => {
    const tag = list.member(name);
    const headerName = tag.at("requestHeader.name").text ?? /^%REQ\(([\w-]+)\)%$/.exec(tag.text ?? "")?.[1];
    const literalValue = tag.at("literal.value").text ?? (tag.text?.includes("%") ? undefined : tag.text);
    if (headerName !== undefined) return [{ name, sourceType: "Header", headerName }];
    if (literalValue !== undefined) return [{ name, sourceType: "Literal", literalValue }];
    notes.add(list.subject, "differs", `spans lack ${name}, whose value is neither literal nor a request header`);
    return [];
  });
}

function convertTracing(
  conversion: EnvoyGatewayConversion,
  gateway: SourceObject,
  field: SpecField,
): Fields | undefined {
  const providerField = field.at("provider");
  if (!providerField.isSet || (providerField.at("type").text ?? "OpenTelemetry") !== "OpenTelemetry") return undefined;
  const provider = convertCollector(conversion, gateway, providerField, providerField.at("openTelemetry.headers"));
  return (
    provider && {
      mode: "Enabled",
      provider,
      serviceName: providerField.at("serviceName").text ?? `${gateway.name}.${gateway.namespace}`,
      samplingRate: field.at("samplingFraction").value ?? { numerator: field.at("samplingRate").value ?? 100 },
      // Envoy Gateway follows the caller's sampling decision.
      parentBasedSampling: { mode: "Enabled" },
      attributes: undefinedIfEmpty(attributesOf(conversion, field)),
    }
  );
}

/** `field` is `telemetry` after the merge of the Gateway's EnvoyProxies. */
export const convertTelemetry = (
  conversion: EnvoyGatewayConversion,
  gateway: SourceObject,
  field: SpecField,
): Fields => ({
  accessLog: field.at("accessLog.disable").isTrue
    ? { enabled: false }
    : convertAccessLogSettings(conversion, gateway, field.at("accessLog.settings")),
  tracing: convertTracing(conversion, gateway, field.at("tracing")),
});

/** The settings for the routes and rules of a Gateway whose BackendTrafficPolicy samples no request. */
export function untracedRoutesOf(
  { routes }: AttachingConversion,
  gateway: SourceObject,
  policies: PolicyIndex,
): Fields {
  const untracedRoutes = routes.flatMap((route) => {
    const listeners = route.listeners.filter((listener) => listener.gateway === gateway);
    if (listeners.length === 0 || !isHttpKind(route.source.kind)) return [];
    const isUntraced = (rule: SpecField) =>
      listeners.every((listener) => {
        const chain = policies.chain(route, rule, listener);
        return (
          mergedFeatureReader(chain, chain.at(-1) ?? gateway)("telemetry").at("tracing.samplingFraction.numerator")
            .value === 0
        );
      });
    const routeRef = { namespace: route.source.namespace, name: route.name };
    const rules = route.rules.flatMap((rule, index) =>
      isUntraced(rule) ? { ...routeRef, sectionName: rule.at("name").text ?? String(index) } : [],
    );
    return rules.length > 0 && rules.length === route.rules.length ? [routeRef] : rules;
  });
  return untracedRoutes.length === 0 ? {} : { telemetry: { untracedRoutes } };
}
