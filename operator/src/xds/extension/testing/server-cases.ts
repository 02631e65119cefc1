import { type FilterCases, goodCasesOf } from "./case.ts";

const grpcService = { timeout: "1s", initialMetadata: [{ key: "x-tenant", value: "%REQ(x-tenant)%" }] };
const names = (exact: string) => ({ patterns: [{ exact }] });
const byUser = { actions: [{ requestHeaders: { headerName: "x-user", descriptorKey: "user" } }] };

/**
 * The cases for filters that call a server. None is refused, because Envoy rejects each of these messages anyway until
 * it names its server.
 */
export const serverCases: FilterCases = {
  good: [
    ...goodCasesOf("ext_authz", "ext_authz.v3.ExtAuthz", {
      nothing: {},
      gRPC: { grpcService, withRequestBody: { maxRequestBytes: 1024 }, allowedHeaders: names("cookie") },
      HTTP: {
        httpService: {
          serverUri: { timeout: "1s" },
          pathPrefix: "/check",
          authorizationRequest: { headersToAdd: [{ key: "x-a", value: "b" }] },
          authorizationResponse: { allowedUpstreamHeaders: names("x-user") },
        },
      },
    }),
    ...goodCasesOf("ext_proc", "ext_proc.v3.ExternalProcessor", {
      nothing: {},
      "bodies and attributes": {
        grpcService: { ...grpcService, envoyGrpc: { authority: "processor" } },
        processingMode: { requestBodyMode: "BUFFERED", responseBodyMode: "STREAMED" },
        requestAttributes: ["request.path"],
        mutationRules: { disallowExpression: { regex: "x-a" } },
        disableClearRouteCache: true,
      },
    }),
    ...goodCasesOf("ratelimit", "ratelimit.v3.RateLimit", {
      "a limit in the service's files": { domain: "shop", rateLimits: [byUser], rateLimitService: { grpcService } },
      "a limit and a cost in the call": {
        domain: "gatewright",
        rateLimits: [
          { ...byUser, limit: { rateLimit: { requestsPerUnit: 1, unit: "DAY" } }, hitsAddend: { number: 2 } },
        ],
      },
    }),
  ],
  refused: [],
};
