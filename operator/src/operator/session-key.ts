import { randomBytes } from "node:crypto";
import type { ApiServer } from "../cluster/kubernetes/index.ts";
import { messageOf } from "../core/lib/index.ts";
import { type GeneratedSecret, readOrCreateSecret, type SecretValue } from "./generated-secret.ts";
import { StartError } from "./options.ts";

const keyBytes = 32;

/** The key from which OIDC filters derive their session keys. All replicas share it. */
export const sessionKeySecret: GeneratedSecret = {
  name: "gatewright-session-key",
  entry: "key",
  minBytes: keyBytes,
  generate: () => randomBytes(keyBytes),
};

/** Reads or creates the key. */
export const ensureSessionKey = (api: ApiServer, namespace: string): Promise<SecretValue> =>
  readOrCreateSecret(api, namespace, sessionKeySecret).catch((error: unknown) => {
    throw new StartError(messageOf(error));
  });
