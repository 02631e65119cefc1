import assert from "node:assert/strict";
import type { RejectedConfig } from "../../gatewayapi/index.ts";
import { createGraph, silentLogger } from "../../core/lib/index.ts";
import { createQuarantine } from "./quarantine.ts";

const filter = (name: string) => `HTTPFilter team-a/${name}`;
const route = (name: string) => `HTTPRoute team-a/${name}`;

/**
 * Resources that each have some objects, served without the quarantined ones to an Envoy that rejects the `bad` ones.
 * The version of a resource lists its objects.
 */
function fixture(resources: Readonly<Record<string, readonly string[]>>, ...badAtFirst: readonly string[]) {
  const table = createGraph().source<RejectedConfig>("quarantine");
  const bad = new Set(badAtFirst);
  const contents = new Map<string, string>(
    Object.values(resources).flatMap((objects) => objects.map((each) => [each, "1"] as const)),
  );
  const everHeld = new Set<string>();
  const published = new Map<string, string>();
  const unanswered = new Map<string, string>();
  const counts = { rejections: 0 };
  const versionOf = (objects: readonly string[], mark = "") =>
    JSON.stringify([mark, objects, objects.map((each) => contents.get(each))]);
  const objectsIn = (version: string): readonly string[] => JSON.parse(version)[1];
  const quarantine = createQuarantine(
    table,
    {
      isCurrent: ({ name, version }) => published.get(name) === version,
      suspectsOf: ({ name, version }) =>
        published.get(name) === version
          ? {
              filters: objectsIn(version).filter((each) => each.startsWith("HTTPFilter")),
              routes: (resources[name] ?? []).filter((each) => !each.startsWith("HTTPFilter")),
              namedIn: (error) => (error.includes("script") ? error.replace("bad ", "") : undefined),
              dryRun: (leftOut, mark) => {
                const kept = objectsIn(version).filter((each) => !leftOut.has(each));
                return { name, version: versionOf(kept, mark), typeUrl: "", body: new Uint8Array() };
              },
            }
          : undefined,
      publish: (_, { name, resource }) => unanswered.set(name, resource?.version ?? ""),
      contentOf: (suspect) => contents.get(suspect),
    },
    silentLogger,
  );

  function publish(): void {
    for (const each of table.keys()) everHeld.add(each);
    for (const [name, objects] of Object.entries(resources)) {
      const version = versionOf(objects.filter((each) => table.get(each) === undefined));
      if (published.get(name) !== version) unanswered.set(name, version);
      published.set(name, version);
    }
    if (quarantine.published()) publish();
  }

  /** Envoy answers all that it has been sent. Returns whether the loop must run again. */
  function answer(): boolean {
    const sent = [...unanswered];
    unanswered.clear();
    const changes = sent.map(([name, version]) => {
      const culprit = objectsIn(version).find((each) => bad.has(each));
      const message: string = culprit === undefined ? JSON.parse(version)[0] : `bad ${culprit}`;
      if (message !== "") counts.rejections++;
      const kind = message === "" ? "accepted" : "refused";
      return quarantine.handle({ kind, proxy: "team-a/gw", type: "route", resources: [{ name, version }], message });
    });
    return changes.includes(true);
  }

  function converge(): void {
    for (publish(); unanswered.size > 0;) if (answer()) publish();
  }

  function edit(object: string, isBad: boolean): boolean {
    contents.set(object, `${contents.get(object)}+`);
    if (isBad) bad.add(object);
    else bad.delete(object);
    return quarantine.forget([object]);
  }

  return { quarantine, table, bad, everHeld, counts, publish, answer, converge, edit };
}

describe("createQuarantine()", () => {
  const many = Array.from({ length: 20 }, (_, index) => [route(`r${index}`), filter(`f${index}`)]).flat();

  it("leaves out the only object that no Envoy has accepted, with Envoy's error, after one rejection", () => {
    for (const object of [filter("f3"), route("r3")]) {
      const world = fixture({ table: many });
      world.converge();
      world.edit(object, true);
      world.converge();
      assert.deepEqual([...world.everHeld], [object]);
      assert.equal(world.table.get(object)?.message, `bad ${object}`);
      assert.equal(world.counts.rejections, 1);
    }
  });

  it("blames no other team's new route in a part for a filter that has gone bad", () => {
    const world = fixture({ "table+part-a": many });
    world.converge();
    world.bad.add(filter("f7"));
    world.edit(route("r3"), false);
    world.converge();
    assert.deepEqual([...world.everHeld], [filter("f7")]);
  });

  it("leaves out the object that the error names, after one rejection", () => {
    const world = fixture({ table: [...many, filter("script")] }, filter("script"));
    world.converge();
    assert.deepEqual([[...world.everHeld], world.counts.rejections], [[filter("script")], 1]);
  });

  it("finds the bad routes and filters among many new ones, each with its own error, and never leaves out another", () => {
    const bad = [route("r2"), filter("f7"), filter("f13"), "GRPCRoute team-a/fat"];
    const world = fixture({ table: [...many, "GRPCRoute team-a/fat"] }, ...bad);
    world.converge();
    assert.deepEqual(world.everHeld, new Set(bad));
    for (const object of bad) assert.equal(world.table.get(object)?.message, `bad ${object}`);
    assert.ok(world.counts.rejections <= 7 * bad.length, `${world.counts.rejections} rejections`);
  });

  it("searches once for an object that many resources have", () => {
    const hosts = Array.from({ length: 30 }, (_, at) => [`host${at}`, [route(`r${at}`), route("bad")]] as const);
    const world = fixture(Object.fromEntries(hosts), route("bad"));
    world.converge();
    assert.deepEqual([...world.everHeld], [route("bad")]);
    assert.ok(world.counts.rejections <= hosts.length + 2, `${world.counts.rejections} rejections`);
  });

  it("finds a filter that has gone bad without an edit", () => {
    const world = fixture({ table: many });
    world.converge();
    world.bad.add(filter("f4"));
    for (const object of [route("r1"), route("r2")]) world.edit(object, false);
    world.converge();
    assert.deepEqual([...world.everHeld], [filter("f4")]);
  });

  it("blames nobody if the resource fails without its suspects", () => {
    const world = fixture({ table: many });
    world.converge();
    world.bad.add(route("r0"));
    for (const object of [route("r1"), filter("f2")]) world.edit(object, false);
    world.converge();
    assert.deepEqual([...world.everHeld], []);
  });

  it("starts anew when the resource changes during a search", () => {
    const world = fixture({ table: many }, filter("f7"));
    world.publish();
    world.answer();
    world.answer();
    world.edit(filter("f7"), false);
    world.edit(route("r9"), true);
    world.converge();
    assert.deepEqual([...world.everHeld], [route("r9")]);
  });

  it("releases an object when it changes, and only then", () => {
    const world = fixture({ table: many }, filter("f1"));
    world.converge();
    assert.equal(world.quarantine.forget([filter("f1")]), false);
    assert.deepEqual([...world.table.keys()], [filter("f1")]);
    assert.equal(world.edit(filter("f1"), false), true);
    world.converge();
    assert.deepEqual([...world.table.keys()], []);
  });
});
