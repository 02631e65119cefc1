// A test often makes several assertions about one app, and each of them first checks it. Results are found by the
// content of the objects, so an app that was edited never gets an earlier answer.
import { type Analysis, analyzeObjects, type checkObjects, type Finding } from "@gatewright/check";
import { isPlain, mapParts } from "./json.ts";

/** An app with late values or surroundings takes a few checks. */
const maxResults = 8;
const hourMs = 3_600_000;
const results = new Map<string, readonly Finding[]>();

/** An analysis holds a whole translation, so only one is kept. */
let last: { readonly key: string; readonly analysis: Analysis } | undefined;

type Question = Parameters<typeof analyzeObjects>;

/** What is said about certificates depends on the time. */
const keyOf = (question: Question): string => JSON.stringify([question, Math.floor(Date.now() / hourMs)]);

/** The app owns some of the values, such as the manifests of its surroundings, and may change them. */
const snapshotOf = <Value>(value: Value): Value => (isPlain(value) ? mapParts(value, snapshotOf) : value);

function analysisAt(key: string, question: Question): Analysis {
  if (last?.key !== key) last = { key, analysis: analyzeObjects(...snapshotOf(question)) };
  return last.analysis;
}

export const analyzeOnce: typeof analyzeObjects = (...question) => analysisAt(keyOf(question), question);

export const checkOnce: typeof checkObjects = (...question) => {
  const key = keyOf(question);
  const findings = results.get(key) ?? analysisAt(key, question).findings();
  results.delete(key);
  // A crash may have its cause outside of the objects.
  if (findings.some(({ rule }) => rule === "internal")) last = undefined;
  else results.set(key, findings);
  for (const oldest of results.keys().take(Math.max(0, results.size - maxResults))) results.delete(oldest);
  return findings;
};
