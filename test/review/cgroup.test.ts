// Which Envoys may judge their memory by their cgroup. One that writes files would seem to be full for good.
import assert from "node:assert/strict";
import { proxyFiles } from "../../operator/src/commands/operator/proxy-files.ts";
import { classWithDefaults } from "../e2e/support/measured-gateway.ts";
import { gatewayClass, httpGateway, joinDocuments } from "../e2e/support/manifests.ts";
import { translatedOf } from "./support/versions.ts";

const limited = (memory: string) => classWithDefaults({ proxy: { resources: { limits: { memory } } } });
const patched = (spec: object) =>
  classWithDefaults({ proxy: { patches: [{ kind: "Deployment", value: { spec: { template: { spec } } } }] } });
const volume = { volumes: [{ name: "logs", emptyDir: {} }], volumeMounts: [{ name: "logs", mountPath: "/logs" }] };

describe("the Envoys of a Gateway", () => {
  for (const [title, settings, watches] of [
    ["the named defaults", classWithDefaults(), true],
    ["a limit of 512 MiB", limited("512Mi"), true],
    ["a log on the standard output", classWithDefaults({ telemetry: { accessLog: {} } }), true],
    ["modules from an agent", classWithDefaults({ modules: { enabled: true, delivery: "Agent" } }), true],
    ["a patched pull policy", patched({ containers: [{ name: "envoy", imagePullPolicy: "Always" }] }), true],
    ["no memory limit", gatewayClass, false],
    ["a limit of 256 MiB", limited("256Mi"), false],
    ["a log in a file", classWithDefaults({ telemetry: { accessLog: { path: "/tmp/access.log" } } }), false],
    ["a volume", classWithDefaults({ proxy: volume }), false],
    ["modules that they download", classWithDefaults({ modules: { enabled: true } }), false],
    ["a patched runtime", patched({ runtimeClassName: "gvisor" }), false],
  ] as const)
    it(`${watches ? "watch" : "do not watch"} their cgroup with ${title}`, () => {
      const proxy = translatedOf(joinDocuments(settings, httpGateway(80))).ir.proxies.get("team-a/gw");
      assert(proxy);
      const bootstrap = proxyFiles(proxy, { name: "operator", port: 1 })["bootstrap.json"];
      assert.equal(bootstrap?.includes("CgroupMemoryConfig"), watches);
    });
});
