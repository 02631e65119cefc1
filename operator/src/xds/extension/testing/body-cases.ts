import { type FilterCases, goodCasesOf, refusedCasesOf } from "./case.ts";

const library = (name: string, type: string, config: object = {}) => ({
  name,
  typedConfig: { "@type": `type.googleapis.com/envoy.extensions.compression.${name}.${type}`, ...config },
});
const compressor = (name: string, type: string, config: object = {}) => ({
  compressorLibrary: library(name, `compressor.v3.${type}`, config),
});
const decompressor = (name: string, type: string) => ({
  decompressorLibrary: library(name, `decompressor.v3.${type}`),
});
const limit = { statPrefix: "x", enableMode: "REQUEST_AND_RESPONSE", limitKbps: "100" };
const customResponse = (input: string, exact: string, policy: object) => ({
  customResponseMatcher: {
    matcherList: {
      matchers: [
        {
          predicate: {
            singlePredicate: {
              input: { name: "status", typedConfig: { "@type": `type.googleapis.com/envoy.type.matcher.v3.${input}` } },
              valueMatch: { exact },
            },
          },
          onMatch: {
            action: {
              name: "page",
              typedConfig: {
                "@type":
                  "type.googleapis.com/envoy.extensions.http.custom_response.local_response_policy.v3.LocalResponsePolicy",
                ...policy,
              },
            },
          },
        },
      ],
    },
  },
});

export const bodyCases: FilterCases = {
  good: [
    ...goodCasesOf("bandwidth_limit", "bandwidth_limit.v3.BandwidthLimit", {
      "both ways": limit,
      responses: { ...limit, enableMode: "RESPONSE", fillInterval: "0.1s", enableResponseTrailers: true },
    }),
    ...goodCasesOf("body_size_limit", "body_size_limit.v3.BodySizeLimit", { "a size": { maxRequestBytes: "1024" } }),
    ...goodCasesOf("cors", "cors.v3.CorsPolicy", {
      "an origin": { allowOriginStringMatch: [{ exact: "https://shop.example.com" }], allowMethods: "GET, PUT" },
    }),
    ...goodCasesOf("cdn_loop", "cdn_loop.v3.CdnLoopConfig", {
      "a name": { cdnId: "edge" },
      "a host": { cdnId: "edge.example.com:8080", maxAllowedOccurrences: 2 },
      "an IPv6 address": { cdnId: "[::1]:80" },
    }),
    ...goodCasesOf("compressor", "compressor.v3.Compressor", {
      gzip: compressor("gzip", "Gzip", { memoryLevel: 3, compressionLevel: "BEST_SPEED", windowBits: 10 }),
      brotli: {
        ...compressor("brotli", "Brotli"),
        responseDirectionConfig: { commonConfig: { minContentLength: 100, contentType: ["text/html"] } },
      },
      zstd: {
        ...compressor("zstd", "Zstd"),
        requestDirectionConfig: { commonConfig: { enabled: { defaultValue: true, runtimeKey: "a" } } },
      },
    }),
    ...goodCasesOf("decompressor", "decompressor.v3.Decompressor", {
      gzip: { ...decompressor("gzip", "Gzip"), requestDirectionConfig: { advertiseAcceptEncoding: true } },
      brotli: decompressor("brotli", "Brotli"),
      zstd: decompressor("zstd", "Zstd"),
    }),
    ...goodCasesOf("custom_response", "custom_response.v3.CustomResponse", {
      "a page for a class of errors": customResponse("HttpResponseStatusCodeClassMatchInput", "5xx", {
        body: { inlineString: "sorry" },
        responseHeadersToAdd: [{ header: { key: "x-a", value: "b" } }],
      }),
      "another status": customResponse("HttpResponseStatusCodeMatchInput", "404", {
        statusCode: 410,
        bodyFormat: { jsonFormat: { status: "%RESPONSE_CODE%", was: "%LOCAL_REPLY_BODY%" } },
      }),
      "a text": customResponse("HttpResponseStatusCodeMatchInput", "404", {
        bodyFormat: { textFormatSource: { inlineString: "%RESPONSE_CODE%" }, contentType: "text/plain" },
      }),
    }),
    ...goodCasesOf("health_check", "health_check.v3.HealthCheck", {
      "by itself": { passThroughMode: false, headers: [{ name: ":path", stringMatch: { exact: "/healthz" } }] },
      "by the backend": { passThroughMode: true, cacheTime: "5s" },
    }),
  ],
  refused: [
    ...refusedCasesOf("cdn_loop", "cdn_loop.v3.CdnLoopConfig", { "no name": [{ cdnId: "a b" }, ".cdnId"] }),
    ...refusedCasesOf("compressor", "compressor.v3.Compressor", {
      "a dictionary": [
        compressor("zstd", "Zstd", { dictionary: { inlineString: "a" } }),
        ".compressorLibrary.typedConfig.dictionary",
      ],
    }),
    ...refusedCasesOf("custom_response", "custom_response.v3.CustomResponse", {
      "a bad command": [
        customResponse("HttpResponseStatusCodeMatchInput", "404", {
          bodyFormat: { textFormatSource: { inlineString: "%NOPE%" } },
        }),
        ".customResponseMatcher.matcherList.matchers[0].onMatch.action.typedConfig.bodyFormat.textFormatSource",
      ],
    }),
    ...refusedCasesOf("health_check", "health_check.v3.HealthCheck", {
      "a negative time": [{ passThroughMode: true, cacheTime: "-1s" }, ".cacheTime"],
      "a time for nothing": [{ passThroughMode: false, cacheTime: "5s" }, ".cacheTime"],
    }),
  ],
};
