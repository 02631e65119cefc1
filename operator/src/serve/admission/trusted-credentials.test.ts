import assert from "node:assert/strict";
import { type Certificate, makeCertificate } from "../../../../test/support/certificates.ts";
import { createManualTime } from "../../cluster/kubernetes/testing/index.ts";
import { Sensitive } from "../../core/lib/index.ts";
import { createTrustedCredentials } from "./trusted-credentials.ts";

const dayMs = 86_400_000;
const authority = (label: string) => makeCertificate({ dnsNames: [label], authority: true });
const [first, second] = [authority("first"), authority("second")];

function begin() {
  const time = createManualTime();
  const issue = (issuer: Certificate) =>
    makeCertificate({ dnsNames: ["server"], issuer, notAfter: new Date(Date.now() + 7 * dayMs) });
  let issued = issue(first);
  let tell = () => {};
  const trusted = createTrustedCredentials({
    issued: {
      material: () => ({ ...issued, privateKey: new Sensitive(issued.privateKey), authorities: "" }),
      onChange: (listener) => {
        tell = listener;
        return () => undefined;
      },
    },
    clock: time,
    now: () => Date.now() + time.now(),
  });
  return {
    time,
    trusted,
    reissue: (issuer: Certificate) => {
      issued = issue(issuer);
      tell();
    },
    presentsNewest: () => trusted.credentials.material().certificate === issued.certificate,
  };
}

describe("createTrustedCredentials()", () => {
  it("presents a certificate of a new CA only when API servers trust it", async () => {
    const { time, trusted, reissue, presentsNewest } = begin();
    trusted.believe(first.certificate);
    reissue(first);
    assert.equal(presentsNewest(), true);
    reissue(second);
    await time.advance(3_600_000);
    assert.equal(presentsNewest(), false);
    trusted.believe(second.certificate + first.certificate);
    await time.advance(4_000);
    assert.equal(presentsNewest(), false);
    await time.advance(1_000);
    assert.equal(presentsNewest(), true);
  });

  it("presents the newest certificate if no webhook is registered or the old one has expired", async () => {
    const { time, trusted, reissue, presentsNewest } = begin();
    trusted.believe(undefined);
    reissue(second);
    assert.equal(presentsNewest(), true);
    trusted.believe(second.certificate);
    await time.advance(5_000);
    reissue(first);
    assert.equal(presentsNewest(), false);
    await time.advance(8 * dayMs);
    reissue(first);
    assert.equal(presentsNewest(), true);
  });
});
