// Asks an endpoint picker, the server that chooses a backend's pod for each request, by this protocol:
// https://github.com/kubernetes-sigs/gateway-api-inference-extension/tree/v1.6.2/docs/proposals/004-endpoint-picker-protocol
//
// The picker is its backend's last filter, so it runs after the choice by weight and after all guards. An entry in the
// chain would cost every request, and open connections would lack it. The cluster's `override_host` reads the choice
// from metadata, and accepts only its own endpoints. With `ORIGINAL_DST` and a header, a picker could name any address,
// and so could a client while the picker is down.
//
// The standard picker has no certificate that could be verified, so unverified TLS needs no permission from the class
// here. Envoy keeps no copy of a streamed body, so `FailOpen` helps only once a health check has found the picker down.
// A pool without a picker is rejected, although conformance allows it, since nobody would notice the omission.
import { create } from "@bufbuild/protobuf";
import { ExternalProcessorSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_proc/v3/ext_proc_pb";
import {
  ProcessingMode_BodySendMode as BodyMode,
  ProcessingMode_HeaderSendMode as HeaderMode,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_proc/v3/processing_mode_pb";
import { StatusCode } from "@gatewright/crd-types/proto/envoy/type/v3/http_status_pb";
import { replayNoEffect } from "../../core/replay/index.ts";
import {
  buildRequestHeaderRemoval,
  buildScript,
  buildSetFilterState,
  type FilterDefinition,
  firstServerOf,
  grpcServiceForServer,
  luaFiles,
  type NamedFilter,
  protectedHeadersOf,
} from "../kit/index.ts";
import { buildProcessor } from "./build.ts";

// Envoy's router rewrites a request's path and host after all filters. A picker must see them as the model server will,
// so they are rewritten for the picker, and put back for the router.

/** A rule's new host, and its new path as a pattern for the whole path with a substitution, in the syntax of RE2. */
type RewrittenTarget = {
  readonly host?: string;
  readonly path?: { readonly pattern: string; readonly substitution: string };
};

const source = luaFiles("external-processor/target.lua");

const filterStateKeysFor = (when: string) => ({
  path: `gatewright.picker.${when}-path`,
  host: `gatewright.picker.${when}-host`,
});
const [originalTargetKeys, rewrittenTargetKeys] = [filterStateKeysFor("sent"), filterStateKeysFor("shown")];

/** Quotes a text for CEL, so that no character of it ends the expression or the format string. */
const toCelString = (text: string): string =>
  `"${text.replaceAll(/[^\w/\x80-\uffff]/g, (char) => `\\x${char.charCodeAt(0).toString(16).padStart(2, "0")}`)}"`;

/** The filters that go before and after the picker. */
function rewriteForPicker({ host, path }: RewrittenTarget): Record<"before" | "after", readonly NamedFilter[]> {
  const formats = {
    ...(path && {
      [originalTargetKeys.path]: "%CEL(request.url_path)%",
      [rewrittenTargetKeys.path]: `%CEL(re.extract(request.url_path, ${toCelString(path.pattern)}, ${toCelString(path.substitution)}))%`,
    }),
    ...(host !== undefined && { [originalTargetKeys.host]: "%REQ(:authority)%", [rewrittenTargetKeys.host]: host }),
  };
  return {
    before: [buildSetFilterState(formats), buildScript("picker_target", source, rewrittenTargetKeys)],
    after: [buildScript("picker_target", source, originalTargetKeys)].map((filter) => ({
      ...filter,
      name: "gatewright.sent_target",
    })),
  };
}

/**
 * The metadata that the picker and Envoy exchange. Under `key`, the picker names the endpoints that it has chosen.
 * Under `servedKey`, Envoy tells the picker which endpoint has responded.
 */
export const pickedEndpointMetadata = {
  namespace: "envoy.lb",
  key: "x-gateway-destination-endpoint",
  servedKey: "x-gateway-destination-endpoint-served",
} as const;

/** A processor that chooses the endpoint of a backend for each request. */
export const endpointPicker: FilterDefinition<{ readonly failsOpen: boolean; readonly rewritten?: RewrittenTarget }> = {
  name: "endpointPicker",
  refusals: /^ext_proc_/,
  traits: { keepsPath: true, changesMessages: true, changesAnyHeader: true, needs: ["finalRequest"] },
  build: (filter) => {
    const namespaces = { untyped: [pickedEndpointMetadata.namespace] };
    const config = create(ExternalProcessorSchema, {
      grpcService: grpcServiceForServer(firstServerOf(filter)),
      processingMode: {
        requestHeaderMode: HeaderMode.SEND,
        requestBodyMode: BodyMode.FULL_DUPLEX_STREAMED,
        requestTrailerMode: HeaderMode.SEND,
        responseHeaderMode: HeaderMode.SEND,
        responseBodyMode: BodyMode.FULL_DUPLEX_STREAMED,
        responseTrailerMode: HeaderMode.SEND,
      },
      failureModeAllow: filter.config.failsOpen,
      statusOnError: { code: StatusCode.ServiceUnavailable },
      metadataOptions: { receivingNamespaces: namespaces, forwardingNamespaces: namespaces },
    });
    const built = buildProcessor(config, protectedHeadersOf(filter));
    const { before = [], after = [] } = filter.config.rewritten ? rewriteForPicker(filter.config.rewritten) : {};
    return {
      ...built,
      before: [buildEndpointHeaderRemoval(), ...before, ...(built.before ?? [])],
      after: [...(built.after ?? []), ...after],
    };
  },
  // `explain` uses the replays of `externalProcessor` and `header_mutation` for this filter.
  replays: { picker_target: replayNoEffect },
};

export const pickerHeaderFilterName = "gatewright.picker.header";

/**
 * Removes the header in which pickers also name the endpoint, so that a client cannot choose the endpoint by sending
 * it.
 */
const buildEndpointHeaderRemoval = () => ({
  ...buildRequestHeaderRemoval([pickedEndpointMetadata.key]),
  name: pickerHeaderFilterName,
});
