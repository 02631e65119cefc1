import assert from "node:assert/strict";
import { type Certificate, makeCertificate } from "../../../../test/support/certificates.ts";
import { manifest } from "../../../../test/support/manifest.ts";
import { platform, sharedGateway } from "../../../../test/support/team-objects.ts";
import { createWorld } from "../../../../test/support/translation.ts";
import type { TlsCertificate } from "../../core/ir/index.ts";
import { certQuarantineKey, createTranslation } from "../../gatewayapi/index.ts";
import { buildSecret } from "../../xds/index.ts";
import { createLastKnownGoodStore } from "./last-known-good.ts";

const make = () => makeCertificate({ dnsNames: ["shop.test"] });
const [first, good, ...bad] = [make(), make(), ...Array.from({ length: 12 }, make)];

function open() {
  let nowMs = 0;
  const world = createWorld((graph, inputs) => {
    const memory = createLastKnownGoodStore(graph, { after: () => () => undefined, now: () => nowMs });
    const translation = createTranslation(graph, { ...inputs, memory: memory.table });
    return { ...translation, kept: memory, remember: memory.follow(inputs.store, translation) };
  });
  function served(): TlsCertificate {
    do world.graph.settle();
    while (world.remember());
    return world.ir.secrets.get(`${platform}/cert`) ?? assert.fail("the listener has no certificate");
  }
  function renew({ certificate, privateKey }: Certificate, staysMs = 0): TlsCertificate {
    const data = { "tls.crt": btoa(certificate), "tls.key": btoa(privateKey) };
    world.apply([manifest("Secret", "cert", { type: "kubernetes.io/tls", data }, { namespace: platform })]);
    const sent = served();
    const entry = world.kept.table.get(`Secret ${platform}/cert`);
    assert.ok(entry?.kind === "Secret" && (entry.earlier?.length ?? 0) <= 6);
    nowMs += staysMs;
    return sent;
  }
  function accept(sent: TlsCertificate): void {
    const resources = [{ name: sent.name, version: buildSecret(sent).encoded?.version ?? "" }];
    world.kept.answered({ kind: "accepted", proxy: `${platform}/gw`, type: "secret", resources, message: "" });
  }
  /** Rejects each bad certificate that is served, and says whether the good one is served in the end. */
  function fallsBackToGood(): boolean {
    while (bad.some(({ certificate }) => certificate.trim() === served().certificateChain.trim()))
      world.quarantine.set(certQuarantineKey(served(), "any"), { message: "no", content: "" });
    return served().certificateChain.trim() === good.certificate.trim();
  }
  world.apply(sharedGateway([{ protocol: "HTTPS", port: 443 }], undefined));
  world.place(`${platform}/gw`);
  accept(renew(first));
  return { renew, accept, fallsBackToGood };
}

describe("the good certificate outlasts many bad renewals", () => {
  for (const staysMs of [0, 3_600_000])
    it(`if Envoy has accepted it, and then is silent while each stays for ${staysMs} ms`, () => {
      const { renew, accept, fallsBackToGood } = open();
      accept(renew(good));
      for (const each of bad) renew(each, staysMs);
      assert.ok(fallsBackToGood());
    });

  it("if Envoy accepts it only after them", () => {
    const { renew, accept, fallsBackToGood } = open();
    const sent = renew(good);
    for (const each of bad) renew(each);
    accept(sent);
    for (const each of bad) renew(each);
    assert.ok(fallsBackToGood());
  });

  it("if Envoy accepts one of them unchecked", () => {
    const { renew, accept, fallsBackToGood } = open();
    accept(renew(good));
    for (const [index, each] of bad.entries()) {
      const sent = renew(each);
      if (index === 1) accept(sent);
    }
    assert.ok(fallsBackToGood());
  });

  it("on a replica without Envoys", () => {
    const { renew, fallsBackToGood } = open();
    renew(make(), 3_600_000);
    renew(good, 3_600_000);
    for (const each of bad) renew(each);
    assert.ok(fallsBackToGood());
  });

  it("if the owner puts back a bad one that came before it", () => {
    const { renew, accept, fallsBackToGood } = open();
    for (const each of bad.slice(0, 2)) renew(each);
    accept(renew(good));
    for (const each of bad.slice(1)) renew(each);
    assert.ok(fallsBackToGood());
  });
});
