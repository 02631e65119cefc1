import assert from "node:assert/strict";
import fc from "fast-check";
import { Bisection } from "./bisection.ts";
import type { XdsResource } from "./resource.ts";
import { makeResource } from "./testing/content.ts";

const named = (...names: string[]): XdsResource[] => names.map((name) => makeResource("virtualHost", name));
const namesOf = (resources: readonly XdsResource[]): string[] => resources.map(({ name }) => name);

type Client = (group: readonly string[], accepted: ReadonlySet<string>) => boolean;

/** Answers the search as a client would. Returns what was sent and what the search found. */
function search(bisection: Bisection, client: Client): { sent: string[][]; culprits: string[]; accepted: Set<string> } {
  const sent: string[][] = [];
  const accepted = new Set<string>();
  for (let group = bisection.group; group !== undefined; group = bisection.group) {
    const names = namesOf(group);
    sent.push(names);
    assert.ok(sent.length < 500, "the search does not end");
    if (client(names, accepted)) {
      for (const name of names) accepted.add(name);
      bisection.accepted();
    } else bisection.rejected(`no ${names.join()}`);
  }
  return { sent, culprits: namesOf(bisection.culprits.map(({ resource }) => resource)), accepted };
}

const rejecting =
  (...bad: string[]): Client =>
  (group) =>
    !group.some((name) => bad.includes(name));

const never = (): boolean => false;

describe("Bisection", () => {
  it("needs two responses if the error names the bad resource", () => {
    const bisection = new Bisection(named("a", "b", "c", "d"), "Error adding/updating cluster(s) c: no", never);
    assert.deepEqual(search(bisection, rejecting("c")), {
      sent: [["a", "b", "d"], ["c"]],
      culprits: ["c"],
      accepted: new Set(["a", "b", "d"]),
    });
  });

  it("still finds the bad resource if the error names good ones", () => {
    const bisection = new Bisection(named("a", "b", "c", "d"), "something about a", never);
    assert.deepEqual(search(bisection, rejecting("d")).culprits, ["d"]);
  });

  it("first suspects resources that no client has accepted before", () => {
    const bisection = new Bisection(named("a", "b", "c", "d"), "no", ({ name }) => name !== "c");
    assert.deepEqual(search(bisection, rejecting("c")).sent, [["a", "b", "d"], ["c"]]);
  });

  it("handles responses in which all resources are bad, or none", () => {
    assert.deepEqual(search(new Bisection(named("a", "b"), "no", never), rejecting("a", "b")).culprits, ["a", "b"]);
    assert.deepEqual(search(new Bisection(named("a", "b"), "no", never), rejecting()).culprits, []);
  });

  it("retries a resource that was rejected only because of the order", () => {
    // `a` takes over the domain that `b` gives up.
    const bisection = new Bisection(named("a", "b", "c"), "duplicate domain", never);
    const { culprits, accepted } = search(bisection, (group, before) =>
      group.includes("c") ? false : !group.includes("a") || group.includes("b") || before.has("b"),
    );
    assert.deepEqual(culprits, ["c"]);
    assert.deepEqual(accepted, new Set(["a", "b"]));
  });

  it("skips groups that are outdated", () => {
    const bisection = new Bisection(named("a", "b"), "no", never);
    bisection.skipped();
    assert.deepEqual(namesOf(bisection.group ?? []), ["b"]);
    bisection.rejected("because");
    assert.equal(bisection.group, undefined);
    assert.deepEqual(
      bisection.culprits.map(({ message }) => message),
      ["because"],
    );
  });

  it("finds exactly the bad resources, in about k log n responses", () => {
    fc.assert(
      fc.property(
        fc.integer({ min: 2, max: 300 }).chain((size) =>
          fc.record({
            size: fc.constant(size),
            bad: fc.uniqueArray(fc.nat({ max: size - 1 }), { minLength: 1, maxLength: 5 }),
          }),
        ),
        ({ size, bad }) => {
          const names = Array.from({ length: size }, (_, index) => `host-${index}`);
          const culprits = bad.map((index) => `host-${index}`);
          const result = search(new Bisection(named(...names), "no", never), rejecting(...culprits));
          assert.deepEqual(result.culprits.toSorted(), culprits.toSorted());
          assert.equal(result.accepted.size, size - culprits.length);
          assert.ok(
            result.sent.length <= culprits.length * (2 * Math.ceil(Math.log2(size)) + 3),
            `${result.sent.length} responses`,
          );
        },
      ),
    );
  });
});
