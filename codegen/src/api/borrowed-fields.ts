/**
 * Our descriptions of the fields whose types come from the Gateway API. Its own comments speak to the authors of
 * implementations: they have markers and levels of support, and leave the defaults open. Each key matches the end of a
 * field's path, in which `[]` is the item of a list.
 */
export const gatewayApiFieldDocs: ReadonlyMap<RegExp, string> = new Map([
  ...descriptionsUnder(/\.(oauth2|providers\[\]|oidc|collector|provider)\.backendRef/, {
    group: "Group is the group of its kind. Default: that of Services.",
    kind: "Kind is `Service`, `ServiceImport` or `XBackend`.",
    name: "Name is its name.",
    namespace:
      "Namespace is its namespace. Another one than that of this object needs a ReferenceGrant there. Default: that of this object.",
    port: "Port is the port of the Service, not that of its pods. A reference to a Service needs it.",
  }),
  ...descriptionsUnder(/\.(accessLog\.collector|tracing\.provider)/, {
    backendRef: "BackendRef is the OpenTelemetry collector. Envoy calls it with TLS if it has a BackendTLSPolicy.",
    headers: "Headers are sent with each call to the collector, for example to authenticate.",
    "headers[]": "",
    "headers[].name": "Name is the name of the header: letters, digits, `_`, `.` and `-`.",
    "headers[].value": "Value is its value, in printable ASCII without `%`.",
  }),
  ...descriptionsUnder(/\.tracing/, {
    mode: "Mode turns tracing on or off. With `ImplementationDefault`, a Gateway has the tracing of its class, if that has any.",
    provider:
      "Provider gets the spans by OTLP over gRPC. The mode `Enabled` needs it, and the others must not have it.",
    serviceName: "ServiceName is the attribute `service.name` of spans. Default: named after the Gateway, or `mesh`.",
    spanName: "SpanName is the name of each span. Default: the request's method and the rule that has matched.",
    samplingRate: "SamplingRate is the share of requests that get a span, unless their parent decides. Default: 1 %.",
    parentBasedSampling: "ParentBasedSampling says whether the caller's span in `traceparent`, the parent, decides.",
    "parentBasedSampling.mode":
      "Mode says whether a request with a parent gets a span only if that parent is sampled. With `Enabled`, clients can force spans. `ImplementationDefault` means `Enabled` in the mesh, and `Disabled` at Gateways.",
    "parentBasedSampling.samplingRate":
      "SamplingRate is the share of the requests with a sampled parent that get a span. Default: 100 %.",
    attributes: "Attributes are added to each span.",
    "attributes[]": "",
    "attributes[].name": "Name is the name of the attribute in the span.",
    "attributes[].sourceType": "SourceType says which of the other fields gives the value.",
    "attributes[].headerName": "HeaderName is the request header with the value, for `Header`.",
    "attributes[].literalValue": "LiteralValue is the value, for `Literal`.",
    "attributes[].attributeKey":
      "AttributeKey is a property of the request, such as `http.request.method`, for `Attribute`.",
  }),
  ...descriptionsUnder(/\.samplingRate/, {
    numerator: "Numerator is how many of `denominator` requests get a span.",
    denominator: "Denominator is the number of requests to which `numerator` refers.",
  }),
  ...descriptionsUnder(/\.status/, { "ancestors[]": "" }),
  ...descriptionsUnder(/\.status\.ancestors\[\]/, {
    ancestorRef: "AncestorRef is the object that this entry is about, usually a Gateway.",
    "ancestorRef.group": "Group is the group of its kind.",
    "ancestorRef.kind": "Kind is its kind.",
    "ancestorRef.name": "Name is its name.",
    "ancestorRef.namespace": "Namespace is its namespace.",
    "ancestorRef.port": "Port limits the entry to one of its ports.",
    "ancestorRef.sectionName": "SectionName limits the entry to one of its listeners or named ports.",
    conditions: "Conditions say whether this object is in effect there.",
    controllerName: "ControllerName is the controller that has written this entry.",
  }),
]);

function descriptionsUnder(parent: RegExp, fields: Readonly<Record<string, string>>): (readonly [RegExp, string])[] {
  return Object.entries(fields).map(([field, text]) => [
    new RegExp(`${parent.source}\\.${field.replaceAll(/[.[\]]/g, "\\$&")}$`),
    text,
  ]);
}
