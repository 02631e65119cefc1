import assert from "node:assert/strict";
import {
  configurationOf,
  type FilterException,
  nodesConfiguration,
  type PathChange,
  type PathMatch,
  type Rewrite,
  type Route,
} from "../../../core/ir/index.ts";
import { withHostExceptions } from "./exceptions.ts";

const prefix = (value: string) => ({ kind: "prefix", value }) as const;
const exact = (value: string) => ({ kind: "exact", value }) as const;
const full = (value: string): PathChange => ({ kind: "fullPath", value });
const pattern: PathChange = { kind: "regex", pattern: "^/public/v(.*)$", substitution: String.raw`/public/\1` };

type Case = {
  readonly except: readonly FilterException[];
  readonly match: PathMatch;
  readonly rewrite?: Rewrite;
  /** A request header that the rule sets. */
  readonly sets?: string;
  /** Where the route's namespace has a script. */
  readonly script?: "rule" | "listener";
  /** The namespace of the route. The filter and the backend are in `a`. */
  readonly of?: string;
  readonly place?: "listener" | "service";
  /** Whether another rule forwards all other paths to the same backend. */
  readonly isShared?: boolean;
  readonly proxy?: typeof nodesConfiguration;
};

/** Whether the first exception holds for the route. */
function holds(stated: Case): boolean {
  const { except, match, rewrite, sets, script, of = "a", place = "listener", isShared = true, proxy } = stated;
  const lua = { filter: "lua", config: {}, origin: { kind: "HTTPFilter", namespace: of, name: "script" } };
  const guard = {
    filter: "respond",
    config: {},
    except,
    origin: { kind: "HTTPFilter", namespace: "a", name: "guard" },
  };
  const routeAt = (path: PathMatch, more: object): Route => ({
    name: path.value,
    origin: { kind: "HTTPRoute", namespace: of, name: "app" },
    match: { path, headers: [], queryParams: [] },
    action: {
      kind: "forward",
      backends: [
        {
          cluster: "a/app|80",
          weight: 1,
          ...(place === "service" && { filters: { serviceChecks: [guard], backendRef: [], serviceChanges: [] } }),
        },
      ],
      mirrors: [],
      ...more,
    },
    ...(sets && { requestHeaders: { set: [{ name: sets, value: "/admin" }], add: [], remove: [] } }),
    ...(script === "rule" && { filters: [lua] }),
  });
  const { filters, routes } = withHostExceptions({
    proxy: proxy ?? configurationOf("a/gw"),
    routeTable: "table",
    host: "*",
    routes: [routeAt(match, { rewrite }), ...(isShared ? [routeAt(prefix("/"), {})] : [])],
    ...(place === "listener" && { filters: script === "listener" ? [guard, lua] : [guard] }),
  });
  const action = routes[0]?.action;
  const [fitted] =
    filters ?? (action?.kind === "forward" ? action.backends[0]?.filters?.serviceChecks : undefined) ?? [];
  return fitted?.except !== undefined && fitted.except[0]?.unless === undefined;
}

describe("an exception of a guard", () => {
  const open = [{ path: prefix("/public") }];
  const whole = { except: open, match: prefix("/public") };
  const part = { except: [{ path: exact("/app/ping") }], match: prefix("/app") };
  const byHost = { except: [{ hostnames: ["www.test"] }], match: prefix("/") };
  const cases: readonly (readonly [title: string, Case, boolean])[] = [
    ["a rule that rewrites nothing", { ...whole, of: "b" }, true],
    ["a new prefix that is excepted too", { ...whole, of: "b", rewrite: { path: prefix("/public/b") } }, true],
    ...["/public/..", "/public/..;", "/public/%2e%2e", "/public/..%2f"].flatMap((path) =>
      [prefix(path), full(`${path}/admin`)].map(
        (change) =>
          [`a new ${change.kind} with ${path}`, { ...whole, of: "b", rewrite: { path: change } }, false] as const,
      ),
    ),
    ["a new prefix that is guarded", { ...whole, rewrite: { path: prefix("/admin") } }, false],
    ["a whole path that is guarded", { ...whole, rewrite: { path: full("/admin") } }, false],
    ["a pattern, whose groups may form dot segments", { ...whole, rewrite: { path: pattern } }, false],
    ["the owner's only rule for a backend", { ...whole, isShared: false, rewrite: { path: prefix("/") } }, true],
    [
      "another team's only rule for a backend",
      { ...whole, of: "b", isShared: false, rewrite: { path: prefix("/") } },
      false,
    ],
    [
      "the only rule for a guarded Service",
      { ...whole, place: "service", isShared: false, rewrite: { path: prefix("/") } },
      false,
    ],
    ["a part of the owner's rule, with a new prefix", { ...part, rewrite: { path: prefix("/") } }, true],
    ["a part of the owner's rule, with one path for all", { ...part, rewrite: { path: full("/admin") } }, false],
    ["a part of another team's rule", { ...part, of: "b", rewrite: { path: prefix("/") } }, false],
    [
      "a part of another team's rule, if the new path is excepted too",
      { ...part, except: [...part.except, { path: exact("/ping") }], of: "b", rewrite: { path: prefix("/") } },
      true,
    ],
    [
      "a new path that is excepted only for some methods",
      {
        ...whole,
        except: [...open, { path: prefix("/admin"), methods: ["GET"] }],
        rewrite: { path: prefix("/admin") },
      },
      false,
    ],
    [
      "a rewrite of other paths",
      { except: open, match: prefix("/app"), of: "b", rewrite: { path: prefix("/") } },
      true,
    ],
    ["another team's header that names a path", { ...whole, of: "b", sets: "X_Original-URL" }, false],
    ["the owner's header that names a path", { ...whole, sets: "x-original-url" }, true],
    [
      "another team's header that names a method",
      { ...whole, except: [{ methods: ["GET"] }], of: "b", sets: "x-http-method-override" },
      false,
    ],
    ["another team's script", { ...whole, of: "b", script: "rule" }, false],
    ["another team's script on a ListenerSet", { ...whole, of: "b", script: "listener" }, false],
    ["the owner's script", { ...whole, script: "rule" }, true],
    ["another team's script, if the path does not matter", { ...byHost, of: "b", script: "rule" }, true],
    ["another team's other header", { ...whole, of: "b", sets: "x-tenant" }, true],
    ["the owner's new host", { ...byHost, rewrite: { host: "admin.test" } }, true],
    ["another team's new host", { ...byHost, of: "b", rewrite: { host: "admin.test" } }, false],
    ["a new host for a guarded Service", { ...byHost, place: "service", rewrite: { host: "admin.test" } }, false],
    ["a hostname in the mesh", { ...byHost, place: "service", proxy: nodesConfiguration }, false],
  ];
  for (const [title, stated, expected] of cases)
    it(`${expected ? "holds" : "does not hold"} for ${title}`, () => assert.equal(holds(stated), expected));
});
