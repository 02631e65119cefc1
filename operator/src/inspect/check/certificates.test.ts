import assert from "node:assert/strict";
import type { Certificate } from "../../../../test/support/certificates.ts";
import { manifestText } from "../../../../test/support/manifest.ts";
import { acceptedKinds, knownKinds, type OddKind } from "../../../../test/support/odd-certificates.ts";
import { check } from "./check.ts";

const secretRef = { name: "tls" };
const uses = {
  listener: { listeners: [{ name: "web", port: 443, protocol: "HTTPS", tls: { certificateRefs: [secretRef] } }] },
  backend: {
    listeners: [{ name: "web", port: 80, protocol: "HTTP" }],
    tls: { backend: { clientCertificateRef: secretRef } },
  },
};

function errorsOf({ certificate, privateKey }: Certificate, use: keyof typeof uses): string {
  const stringData = { "tls.crt": certificate, "tls.key": privateKey };
  const documents = [
    manifestText("Secret", "tls", { type: "kubernetes.io/tls", stringData }),
    manifestText("Gateway", "gw", { spec: { gatewayClassName: "ours", ...uses[use] } }),
  ];
  const { findings } = check([{ name: "a.yaml", bytes: Buffer.from(documents.join("\n---\n")) }], {
    channel: "experimental",
    isComplete: true,
    controllerName: "gatewright.dev/gateway-controller",
    gatewayClass: "ours",
    rootNamespace: "gatewright-system",
    nowMs: Date.now(),
  });
  return findings.flatMap(({ severity, message }) => (severity === "error" ? [message] : [])).join("\n");
}

// test/e2e/tls/rejected-secrets.test.ts shows that Envoy judges these kinds in the same way.
describe("check() of certificates", () => {
  for (const [name, { make, says, suitsBackends }] of Object.entries<OddKind>(knownKinds))
    it(`reports the kind ${name}${suitsBackends ? ", but not for backends" : ""}`, () => {
      assert.match(errorsOf(make("a.test"), "listener"), says);
      assert.match(errorsOf(make("a.test"), "backend"), suitsBackends ? /^$/ : says);
    });

  it("accepts the near misses", () => {
    for (const [name, make] of Object.entries(acceptedKinds))
      assert.equal(errorsOf(make("a.test"), "listener"), "", name);
  });
});
