import assert from "node:assert/strict";
import { keepAnnotations } from "@gatewright/crd-types/internal";
import { manifest } from "../../../../test/support/manifest.ts";
import { check } from "./check.ts";

const kept = { annotations: keepAnnotations };
const auth = { apiKeyAuth: { keysFrom: { name: "keys" } } };
const named = { targetRefs: [{ kind: "Gateway", name: "web" }] };
const selecting = (tier: string) => ({ targetSelectors: [{ kind: "Gateway", matchLabels: { tier } }] });

function warningOf(ofGateway: object, spec: object, ofFilter: object = {}) {
  const values = [
    manifest(
      "Gateway",
      { name: "web", labels: { tier: "edge" }, ...ofGateway },
      { spec: { gatewayClassName: "gatewright", listeners: [{ name: "a", port: 80, protocol: "HTTP" }] } },
    ),
    manifest("HTTPFilter", { name: "sso", ...ofFilter }, { spec }),
  ];
  return check([{ name: "a.yaml", values }], {
    channel: "experimental",
    isComplete: false,
    controllerName: "gatewright.dev/gateway-controller",
    gatewayClass: "gatewright",
    rootNamespace: "gatewright-system",
    nowMs: 0,
  }).findings.find(({ rule }) => rule === "pruned-guard");
}

const isWarned = (...args: Parameters<typeof warningOf>) => warningOf(...args) !== undefined;

describe("check: a target that is kept from pruning", () => {
  it("warns of a guard that lacks one of its target's marks", () => {
    const onlyPrune = { annotations: { ...keepAnnotations, "argocd.argoproj.io/sync-options": "Prune=false" } };
    assert.ok(isWarned(kept, { ...auth, ...named }));
    assert.ok(isWarned(kept, { ...auth, ...selecting("edge") }));
    assert.ok(isWarned(kept, { ...auth, ...named }, onlyPrune));
    assert.ok(isWarned({ labels: { "kustomize.toolkit.fluxcd.io/prune": "disabled" } }, { ...auth, ...named }));
    assert.ok(isWarned({ annotations: { "helm.sh/resource-policy": "keep" } }, { ...auth, ...named }));
  });

  it("names each annotation once, with its whole value", () => {
    const hint = warningOf(kept, { ...auth, ...named })?.hint ?? "";
    assert.deepEqual(
      Object.fromEntries([...hint.matchAll(/([\w./-]+): ([^;)]+)/g)].map((each) => each.slice(1))),
      keepAnnotations,
    );
  });

  it("accepts a guard that is kept too, another target's guard, and a filter that guards nothing", () => {
    assert.ok(!isWarned(kept, { ...auth, ...named }, kept));
    assert.ok(!isWarned({}, { ...auth, ...named }));
    assert.ok(!isWarned(kept, { ...auth, ...selecting("other") }));
    assert.ok(!isWarned(kept, { ...auth, ...named }, { namespace: "other" }));
    assert.ok(!isWarned(kept, { compression: { algorithm: "Gzip" }, ...named }));
  });
});
