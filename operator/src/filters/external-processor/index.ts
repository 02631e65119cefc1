import { durationFromMs } from "@bufbuild/protobuf/wkt";
import {
  ExternalProcessor_RouteCacheAction as RouteCacheAction,
  ExternalProcessorSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_proc/v3/ext_proc_pb";
import {
  ProcessingMode_BodySendMode as BodyMode,
  ProcessingMode_HeaderSendMode as HeaderMode,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_proc/v3/processing_mode_pb";
import { StatusCode } from "@gatewright/crd-types/proto/envoy/type/v3/http_status_pb";
import type { RequestFilter } from "../../core/ir/index.ts";
import { controlHeaders } from "../../core/lib/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { passes } from "../../core/replay/index.ts";
import {
  buildScript,
  type Filter,
  limitBody,
  luaFiles,
  type NamedFilter,
  routeBufferBytes,
  serverOf,
  spellingsOf,
} from "../kit/index.ts";
import { type ExternalProcessor, form, type Parts } from "./form.ts";
import { replay } from "./replay.ts";

const beforeSource = luaFiles("external-processor/before.lua");
const afterSource = luaFiles("external-processor/after.lua");

const isBuffered = ({ body }: Parts): boolean => body === "Buffered";

const buffers = ({ request, response }: ExternalProcessor): boolean => isBuffered(request) || isBuffered(response);

const unbuffered = (parts: Parts): Parts => (isBuffered(parts) ? { ...parts, body: "Skip" } : parts);

/** A gRPC server reads and changes messages, within limits: docs/adr/0053-processors-keep-the-route.md. */
export const externalProcessor: Filter<ExternalProcessor> = {
  name: "externalProcessor",
  traits: { isGuard: true, changesMessages: true, changesAnyHeader: true, isRepeatable: true },
  traitsFor: (config) => ({
    ...externalProcessor.traits,
    ...(config.changesPath ? { rewritesPath: true } : { keepsPath: true }),
    ...(buffers(config) && { readsBody: true }),
  }),
  form,
  build: (filter) => {
    const { config } = filter;
    const { request, response } = config;
    const ofUpgrades = { ...config, request: unbuffered(request), response: unbuffered(response) };
    return {
      before: [buildScript("before_processor", beforeSource, { isBuffered: isBuffered(request) })],
      // If an earlier filter has overfilled the buffer, Envoy reads no more, and `ext_proc` would wait instead of answering 413.
      filters: [...(isBuffered(request) ? [limitBody(routeBufferBytes)] : []), buildExtProc(filter)],
      ...(buffers(config) && { forUpgrades: [buildExtProc({ ...filter, config: ofUpgrades })] }),
      after: [buildScript("after_processor", afterSource, { isBuffered: isBuffered(response) })],
    };
  },
  replays: { ext_proc: replay, before_processor: passes, after_processor: passes },
};

const headerModes = { Send: HeaderMode.SEND, Skip: HeaderMode.SKIP } as const;

const bodyModes = {
  Skip: BodyMode.NONE,
  Buffered: BodyMode.BUFFERED,
  Streamed: BodyMode.STREAMED,
  FullDuplex: BodyMode.FULL_DUPLEX_STREAMED,
} as const;

/** In full duplex, trailers tell the server that the body has ended. */
const trailerMode = ({ body }: Parts) => (body === "FullDuplex" ? HeaderMode.SEND : HeaderMode.SKIP);

/** Patterns for the headers that no server may change. Envoy adds the method, the scheme and `x-envoy-…`. */
const fixedHeaders = [
  ...controlHeaders.map(spellingsOf),
  "forwarded",
  "x[-_](?:forwarded[-_].*|gatewright[-_].*|real[-_]ip)",
];

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/ext_proc_filter */
function buildExtProc(filter: RequestFilter<ExternalProcessor>): NamedFilter {
  const { request, response, timeoutMs, failsOpen, changesPath } = filter.config;
  const { cluster, authority } = serverOf(filter);
  const guarded = [...(changesPath ? [] : [":path"]), ...(filter.guardedHeaders ?? [])];
  const typedConfig = packAny(ExternalProcessorSchema, {
    grpcService: { targetSpecifier: { case: "envoyGrpc", value: { clusterName: cluster, authority } } },
    processingMode: {
      requestHeaderMode: headerModes[request.headers],
      requestBodyMode: bodyModes[request.body],
      requestTrailerMode: trailerMode(request),
      responseHeaderMode: headerModes[response.headers],
      responseBodyMode: bodyModes[response.body],
      responseTrailerMode: trailerMode(response),
    },
    messageTimeout: durationFromMs(timeoutMs),
    failureModeAllow: failsOpen,
    statusOnError: { code: StatusCode.ServiceUnavailable },
    // Otherwise the server could move the request to another rule, whose guards it has not passed.
    routeCacheAction: RouteCacheAction.RETAIN,
    mutationRules: { disallowExpression: { regex: [...fixedHeaders, ...guarded.map(spellingsOf)].join("|") } },
  });
  return { name: "envoy.filters.http.ext_proc", typedConfig };
}
