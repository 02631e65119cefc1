import assert from "node:assert/strict";
import { kinds } from "@gatewright/crd-types";
import { filterRef } from "../../../../../test/support/manifest.ts";
import { createFakeApiServer } from "../../kubernetes/testing/index.ts";
import { fieldOf } from "../../../core/lib/index.ts";
import { type Change, prunedFieldsOf, type StoredKind } from "../../../core/store/index.ts";
import { createPrunedFields } from "./pruned-fields.ts";
import { readClusterObject } from "./read-object.ts";

function read(kind: StoredKind, spec: object, more: object = {}): Change {
  const metadata = { name: "x", namespace: "a", uid: "1", generation: 1, resourceVersion: "7", ...more };
  const reading = readClusterObject(kind, { metadata, spec });
  return reading.kind === "change" ? reading.change : assert.fail();
}

function open(...listed: readonly Change[]) {
  const delivered: Change[] = [];
  const body = { items: listed.map(({ object }) => object) };
  const api = { ...createFakeApiServer(), request: async () => ({ status: 200, body }) };
  return { ...createPrunedFields({ api, deliver: (change) => delivered.push(change) }), delivered };
}

const inForce = ({ object }: Change) => [fieldOf(object, "spec"), prunedFieldsOf(object)];
const listeners = (more: object) => ({ listeners: [{ name: "web", port: 80, protocol: "HTTP", ...more }] });
const gateway = { gatewayClassName: "ours", ...listeners({}) };
const requests = [filterRef("a")];

describe("createPrunedFields()", () => {
  for (const [kind, rest, lost, field] of [
    ["TrafficExtension", { lua: { inlineCode: "--" } }, { atGateways: true }, "spec.atGateways"],
    ["HTTPFilter", {}, { basicAuth: { usersFrom: { name: "users" } } }, "spec.basicAuth"],
    ["MeshConfig", {}, { requireGuards: true }, "spec.requireGuards"],
    ["Gateway", gateway, listeners({ filters: { requests } }), "spec.listeners[0].filters"],
    ["HTTPRoute", { rules: [{}] }, { rules: [{ name: "admin" }] }, "spec.rules[0].name"],
    ["GRPCRoute", { rules: [{}] }, { rules: [{ name: "admin" }] }, "spec.rules[0].name"],
  ] as const) {
    const [whole, pruned] = [read(kind, { ...rest, ...lost }), read(kind, rest)];
    const kept = [fieldOf(whole.object, "spec"), [field]];

    it(`keeps ${field} of a ${kind} until the object is edited, replaced or whole again`, () => {
      for (const next of [read(kind, rest, { generation: 2 }), read(kind, rest, { uid: "2" }), whole]) {
        const { pass } = open();
        assert.deepEqual([whole, pruned, pruned].map(pass).slice(1).map(inForce), [kept, kept]);
        assert.equal(pass(next), next);
      }
    });

    it(`notices the loss of ${field} without an event, but ignores a list of another version`, async () => {
      const { pass, review, delivered } = open(read(kind, rest, { resourceVersion: "6", uid: "0" }), pruned, pruned);
      pass(whole);
      await review(kind, kinds[kind]);
      assert.deepEqual(delivered.map(inForce), [kept]);
    });

    it(`takes ${field} from a copy that is read before or after the object`, () => {
      const [early, late] = [open(), open()];
      early.keepSpec(whole);
      late.pass(pruned);
      late.keepSpec(whole);
      assert.deepEqual([early.pass(pruned), ...late.delivered].map(inForce), [kept, kept]);
    });
  }

  it("lets go of a field that we cannot read, and of a Gateway's that guards nothing", () => {
    for (const more of [{ tls: { later: true } }, { defaultScope: "All" }]) {
      const [{ pass }, after] = [open(), read("Gateway", gateway)];
      pass(read("Gateway", { ...gateway, ...more }));
      assert.equal(pass(after), after);
    }
  });
});
