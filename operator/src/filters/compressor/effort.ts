// Caps Brotli and zstd settings, since all namespaces share Envoy's workers. We lower those that cost seconds of CPU
// per megabyte, or tens of MiB per response. Rejecting them would take routes down, while lowering costs only a few
// percent of compression.
import { anyPack, anyUnpack } from "@bufbuild/protobuf/wkt";
import { BrotliSchema } from "@gatewright/crd-types/proto/envoy/extensions/compression/brotli/compressor/v3/brotli_pb";
import {
  Zstd_Strategy,
  ZstdSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/compression/zstd/compressor/v3/zstd_pb";
import type { Compressor } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/compressor/v3/compressor_pb";

const brotliLimits = [
  ["quality", 9],
  ["windowBits", 22],
] as const;

/** Lowers the costly settings of a compressor in place, and says what it has changed. */
export function capCompressionSettings({ compressorLibrary: library }: Compressor): readonly string[] {
  if (library?.typedConfig === undefined) return [];
  const [brotli, zstd] = [anyUnpack(library.typedConfig, BrotliSchema), anyUnpack(library.typedConfig, ZstdSchema)];
  if (zstd !== undefined && zstd.strategy > Zstd_Strategy.LAZY2) {
    library.typedConfig = anyPack(ZstdSchema, { ...zstd, strategy: Zstd_Strategy.LAZY2 });
    return [loweredSettingMessage("strategy", "LAZY2")];
  }
  const exceeded = brotliLimits.filter(([field, maximum]) => (brotli?.[field] ?? 0) > maximum);
  if (brotli !== undefined && exceeded.length > 0)
    library.typedConfig = anyPack(BrotliSchema, { ...brotli, ...Object.fromEntries(exceeded) });
  return exceeded.map(([field, maximum]) => loweredSettingMessage(field, maximum));
}

const loweredSettingMessage = (field: string, maximum: number | string): string =>
  `Envoy compresses with ${field} ${maximum}, because a higher value would delay the requests of other routes; set it to at most ${maximum}`;
