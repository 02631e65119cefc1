import assert from "node:assert/strict";
import { silentLogger } from "../../core/lib/index.ts";
import { CollectionSession } from "./collection-session.ts";
import type { DeltaRequest } from "./request.ts";
import type { AppliedChange, XdsResource } from "./resource.ts";

const resource = (name: string): XdsResource => ({ name, version: "1", typeUrl: "scope", body: new Uint8Array() });
const layout = (table: string) => ({
  tables: [table],
  members: () => [resource(`use-${table}`)],
  loaders: () => [resource(`load-${table}`)],
});
const changeOf = (before: XdsResource, after: XdsResource): AppliedChange => ({
  type: "route",
  name: after.name,
  before,
  good: before,
  after,
});

/** A client that connects with these tables, while `b` is published and `a` drains. */
function connect(...subscribed: readonly string[]) {
  const state = { current: "b", loaded: new Set(subscribed), lookups: 0 };
  const sent: string[] = [];
  const session = new CollectionSession({
    typeUrl: "scope",
    logger: silentLogger,
    layoutsOf: () => [layout("a"), layout("b")],
    collectionWith: () => "c",
    published: (table) => {
      state.lookups += 1;
      return { ...resource(table), ...(table !== state.current && { isDraining: true }) };
    },
    isSubscribed: (table) => subscribed.includes(table),
    isLoaded: (table) => state.loaded.has(table),
    deliver: (resources, removed) =>
      String(sent.push([...resources.map(({ name }) => name), ...removed.map((name) => `-${name}`)].join(" "))),
  });
  const receive = (fields: Partial<DeltaRequest>) => {
    const empty = { subscribe: [], unsubscribe: [], initialVersions: new Map(), nonce: "", error: undefined };
    session.receive({ typeUrl: "scope", ...empty, ...fields });
    session.sendDue();
  };
  receive({ subscribe: ["c"] });
  assert.equal(sent.length, 0);
  session.resume();
  session.sendDue();
  return { session, state, sent, receive };
}

describe("a client's collection", () => {
  it("has its members at once if it is new, and is left alone if it is right", () => {
    assert.deepEqual([connect().sent, connect("b").sent], [["use-b"], []]);
  });

  it("changes its members only when the client has their tables", () => {
    const { session, state, sent, receive } = connect("a");
    receive({ nonce: "1" });
    assert.deepEqual(sent, ["load-b"]);
    state.loaded.add("b");
    session.sendDue();
    assert.deepEqual(sent, ["load-b", "use-b -load-b"]);
  });

  it("completes a change that a lost connection has interrupted", () => {
    const { sent, receive } = connect("a", "b");
    assert.deepEqual(sent, ["load-b"]);
    receive({ nonce: "1" });
    assert.deepEqual(sent, ["load-b", "use-b -load-a -load-b"]);
  });

  it("drops its loaders if the earlier tables are published again", () => {
    const { session, state, sent } = connect("a");
    state.current = "a";
    session.changed(changeOf({ ...resource("a"), isDraining: true }, resource("a")));
    session.sendDue();
    assert.deepEqual(sent, ["load-b", "use-a -load-b"]);
  });

  it("looks up no table when a table is only edited", () => {
    const { session, state } = connect("b");
    state.lookups = 0;
    session.changed(changeOf(resource("b"), { ...resource("b"), version: "2" }));
    session.sendDue();
    assert.equal(state.lookups, 0);
  });
});
