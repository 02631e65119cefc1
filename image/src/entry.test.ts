import assert from "node:assert/strict";
import { type Entry, file, flattenLayers, link } from "./entry.ts";

describe("the file system of several layers", () => {
  const listed = (...layers: readonly (readonly Entry[])[]) =>
    flattenLayers(layers).map(({ kind, path }) => `${kind} ${path}`);

  it("lacks what a later layer deletes or replaces", () => {
    const first = [file("a/old", ""), file("b/old", ""), file("c/old", "")];
    const second = [file(".wh.a", ""), file("b/new", ""), file("b/.wh..wh..opq", ""), link("c", "b")];
    assert.deepEqual(listed(first, second), ["folder b", "file b/new", "link c"]);
  });

  it("has nothing below a link, which could lead out of it", () =>
    assert.deepEqual(listed([link("a/b", "/out"), file("a/./b/c", "")]), ["folder a", "folder a/b", "file a/b/c"]));
});
