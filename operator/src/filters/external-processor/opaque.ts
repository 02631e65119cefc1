// Checks and builds `ext_proc` in the opaque form, in which an HTTPFilter has Envoy's own config as `typedConfig`.
import {
  type ExternalProcessor,
  ExternalProcessor_RouteCacheAction as RouteCacheAction,
  ExternalProcessorSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_proc/v3/ext_proc_pb";
import {
  ProcessingMode_BodySendMode as BodyMode,
  ProcessingMode_HeaderSendMode as HeaderMode,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_proc/v3/processing_mode_pb";
import {
  checkEach,
  defineCalloutFilter,
  grpcServiceForServer,
  protectedHeadersOf,
  rejectFields,
  type ReportField,
  reroutingUnsupportedMessage,
  routeBufferBytes,
} from "../kit/index.ts";
import { buffersBody, buildProcessor, processorTraits } from "./build.ts";
import { isSafeModeOverride, safeModeOverrides } from "./modes.ts";

export const extProc = defineCalloutFilter({
  name: "envoy.filters.http.ext_proc",
  refusals: /^ext_proc_/,
  does: "lets a gRPC server read and change requests and responses, or respond itself",
  schema: ExternalProcessorSchema,
  traits: { ...processorTraits, keepsPath: true, readsLate: true },
  traitsFor: (config) => (buffersBody(config) ? { readsBody: true, bufferBytes: routeBufferBytes } : {}),
  setServer: (config, server) => void (config.grpcService = grpcServiceForServer(server, config.grpcService)),
  build: (config, filter) => buildProcessor(withAllowedOverrideModes(config), protectedHeadersOf(filter)),
  setsMetadata: ({ metadataOptions }, { namespace = "" }) =>
    metadataOptions?.receivingNamespaces?.untyped.includes(namespace) === true,
  checks: [checkFields, checkModes, checkOverrides, checkAttributesAndMetadata].map((check) =>
    checkEach(ExternalProcessorSchema, check),
  ),
});

function checkFields(config: ExternalProcessor, report: ReportField): void {
  rejectFields(
    report,
    { route_cache_action: config.routeCacheAction === RouteCacheAction.CLEAR },
    reroutingUnsupportedMessage,
  );
  rejectFields(report, {
    http_service: config.httpService,
    allow_content_length_header: config.allowContentLengthHeader,
    processing_request_modifier: config.processingRequestModifier,
    on_processing_response: config.onProcessingResponse,
  });
}

/** Lists the modes to which a server may switch. Without a list, Envoy would allow every mode. */
const withAllowedOverrideModes = (config: ExternalProcessor): ExternalProcessor =>
  config.allowModeOverride && config.allowedOverrideModes.length === 0
    ? { ...config, allowedOverrideModes: safeModeOverrides(config.processingMode) }
    : config;

function checkOverrides(config: ExternalProcessor, report: ReportField): void {
  const { allowModeOverride, allowedOverrideModes, processingMode } = config;
  const canSwitch = buffersBody(config) && safeModeOverrides(processingMode).length > 0;
  rejectFields(
    report,
    { allow_mode_override: allowModeOverride && !canSwitch },
    "needs a BUFFERED body, from which the server can switch to STREAMED or NONE, and no body in full duplex mode",
  );
  rejectFields(
    report,
    { allowed_override_modes: !allowModeOverride && allowedOverrideModes.length },
    "needs allowModeOverride",
  );
  for (const [index, mode] of allowedOverrideModes.entries())
    if (!isSafeModeOverride(mode, processingMode))
      report(
        ["allowed_override_modes", index],
        "may not ask for more of a body than processingMode: the limits for bodies and upgrades depend on processingMode",
        "NotSupported",
      );
}

function checkModes(
  { processingMode: mode, failureModeAllow, observabilityMode }: ExternalProcessor,
  report: ReportField,
) {
  const modes = (["NONE", "STREAMED", "BUFFERED", "FULL_DUPLEX_STREAMED"] as const).slice(0, observabilityMode ? 2 : 4);
  for (const part of ["request", "response"] as const) {
    const body = mode?.[`${part}BodyMode`] ?? BodyMode.NONE;
    if (!modes.some((name) => BodyMode[name] === body))
      report(["processing_mode", `${part}_body_mode`], `must be one of ${modes.join(", ")}`, "NotSupported");
    if (body !== BodyMode.FULL_DUPLEX_STREAMED) continue;
    if (mode?.[`${part}TrailerMode`] !== HeaderMode.SEND)
      report(["processing_mode", `${part}_trailer_mode`], "must be SEND in full duplex");
    const message = "cannot be combined with full duplex: Envoy keeps no copy of the chunks that it has sent";
    rejectFields(report, { failure_mode_allow: failureModeAllow }, message);
  }
}

/**
 * Matches the attributes that a server may get: those of the request, its response and its connection. The others
 * describe the proxy. https://www.envoyproxy.io/docs/envoy/v1.40.2/intro/arch_overview/advanced/attributes
 */
const allowedAttributePattern =
  /^(?:(?:request|response|source|destination|connection)\.[a-z][a-z0-9]+(?:_[a-z0-9]+)*|xds\.route_name)$/;

function checkAttributesAndMetadata(
  { requestAttributes, responseAttributes, metadataOptions }: ExternalProcessor,
  report: ReportField,
) {
  for (const [field, names] of Object.entries({ request: requestAttributes, response: responseAttributes }))
    for (const [index, name] of names.entries())
      if (!allowedAttributePattern.test(name))
        report([`${field}_attributes`, index], "must be an attribute such as request.path", "NotSupported");
  for (const kind of ["untyped", "typed"] as const)
    for (const [index, name] of (metadataOptions?.receivingNamespaces?.[kind] ?? []).entries())
      if (/^(?:gatewright|envoy\.filters)\./.test(name))
        report(["metadata_options", "receiving_namespaces", kind, index], "is reserved for guards", "NotSupported");
}
