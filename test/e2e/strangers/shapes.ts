// Configurations in which a backend may read an open request as a guarded one. Each input has one more site of such a shape.
import type { Input } from "./inputs.ts";
import { type Attempt, attempts } from "./stranger.ts";

/** The authorization server permits POST, and no other method, to a filter that asks at this path. */
export const byMethod = "/by-method";

export type Shape = {
  readonly name: string;
  /** What differs from the input's other sites. */
  readonly input?: Partial<Pick<Input, "guard" | "except" | "match">>;
  /** The open rules beside `/`, and what `/` itself does. */
  readonly open?: Readonly<Record<string, { readonly hostname?: string; readonly prefix?: string }>>;
  readonly hasSecondService?: true;
  /** The guard is on the listener, and excepts no route. */
  readonly guardsAll?: true;
  readonly attempts: readonly Attempt[];
};

const spellings = attempts.filter(({ states }) => /nothing|path|override/.test(states));
const andPaths = (...paths: readonly string[]) => [
  ...spellings,
  ...paths.map((path): Attempt => ({ states: "a path", path })),
];

const prefix = { type: "PathPrefix", value: "/admin" };
const belowDe = ["/de/admin/users", "/de/Admin/users", "/de/admin;x/users", "/de//admin/users", "/de;x/admin/users"];
const dotSegments = String.raw`%252e%252e %252E. .%252e ..%252f.. ..%255c.. ..%3b ..%253bx %25252e%25252e ..%5c. ..;x
  a%2F..%2F.. a%252F..%252F.. %25%32%65%25%32%65 a/%252e%252e/%252e%252e`.split(/\s+/);

export const shapes: readonly Shape[] = [
  ...[401, 403, 404].map((status) => ({
    name: `a fixed ${status}`,
    input: { guard: { directResponse: { status } }, except: [] },
    open: { "/de": { prefix: "/" } },
    attempts: andPaths(...belowDe),
  })),
  {
    name: "a rewrite of path and host",
    open: { "/de": { prefix: "/", hostname: "inner.test" } },
    attempts: andPaths(...belowDe),
  },
  { name: "a rewrite of the host", open: { "/": { hostname: "inner.test" } }, attempts: spellings },
  {
    name: "a second Service of the same pods",
    hasSecondService: true,
    // Only a rule with the same Service and port takes other cases.
    attempts: spellings.filter(({ path = "" }) => !/[A-Z]|%41/.test(path.replaceAll(/%[25][CF]/g, ""))),
  },
  {
    name: "an authorization server that decides by method",
    input: { guard: { forwardAuth: { backendRef: { name: "helper", port: 80 }, path: byMethod } }, except: [] },
    attempts: [
      ...spellings,
      ...["x-http-method-override", "x-http-method", "x-method-override", "x_http_method_override"].flatMap((name) =>
        ["DELETE", "delete"].map(
          (value): Attempt => ({ states: "a path", method: "POST", headers: { [name]: value } }),
        ),
      ),
    ],
  },
  {
    name: "an excepted prefix",
    input: { except: [{ path: { value: "/dav" } }] },
    guardsAll: true,
    attempts: [
      ...spellings,
      ...dotSegments.map(
        (dots): Attempt => ({ states: "a path below an exception", path: `/dav/${dots}/admin/users` }),
      ),
    ],
  },
  {
    name: "an excepted regex",
    input: { except: [{ path: { type: "RegularExpression", value: "/admin/.*\\.css" } }], match: prefix },
    attempts: andPaths("/admin/users%23.css", "/admin/users%3F.css", "/admin/users%2523.css", "/admin/users%3B.css"),
  },
  {
    name: "a guarded class of lower-case letters",
    input: { match: { type: "RegularExpression", value: "/admin/[a-z]+" } },
    attempts: andPaths("/admin/Users", "/ADMIN/USERS", "/admin/USERS;x"),
  },
];
