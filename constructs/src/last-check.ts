// A test often makes several assertions about one app, and each of them first checks it.
import { hash } from "node:crypto";
import { checkObjects } from "@gatewright/check";

/** An app with late values or surroundings takes a few checks. */
const maxResults = 8;
const hourMs = 3_600_000;
const results = new Map<string, ReturnType<typeof checkObjects>>();

export const checkOnce: typeof checkObjects = (objects, options) => {
  // The warnings about certificates depend on the time.
  const key = hash("sha256", JSON.stringify([objects, options, Math.floor(Date.now() / hourMs)]));
  const findings = results.get(key) ?? checkObjects(objects, options);
  results.delete(key);
  results.set(key, findings);
  for (const oldest of results.keys().take(Math.max(0, results.size - maxResults))) results.delete(oldest);
  return findings;
};
