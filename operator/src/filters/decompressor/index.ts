import { ZstdSchema as ZstdDecompressorSchema } from "@gatewright/crd-types/proto/envoy/extensions/compression/zstd/decompressor/v3/zstd_pb";
import { DecompressorSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/decompressor/v3/decompressor_pb";
import { replayNoEffect } from "../../core/replay/index.ts";
import { checkEach, compressionLibraries, dictionaryUnsupportedMessage, envoyFilter } from "../kit/index.ts";

export const decompressor = envoyFilter({
  name: "envoy.filters.http.decompressor",
  does: "decompresses requests, responses or both",
  reason: "a small body may become a very large one",
  traits: { keepsPath: true, changesMessages: true },
  perRoute: DecompressorSchema,
  checks: [
    checkEach(ZstdDecompressorSchema, ({ dictionaries }, report) => {
      if (dictionaries.length > 0) report(["dictionaries"], dictionaryUnsupportedMessage);
    }),
  ],
  nested: compressionLibraries("decompressor"),
  replay: replayNoEffect,
});
