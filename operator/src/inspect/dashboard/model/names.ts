import { hash, randomUUID } from "node:crypto";
import type { ObjectName } from "../items.ts";

export function toObjectName(kind: string, key: string): ObjectName {
  const slash = key.indexOf("/");
  return { kind, namespace: key.slice(0, Math.max(slash, 0)), name: key.slice(slash + 1) };
}

/** Reads `HTTPRoute shop/cart`, and ignores what follows it. */
export function parseObjectName(text: string): ObjectName {
  const [kind = "", key = ""] = text.split(" ");
  return toObjectName(kind, key);
}

/** The id of a listener. `parent` is a `parentKey`. */
export const listenerId = (parent: string, listener: string): string => `${parent} ${listener}`;

const salt = randomUUID();

/** An id that is a salted hash of its parts, because these may include names that some viewers must not see. */
export const opaqueId = (...parts: readonly (string | number)[]): string =>
  hash("sha256", [salt, ...parts].join("\n"), "base64url").slice(0, 16);

export const backendId = (name: string, port = 0): string => (port > 0 ? `${name}:${port}` : name);
