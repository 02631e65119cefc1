// Random policies of Envoy Gateway, and the requests that tell them apart. The Gateway's policy and the route's have the
// same fields with other values, so an answer shows which of the two has won the merge.
import fc from "fast-check";
import { password, signingKey } from "./cases.ts";
import { year2100 } from "./stand-ins.ts";
import { burst, type Variant } from "./variants.ts";

export const sides = ["gateway", "route"] as const;
export type Side = (typeof sides)[number];

type Fields = Readonly<Record<string, fc.Arbitrary<unknown>>>;

const { constant, constantFrom: oneOf, boolean } = fc;

/** An object with all `required` fields, and about half of the others. */
const object = (required: Fields, optional: Fields = {}) =>
  fc.record({ ...required, ...Object.fromEntries(Object.entries(optional).map(([name, one]) => [name, maybe(one)])) });

const maybe = (one: fc.Arbitrary<unknown>) => fc.oneof(constant(undefined), one);
const listOf = (one: fc.Arbitrary<unknown>, maxLength: number) => fc.array(one, { minLength: 1, maxLength });

/** Some of the features. More than three guards would seldom let a request through. */
const someOf = (features: Fields) =>
  fc
    .subarray(Object.entries(features), { minLength: 1, maxLength: 3 })
    .chain((chosen) => object(Object.fromEntries(chosen)));

const networkOf = (side: Side) => (side === "gateway" ? "192.0.2" : "198.51.100");
const issuerOf = (side: Side) => `https://${side}.example.com`;
export const upPort = 9002;
/** No stand-in listens here. */
export const downPort = 19_500;

function extAuth(side: Side) {
  const backendRefs = oneOf(upPort, upPort, downPort).map((port) => [{ name: `ext-auth-${side}`, port }]);
  const more = { failOpen: boolean(), statusOnError: constant(side === "gateway" ? 502 : 503) };
  const ofHttp = { path: constant(`/${side}`), headersToBackend: oneOf(["x-current-user"], ["x-checked"]) };
  const http = object({ http: object({ backendRefs }, ofHttp) }, more);
  return fc.oneof(http, http, object({ grpc: object({ backendRefs }) }, more));
}

function authorization(side: Side) {
  const principal = oneOf(
    { clientCIDRs: [`${networkOf(side)}.0/24`] },
    { headers: [{ name: "x-role", values: [side] }] },
    { clientCIDRs: ["0.0.0.0/0"], headers: [{ name: "x-role", values: sides }] },
  );
  const rule = object({ action: oneOf("Allow", "Deny"), principal }, { operation: constant({ methods: ["POST"] }) });
  return object({}, { defaultAction: oneOf("Allow", "Allow", "Deny"), rules: listOf(rule, 2) });
}

const provider = (side: Side) =>
  object(
    {
      name: oneOf(side, "shared"),
      issuer: constant(issuerOf(side)),
      localJWKS: constant({ type: "Inline", inline: JSON.stringify({ keys: [signingKey.jwk] }) }),
      extractFrom: constant({ headers: [{ name: `x-token-${side}` }] }),
    },
    { audiences: constant([side]), claimToHeaders: constant([{ claim: "sub", header: "x-subject" }]) },
  );

export const securityPolicy = (side: Side) =>
  someOf({
    cors: object(
      { allowOrigins: oneOf([issuerOf(side)], ["https://*.example.com"]) },
      {
        allowMethods: constant(side === "gateway" ? ["GET", "PUT"] : ["POST"]),
        allowHeaders: constant([`x-${side}`]),
        exposeHeaders: constant([`x-${side}`]),
        allowCredentials: boolean(),
        maxAge: constant(side === "gateway" ? "1m" : "1h"),
      },
    ),
    basicAuth: object({ users: constant({ name: `users-${side}` }) }, { forwardUsernameHeader: constant("x-user") }),
    apiKeyAuth: object(
      {
        credentialRefs: constant([{ name: `keys-${side}` }]),
        extractFrom: oneOf([{ headers: ["x-key"] }], [{ params: ["key"] }]),
      },
      { forwardClientIDHeader: constant("x-client"), sanitize: boolean() },
    ),
    jwt: object({ providers: listOf(provider(side), 1) }, { optional: boolean() }),
    extAuth: extAuth(side),
    authorization: authorization(side),
  });

const token = (side: Side, aud: string) => signingKey.tokenOf({ iss: issuerOf(side), aud, sub: side, exp: year2100 });
const basic = (side: Side) => `Basic ${btoa(`users-${side}:${password}`)}`;

const credentials = fc.record({
  authorization: oneOf(...sides.map(basic), ...sides.map(basic), "Bearer user1", "Bearer user1", ""),
  key: oneOf(...sides, ...sides, ""),
  tokens: oneOf<readonly Side[]>(sides, sides, ["gateway"], ["route"], []),
  hasAudience: oneOf(true, true, true, false),
  role: oneOf(...sides, ""),
  from: oneOf(...sides.map((side) => `${networkOf(side)}.9`), "203.0.113.7"),
  method: oneOf("GET", "POST"),
  isForging: oneOf(false, false, true),
});

export const securityRequests = (seed: number): readonly Variant[] => [
  { label: "plain" },
  ...fc.sample(credentials, { seed, numRuns: 28, unbiased: true }).map((drawn): Variant => {
    const { authorization: login, key, tokens, hasAudience, role, from, method, isForging } = drawn;
    const forged = isForging ? ["x-user", "x-client", "x-subject", "x-current-user"] : [];
    const headers = [
      ["authorization", login],
      ["x-key", key],
      ["x-role", role],
      ["origin", role && `https://${role}.example.com`],
      ...tokens.map((side) => [`x-token-${side}`, token(side, hasAudience ? side : "other")]),
      ...forged.map((name) => [name, "forged"]),
    ].filter(([, value]) => value);
    return {
      label: JSON.stringify(drawn),
      method,
      from,
      headers: Object.fromEntries(headers),
      query: key ? { key } : {},
    };
  }),
  ...sides.map((side) => ({
    label: `preflight from ${side}`,
    method: "OPTIONS",
    headers: { origin: issuerOf(side), "access-control-request-method": "PUT" },
  })),
];

function limits(side: Side, isLocal: boolean) {
  const limit = (...counts: readonly number[]) => oneOf(...counts.map((requests) => ({ requests, unit: "Day" })));
  const clientSelectors = oneOf(
    [{ headers: [{ name: "x-plan", value: side }] }],
    [{ headers: [{ name: "x-plan", type: "Distinct" }] }],
    // With several methods in a local rule, Envoy Gateway 1.10 serves no route of the listener.
    [{ methods: [{ value: "PUT" }, ...(isLocal ? [] : [{ value: "DELETE" }])] }],
    [{ sourceCIDR: { type: "Distinct", value: `${networkOf(side)}.0/24` } }],
  );
  const selective = object({ clientSelectors, limit: limit(1, 2, 3) }, { shadowMode: oneOf(false, false, true) });
  // This limit lets the requests for the other features pass. A policy may have only one such local rule.
  const general = object({ limit: limit(side === "gateway" ? 14 : 18, 22) }, isLocal ? { shadowMode: boolean() } : {});
  const rules = fc.oneof(listOf(selective, 2), fc.tuple(general), fc.tuple(selective, general));
  return object({ rules });
}

export function trafficPolicy(side: Side) {
  const [local, global] = [limits(side, true), limits(side, false)];
  const status = side === "gateway" ? 500 : 503;
  return someOf({
    rateLimit: fc.oneof(object({ local }), object({ local }), object({ global }), object({ local, global })),
    faultInjection: object({
      abort: object({ httpStatus: constant(status + 1) }, { percentage: oneOf(0, 0, 0, 100) }),
    }),
    requestBuffer: object({ limit: constant(side === "gateway" ? "1Ki" : "4Ki") }),
    responseOverride: oneOf(404, status).map((value) => [
      {
        match: { statusCodes: [{ type: "Value", value }] },
        response: { contentType: "text/html", body: { type: "Inline", inline: side } },
      },
    ]),
    retry: object({ retryOn: constant({ httpStatusCodes: [status] }) }, { numRetries: oneOf(0, 1, 3) }),
    compressor: constant([side === "gateway" ? { type: "Gzip", gzip: {} } : { type: "Brotli", brotli: {} }]),
  });
}

export const trafficRequests: readonly Variant[] = [
  { label: "plain" },
  ...[404, 500, 503].map((status) => ({ label: `the backend answers ${status}`, backend: { status } })),
  ...[2000, 5000].map((size) => ({ label: `${size} bytes`, method: "POST", body: "x".repeat(size) })),
  ...["gzip", "br"].map((coding) => ({ label: coding, headers: { "accept-encoding": coding } })),
  ...sides.flatMap((side) => burst({ label: `plan ${side}`, headers: { "x-plan": side } }, 4)),
  ...["PUT", "DELETE"].flatMap((method) => burst({ label: method, method }, 2)),
  ...sides.flatMap((side) => burst({ label: `from the ${side}'s network`, from: `${networkOf(side)}.9` }, 4)),
  ...burst({ label: "plain" }, 15),
];
