// For each feature that a case uses, the requests that make it show: with and without credentials, from inside and outside, too many.
import { sampleMatches } from "../../../operator/src/migrate/import/prove/samples.ts";
import { fieldsOf } from "../../../operator/src/core/lib/index.ts";
import { type Case, type KeyPair, password, signingKey, testNamespace, usualIssuer } from "./cases.ts";
import { at, decoded, find, ofKind, textAt, textsAt } from "./fields.ts";
import { type Behaviour, year2100 } from "./stand-ins.ts";

/** How a request differs from the plainest one that a match accepts. */
export type Variant = {
  readonly label: string;
  readonly method?: string;
  readonly host?: string;
  readonly path?: string;
  /** Follows the path. */
  readonly suffix?: string;
  readonly query?: Readonly<Record<string, string>>;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** The client's address. */
  readonly from?: string;
  readonly isHttp2?: boolean;
  readonly certificate?: KeyPair;
  readonly hasProxyProtocol?: boolean;
  /** So many other connections are open. */
  readonly openConnections?: number;
  /** The client follows the redirect to the provider, returns with a code, and asks again. */
  readonly logsIn?: boolean;
  /** Sent so many times, to see which backends get them, and whether one pod gets them all. */
  readonly repeats?: number;
  readonly backend?: Behaviour;
};

type Derive = (value: unknown, one: Case) => readonly Variant[];

export function variantsOf(one: Case): readonly Variant[] {
  const specs = at(
    one.objects.filter(({ apiVersion }) => apiVersion.startsWith("gateway.envoyproxy.io/")),
    "spec",
  );
  const derived = Object.entries(byField).flatMap(([field, derive]) =>
    find(specs, field).flatMap((value) => derive(value, one)),
  );
  const all = [...always, ...forged(specs), ...derived];
  return [...new Map(all.map((variant) => [variant.label, variant])).values()];
}

const withHeaders = (headers: Readonly<Record<string, string>>, label = JSON.stringify(headers)): Variant => ({
  label,
  headers,
});

const always: readonly Variant[] = [
  { label: "plain" },
  { label: "POST", method: "POST", body: "body" },
  { label: "HTTP/2", isHttp2: true },
  { label: "below the path", suffix: "/below" },
  withHeaders({ "x-forwarded-for": "192.0.2.99" }),
];

/** The client and the backend send each header that a policy names. */
function forged(specs: readonly unknown[]): readonly Variant[] {
  const names = [
    ...["header", "remove", "forwardClientIDHeader", "forwardUsernameHeader", "headersToBackend"].flatMap((key) =>
      textsAt(find(specs, key)),
    ),
    ...["add", "set", "addIfAbsent"].flatMap((key) => textsAt(find(specs, key), "name")),
    ...textsAt(find(specs, "removeOnMatch"), "value").flatMap((pattern) => sampleMatches(pattern).slice(0, 1)),
    ...(find(specs, "xForwardedClientCert").length > 0 ? ["x-forwarded-client-cert"] : []),
  ];
  const headers = (value: string) => Object.fromEntries(names.map((name) => [name.toLowerCase(), value]));
  return names.length === 0
    ? []
    : [{ label: "headers that policies name", headers: headers("client"), backend: { headers: headers("backend") } }];
}

/** The same request, also with the header that its credential is to set. */
const alsoForging = (variant: Variant, names: readonly string[]): readonly Variant[] => [
  variant,
  ...names.map((name) => withHeaders({ ...variant.headers, [name]: "forged" }, `${variant.label}, forged ${name}`)),
];

/** A credential in each of the places of an `extractFrom`. */
const inPlaces = (places: unknown, value: string, label: string): readonly Variant[] => [
  ...at(places, "headers").map((header) => {
    const name = textAt(header) || textAt(header, "name");
    return withHeaders({ [name]: textAt(header, "valuePrefix") + value }, `${label} in the header ${name}`);
  }),
  ...textsAt(places, "cookies").map((name) => withHeaders({ cookie: `${name}=${value}` }, `${label} in a cookie`)),
  ...textsAt(places, "params").map((name) => ({ label: `${label} in the query`, query: { [name]: value } })),
];

const basicAuth: Derive = (auth) => {
  const user = textAt(auth, "users", "name");
  const login = (word: string) => withHeaders({ authorization: `Basic ${btoa(`${user}:${word}`)}` }, `${user}:${word}`);
  return [...alsoForging(login(password), textsAt(auth, "forwardUsernameHeader")), login("wrong")];
};

const apiKeyAuth: Derive = (auth, { objects }) =>
  at(ofKind(objects, "Secret"), "data")
    .flatMap((data) => textsAt(Object.values(fieldsOf(data))).map(decoded))
    .concat("wrong")
    .flatMap((key) => inPlaces(at(auth, "extractFrom"), key, key))
    .flatMap((variant) => alsoForging(variant, variant.headers ? textsAt(auth, "forwardClientIDHeader") : []));

const providers: Derive = (provider, { objects }) => {
  const valid = { iss: textAt(provider, "issuer") || usualIssuer, sub: "user", exp: year2100 };
  const usual = { ...valid, ...(at(provider, "audiences").length > 0 && { aud: textAt(provider, "audiences") }) };
  const scopes = textsAt(find(objects, "scopes"));
  const claims = find(objects, "claims");
  const full = { ...usual, ...claimsFor(claims), scope: scopes.join(" "), name: "Somebody", admin: true };
  // Rules and rate limits may match the headers that claims are copied to.
  const matched = at(provider, "claimToHeaders").flatMap((copy) =>
    find(objects, "headers")
      .filter((match) => textAt(match, "name") === textAt(copy, "header"))
      .map((match) => ({ [textAt(copy, "claim")]: textAt(match, "value") })),
  );
  const tokens = new Map([
    ["all claims", signingKey.tokenOf(full)],
    ["no claims", signingKey.tokenOf(usual)],
    ["one scope", signingKey.tokenOf({ ...full, scope: scopes[0] ?? "" })],
    ["one claim", signingKey.tokenOf({ ...usual, ...claimsFor(claims.slice(0, 1)), scope: full.scope })],
    ["another issuer", signingKey.tokenOf({ ...full, iss: "https://other.example.com" })],
    ["no expiry", signingKey.tokenOf({ ...full, exp: undefined })],
    ["an expiry in the past", signingKey.tokenOf({ ...full, exp: 1 })],
    ["a wrong signature", signingKey.tokenOf(full).replace(/[^.]+$/, "AAAA")],
    ...matched.map((claim) => [JSON.stringify(claim), signingKey.tokenOf({ ...full, ...claim })] as const),
  ]);
  const bearer = { headers: [{ name: "authorization", valuePrefix: "Bearer " }] };
  const copies = textsAt(provider, "claimToHeaders", "header").slice(0, 1);
  return [
    ...[...tokens].flatMap(([label, token]) => inPlaces(bearer, token, `token with ${label}`)),
    ...inPlaces([{ params: ["access_token"] }, ...at(provider, "extractFrom")], signingKey.tokenOf(full), "token"),
    ...inPlaces(bearer, signingKey.tokenOf(full), "token").flatMap((variant) => alsoForging(variant, copies).slice(1)),
    ...(find(objects, "rateLimit").length === 0 ? [] : matched).flatMap((claim) =>
      inPlaces(bearer, signingKey.tokenOf({ ...full, ...claim }), JSON.stringify(claim)).flatMap((one) =>
        burst(one, 5),
      ),
    ),
  ];
};

/** Claims that fulfil these conditions. A dot in a name leads into an object. */
function claimsFor(conditions: readonly unknown[]): object {
  const claims: Record<string, unknown> = {};
  for (const condition of conditions) {
    const [name = "", inner] = textAt(condition, "name").split(".");
    const values = textsAt(condition, "values");
    const value = textAt(condition, "valueType") === "StringArray" ? values : values[0];
    claims[name] = inner === undefined ? value : { ...fieldsOf(claims[name]), [inner]: value };
  }
  return claims;
}

const addressIn = (cidr: string, last = 9): string =>
  cidr.endsWith("/0") ? `192.0.2.${last}` : cidr.replace(/\.0\/\d+$/, `.${last}`).replace(/\/\d+$/, "");

/** The address as the client's own, and as a trusted and an untrusted proxy would pass it on. */
const clientCIDRs: Derive = (cidr, { objects }) => {
  if (textAt(cidr).includes(":")) return [];
  const address = addressIn(textAt(cidr));
  const proxy = addressIn(textAt(find(objects, "trustedCIDRs")) || "192.0.2.1");
  const names = ["x-forwarded-for", ...textsAt(find(objects, "customHeader"), "name")];
  return [
    { label: `from ${address}`, from: address },
    ...[address, `${address}, 192.0.2.50`, `192.0.2.50, ${address}`, `${address}, ${proxy}`].flatMap((list) =>
      names.flatMap((name) => [
        withHeaders({ [name]: list }),
        { ...withHeaders({ [name]: list }, `${name}: ${list} from ${proxy}`), from: proxy },
      ]),
    ),
  ];
};

const principal: Derive = (value) => {
  const wanted = at(value, "headers").map((header) => [textAt(header, "name"), textsAt(header, "values")] as const);
  const all = Object.fromEntries(wanted.map(([name, [first = ""]]) => [name, first]));
  return wanted.flatMap(([name, values]) => [
    ...[...values, "other", values[0]?.toUpperCase() ?? ""].map((one) => withHeaders({ ...all, [name]: one })),
    { ...withHeaders(all, `POST with ${JSON.stringify(all)}`), method: "POST" },
  ]);
};

const cors: Derive = (value) =>
  [...textsAt(value, "allowOrigins"), "https://foreign.example.org"]
    .flatMap((origin) =>
      origin === "*" ? "https://any.example.org" : ["a", "a.b"].map((part) => origin.replace("*", part)),
    )
    .flatMap((origin) => [
      withHeaders({ origin }),
      { label: `OPTIONS from ${origin}`, method: "OPTIONS", headers: { origin } },
      {
        label: `preflight from ${origin}`,
        method: "OPTIONS",
        headers: { origin, "access-control-request-method": "PUT", "access-control-request-headers": "x-header-1" },
      },
    ]);

export const burst = (variant: Variant, count: number): readonly Variant[] =>
  Array.from({ length: count }, (_, index) => ({ ...variant, label: `${variant.label}, number ${index + 1}` }));

/** For each rule, two clients that it selects exceed its limit. Rules without selectors come last, since they stop all clients. */
const rateLimit: Derive = (limit) =>
  find(limit, "rules")
    .toSorted((left, right) => at(right, "clientSelectors").length - at(left, "clientSelectors").length)
    .flatMap((rule) => {
      const selectors = at(rule, "clientSelectors");
      const allowed = Number(at(rule, "limit", "requests")[0]);
      const client = (number: number): Variant => {
        const valueOf = (match: unknown) =>
          textAt(match, "type") === "Distinct" || at(match, "invert")[0] === true
            ? `v${number}`
            : textAt(match, "value");
        const pairs = (key: string) =>
          Object.fromEntries(at(selectors, key).map((one) => [textAt(one, "name"), valueOf(one)]));
        const [method, path, cidr] = ["methods", "path", "sourceCIDR"].map((key) => textAt(selectors, key, "value"));
        const request = {
          headers: pairs("headers"),
          query: pairs("queryParams"),
          ...(method && { method }),
          ...(path && { path }),
          ...(cidr && { from: addressIn(cidr, 20 + number) }),
        };
        return { label: JSON.stringify(request), ...request };
      };
      const exempt = at(selectors, "headers")
        .filter((match) => at(match, "invert")[0] === true)
        .map((match) => withHeaders({ ...client(1).headers, [textAt(match, "name")]: textAt(match, "value") }));
      return [client(1), client(2), ...exempt].flatMap((one) => burst(one, allowed > 25 ? 2 : allowed + 2));
    });

const failing = (status: number, times?: number): Variant => ({
  label: `the backend answers ${status}${times === undefined ? "" : ` ${times} times`}`,
  backend: { status, ...(times !== undefined && { times }) },
});

/** A backend that takes half a second longer, unless that is too long to wait for. */
function slowerThan(duration: unknown): readonly Variant[] {
  const [, amount, unit] = /^(\d+)(ms|s)$/.exec(textAt(duration)) ?? [];
  const delayMs = Number(amount) * (unit === "s" ? 1000 : 1) + 500;
  return delayMs <= 3000 ? [{ label: `the backend takes ${delayMs} ms`, backend: { delayMs } }] : [];
}

const byField: Readonly<Record<string, Derive>> = {
  basicAuth,
  apiKeyAuth,
  providers,
  clientCIDRs,
  principal,
  cors,
  extAuth: () =>
    ["user1", "user2", "user3", "nobody"].flatMap((user) =>
      alsoForging(withHeaders({ authorization: `Bearer ${user}` }), ["x-current-user"]),
    ),
  oidc: (oidc) => [
    { label: "browser", headers: { accept: "text/html" } },
    { label: "login", headers: { accept: "text/html" }, logsIn: true },
    { label: "logout", headers: { accept: "text/html" }, path: textAt(oidc, "logoutPath") || "/logout" },
  ],
  retry: (retry) => [
    ...[500, 503].flatMap((status) => [failing(status, 1), failing(status)]),
    { ...failing(500, 1), label: "POST, the backend answers 500 once", method: "POST" },
    ...at(retry, "perRetry", "timeout").flatMap(slowerThan),
  ],
  requestTimeout: slowerThan,
  statusCodes: (code) => [...at(code, "value"), ...at(code, "range", "end")].map((status) => failing(Number(status))),
  compressor: () => ["gzip", "br", "zstd", "gzip, br, zstd"].map((list) => withHeaders({ "accept-encoding": list })),
  loadBalancer: (balancer) => {
    const names = textsAt(
      ["header", "headers", "cookie", "queryParams"].flatMap((key) => find(balancer, key)),
      "name",
    );
    const keys = Object.fromEntries(names.map((name) => [name, "key"]));
    const headers = { ...keys, cookie: `${names[0] ?? "none"}=key` };
    return [{ label: "one client, again and again", headers, query: keys, repeats: 20 }];
  },
  endpointOverride: (override) =>
    textsAt(find(override, "header")).map((name) => ({ ...withHeaders({ [name]: "198.18.0.10:3000" }), repeats: 20 })),
  cookies: (cookie) =>
    textsAt(cookie, "value")
      .flatMap((value) => [value, "other"])
      .map((value) => withHeaders({ cookie: `${textAt(cookie, "name")}=${value}` })),
  replaceRegexMatch: (rewrite) => sampleMatches(textAt(rewrite, "pattern")).map((path) => ({ label: path, path })),
  healthCheck: (check) => textsAt(check, "path").map((path) => ({ label: path, path })),
  preserveHeaderCase: () => [withHeaders({ "X-MiXed-Case": "1" })],
  connectionLimit: (limit) =>
    at(limit, "value").map((value) => ({ label: "one connection too many", openConnections: Number(value) })),
  enableProxyProtocol: () => [{ label: "PROXY protocol", hasProxyProtocol: true }],
  type: (type) =>
    type === "DynamicResolver"
      ? [{ label: "a Service as host", host: `infra-backend-v1.${testNamespace}.svc.cluster.local:18080` }]
      : [],
  rateLimit,
};
