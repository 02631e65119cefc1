// Converts the fields of Envoy Gateway's BackendTrafficPolicy, ClientTrafficPolicy and EnvoyExtensionPolicy to
// HTTPFilters and TrafficExtensions, for `gatewright import`.
import { parseQuantity } from "../../../core/kubernetes-facts/index.ts";
import { maxFixedBytes } from "../../../filters/index.ts";
import { createManifest, joinObjectName } from "../convert/output.ts";
import { convertServerRef } from "./backends.ts";
import {
  addObject,
  createPolicyFilter,
  type EnvoyGatewayConversion,
  findAdmissionError,
  formatEnvoyDuration,
  importedName,
  metadataFor,
  opaqueFilterSpec,
  readConfigMapEntry,
  readInlineOrRef,
} from "./conversion.ts";
import { checkClaimReader } from "./claim-readers.ts";
import { type SpecField, specFieldOf, undefinedIfEmpty, withoutUndefined } from "./field.ts";
import type { Converters } from "./policies.ts";
import { convertRateLimit } from "./rate-limits.ts";

const bytesOf = ({ text }: SpecField): number | undefined => parseQuantity(text ?? "");
const lowerCaseText = (field: SpecField): string => field.text?.toLowerCase() ?? "";

const convertCompression = (_: EnvoyGatewayConversion, field: SpecField) =>
  field.items
    // In `compressor`, Envoy Gateway skips an entry that lacks the settings of its library.
    .filter((each) => field.feature === "compression" || each.member(lowerCaseText(each.at("type"))).isSet)
    .map((each) => {
      const spec = { algorithm: each.at("type").text, minSize: bytesOf(each.at("minContentLength")) ?? 30 };
      return createPolicyFilter(field, lowerCaseText(each.at("type")), { compression: spec });
    });

function convertFaultInjection(_: EnvoyGatewayConversion, field: SpecField) {
  const [abort, delay] = [field.at("abort"), field.at("delay")];
  const fractionalPercent = (part: SpecField) => ({
    numerator: Math.round(Number(part.at("percentage").text ?? 100) * 10_000),
    denominator: "MILLION",
  });
  const status = { httpStatus: abort.at("httpStatus").value, grpcStatus: abort.at("grpcStatus").value };
  const config = {
    abort: abort.isSet ? { ...status, percentage: fractionalPercent(abort) } : undefined,
    delay: delay.isSet
      ? { fixedDelay: formatEnvoyDuration(delay.at("fixedDelay")), percentage: fractionalPercent(delay) }
      : undefined,
  };
  return [createPolicyFilter(field, "fault", opaqueFilterSpec("fault", "HTTPFault", config))];
}

const convertBandwidthLimit = (_: EnvoyGatewayConversion, field: SpecField) =>
  ["request", "response"].flatMap((direction) => {
    const limit = field.at(`${direction}.limit`);
    const seconds = 60 ** ["Second", "Minute", "Hour"].indexOf(limit.at("unit").text ?? "");
    const limitKbps = Math.max(1, Math.floor((bytesOf(limit.at("value")) ?? 0) / 1024 / seconds));
    const config = { statPrefix: direction, enableMode: direction.toUpperCase(), limitKbps };
    return limit.isSet
      ? createPolicyFilter(
          field,
          `${direction}-bandwidth`,
          opaqueFilterSpec("bandwidth_limit", "BandwidthLimit", config),
        )
      : [];
  });

const appendActions = {
  set: "OVERWRITE_IF_EXISTS_OR_ADD",
  add: "APPEND_IF_EXISTS_OR_ADD",
  addIfAbsent: "ADD_IF_ABSENT",
};

/** The headers that a modifier writes, as Envoy's HeaderValueOptions. */
const writtenHeaders = (modifier: SpecField) =>
  Object.entries(appendActions).flatMap(([name, appendAction]) =>
    modifier
      .at(name)
      .items.map((each) => ({ header: { key: each.at("name").text, value: each.at("value").text }, appendAction })),
  );

function singlePredicate(input: string, fields: object, valueMatch: object) {
  const typedConfig = { "@type": `type.googleapis.com/envoy.type.matcher.v3.Http${input}MatchInput`, ...fields };
  return { singlePredicate: { input: { name: "input", typedConfig }, valueMatch } };
}

function statusesOf(code: SpecField): readonly number[] {
  if (code.at("type").text !== "Range") return [Number(code.at("value").text)];
  const [start, end] = [Number(code.at("range.start").text), Number(code.at("range.end").text)];
  return Array.from({ length: 500 }, (_, index) => index + 100).filter((each) => each >= start && each <= end);
}

/** Matches the statuses of a range, whole hundreds by their first digit. */
const statusPattern = (code: SpecField): string =>
  [...Map.groupBy(statusesOf(code), (each) => Math.floor(each / 100))]
    .map(([digit, some]) => (some.length === 100 ? `${digit}..` : some.join("|")))
    .join("|");

/**
 * Converts `responseOverride` to `errorPages`, which follows later edits of the ConfigMap. That works only for a single
 * override that replaces just the body, or also sets an error status, and has no command operators.
 */
function toErrorPagesSpec(conversion: EnvoyGatewayConversion, { items: [only, ...others] }: SpecField) {
  if (only === undefined || others.length > 0 || only.at("response.body.type").text !== "ValueRef") return undefined;
  const { from: bodyFrom, text } = readConfigMapEntry(conversion, only.at("response.body.valueRef"), "response.body");
  const unsupportedFields = ["match.requestHeaders", "match.responseHeaders", "response.header"];
  if (text === undefined || text.includes("%") || unsupportedFields.some((name) => only.at(name).isSet))
    return undefined;
  const statusCode = only.at("response.statusCode").value;
  if (Number(statusCode) < 400) return undefined;
  const statuses = [...new Set(only.at("match.statusCodes").items.flatMap(statusesOf))];
  const spec = {
    errorPages: withoutUndefined({
      statuses,
      statusCode,
      bodyFrom,
      contentType: only.at("response.contentType").text ?? "text/plain",
    }),
  };
  return findAdmissionError(createManifest("HTTPFilter", { name: "imported" }, spec)) ||
    Buffer.byteLength(text) > maxFixedBytes
    ? undefined
    : spec;
}

function responseOverride(conversion: EnvoyGatewayConversion, field: SpecField) {
  const page = toErrorPagesSpec(conversion, field);
  if (page !== undefined) return [createPolicyFilter(field, "responses", page)];
  const matchers = field.items
    .filter((each) => each.at("response").isSet)
    .map((each) => {
      const [codes, response] = [each.at("match.statusCodes").items, each.at("response")];
      const ofHeaders = (side: string) =>
        each.at(`match.${side.toLowerCase()}Headers`).items.map((header) => {
          const [type = "Exact", text] = [header.at("value.type").text, header.at("value.value").text];
          const match =
            type === "RegularExpression"
              ? { safeRegex: { googleRe2: {}, regex: text } }
              : { [type.toLowerCase()]: text };
          return singlePredicate(`${side}Header`, { headerName: header.at("name").text }, match);
        });
      const regex = codes.map(statusPattern).join("|");
      const ofStatus =
        codes.length > 0 ? [singlePredicate("ResponseStatusCode", {}, { safeRegex: { googleRe2: {}, regex } })] : [];
      const all = [...ofStatus, ...ofHeaders("Request"), ...ofHeaders("Response")];
      const [body, type] = [
        readInlineOrRef(conversion, response.at("body"), "response.body"),
        response.at("contentType").text,
      ];
      const typedConfig = {
        "@type":
          "type.googleapis.com/envoy.extensions.http.custom_response.local_response_policy.v3.LocalResponsePolicy",
        statusCode: response.at("statusCode").value,
        bodyFormat: body ? { textFormatSource: { inlineString: body } } : undefined,
        responseHeadersToAdd: undefinedIfEmpty([
          ...(type ? [{ header: { key: "content-type", value: type }, appendAction: appendActions.set }] : []),
          ...writtenHeaders(response.at("header")),
        ]),
      };
      return {
        predicate: all.length > 1 ? { andMatcher: { predicate: all } } : all[0],
        onMatch: { action: { name: "response", typedConfig } },
      };
    });
  const config = { customResponseMatcher: { matcherList: { matchers } } };
  return matchers.length === 0
    ? []
    : [createPolicyFilter(field, "responses", opaqueFilterSpec("custom_response", "CustomResponse", config))];
}

export const backendTrafficConverters: Converters = {
  rateLimit: convertRateLimit,
  requestBuffer(_, field) {
    const config = { buffer: { maxRequestBytes: bytesOf(field.at("limit")) } };
    return field.at("mode").text === "LimitOnly"
      ? []
      : [createPolicyFilter(field, "buffer", opaqueFilterSpec("buffer", "BufferPerRoute", config))];
  },
  compression: convertCompression,
  compressor: convertCompression,
  faultInjection: convertFaultInjection,
  bandwidthLimit: convertBandwidthLimit,
  responseOverride,
  timeout(_, field) {
    const idleTimeout = field.at("http.streamIdleTimeout").text;
    return idleTimeout === undefined ? [] : [createPolicyFilter(field, "idle-timeout", { idleTimeout })];
  },
};

export const clientTrafficConverters: Converters = {
  headers(_, field) {
    const [requestMutations, responseMutations] = [
      field.at("earlyRequestHeaders"),
      field.at("lateResponseHeaders"),
    ].map((modifier) =>
      undefinedIfEmpty([
        ...writtenHeaders(modifier).map((append) => ({ append })),
        ...modifier.at("remove").texts.map((remove) => ({ remove })),
      ]),
    );
    const config = { mutations: { requestMutations, responseMutations } };
    return (requestMutations ?? responseMutations)
      ? [createPolicyFilter(field, "headers", opaqueFilterSpec("header_mutation", "HeaderMutationPerRoute", config))]
      : [];
  },
  healthCheck(_, field) {
    const config = {
      passThroughMode: false,
      headers: [{ name: ":path", stringMatch: { exact: field.at("path").text } }],
    };
    return [createPolicyFilter(field, "health-check", opaqueFilterSpec("health_check", "HealthCheck", config))];
  },
  grpc: (_, field) =>
    field.at("enableWeb").isTrue
      ? [createPolicyFilter(field, "grpc-web", opaqueFilterSpec("grpc_web", "GrpcWeb", {}))]
      : [],
};

const bodyModes = new Map(
  Object.entries({ Streamed: "STREAMED", Buffered: "BUFFERED", FullDuplexStreamed: "FULL_DUPLEX_STREAMED" }),
);

function convertExtProc(conversion: EnvoyGatewayConversion, field: SpecField) {
  const modesOf = (side: string) => {
    const stated = field.at(`processingMode.${side}`);
    const body = bodyModes.get(stated.at("body").text ?? "");
    return {
      [`${side}HeaderMode`]: stated.isSet ? "SEND" : "SKIP",
      [`${side}BodyMode`]: body,
      [`${side}TrailerMode`]: body === "FULL_DUPLEX_STREAMED" ? "SEND" : undefined,
    };
  };
  if (field.at("processingMode.request").isSet)
    conversion.notes.confirm(
      field.at("processingMode.request").subject,
      "the processor runs after all guards, and cannot change the host, the path or forwarding headers",
    );
  const accessible = field.at("metadata.accessibleNamespaces");
  checkClaimReader(conversion, accessible, accessible.texts);
  for (const attributes of ["request", "response"].map((side) => field.at(`processingMode.${side}.attributes`)))
    if (attributes.texts.some((name) => /^xds\.\w+_name$/.test(name)))
      conversion.verdicts.refuse(attributes, "Gatewright names routes, hosts and clusters differently", {
        ignore: "convert it as it is, because the processor knows the new names",
      });
  const namespaces = (name: string) =>
    field.at(name).texts.length > 0 ? { untyped: field.at(name).texts } : undefined;
  const config = {
    processingMode: { ...modesOf("request"), ...modesOf("response") },
    requestAttributes: undefinedIfEmpty(field.at("processingMode.request.attributes").texts),
    responseAttributes: undefinedIfEmpty(field.at("processingMode.response.attributes").texts),
    allowModeOverride: field.at("processingMode.allowModeOverride").isTrue || undefined,
    messageTimeout: formatEnvoyDuration(field.at("messageTimeout")),
    failureModeAllow: field.at("failOpen").isTrue || undefined,
    observabilityMode: field.at("shadowMode").isTrue || undefined,
    statusOnError: field.at("statusOnError").isSet ? { code: field.at("statusOnError").value } : undefined,
    metadataOptions: field.at("metadata").isSet
      ? {
          forwardingNamespaces: namespaces("metadata.accessibleNamespaces"),
          receivingNamespaces: namespaces("metadata.writableNamespaces"),
        }
      : undefined,
  };
  return {
    ...opaqueFilterSpec("ext_proc", "ExternalProcessor", config),
    backendRef: convertServerRef(conversion, field),
  };
}

/** Writes TrafficExtensions, which can target only whole Gateways. */
function convertWasm(conversion: EnvoyGatewayConversion, field: SpecField) {
  const { source, items } = field;
  const spec = specFieldOf(source);
  const refs = [spec.at("targetRef"), ...spec.at("targetRefs").items].filter(({ isSet }) => isSet);
  if (
    spec.at("targetSelectors").isSet ||
    refs.some((ref) => ref.at("kind").text !== "Gateway" || ref.at("sectionName").isSet)
  ) {
    conversion.verdicts.refuse(
      field,
      "a TrafficExtension can run a plugin only for a whole Gateway that it names, or for a Service",
    );
    return [];
  }
  const targetRefs = refs.map((ref) => ({
    group: "gateway.networking.k8s.io",
    kind: "Gateway",
    name: importedName(conversion, ref.at("name").text ?? ""),
  }));
  conversion.needs.push(["wasmNamespaces", source.namespace]);
  for (const [index, plugin] of items.entries()) {
    const code = plugin.at(`code.${lowerCaseText(plugin.at("code.type"))}`);
    const config = plugin.at("config").value;
    const extension = {
      targetRefs,
      phase: "AUTHZ",
      priority: items.length - index,
      wasm: {
        url: code.at("url").text,
        sha256: code.at("sha256").text,
        imagePullPolicy: plugin.at("code.pullPolicy").text,
        imagePullSecret: code.at("pullSecretRef.name").text,
        pluginName: plugin.at("rootID").text,
        pluginConfigText: config === undefined ? undefined : JSON.stringify(config),
        failStrategy: plugin.at("failOpen").isTrue ? "FAIL_OPEN" : undefined,
      },
    };
    const metadata = metadataFor(source, joinObjectName(source.name, `wasm-${index + 1}`));
    if (!addObject(conversion, source, createManifest("TrafficExtension", metadata, extension)))
      conversion.verdicts.refuse(field, "its TrafficExtension is invalid");
  }
  return [];
}

export const extensionConverters: Converters = {
  lua: (conversion, field) =>
    field.items.map((each, index) => {
      const inlineCode = readInlineOrRef(conversion, each, "lua");
      checkClaimReader(conversion, each, [inlineCode]);
      return createPolicyFilter(field, `lua-${index + 1}`, {
        lua: { inlineCode, filterContext: each.at("filterContext").value },
      });
    }),
  extProc: (conversion, field) =>
    field.items.map((each, index) =>
      createPolicyFilter(field, `ext-proc-${index + 1}`, convertExtProc(conversion, each)),
    ),
  wasm: convertWasm,
};
