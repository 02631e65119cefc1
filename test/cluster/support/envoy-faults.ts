// Faults of single Envoys that no request shows at first. Statuses, events, metrics and `doctor` must all tell of them.
import assert from "node:assert/strict";
import { poll } from "../../support/wait.ts";
import { gatewrightMain } from "../../support/commands.ts";
import type { FaultLab } from "./fault-lab.ts";
import { meshConfig, route, systemNamespace } from "./manifests.ts";

export function describeEnvoyFaults(open: () => FaultLab): void {
  const conditionOf = (type: string, field: string) => `.status.conditions[?(@.type=="${type}")].${field}`;
  const becomes = (type: string, field: string, wanted: RegExp) =>
    open().becomes("gateway/steady", conditionOf(type, field), wanted);
  const doctor = async () => (await open().lab.run([process.execPath, ...gatewrightMain, "doctor"])).stdout;

  /** The reasons of the Gateway's events, of those that match. */
  async function eventsLike(pattern: RegExp): Promise<readonly string[]> {
    const selector = "--field-selector=involvedObject.kind=Gateway,involvedObject.name=steady";
    const reasons = await open().kubectl("get", "events", selector, "--output=jsonpath={.items[*].reason}");
    return reasons.split(" ").filter((reason) => pattern.test(reason));
  }
  const hasEvent = (pattern: RegExp) => poll(`an event ${pattern.source}`, async () => (await eventsLike(pattern))[0]);

  it("an Envoy that is cut off from the operator is named, also across a rollout of the operator", () => {
    const faults = open();
    return faults.steadily(async () => {
      const selector = "--selector=gateway.networking.k8s.io/gateway-name=steady";
      const output = "--output=jsonpath={.items[0].metadata.name} {.items[0].status.podIP}";
      const [pod = "", ip = ""] = (await faults.kubectl("get", "pods", selector, output)).split(" ");
      const rules = `ip saddr ${ip} tcp dport 18000 drop; ip daddr ${ip} tcp sport 18000 drop;`;
      await faults.lab.run([
        "nft",
        `table ip cut { chain c { type filter hook prerouting priority -300; ${rules} }; }`,
      ]);
      try {
        await faults.apply(route("missed", { gateway: "steady" }));
        await becomes(
          "EnvoysBehind",
          "message",
          new RegExp(`^Envoy faults/${pod} has been behind [^;]+no replica[^;]+$`),
        );
        assert.equal(await faults.ask("missed.example", { address: ip }), "404");
        await hasEvent(/^Disconnected$/);
        await faults.counts("gatewright_envoy_behind_seconds", new RegExp(`envoy="faults/${pod}"`), (sum) => sum > 0);
        assert.match(
          await doctor(),
          new RegExp(`Gateway faults/steady has Envoys that miss changes: Envoy faults/${pod}`),
        );

        const stored = () => faults.field("gateway/steady", '.status.conditions[?(@.type=="EnvoysBehind")]');
        const before = await stored();
        await faults.lab.kubectl(["rollout", "restart", "deployment/gatewright", `--namespace=${systemNamespace}`]);
        await faults.rollout("deployment/gatewright", systemNamespace);
        await faults.counts("gatewright_envoy_behind_seconds", /reason="Disconnected"/, (sum) => sum > 0);
        assert.equal(await stored(), before);
        assert.deepEqual(await eventsLike(/^EnvoysCurrent$/), []);
      } finally {
        await faults.lab.run(["nft", "delete table ip cut"]);
      }
      await faults.allAnswer("missed.example", "200");
      await becomes("EnvoysBehind", "status", /^$/);
      await hasEvent(/^EnvoysCurrent$/);
      await faults.remove("httproute/missed");
    });
  });

  it("a rollout of Envoys that is stuck says why, while the old Envoys serve", () => {
    const faults = open();
    return faults.steadily(async () => {
      await faults.apply(meshConfig({ image: "registry.example.com/nothing:1" }));
      await becomes("RolloutStuck", "message", /^pod \S+ cannot pull the image registry\.example\.com\/nothing:1$/);
      await faults.says("gateway/steady", { Programmed: "True", RolloutStuck: "True" });
      await hasEvent(/^ImagePullFailed$/);
      await faults.counts("gatewright_rollout_stuck", /gateway="faults\/steady"/, (sum) => sum > 0);
      assert.match(await doctor(), /new Envoys of Gateway faults\/steady do not start: pod \S+ cannot pull/);

      // 512m are 0.512 bytes.
      const memory = { memory: "512m" };
      await faults.apply(meshConfig({ resources: { requests: memory, limits: memory } }));
      await becomes("RolloutStuck", "reason", /^ContainerFailed$/);

      await faults.apply(meshConfig());
      await faults.rollout("deployment/steady-gatewright");
      await becomes("RolloutStuck", "status", /^$/);
      await hasEvent(/^RolloutResumed$/);
    });
  });
}
