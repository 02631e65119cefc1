import assert from "node:assert/strict";
import { type Cluster, statsNameOf } from "../../core/ir/index.ts";
import { clientCertClusterName, pickerClusterName, processorClusterName } from "./cluster-name.ts";
import { deriveClusterVariant } from "./cluster-variant.ts";

describe("the cluster of an external processor", () => {
  const own: Cluster = {
    name: "a/app|80|h2c+tls",
    origin: { kind: "Service", namespace: "a", name: "app" },
    endpoints: { kind: "eds" },
    protocol: "http2",
    connectTimeoutMs: 1_000,
    tls: { serverName: "app", authorities: { kind: "system" }, subjectAltNames: [{ kind: "dns", value: "app" }] },
    traffic: { limits: { maxRequests: 5 }, maxAgeMs: 60_000 },
  };

  for (const [title, nameOf] of Object.entries({
    "as it is": (name: string) => name,
    "with a client certificate": (name: string) => clientCertClusterName(name, "a/client"),
    "of a picker": (name: string) => pickerClusterName(name, { watched: true }),
  }))
    it(`has the policies and the statistics of its backend (${title})`, () => {
      const plain = deriveClusterVariant(own, nameOf(own.name)) ?? assert.fail();
      const variant = deriveClusterVariant(own, nameOf(processorClusterName(own.name))) ?? assert.fail();
      assert.deepEqual({ ...variant, name: plain.name }, { ...plain, resetsCalls: { statsName: plain.name } });
      assert.equal(statsNameOf(variant), statsNameOf(plain));
    });
});
