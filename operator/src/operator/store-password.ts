import { randomBytes } from "node:crypto";
import type { WatchedSecret } from "./generated-secret.ts";

const name = "gatewright-ratelimit-store";

/**
 * The password of the Valkey that the chart installs. It is generated as hex, because the rate limit service would read
 * a password with a colon as `user:password`.
 */
export const valkeyPasswordSecret: WatchedSecret = {
  name,
  entry: "password",
  minBytes: 16,
  generate: () => Buffer.from(randomBytes(32).toString("hex")),
  neededBy: name,
};
