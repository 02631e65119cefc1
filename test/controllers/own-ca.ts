// The operator and the mesh with CAs from cert-manager, as docs/reference/operator.md gives them.
import assert from "node:assert/strict";
import { systemNamespace } from "../cluster/support/manifests.ts";
import { account, client, matches } from "../cluster/support/mtls-shop.ts";
import { installCrds } from "../conformance/install-crds.ts";
import { installGatewright } from "../conformance/installation.ts";
import { blocksIn, type Reader, root } from "../examples/reader.ts";
import { certManagerProgram } from "../lab/index.ts";
import { shellImage } from "../lab/testing/pod.ts";
import { poll } from "../support/wait.ts";
import { installCertManager, renew } from "./support/cert-manager.ts";
import { marked, useCluster } from "./support/cluster.ts";
import { patienceMs, startTraffic, type Traffic } from "./support/traffic.ts";

const names = ["gatewright-ca", "gatewright-mesh-ca"];

// Short connections make each Envoy show its certificate again and again.
const policy = `
apiVersion: config.aether.io/v1
kind: ServicePolicy
metadata: { name: app }
spec:
  targetRefs: [{ name: app }]
  mtls: { callers: [${account("web")}, { type: Gateway, gateway: { name: web } }] }
  maxConnectionAge: 2s
`;

const marking = (name: string, target: string, value: string) => `
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: { name: ${name} }
spec: { targetRefs: [${target}], headerMutation: { response: { set: [{ name: x-${name}, value: ${value} }] } } }
`;

describe("CAs from cert-manager", function () {
  this.timeout(20 * 60_000);
  let reader: Reader | undefined;
  let traffic: Traffic;
  let address = "";
  after(() => (traffic?.[Symbol.dispose](), reader?.close()));
  const cluster = useCluster("ca", [certManagerProgram]);
  const { lab, field, folder } = cluster;
  const apply = (...documents: readonly string[]) =>
    lab.kubectl(["apply", "--filename=-"], ["", ...documents].join("\n---\n"));
  const inSystem = (...args: readonly string[]) => lab.kubectl([...args, `--namespace=${systemNamespace}`]);
  const shell = (pod: string, script: string) => lab.kubectl(["exec", pod, "--", "bash", "-c", script]);
  const fromPod = (pod: string) => () => shell(pod, "curl -sSi --max-time 5 http://app/ 2>&1; true");

  async function publishesRoot(): Promise<void> {
    const own = atob(await inSystem("get", "secret/gatewright-mesh-ca", "--output=jsonpath={.data.tls\\.crt}"));
    const published = () => field("clustertrustbundle/gatewright.dev:mesh:roots", ".spec.trustBundle");
    await poll("the root", async () => (await published()).includes(own.trim()) || undefined);
  }

  /** Only an Envoy that is connected to the operator gets a change. */
  async function allGetChange(value: string): Promise<void> {
    await apply(marking("gateway", "{ kind: Gateway, name: web }", value), marking("mesh", "{ name: app }", value));
    const curl = ["curl", "-ski", "-u", "admin:secret", `--resolve`, `localhost:8443:${address}`];
    const fromOutside = async () => (await lab.run([...curl, "https://localhost:8443/"])).stdout;
    await matches(fromOutside, new RegExp(`^HTTP/\\S+ 200.*x-gateway: ${value}`, "s"), patienceMs);
    await matches(fromPod("web"), new RegExp(`^HTTP/1.1 200.*x-mesh: ${value}`, "s"), patienceMs);
  }

  async function restart(deployment: string, namespace: string): Promise<void> {
    const kubectl = (...args: readonly string[]) => lab.kubectl([...args, `--namespace=${namespace}`]);
    const old = (await kubectl("get", "pods", "--output=name"))
      .split("\n")
      .filter((pod) => pod.startsWith(`pod/${deployment}-`));
    await kubectl("delete", "--timeout=240s", ...old.slice(0, 1));
    for (const pod of old.slice(1)) {
      await kubectl("rollout", "status", `deployment/${deployment}`, "--timeout=240s");
      await kubectl("delete", "--timeout=240s", pod);
    }
    await kubectl("rollout", "status", `deployment/${deployment}`, "--timeout=240s");
  }

  /** The distinct statuses of the calls of a listed pod and of another one during some work. */
  async function callsDuring(work: () => Promise<unknown>) {
    const pods = ["web", "batch"];
    const send = "curl -s -o /dev/null -m 20 -w '%{http_code}\\n' --rate 10/s 'http://app/?[1-5]'";
    const loads = pods.map((pod) => shell(pod, `until [ -e /tmp/end ]; do ${send}; done; rm /tmp/end`));
    try {
      await work();
    } finally {
      await Promise.all(pods.map((pod) => shell(pod, "touch /tmp/end")));
    }
    return (await Promise.all(loads)).map((text) => [...new Set(text.trim().split("\n"))].toSorted());
  }

  before(async () => {
    await cluster.startLab({ secondNode: true });
    await lab.addImage(shellImage);
    await lab.kubectl(["cordon", "node-2"]);
    await installCrds(lab, "--channel=experimental");
    reader = await cluster.openReader();
    await (await installCertManager(cluster, reader)).start({ gatewayAPI: { enabled: true } });
    const [{ text } = assert.fail()] = marked(await blocksIn("docs/reference/operator.md"), "own-ca");
    await lab.kubectl(["create", "namespace", systemNamespace]);
    for (const name of names) await apply(text.replaceAll("gatewright-ca", name));
    await inSystem("wait", "certificates", "--all", "--for=condition=Ready", "--timeout=120s");

    await installGatewright(lab, { folder, replicas: 2, version: "test", mesh: true });
    await lab.kubectl(["apply", `--filename=${root}/examples/production`]);
    await apply(client("web", "node-2"), client("batch", "node-2"), policy);
    await lab.kubectl(["wait", "servicepolicy/app", "--for=condition=Programmed", "--timeout=300s"]);
    await matches(fromPod("batch"), /^HTTP\/1.1 403/, patienceMs);
    address = await cluster.gatewayAddress();
    await lab.kubectl(["rollout", "status", "deployment", "--timeout=240s"]);
    traffic = startTraffic(lab, { address });
    await traffic.serves("app");
  });

  it("serve a Gateway and the mesh, and doctor agrees", async () => {
    await publishesRoot();
    await allGetChange("first");
    const { stdout } = await lab.run([`${folder}/gatewright`, "doctor", `--kubeconfig=${lab.kubeconfig}`]);
    assert.match(stdout, /^ok +authorities +the operator's CAs can sign/m);
  });

  it("are renewed without a failed request, also when the operator and the Gateway's Envoys restart then", async () => {
    const work = async () => {
      for (const name of names) await renew(lab, name, systemNamespace);
      await publishesRoot();
      await allGetChange("renewed");
      await restart("gatewright", systemNamespace);
      await allGetChange("reconnected");
      await restart("web-gatewright", "default");
      await allGetChange("restarted");
    };
    const calls = await callsDuring(async () => {
      const { users, strangers } = await traffic.during("a renewal of the CAs, and restarts", work);
      assert.deepEqual([users, strangers], [["200 app"], ["401"]]);
    });
    assert.deepEqual(calls, [["200"], ["403"]]);
  });

  it("can get new keys, which is cert-manager's default, and all Envoys connect again", async () => {
    const work = async () => {
      for (const name of names) {
        await inSystem(
          "patch",
          `certificate/${name}`,
          "--type=merge",
          '--patch={"spec":{"privateKey":{"rotationPolicy":"Always"}}}',
        );
        await renew(lab, name, systemNamespace);
      }
      await publishesRoot();
      await restart("gatewright", systemNamespace);
      await allGetChange("rekeyed");
      await traffic.serves("app");
    };
    const [, ofStranger] = await callsDuring(() => traffic.during("new keys of the CAs, and a restart", work));
    assert.ok(!ofStranger?.includes("200"));
  });
});
