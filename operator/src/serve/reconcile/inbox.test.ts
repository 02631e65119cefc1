import assert from "node:assert/strict";
import { manifest } from "../../../../test/support/manifest.ts";
import { createGraph } from "../../core/lib/index.ts";
import { type Change, createStore } from "../../core/store/index.ts";
import { createInbox } from "./inbox.ts";

const metadata = (name: string, labels: Readonly<Record<string, string>> = {}) => ({ name, namespace: "demo", labels });
const service = (name: string): Change => ({
  kind: "Service",
  key: `demo/${name}`,
  object: manifest("Service", metadata(name)),
});
const slice = (name: string, of: string | undefined): Change => ({
  kind: "EndpointSlice",
  key: `demo/${name}`,
  object:
    of === undefined
      ? undefined
      : manifest("EndpointSlice", metadata(name, { "kubernetes.io/service-name": of }), {
          addressType: "IPv4" as const,
          endpoints: [],
        }),
});

describe("createInbox()", () => {
  function setUp(...standing: readonly Change[]) {
    const store = createStore(createGraph());
    store.apply(standing);
    const inbox = createInbox(store);
    const done: string[] = [];
    const add = (name: string, ...changes: readonly Change[]) => inbox.addChanges(changes, () => done.push(name));
    const run = (lane: "fast" | "whole") => {
      for (const action of inbox.take(lane)) action();
      return done.splice(0);
    };
    return { inbox, add, run, done };
  }

  it("lets changes of endpoints overtake earlier changes", () => {
    const { inbox, add, run, done } = setUp();
    inbox.add(() => done.push("place"));
    assert.equal(add("route of another", service("other")), "whole");
    assert.equal(add("endpoints", slice("app-1", "app")), "fast");
    assert.deepEqual(run("fast"), ["endpoints"]);
    assert.deepEqual(run("whole"), ["place", "route of another"]);
  });

  const inOrder: Readonly<
    Record<string, readonly [standing: readonly Change[], first: readonly Change[], then: Change]>
  > = {
    "a change of their Service, whose port name may have changed": [[], [service("app")], slice("app-1", "app")],
    "another slice that arrived with the Service": [[], [service("x"), slice("app-1", "app")], slice("app-2", "app")],
    "an earlier change of the slice, which belonged to another Service": [
      [],
      [service("x"), slice("app-1", "old")],
      slice("app-1", "app"),
    ],
    "a change of the Service of a deleted slice": [
      [slice("app-1", "app")],
      [service("app")],
      slice("app-1", undefined),
    ],
  };
  for (const [title, [standing, first, then]] of Object.entries(inOrder))
    it(`keeps endpoints behind ${title}`, () => {
      const { add, run } = setUp(...standing);
      add("first", ...first);
      assert.equal(add("then", then), "whole");
      assert.deepEqual(run("fast"), []);
      assert.deepEqual(run("whole"), ["first", "then"]);
      assert.equal(add("later", then), "fast");
    });

  it("runs all waiting actions in one round", () => {
    const { add, run } = setUp();
    assert.equal(add("both", slice("app-1", "app"), service("app")), "whole");
    assert.deepEqual(run("whole"), ["both"]);
  });
});
