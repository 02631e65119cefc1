// What the package `middleware`, the construct that deploys it and the operator must agree on.

/** The part of a middleware's declaration that decides its HTTPFilter. */
export type MiddlewareNeeds = {
  readonly requestBody?: boolean;
  readonly responseBody?: boolean;
  readonly timeoutMs?: number;
};

export const middlewareDefaults = { port: 9002, timeoutMs: 10_000 } as const;

/** The fields of `externalProcessor` for a middleware. Envoy waits longer than the server, which can log the cause. */
export const processorFieldsFor = ({
  requestBody,
  responseBody,
  timeoutMs = middlewareDefaults.timeoutMs,
}: MiddlewareNeeds) =>
  ({
    request: { body: requestBody ? "FullDuplex" : "Skip" },
    response: { body: responseBody ? "FullDuplex" : "Skip" },
    timeout: `${Math.ceil(timeoutMs / 1000) + 1}s`,
  }) as const;

/**
 * The gRPC metadata of a call in which Envoy will leave out the headers of the request or of the response. Envoy itself
 * tells a processor only the modes of bodies.
 */
export const skipsHeaders = { key: "x-gatewright-skips-headers", value: "true" } as const;
