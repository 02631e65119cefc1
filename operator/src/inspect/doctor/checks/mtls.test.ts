import assert from "node:assert/strict";
import type { ApiServer } from "../../../cluster/kubernetes/index.ts";
import { createFakeApiServer } from "../../../cluster/kubernetes/testing/index.ts";
import { runDoctorChecks } from "../examine.ts";

const policy = (name: string, mtls: object | undefined, status: string, reason: string) => ({
  metadata: { namespace: "shop", name },
  spec: { mtls },
  status: { conditions: [{ type: "Programmed", status, reason, message: "why" }] },
});

async function diagnose(...items: readonly object[]): Promise<readonly string[]> {
  const api: ApiServer = {
    ...createFakeApiServer(),
    request: async ({ path }) => {
      if (path.endsWith("/deployments/gatewright")) return { status: 200, body: { spec: { template: {} } } };
      return { status: path.endsWith("/servicepolicies") ? 200 : 404, body: { items } };
    },
  };
  const options = { namespace: "system", mesh: false, kubernetesVersion: "v1.37.2", controllerName: "ours", nowMs: 0 };
  const { results } = await runDoctorChecks(api, options);
  return results
    .filter(({ check, verdict }) => check === "mtls" || (check === "notes" && verdict !== "ok"))
    .map(({ verdict, message }) => `${verdict} ${message}`);
}

describe("the doctor's check of mTLS", () => {
  it("says nothing without such a policy", async () =>
    assert.deepEqual(await diagnose(policy("other", undefined, "True", "")), []));

  it("passes if each is enforced", async () =>
    assert.deepEqual(await diagnose(policy("cart", {}, "True", "Programmed")), [
      "ok the nodes enforce each ServicePolicy with mtls (1)",
    ]));

  it("names those that are not, and those that allow plaintext", async () => {
    const open = policy("tax", { plaintext: "Allow" }, "True", "Programmed");
    assert.deepEqual(await diagnose(policy("cart", {}, "False", "NotEnforced"), open), [
      "error ServicePolicy shop/cart is not enforced: why",
      "warning ServicePolicy shop/tax allows plaintext connections, which bypass both mtls.callers and the filters",
    ]);
  });

  it("names a policy whose ports are still leaving", async () =>
    assert.deepEqual(await diagnose(policy("cart", undefined, "False", "Leaving")), [
      "warning ServicePolicy shop/cart: why",
    ]));

  it("shows the warning of a policy that is accepted", async () => {
    const status = { conditions: [{ type: "Accepted", status: "True", message: "a Gateway is not listed" }] };
    assert.deepEqual(await diagnose({ ...policy("cart", undefined, "True", ""), status }), [
      "warning ServicePolicy shop/cart: a Gateway is not listed",
    ]);
  });
});
