import type { TypedForm } from "../kit/index.ts";

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/compressor_filter */
export const form: TypedForm<"compression"> = {
  field: "compression",
  config: ({ algorithm = "Gzip", minSize = 256, contentTypes = [] }) => {
    const name = algorithm.toLowerCase();
    return {
      "@type": "type.googleapis.com/envoy.extensions.filters.http.compressor.v3.Compressor",
      compressorLibrary: {
        name,
        typedConfig: { "@type": `type.googleapis.com/envoy.extensions.compression.${name}.compressor.v3.${algorithm}` },
      },
      // Brotli is preferred if the client accepts it. Otherwise it would never be chosen, since browsers list gzip
      // first and give all encodings the same weight. Zstd gets no such preference, since it cannot compress streams.
      chooseFirst: algorithm === "Brotli",
      responseDirectionConfig: {
        commonConfig: { minContentLength: minSize, contentType: contentTypes },
        // A range refers to the uncompressed body.
        uncompressibleResponseCodes: [206],
        weakenEtagOnCompress: true,
      },
    };
  },
};
