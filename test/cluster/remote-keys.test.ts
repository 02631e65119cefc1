// JWT keys from a provider in the cluster, with two replicas of the operator.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { addresses } from "../lab/index.ts";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { makeSigningKey } from "../support/key-provider.ts";
import { bareManifest, manifest } from "../support/manifest.ts";
import { untilEachEnvoy } from "./support/each-envoy.ts";
import { type FaultLab, openFaultLab, steadyGateway } from "./support/fault-lab.ts";
import { route, systemNamespace } from "./support/manifests.ts";

describeInLab("JWT keys from a URL in a cluster", function () {
  this.timeout(15 * 60_000);
  describeKeys();
});

const port = 5001;
const provider = { name: "id", issuer: "id", keysURL: "https://id.invalid/keys", backendRef: { name: "id", port: 80 } };
const extensionRef = { group: "config.aether.io", kind: "HTTPFilter", name: "tokens" };
const objects = [
  bareManifest("Service", "id", { ports: [{ name: "http", port: 80 }] }),
  manifest(
    "EndpointSlice",
    { name: "id", labels: { "kubernetes.io/service-name": "id" } },
    { addressType: "IPv4", ports: [{ name: "http", port }], endpoints: [{ addresses: [addresses.node] }] },
  ),
  bareManifest("HTTPFilter", "tokens", { jwt: { providers: [provider] } }),
  route("guarded", { gateway: "steady", filters: [{ type: "ExtensionRef", extensionRef }] }),
];

function describeKeys(): void {
  const key = makeSigningKey("one");
  let faults: FaultLab;
  let server: ChildProcess | undefined;

  before(async () => {
    faults = await openFaultLab("keys");
  });
  after(async () => {
    server?.stdin?.end();
    await faults?.close();
  });

  const system = (...args: string[]) => faults.lab.kubectl([...args, `--namespace=${systemNamespace}`]);
  const freshness = (reason: RegExp) =>
    faults.becomes("httpfilter/tokens", '.status.conditions[?(@.type=="KeysFresh")].reason', reason);

  async function statusOfToken(address = faults.address): Promise<string> {
    const headers = ["-H", "host: guarded.example", "-H", `authorization: Bearer ${key.tokenOf({ iss: "id" })}`];
    const curl = ["curl", "-s", "-m", "10", "-o", "/dev/null", "-w", "%{http_code}", ...headers];
    return (await faults.lab.run([...curl, `http://${address}/`])).stdout;
  }

  /** The keys fill more than one value of a ConfigMap. The server ends with its input. */
  function serveKeys(): ChildProcess {
    const keys = [key.jwk, ...Array.from({ length: 120 }, (_, index) => makeSigningKey(`spare-${index}`).jwk)];
    const script = `http.createServer((_, response) => response.end(process.argv[1])).listen(${port}, "${addresses.node}");
      process.stdin.resume().on("end", () => process.exit());`;
    const [command = "", ...args] = faults.lab.inside([process.execPath, "-e", script, JSON.stringify({ keys })]);
    return spawn(command, args, { stdio: ["pipe", "ignore", "inherit"] });
  }

  it("keeps the keys when all operators are replaced while the provider is down", async () => {
    await faults.apply(...objects);
    await freshness(/KeysUnavailable/);
    await faults.answers("guarded.example", "500");
    server = serveKeys();
    await freshness(/Fetched/);
    await untilEachEnvoy(faults.lab, steadyGateway, "200", statusOfToken, 60_000);
    await poll("saved keys", async () => /gatewright-keys-/.exec(await system("get", "configmaps"))?.[0], 60_000);
    server.stdin?.end();
    await system("delete", "pods", "--all");
    await faults.rollout("deployment/gatewright", systemNamespace);
    await freshness(/FetchFailed/);
    await faults.takesChanges("meanwhile");
    assert.deepEqual([await statusOfToken(), await faults.ask("guarded.example")], ["200", "401"]);
    await faults.counts("gatewright_provider_keys_age_seconds", /id.invalid/, (sum) => sum > 0 && sum < 3_600);
  });

  it("restores saved keys and the session key when they are deleted, while the provider is down", async () => {
    const saved =
      /\S*gatewright-keys-\S+/.exec(await system("get", "configmaps", "--output=name"))?.[0] ?? assert.fail();
    const kept = [saved, "secret/gatewright-session-key"];
    const content = () => system("get", ...kept, "--output=jsonpath={.items[*].data}");
    const before = await content();
    await system("delete", ...kept, "--wait=false");
    assert.ok((await poll("both objects", content, 60_000)) === before);
  });
}
