import assert from "node:assert/strict";
import { create, fromBinary } from "@bufbuild/protobuf";
import { RouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import { type Stages, withoutSuspects } from "../../operator/src/serve/ads/partial-routes.ts";
import { uniqueFilter } from "../../operator/src/serve/ads/varied-filter.ts";
import { extensionName, type NativeCode } from "../../operator/src/core/ir/index.ts";
import { encodeResource } from "../../operator/src/xds/resource.ts";
import { buildNativeFilter, nativeName } from "../../operator/src/xds/traffic-extension/native.ts";
import { buildExtensionGroup } from "../../operator/src/xds/traffic-extension/resources.ts";
import { fillSlot } from "../../operator/src/xds/traffic-extension/slot.ts";

const origin = { kind: "TrafficExtension", namespace: "a", name: "b" };

const codeOf = (sha256: string): NativeCode => ({
  kind: "native",
  file: { url: "https://mirror", cluster: "mirror", sha256 },
  filterName: "hello",
  config: "",
  doNotClose: false,
  loadGlobally: false,
});

function stageOf(build: string) {
  const extensions = [{ origin, stage: "last", code: codeOf(build), callouts: [] }] as const;
  const encoded = buildExtensionGroup("last", { stage: "last", extensions, mayReroute: true }) ?? assert.fail();
  return uniqueFilter({ name: "last", ...encoded });
}

/** The builds that a table has left after each rejection. */
function* attempts(stages: Stages) {
  const slots = ["old", "running", "new"]
    .map(codeOf)
    .flatMap((code) => Object.entries(fillSlot(nativeName(extensionName(origin), code), buildNativeFilter(code))));
  const message = create(RouteConfigurationSchema, { typedPerFilterConfig: Object.fromEntries(slots) });
  const table = { name: "table", ...encodeResource(RouteConfigurationSchema, message) };
  for (let rest = withoutSuspects(table, stages); rest; rest = withoutSuspects(rest, stages))
    yield Object.keys(fromBinary(RouteConfigurationSchema, rest.body).typedPerFilterConfig)
      .map((name) => name.replace(/.*@/, ""))
      .toSorted();
}

describe("a rejected route table", () => {
  it("loses a running module last", () => {
    const running = [stageOf("running")];
    assert.deepEqual(
      [...attempts({ running, all: [...running, stageOf("new")] })],
      [["new", "running"], ["running"], []],
    );
    assert.deepEqual([...attempts({ running, all: undefined })], [["running"], []]);
  });
});
