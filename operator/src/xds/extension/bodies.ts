import { fromBinary } from "@bufbuild/protobuf";
import { ZstdSchema as ZstdCompressorSchema } from "@gatewright/crd-types/proto/envoy/extensions/compression/zstd/compressor/v3/zstd_pb";
import { ZstdSchema as ZstdDecompressorSchema } from "@gatewright/crd-types/proto/envoy/extensions/compression/zstd/decompressor/v3/zstd_pb";
import {
  BandwidthLimit_EnableMode,
  BandwidthLimitSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/bandwidth_limit/v3/bandwidth_limit_pb";
import { CdnLoopConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/cdn_loop/v3/cdn_loop_pb";
import { CompressorSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/compressor/v3/compressor_pb";
import { CustomResponseSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/custom_response/v3/custom_response_pb";
import { HealthCheckSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/health_check/v3/health_check_pb";
import { isToken } from "../../core/lib/index.ts";
import { packAny } from "../proto/index.ts";
import type { Prepared } from "./traits.ts";
import { checkEach, type MessageCheck } from "./visit.ts";

const noDictionary = "is not supported: an invalid dictionary crashes Envoy";

/** Higher levels take tens to hundreds of MiB for each response. */
const maxZstdLevel = 9;

/** The checks in Envoy's code for filters that process whole messages. */
export const bodyChecks: readonly MessageCheck[] = [
  checkEach(BandwidthLimitSchema, ({ limitKbps, enableMode, responseTrailerPrefix }, report) => {
    if (limitKbps === undefined) report(["limit_kbps"], "is missing", "MissingField");
    if (enableMode === BandwidthLimit_EnableMode.DISABLED)
      report(["enable_mode"], "is missing: nothing would be limited", "MissingField");
    if (responseTrailerPrefix !== "" && !isToken(responseTrailerPrefix))
      report(["response_trailer_prefix"], "cannot begin the name of a trailer", "InvalidValue");
  }),
  checkEach(ZstdCompressorSchema, ({ dictionary, compressionLevel = 0 }, report) => {
    if (dictionary !== undefined) report(["dictionary"], noDictionary);
    if (compressionLevel > maxZstdLevel)
      report(
        ["compression_level"],
        `must be at most ${maxZstdLevel}: higher levels take too much memory`,
        "NotSupported",
      );
  }),
  checkEach(ZstdDecompressorSchema, ({ dictionaries }, report) => {
    if (dictionaries.length > 0) report(["dictionaries"], noDictionary);
  }),
  checkEach(CdnLoopConfigSchema, ({ cdnId }, report) => {
    if (cdnId !== "" && !isCdnId(cdnId)) report(["cdn_id"], "must be a host name or a token");
  }),
  checkEach(CustomResponseSchema, ({ customResponseMatcher }, report) => {
    if (customResponseMatcher === undefined)
      report(["custom_response_matcher"], "is missing: no response would be replaced", "MissingField");
  }),
  checkEach(HealthCheckSchema, (config, report) => {
    if (config.passThroughMode === false && config.cacheTime !== undefined)
      report(["cache_time"], "needs passThroughMode");
    if (Object.keys(config.clusterMinHealthyPercentages).length > 0)
      report(
        ["cluster_min_healthy_percentages"],
        "is not supported: names of clusters are not for users",
        "NotSupported",
      );
  }),
];

/** https://www.rfc-editor.org/rfc/rfc8586#section-2 */
const isCdnId = (id: string): boolean => isToken(id) || /^(\[[0-9A-Fa-f:.]+\]|[\w.~-]+)(:\d*)?$/.test(id);

/** Envoy flushes gzip and Brotli after each piece of a body, but not zstd. */
export function prepareCompressor(bytes: Uint8Array): Prepared {
  const config = fromBinary(CompressorSchema, bytes);
  const isZstd = config.compressorLibrary?.typedConfig?.typeUrl.endsWith(`/${ZstdCompressorSchema.typeName}`) === true;
  const common = config.responseDirectionConfig?.commonConfig;
  // The compressor skips a response only if it is shorter than this.
  if (isZstd && common?.minContentLength === 0) common.minContentLength = 1;
  return { typedConfig: packAny(CompressorSchema, config), ...(isZstd && { needsLength: true }) };
}
