import { fromBinary } from "@bufbuild/protobuf";
import { ZstdSchema as ZstdCompressorSchema } from "@gatewright/crd-types/proto/envoy/extensions/compression/zstd/compressor/v3/zstd_pb";
import {
  type Compressor,
  CompressorSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/compressor/v3/compressor_pb";
import { replayNoEffect } from "../../core/replay/index.ts";
import {
  checkEach,
  compressionLibraries,
  dictionaryUnsupportedMessage,
  envoyFilter,
  type PreparedFilter,
} from "../kit/index.ts";
import { capCompressionSettings } from "./effort.ts";
import { etagRestoreFilters } from "./etags.ts";
import { form } from "./form.ts";

/** The highest level of zstd that is allowed. Higher ones take tens to hundreds of MiB for each response. */
const maxZstdLevel = 9;

/**
 * Makes zstd skip responses of unknown length. Envoy flushes gzip and Brotli after each piece of a body, but zstd would
 * hold a stream back.
 */
function prepareCompressor(config: Compressor): Partial<PreparedFilter> {
  capCompressionSettings(config);
  // Envoy 1.40 would add a body if an HTTP/2 backend ends the response in a later frame. See also etags.lua.
  const skippedCodes = config.responseDirectionConfig?.uncompressibleResponseCodes;
  if (skippedCodes?.includes(204) === false) skippedCodes.push(204);
  const isZstd = config.compressorLibrary?.typedConfig?.typeUrl.endsWith(`/${ZstdCompressorSchema.typeName}`) === true;
  const common = config.responseDirectionConfig?.commonConfig;
  // A response of unknown length is given a fake length of 0 (`kit/envoy-filter.ts`). The compressor skips it only if
  // the minimum is above that.
  if (isZstd && common?.minContentLength === 0) common.minContentLength = 1;
  return {
    ...(isZstd && { needsLength: true }),
    ...(config.responseDirectionConfig?.weakenEtagOnCompress && etagRestoreFilters()),
  };
}

export const compressor = envoyFilter({
  name: "envoy.filters.http.compressor",
  does: "compresses responses, requests or both",
  reason: "changes nothing but how a body is encoded",
  byDefault: true,
  traits: { keepsPath: true, changesMessages: true },
  perRoute: CompressorSchema,
  prepare: prepareCompressor,
  checks: [
    checkEach(ZstdCompressorSchema, ({ dictionary, compressionLevel = 0 }, report) => {
      if (dictionary !== undefined) report(["dictionary"], dictionaryUnsupportedMessage);
      if (compressionLevel > maxZstdLevel)
        report(
          ["compression_level"],
          `must be at most ${maxZstdLevel}: higher levels take too much memory`,
          "NotSupported",
        );
    }),
  ],
  opaqueWarningsOf: ({ value }) =>
    capCompressionSettings(fromBinary(CompressorSchema, value)).map((message) => ({
      rule: "costly-compression",
      message,
    })),
  nested: compressionLibraries("compressor"),
  form,
  replay: replayNoEffect,
  replays: { etags: replayNoEffect },
});
