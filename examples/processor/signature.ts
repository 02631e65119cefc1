import { createHmac, timingSafeEqual } from "node:crypto";
import type { Handler } from "./processor.ts";

/** Passes a request if `X-Hub-Signature-256` has the HMAC of its body, as GitHub sends it. */
export function checkSignature(secret: string): Handler {
  return ({ headers, body }) => {
    const signature = headers["x-hub-signature-256"];
    if (signature === undefined) return { kind: "refuse", status: 401, text: "no signature" };

    const actual = Buffer.from(signature);
    const expected = Buffer.from(`sha256=${createHmac("sha256", secret).update(body).digest("hex")}`);
    if (actual.length !== expected.length || !timingSafeEqual(actual, expected))
      return { kind: "refuse", status: 401, text: "wrong signature" };

    return { kind: "pass", setHeaders: { "x-verified-sender": "github" } };
  };
}
