import assert from "node:assert/strict";
import { type ConsentInputs, findFormerlyServed, statusFieldManager } from "./consent.ts";
import { savedNamePrefix, splitText } from "./saved-text.ts";
import { formatSettingsCopy } from "./settings-copy.ts";

const controllerName = "example.com/ours";
const accepted = (status = "True") => ({ conditions: [{ type: "Accepted", status }] });
const byUs = { managedFields: [{ manager: statusFieldManager, subresource: "status" }] };
const annotated = (name: string) => ({ annotations: { "gatewright.dev/defaults": name } });
const fixed = { extensionFilters: { ordering: "Fixed" } } as const;
const replace = { gatewayOverrides: "Replace" } as const;
const of060 = { extensionFilters: { ordering: "AsWritten" }, gatewayOverrides: "Merge" };

type Listed = { readonly kind: string; readonly metadata: object };
const owner = (kind: string, metadata: object = {}, more: object = {}) => ({
  kind,
  metadata: { name: "c", ...metadata },
  spec: { controllerName, parametersRef: { name: "m" } },
  status: accepted(),
  ...more,
});
const gatewayClass = (metadata?: object, more?: object) => owner("GatewayClass", metadata, more);
const gateway = (metadata: object = {}, status: object = { ...accepted(), listeners: [] }) => ({
  kind: "Gateway",
  metadata: { namespace: "shop", name: "web", ...metadata },
  spec: { gatewayClassName: "c" },
  status,
});
const config = (spec: object) => ({ kind: "MeshConfig", metadata: { namespace: "root", name: "m" }, spec });
const configMap = (data: object, controller = controllerName) => ({
  kind: "ConfigMap",
  metadata: { name: `${savedNamePrefix("settings", controller)}-0` },
  data,
});
const copy = (saved: object = {}, spec: object = {}, controller?: string) =>
  configMap(
    splitText(
      JSON.stringify({ owner: { kind: "GatewayClass", name: "c", ...saved }, namespace: "root", name: "m", spec }),
    ),
    controller,
  );
const ourCopy = (kind: "GatewayClass" | "XMesh", spec: object) =>
  configMap(
    formatSettingsCopy({ kind, key: "c" }, { ...config(spec), kind: "MeshConfig", apiVersion: "config.aether.io/v1" }),
  );
const gatewayCopy = copy({ kind: "Gateway", name: "shop/web", className: "c" });
const of080 = { defaults: "0.8" };

async function stepsFor(objects: readonly Listed[], hasMesh = true): Promise<readonly string[]> {
  const list = (async (kind: string) => objects.filter((each) => each.kind === kind)) as ConsentInputs["list"];
  return (await findFormerlyServed({ controllerName, namespace: "root", hasMesh, list })).flatMap(({ steps }) => steps);
}

const annotate = "kubectl annotate gatewayclass c gatewright.dev/defaults=0.8 --overwrite";
const patch = (spec: string) => `kubectl -n root patch meshconfig m --type=merge -p '{"spec":${spec}}'`;
const [unfix, unreplace] = [patch('{"extensionFilters":{"ordering":null}}'), patch('{"gatewayOverrides":null}')];

describe("consent to an upgrade", () => {
  const needed: Readonly<Record<string, readonly [readonly Listed[], ...(readonly string[])]>> = {
    "a class of which only the statuses tell": [[gatewayClass(), gateway()], annotate],
    "such a class that is refused now": [[gatewayClass({}, { status: accepted("False") }), gateway()], annotate],
    "a class that was saved without defaults": [[gatewayClass(), gateway(), copy()], annotate],
    "a class with the settings of 0.6.0": [[gatewayClass(), gateway(), config(of060), copy({}, of060)], annotate],
    "a class with the annotation none": [[gatewayClass(annotated("none")), gateway(), copy()], annotate],
    "a class whose annotation 0.7 has had no effect": [[gatewayClass(annotated("0.7")), gateway(), copy()], annotate],
    "a class after a rollback without defaults": [[gatewayClass(byUs), gateway(byUs), copy(), gatewayCopy], annotate],
    "a class that was restored without statuses": [
      [gatewayClass({}, { status: {} }), gateway({}, {}), copy(), gatewayCopy],
      annotate,
    ],
    "a deleted class that still serves": [[gateway(), copy()], "create the GatewayClass c again", annotate],
    "a class that has only the mesh": [[gatewayClass(), copy({}, { mesh: { enabled: true } })], annotate],
    "an XMesh": [[owner("XMesh"), copy({ kind: "XMesh" })], annotate.replace("gatewayclass", "xmesh")],
    "Fixed and Replace": [
      [gatewayClass(), gateway(), config({ ...fixed, ...replace }), copy(of080, { ...fixed, ...replace })],
      unfix,
      unreplace,
    ],
    "Fixed, which comes with the annotation": [
      [gatewayClass(annotated("0.8")), gateway(), config(fixed), copy()],
      unfix,
    ],
    "Fixed, while a tool has removed the reference": [
      [gatewayClass({}, { spec: { controllerName } }), gateway(), config(fixed), copy(of080, fixed)],
      unfix,
    ],
    "Replace, while a tool has removed the MeshConfig": [
      [gatewayClass(), gateway(), copy(of080, replace)],
      "create the MeshConfig root/m without spec.gatewayOverrides",
    ],
  };
  for (const [what, [objects, ...steps]] of Object.entries(needed))
    it(`is needed for ${what}`, async () => assert.deepEqual(await stepsFor(objects), steps));

  const needless: Readonly<Record<string, readonly Listed[]>> = {
    "an empty cluster": [],
    "a class that has the annotation": [gatewayClass(annotated("0.8")), gateway(), copy()],
    "a class of 0.7": [gatewayClass(annotated("0.7")), gateway(), copy({ defaults: "0.7" })],
    "a class whose annotation a tool has removed": [gatewayClass(), gateway(), copy(of080)],
    "Fixed that has been removed": [gatewayClass(), gateway(), config({}), copy(of080, fixed)],
    "Fixed that only we have seen": [gatewayClass(), gateway(), config(fixed), ourCopy("GatewayClass", fixed)],
    "a class that we have served, whatever its annotation": [
      gatewayClass(annotated("none")),
      gateway(),
      ourCopy("GatewayClass", {}),
    ],
    "an XMesh that we have served": [owner("XMesh"), ourCopy("XMesh", {})],
    "a class that we have served, but not saved": [gatewayClass(byUs), gateway(), config(fixed), owner("XMesh", byUs)],
    "a Gateway that only we have served, before we could save": [gatewayClass(), gateway(byUs), copy()],
    "a new class, even if another controller has served its Gateways": [
      gatewayClass({}, { status: accepted("Unknown") }),
      gateway(),
    ],
    "another controller's class": [gatewayClass({}, { spec: { controllerName: "other" } }), gateway(), copy()],
    "another operator's copy": [gateway(), copy({}, {}, "other")],
    "a class without Gateways": [gatewayClass(), copy({}, fixed), config(fixed), gatewayCopy],
    "a class whose Gateways are new": [gatewayClass(), gateway({}, accepted("Unknown")), copy()],
    "a class whose Gateways were refused": [
      gatewayClass(),
      gateway({}, { ...accepted("False"), listeners: [] }),
      copy(),
    ],
  };
  for (const [what, objects] of Object.entries(needless))
    it(`is not needed for ${what}`, async () => assert.deepEqual(await stepsFor(objects), []));

  it("is not needed for a mesh that is not installed", async () => {
    const objects = [owner("XMesh"), gatewayClass(), copy({}, { mesh: { enabled: true } })];
    assert.deepEqual(await stepsFor(objects, false), []);
  });
});
