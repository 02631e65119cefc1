import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import { apiKeyAuth } from "./api-key-auth/index.ts";
import { bandwidthLimit } from "./bandwidth-limit/index.ts";
import { basicAuth } from "./basic-auth/index.ts";
import { bodySizeLimit } from "./body-size-limit/index.ts";
import { buffer } from "./buffer/index.ts";
import { cdnLoop } from "./cdn-loop/index.ts";
import { compressor } from "./compressor/index.ts";
import { connectGrpcBridge } from "./connect-grpc-bridge/index.ts";
import { cors } from "./cors/index.ts";
import { csrf } from "./csrf/index.ts";
import { customResponse } from "./custom-response/index.ts";
import { decompressor } from "./decompressor/index.ts";
import { fault } from "./fault/index.ts";
import { grpcHttp1Bridge } from "./grpc-http1-bridge/index.ts";
import { grpcHttp1ReverseBridge } from "./grpc-http1-reverse-bridge/index.ts";
import { grpcJsonTranscoder } from "./grpc-json-transcoder/index.ts";
import { grpcStats } from "./grpc-stats/index.ts";
import { grpcWeb } from "./grpc-web/index.ts";
import { headerMutation } from "./header-mutation/index.ts";
import { headerToMetadata } from "./header-to-metadata/index.ts";
import { healthCheck } from "./health-check/index.ts";
import { ipTagging } from "./ip-tagging/index.ts";
import { jsonToMetadata } from "./json-to-metadata/index.ts";
import { jwtAuthn } from "./jwt-authn/index.ts";
import type { KnownFilter, StatedForm } from "./kit/index.ts";
import { localRatelimit } from "./local-ratelimit/index.ts";
import { rbac } from "./rbac/index.ts";
import { setFilterState } from "./set-filter-state/index.ts";
import { setMetadata } from "./set-metadata/index.ts";

/**
 * All filters that an HTTPFilter can name. A mesh may allow any subset, including those that are off by default. It cannot allow others,
 * because nothing would validate their configuration; `xds/extension/unavailable-filters.ts` gives the reason for each.
 */
const list = [
  apiKeyAuth,
  bandwidthLimit,
  basicAuth,
  bodySizeLimit,
  buffer,
  cdnLoop,
  compressor,
  connectGrpcBridge,
  cors,
  csrf,
  customResponse,
  decompressor,
  fault,
  grpcHttp1Bridge,
  grpcHttp1ReverseBridge,
  grpcJsonTranscoder,
  grpcStats,
  grpcWeb,
  headerMutation,
  headerToMetadata,
  healthCheck,
  ipTagging,
  jsonToMetadata,
  jwtAuthn,
  localRatelimit,
  rbac,
  setFilterState,
  setMetadata,
];

export const knownFilters: ReadonlyMap<string, KnownFilter> = new Map(list.map((filter) => [filter.name, filter]));

const forms = list.flatMap(({ form }) => form ?? []);

/** At most one, unless the object bypassed schema validation. */
export const typedForms = (spec: HTTPFilterSpec): readonly StatedForm[] =>
  forms.flatMap(({ read }) => read(spec) ?? []);

export const typedFormFields: readonly string[] = forms.map(({ field }) => field).toSorted();
