// Which Envoys may judge their memory by their cgroup. One that writes files would seem to be full for good, and one
// that sees no cgroup would not start.
import assert from "node:assert/strict";
import { desiredInfra } from "../../operator/src/cluster/infra/desired-infra.ts";
import { proxyFiles } from "../../operator/src/operator/proxy-files.ts";
import { createTranslation } from "../../operator/src/gatewayapi/index.ts";
import { classWith, httpGateway, joinDocuments } from "../e2e/support/manifests.ts";
import { createWorld } from "../support/translation.ts";
import { warningsOfBoth } from "./support/same-warnings.ts";
import { translatedOf } from "./support/versions.ts";

const watching = (proxy: object = {}, more: object = {}) =>
  classWith({ proxy: { watchContainerMemory: true, ...proxy }, ...more });
const limited = (memory: string) => watching({ resources: { limits: { memory } } });
const patched = (spec: object) =>
  watching({ patches: [{ kind: "Deployment", value: { spec: { template: { spec } } } }] });
const volume = { volumes: [{ name: "logs", emptyDir: {} }], volumeMounts: [{ name: "logs", mountPath: "/logs" }] };
const logFile = { telemetry: { accessLog: { path: "/tmp/access.log" } } };
const modules = { modules: { enabled: true } };

function envoysWith(settings: string) {
  const text = joinDocuments(settings, httpGateway(80));
  const proxy = translatedOf(text).ir.proxies.get("team-a/gw");
  assert(proxy);
  const files = proxyFiles(proxy, { name: "operator", port: 1 });
  const objects = desiredInfra(proxy, { controllerName: "example.com/a", files, identity: {} });
  return {
    watches: files["bootstrap.json"]?.includes("CgroupMemoryConfig"),
    warnings: warningsOfBoth(text).filter((each) => each.includes("[futile-setting]")),
    deployment: objects.find(({ kind }) => kind === "Deployment"),
  };
}

describe("the Envoys of a Gateway", () => {
  it("watch their cgroup without a setting where they can, and get no warning where they cannot", () => {
    const cases = [classWith(), classWith(logFile), watching({ watchContainerMemory: false })].map(envoysWith);
    assert.deepEqual(
      cases.map(({ watches, warnings }) => [watches, ...warnings]),
      [[true], [false], [false]],
    );
  });

  it("watch it only if told to in a cluster whose containers see none", () => {
    const world = createWorld(createTranslation, { lacksMemoryCgroup: true });
    const watches = [classWith(), watching()].map((settings) => {
      world.apply(joinDocuments(settings, httpGateway(80)));
      return world.ir.proxies.get("team-a/gw")?.watchesCgroup === true;
    });
    assert.deepEqual(watches, [false, true]);
  });

  for (const [title, settings, obstacle] of [
    ["the named defaults", watching()],
    ["a limit of 512 MiB", limited("512Mi")],
    ["a log on the standard output", watching({}, { telemetry: { accessLog: {} } })],
    ["modules from an agent", watching({}, { modules: { enabled: true, delivery: "Agent" } })],
    ["a patched pull policy", patched({ containers: [{ name: "envoy", imagePullPolicy: "Always" }] })],
    ["no memory limit", limited("0"), /without a memory limit/],
    ["a limit of 256 MiB", limited("256Mi"), /at least 512Mi/],
    ["a log in a file", watching({}, logFile), /access log/],
    ["a volume", watching(volume), /volumeMounts/],
    ["modules that they download", watching({}, modules), /with modules/],
    ["a patched runtime", patched({ runtimeClassName: "gvisor" }), /with a patch/],
  ] as const)
    it(`${obstacle ? "say why they do not watch" : "watch"} their cgroup with ${title}`, () => {
      const { watches, warnings } = envoysWith(settings);
      assert.equal(watches, obstacle === undefined);
      assert.match(warnings.join(), obstacle ?? /^$/);
    });

  it("are replaced when they must stop watching it, and otherwise stay", () => {
    for (const writing of [logFile, modules]) {
      assert.notDeepEqual(envoysWith(watching({}, writing)).deployment, envoysWith(watching()).deployment);
      const off = { watchContainerMemory: false };
      assert.deepEqual(envoysWith(watching(off, writing)).deployment, envoysWith(watching(off)).deployment);
    }
  });
});
