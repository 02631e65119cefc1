// A test often makes several assertions about one app, and each of them first checks it.
import { checkObjects } from "@gatewright/check";

/** An app with late values or surroundings takes a few checks. */
const maxResults = 8;
const hourMs = 3_600_000;
const results = new Map<string, ReturnType<typeof checkObjects>>();

export const checkOnce: typeof checkObjects = (objects, options) => {
  // The warnings about certificates depend on the time.
  const key = JSON.stringify([objects, options, Math.floor(Date.now() / hourMs)]);
  const findings = results.get(key) ?? checkObjects(objects, options);
  results.delete(key);
  // A crash may have its cause outside of the objects.
  if (findings.every(({ rule }) => rule !== "internal")) results.set(key, findings);
  for (const oldest of results.keys().take(Math.max(0, results.size - maxResults))) results.delete(oldest);
  return findings;
};
