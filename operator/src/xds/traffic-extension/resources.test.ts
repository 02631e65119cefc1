import assert from "node:assert/strict";
import { type ExtensionCode, httpStages, type TrafficExtension } from "../../core/ir/index.ts";
import { contextCapabilities } from "../native/index.ts";
import { buildExtensionGroup } from "./resources.ts";

const file = { url: "https://modules.example/a", cluster: "modules", sha256: "a".repeat(64) };
const wasm: ExtensionCode = {
  kind: "wasm",
  file,
  rootId: "",
  config: "",
  failStrategy: "FAIL_CLOSE",
  env: {},
  hostEnv: [],
  isPrivileged: false,
};
const codes: readonly ExtensionCode[] = [
  wasm,
  { kind: "lua", source: "" },
  { kind: "native", file, filterName: "a", config: "", doNotClose: false, loadGlobally: false },
  { kind: "allow" },
  { kind: "deny" },
  { kind: "error" },
];
const reaches = [{}, { skipKey: "shop/a" }, { ofService: { key: "shop/a", isGuard: true } }];

function stageText(fields: Pick<TrafficExtension, "code"> & { readonly stage: (typeof httpStages)[number] }): string {
  const origin = { kind: "TrafficExtension", namespace: "shop", name: "a" } as const;
  const extensions = [{ origin, callouts: [], ...fields }];
  const built = buildExtensionGroup("stage", { stage: fields.stage, extensions, mayReroute: true });
  return Buffer.from(built?.body ?? assert.fail("no resource")).toString();
}

describe("a stage of extensions", () => {
  it("has no composite filter, which Envoy would free under a waiting request", () => {
    for (const stage of httpStages)
      for (const code of codes)
        for (const reach of reaches) assert.doesNotMatch(stageText({ stage, code, ...reach }), /\.composite\./);
  });

  it("lets a plugin see other contexts only if no request skips it", () => {
    const granted = reaches.map((reach) =>
      contextCapabilities.filter((name) => stageText({ stage: "last", code: wasm, ...reach }).includes(name)),
    );
    assert.deepEqual(granted, [contextCapabilities, [], []]);
  });
});
