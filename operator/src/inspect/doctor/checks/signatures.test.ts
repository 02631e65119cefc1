import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import type { ApiServer } from "../../../cluster/kubernetes/index.ts";
import { createFakeApiServer } from "../../../cluster/kubernetes/testing/index.ts";
import { runDoctorChecks } from "../examine.ts";

const pem = generateKeyPairSync("ed25519").publicKey.export({ type: "spki", format: "pem" });
const extension = (name: string, reason: string) => ({
  metadata: { namespace: "shop", name },
  status: { conditions: [{ type: "Programmed", status: "False", reason, message: "its words" }] },
});

async function diagnose(modules: object, trafficextensions: readonly object[]): Promise<readonly string[]> {
  const meshconfigs = [{ metadata: { namespace: "system", name: "mesh" }, spec: { modules } }];
  const lists: Readonly<Record<string, readonly object[]>> = { meshconfigs, trafficextensions };
  const api: ApiServer = {
    ...createFakeApiServer(),
    request: async ({ path }) => {
      const items = lists[path.split("/").at(-1) ?? ""];
      return { status: items === undefined ? 404 : 200, body: { items } };
    },
  };
  const options = { namespace: "system", mesh: false, kubernetesVersion: "v1.37.2", controllerName: "ours", nowMs: 0 };
  const { results } = await runDoctorChecks(api, options);
  return results.filter(({ check }) => check === "signatures").map(({ verdict, message }) => `${verdict} ${message}`);
}

describe("the doctor's check of signatures", () => {
  it("says nothing unless a MeshConfig asks for them", async () => {
    assert.deepEqual(await diagnose({ enabled: true }, []), []);
    assert.deepEqual(await diagnose({ signatures: { publicKeys: [pem] } }, [extension("late", "FetchFailed")]), [
      "ok no module is refused for its signature",
    ]);
  });

  it("names unusable keys and refused modules", async () => {
    const refused = [extension("bare", "SignatureMissing"), extension("forged", "SignatureInvalid")];
    assert.deepEqual(await diagnose({ signatures: { publicKeys: [pem, "cosign.pub"] } }, refused), [
      "error MeshConfig system/mesh: spec.modules.signatures.publicKeys[1]: is not a public key in PEM, such as the content of cosign.pub",
      "error TrafficExtension shop/bare: its words",
      "error TrafficExtension shop/forged: its words",
    ]);
  });
});
