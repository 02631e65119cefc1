import assert from "node:assert/strict";
import { createHmac } from "node:crypto";
import { checkSignature } from "./signature.ts";

const send = async (body: string, headers: Record<string, string>) =>
  await checkSignature("secret")({ headers, body: Buffer.from(body) });

const signed = (body: string, secret = "secret") => ({
  "x-hub-signature-256": `sha256=${createHmac("sha256", secret).update(body).digest("hex")}`,
});

describe("checkSignature", () => {
  it("passes a signed body", async () => {
    assert.deepEqual(await send("push", signed("push")), {
      kind: "pass",
      setHeaders: { "x-verified-sender": "github" },
    });
  });

  it("returns 401 for another body, another secret, a short signature or none", async () => {
    for (const headers of [signed("pull"), signed("push", "guess"), { "x-hub-signature-256": "sha256=" }, {}])
      assert.partialDeepStrictEqual(await send("push", headers), { kind: "refuse", status: 401 });
  });
});
