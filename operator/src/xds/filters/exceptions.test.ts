import assert from "node:assert/strict";
import type { FilterException, RequestFilter, Route } from "../../core/ir/index.ts";
import { needsRequestPartLocks } from "./exceptions.ts";

describe("needsRequestPartLocks", () => {
  const exception = { path: { kind: "prefix", value: "/public" } } as const;
  const publicPath = { ...exception, isPublicPath: true } as const;
  const isLocked = (extensionNamespaces: readonly string[], ...except: readonly FilterException[]) =>
    needsRequestPartLocks(
      { action: { kind: "forward" }, extensionNamespaces } as Route,
      { origin: { namespace: "shop" }, except } as unknown as RequestFilter,
    );

  it("holds an exception against every extension", () => {
    assert.deepEqual([isLocked(["shop"], exception), isLocked(["blog"], exception)], [true, true]);
    assert.equal(isLocked(["shop"], exception, publicPath), true);
  });

  it("holds a public path only against the extensions of other namespaces", () => {
    assert.deepEqual([isLocked(["shop"], publicPath), isLocked(["shop", "blog"], publicPath)], [false, true]);
  });

  it("costs a route without extensions nothing", () => {
    assert.equal(isLocked([], exception), false);
  });
});
