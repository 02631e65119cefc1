// How an application is described, and short forms of its rules and filters.
import { filterRef } from "../../support/manifest.ts";

export type Rule = { readonly matches: readonly object[]; readonly filters: readonly object[] } & Record<
  string,
  unknown
>;

export type Application = {
  /** The spec of an HTTPFilter in the Gateway's namespace that targets the application's listener. */
  readonly ofGateway?: object;
  /** Further HTTPFilters of its namespace, beside the `usualFilters` that its rules list. */
  readonly filters?: Readonly<Record<string, object>>;
  /** The rules of each route. A route named `neighbour` is in another team's namespace. */
  readonly routes: Readonly<Record<string, readonly Rule[]>>;
  /** It is served over HTTPS by a wildcard listener, while the Secret of its own listener is missing. */
  readonly awaitsCertificate?: true;
  /** Each line has a method, a path, and headers: `name:value`, or a name of `credentials` in client.ts. */
  readonly requests: string;
};

export const password = { basicAuth: { usersFrom: { name: "users" }, forwardUserHeader: "x-user" } };
export const sso = {
  forwardAuth: { backendRef: { name: "auth", port: 80 }, path: "/verify", responseHeaders: ["remote-user"] },
};
export const only = (cidr: string) => ({ rbac: { policies: [{ name: "some", principals: [{ cidr }] }] } });

export const usualFilters: Readonly<Record<string, object>> = {
  password,
  sso,
  key: { apiKeyAuth: { keysFrom: { name: "keys" }, forwardClientHeader: "x-client" } },
  office: only("192.0.2.0/24"),
  local: only("127.0.0.0/8"),
  limit: { localRateLimit: { requests: 1000, per: "1s" } },
  upload: { bodyLimit: { maxSize: "100Mi" } },
  gzip: { compression: { algorithm: "Gzip" } },
  forbidden: { directResponse: { status: 403 } },
  hidden: { directResponse: { status: 404 } },
  gone: { directResponse: { status: 410 } },
};

export type Filter = string | object;

const matching = (match: object, filters: readonly Filter[]): Rule => ({
  matches: [match],
  filters: filters.map((each) => (typeof each === "string" ? filterRef(each) : each)),
  backendRefs: filters.some((each) =>
    typeof each === "string" ? /^(?:forbidden|hidden|gone)$/.test(each) : "requestRedirect" in each,
  )
    ? []
    : [{ name: "app", port: 80 }],
});

export const prefix = (value: string, ...filters: readonly Filter[]) => matching({ path: { value } }, filters);
export const exact = (value: string, ...filters: readonly Filter[]) =>
  matching({ path: { type: "Exact", value } }, filters);
export const regex = (value: string, ...filters: readonly Filter[]) =>
  matching({ path: { type: "RegularExpression", value } }, filters);
export const method = (name: string, value: string, ...filters: readonly Filter[]) =>
  matching({ method: name, path: { value } }, filters);
export const toSecond = (rule: Rule): Rule => ({ ...rule, backendRefs: [{ name: "second", port: 80 }] });

export const replacing = (replacePrefixMatch: string, more = {}) => ({
  type: "URLRewrite",
  urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch }, ...more },
});
export const fullPath = (replaceFullPath: string) => ({ path: { type: "ReplaceFullPath", replaceFullPath } });
export const redirect = (path: string) => ({
  type: "RequestRedirect",
  requestRedirect: { ...fullPath(path), statusCode: 301 },
});
export const setting = (name: string, value: string) => ({
  type: "RequestHeaderModifier",
  requestHeaderModifier: { set: [{ name, value }] },
});

export const cors = {
  type: "CORS",
  cors: { allowOrigins: ["https://www.test"], allowMethods: ["PUT"], allowHeaders: ["x-api-key"] },
};

export const below = (...values: readonly string[]) => values.map((value) => ({ path: { value } }));
export const routesOf = (namespace: string, ...names: readonly string[]) => [
  { routes: names.map((name) => ({ name, namespace })) },
];
