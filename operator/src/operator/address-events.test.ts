import assert from "node:assert/strict";
import { manifestText } from "../../../test/support/manifest.ts";
import { createWorld } from "../../../test/support/translation.ts";
import { reportChangedAddresses } from "./address-events.ts";

const gateway = manifestText(
  "Gateway",
  { name: "gw", namespace: "team-a" },
  { spec: { gatewayClassName: "gatewright", listeners: [{ name: "web", port: 80, protocol: "HTTP" }] } },
);

/** The notes for a Gateway that has these addresses in turn. */
function notesFor(...steps: readonly (readonly string[] | undefined)[]) {
  const world = createWorld(() => ({}));
  world.apply(gateway);
  const notes: string[] = [];
  const place = reportChangedAddresses(world.inputs.store, { tell: (_, { note }) => void notes.push(note) });
  for (const values of steps)
    place("team-a/gw", values && { addresses: values.map((value) => ({ type: "IPAddress", value })) });
  return notes;
}

describe("reportChangedAddresses()", () => {
  it("reports a Service that comes back with another address", () => {
    const [note = "", ...more] = notesFor(["192.0.2.1"], [], ["192.0.2.2"], ["192.0.2.2"]);
    assert.match(note, /has moved from 192\.0\.2\.1 to 192\.0\.2\.2;/);
    assert.deepEqual(more, []);
  });

  it("is silent while an address stays, as when nodes come and go, and for the first addresses", () => {
    assert.deepEqual(notesFor([], ["192.0.2.1"], [], ["192.0.2.1", "192.0.2.2"], ["192.0.2.2"]), []);
    assert.deepEqual(notesFor(["192.0.2.1"], undefined, ["192.0.2.2"]), []);
  });
});
