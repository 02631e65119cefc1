import assert from "node:assert/strict";
import { type Certificate, makeCertificate } from "../../../../test/support/certificates.ts";
import { manifest } from "../../../../test/support/manifest.ts";
import { createGraph } from "../../core/lib/index.ts";
import { createStore } from "../../core/store/index.ts";
import { authorityKey, createAuthorities } from "./authorities.ts";

const dayMs = 86_400_000;
const startMs = Date.parse("2030-01-01T00:00:00Z");

const authority = (name: string, fromDay: number, toDay: number, renews?: Certificate): Certificate =>
  makeCertificate({
    dnsNames: [name],
    authority: true,
    notBefore: new Date(startMs + fromDay * dayMs),
    notAfter: new Date(startMs + toDay * dayMs),
    ...(renews && { keys: renews.keys }),
  });

/** Puts each CA into a ConfigMap, and follows the deadlines. Lists each new state of the trust, with its day. */
function history(named: Readonly<Record<string, Certificate>>): readonly string[] {
  const graph = createGraph();
  const store = createStore(graph);
  const clock = graph.source<number>("clock");
  const wanted = graph.source<ReadonlySet<string>>("wanted");
  const { resolve, deadlines } = createAuthorities(graph, { store, clock }, [wanted]);
  const refs = Object.entries(named).map(([name, { certificate }]) => {
    const metadata = { name, namespace: "a" };
    const data = { "ca.crt": certificate };
    store.objects.ConfigMap.set(`a/${name}`, manifest("ConfigMap", metadata, { data }));
    return { group: "", kind: "ConfigMap", field: "", ...metadata };
  });
  for (const ref of refs) wanted.set(authorityKey(ref), new Set());
  const days = new Map<string, string>();
  for (let nowMs = startMs; nowMs < Infinity;) {
    clock.set("now", nowMs);
    graph.settle();
    const { bundle, problems, warnings } = resolve(refs);
    const state = [
      Object.keys(named)
        .filter((name) => bundle.includes(named[name]?.certificate ?? ""))
        .toSorted()
        .join(),
      ...problems.map(({ message }) => `error ${message.slice(12, -10)}`).toSorted(),
      ...warnings.map(({ message }) => message.slice(12, -10)).toSorted(),
    ].join("; ");
    if (!days.has(state)) days.set(state, ((nowMs - startMs) / dayMs).toFixed(2));
    nowMs = Math.min(...[...deadlines.keys()].map((key) => deadlines.get(key) ?? Infinity));
  }
  return [...days].map(([state, day]) => `${day} ${state}`);
}

describe("CAs as time passes", () => {
  it("hands over to a renewed copy before the old one expires, in either order", () => {
    const old = authority("root", 0, 30);
    const renewed = authority("root", 10, 90, old);
    assert.deepEqual(history({ renewed, old }), history({ old, renewed }));
    assert.deepEqual(history({ old, renewed }), [
      "0.00 old",
      "10.00 old,renewed",
      "29.96 renewed",
      "30.00 renewed; old: the CA CN=root expired at 2030-01-31",
      "76.00 renewed; old: the CA CN=root expired at 2030-01-31; renewed: the CA CN=root expires at 2030-04-01",
      "90.00 old,renewed; error old: the CA CN=root expired at 2030-01-31; error renewed: the CA CN=root expired at 2030-04-01",
    ]);
  });

  it("keeps a CA to its end if its successor has another key", () => {
    assert.deepEqual(history({ old: authority("root", 0, 30), next: authority("root", 0, 90) }).slice(0, 2), [
      "0.00 next,old",
      "30.00 next; old: the CA CN=root expired at 2030-01-31",
    ]);
  });

  it("reports an only CA that is not valid yet", () => {
    assert.deepEqual(history({ early: authority("root", 1, 90) }).slice(0, 2), [
      "0.00 early; error early: the CA CN=root is not valid before 2030-01-02",
      "1.00 early",
    ]);
  });
});
