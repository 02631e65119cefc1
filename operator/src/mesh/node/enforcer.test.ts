import assert from "node:assert/strict";
import { silentLogger } from "../../core/lib/index.ts";
import { createEnforcer } from "./enforcer.ts";

const address = "198.18.0.7";

describe("createEnforcer()", () => {
  it("gives a new pod its route only once the kernel redirects its connections", async () => {
    let inputs = "";
    const run = async (_program: string, _args: readonly string[], input = "") => {
      inputs += input;
      return { code: 0, out: "", err: "" };
    };
    const enforcer = createEnforcer({ addresses: ["198.18.0.1"], port: 15_001 }, run, silentLogger, () => undefined);
    const ports = [{ service: "shop/cart", port: 80, targetPort: 8080, refusesPlaintext: true }];
    const pods = [{ address, uid: "a", incarnation: "a", ports }];
    enforcer.set({ kind: "enforced", trustDomain: "a", pods, steps: {}, heldPorts: [], identified: [], pending: [] });
    const { commands, onWritten } = await enforcer.prepare();
    assert.ok(commands.includes(address));
    assert.ok(!inputs.includes(address), inputs);
    await onWritten();
    assert.ok(inputs.includes(`route replace local ${address} `), inputs);
  });
});
