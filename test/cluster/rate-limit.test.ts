// The chart's rate limit service with two Envoys.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { chmod, readFile } from "node:fs/promises";
import path from "node:path";
import { Testing } from "cdk8s";
import { RateLimitService } from "../../charts/src/rate-limit.ts";
import { buildPrograms } from "../lab/index.ts";
import { rateLimitProgram } from "../lab/programs.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { poll } from "../support/wait.ts";
import { bareManifest } from "../support/manifest.ts";
import { needProgram } from "../support/needs.ts";
import { assignUser } from "./support/assigned-user.ts";
import { makePlace, patienceMs, type Place, says } from "./support/case-places.ts";
import { envoysOf, untilEachEnvoy } from "./support/each-envoy.ts";
import { useHelmLab } from "./support/helm-lab.ts";
import { gateway, httpListener, meshConfig, route, systemNamespace } from "./support/manifests.ts";

describeInLab("the chart's rate limit service", function () {
  this.timeout(20 * 60_000);
  describeRateLimit();
});

const limit = (failureMode: string) =>
  bareManifest("HTTPFilter", "quota", {
    targetRefs: [{ kind: "Gateway", name: "web" }],
    globalRateLimit: { requests: 20, per: "24h", keys: { headers: ["x-tenant"] }, failureMode, timeout: "5s" },
  });

function describeRateLimit(): void {
  const { lab, install, answers } = useHelmLab("rate-limit");
  const service = "deployment/gatewright-ratelimit";
  const system = (...args: readonly string[]) => lab.kubectl([...args, `--namespace=${systemNamespace}`]);
  let shop: Place;
  let address = "";
  const root = temporaryFolder("rate-limit-root");

  async function statuses(envoy: string, tenant: string, count: number): Promise<readonly string[]> {
    const headers = ["--header", "host: web.example", "--header", `x-tenant: ${tenant}`];
    const flags = ["--silent", "--output", "/dev/null", "--write-out", "%{http_code} "];
    return (await lab.run(["curl", ...flags, ...headers, `http://${envoy}/[1-${count}]`])).stdout.trim().split(" ");
  }

  /** A replica that started beside the old store keeps its connection to it until a ping fails. */
  async function bothReachTheStore(): Promise<true | undefined> {
    const store = await system("get", "service/gatewright-ratelimit-store", "--output=jsonpath={.spec.clusterIP}");
    const stored = await system("get", "secret/gatewright-ratelimit-store", "--output=jsonpath={.data.password}");
    const { stdout } = await lab.run(["redis-cli", "-h", store, "--pass", atob(stored), "client", "list"]);
    return stdout.match(/ cmd=ping /g)?.length === 2 || undefined;
  }

  async function replacingPods(components: string, work: () => Promise<unknown>, meanwhile = async () => {}) {
    const pods = () => system("get", "pods", `--selector=app.kubernetes.io/component in (${components})`, "-o=name");
    const old = (await pods()).trim().split("\n");
    await work();
    await poll(
      "the old pods are gone",
      async () => {
        await meanwhile();
        const now = await pods();
        return old.every((pod) => !now.includes(pod)) || undefined;
      },
      patienceMs,
    );
  }

  before(async () => {
    const { ratelimit } = await buildPrograms([rateLimitProgram], { report: () => undefined });
    // In the lab's default root, /bin leads to this machine's read-only /usr.
    await chmod(root, 0o755);
    await lab.addImage({ match: "envoyproxy/ratelimit", root, files: { "/bin/ratelimit": ratelimit }, user: "0:0" });
    // Valkey is a fork of Redis, and takes the same options.
    await lab.addImage({
      match: "valkey/valkey",
      files: { "/usr/local/bin/valkey-server": needProgram("redis-server") },
      user: "0:0",
    });
  });

  for (const isAssigned of [false, true])
    it(`starts ${isAssigned ? "with a user that the platform assigns" : "by one value"}`, async () => {
      const user = isAssigned ? await assignUser(lab) : 65_532;
      await install(["--set=rateLimit=true", `--set=assignedUsers=${isAssigned}`]);
      for (const what of [`${service}-store`, service])
        await lab.kubectl(["rollout", "status", what, `--namespace=${systemNamespace}`, "--timeout=180s"]);
      const pods = [
        "--selector=app.kubernetes.io/component in (ratelimit,ratelimit-store)",
        "-o=jsonpath={..runAsUser}",
      ];
      const users = () => lab.kubectl(["get", "pods", `--namespace=${systemNamespace}`, ...pods]);
      await poll(
        "only its new pods run",
        async () => (await users()) === `${user} ${user} ${user}` || undefined,
        patienceMs,
      );
      await poll("both replicas of the service reach the new store", bothReachTheStore, patienceMs);
    });

  it("allows 20 of 200 requests to a whole Gateway with two Envoys while routes change", async () => {
    shop = await makePlace({ lab }, "shop");
    await shop.apply(meshConfig(), limit("Closed"), gateway("web", [httpListener]), route("web", { gateway: "web" }));
    address = await shop.serves("web");
    await shop.when("httpfilter/quota", says("Accepted", "True"));
    await answers(address, "web.example", "200");
    const web = { namespace: "shop", name: "web" };
    // Each poll names a new tenant, so that polling uses up no quota that a later request needs.
    await untilEachEnvoy(lab, web, "200", async (envoy) => (await statuses(envoy, randomUUID(), 1)).join());
    const envoys = await envoysOf(lab, web);
    assert.equal(envoys.length, 2);
    const seen: string[] = [];
    for (let round = 0; round < 20; round++) {
      await shop.apply(route(`other-${round}`, { gateway: "web" }));
      for (const envoy of envoys) seen.push(...(await statuses(envoy, "a", 5)));
    }
    assert.deepEqual(seen, [...Array(20).fill("200"), ...Array(180).fill("429")]);
    assert.deepEqual(await statuses(address, "b", 1), ["200"]);
  });

  slow.it("fails no call while the pods of the service are replaced", async () => {
    const seen = new Set<string>();
    for (let round = 0; round < 3; round++)
      await replacingPods(
        "ratelimit",
        () => system("rollout", "restart", service),
        async () => {
          for (const status of await statuses(address, "a", 100)) seen.add(status);
        },
      );
    assert.deepEqual(seen, new Set(["429"]));
  });

  slow.it("keeps counting through an upgrade from a Valkey without a password, which it then demands", async () => {
    const options = { namespace: systemNamespace, image: "", replicas: 1, controllerName: "", assignedUsers: true };
    const items = Testing.synth(new RateLimitService(Testing.app(), "limits", options));
    async function apply(manifests: string): Promise<void> {
      await lab.kubectl(
        ["apply", "--server-side", "--force-conflicts", "--field-manager=helm", "--filename=-"],
        manifests,
      );
    }
    const both = "ratelimit,ratelimit-store";
    await replacingPods(both, async () =>
      apply(await readFile(path.join(import.meta.dirname, "support/released-rate-limit.yaml"), "utf8")),
    );
    await system("rollout", "status", service, "--timeout=120s");
    await answers(address, "web.example", "200");
    // The operator of that release generates no password.
    await system("scale", "deployment/gatewright", "--replicas=0");
    await system("wait", "--for=delete", "pods", "--selector=app.kubernetes.io/component=operator");
    await system("delete", "secret/gatewright-ratelimit-store");

    const seen: string[] = [];
    await replacingPods(
      both,
      async () => {
        await apply(JSON.stringify({ apiVersion: "v1", kind: "List", items }));
        await system("scale", "deployment/gatewright", "--replicas=1");
      },
      // Already the first round passes the limit, however few rounds there are.
      async () => void seen.push(...(await statuses(address, "during", 100))),
    );
    assert.deepEqual(new Set(seen), new Set(["200", "429"]));
    assert.deepEqual(await statuses(address, "after", 21), [...Array(20).fill("200"), "429"]);
    const store = await system("get", "service/gatewright-ratelimit-store", "--output=jsonpath={.spec.clusterIP}");
    assert.match((await lab.run(["redis-cli", "-h", store, "ping"])).stdout, /NOAUTH/);
  });

  it("fails as the filter says when the service is gone", async () => {
    await lab.kubectl(["scale", service, "--replicas=0", `--namespace=${systemNamespace}`]);
    await answers(address, "web.example", "503");
    await shop.apply(limit("Open"));
    await poll(
      "a spent tenant passes",
      async () => (await statuses(address, "a", 1))[0] === "200" || undefined,
      patienceMs,
    );
  });
}
