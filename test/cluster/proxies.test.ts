// How Envoys are deployed, on two nodes and under load.
import assert from "node:assert/strict";
import { parse } from "yaml";
import { installGatewright } from "../conformance/installation.ts";
import { blocksIn } from "../examples/reader.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { shellImage } from "../lab/testing/pod.ts";
import { poll } from "../support/wait.ts";
import { makeCertificate } from "../support/certificates.ts";
import { listenerSays, makePlace, patienceMs, type Place, says } from "./support/case-places.ts";
import {
  gateway,
  httpListener,
  httpsListener,
  meshConfig,
  route,
  secret,
  systemNamespace,
} from "./support/manifests.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { startSteadyLoad, type SteadyLoad } from "./support/steady-load.ts";

describeInLab("the Envoys of a Gateway", function () {
  this.timeout(20 * 60_000);
  // Each step builds on the one before.
  this.bail(true);
  describeProxies();
});

const host = "steady.example";
const listeners = [httpListener, httpsListener(host, "steady")];
const onPort = (port: number) => ({ name: `http-${port}`, port, protocol: "HTTP" });

function describeProxies(): void {
  const { lab, folder, startLab, removeLab } = ownLab("proxies");
  let place: Place;
  let load: SteadyLoad | undefined;
  let nodes: readonly string[] = [];

  const words = async (...args: readonly string[]) => (await place.kubectl(...args)).split(/\s+/).filter(Boolean);
  const of = (name: string) => `--selector=gateway.networking.k8s.io/gateway-name=${name}`;
  const configure = (proxy: object) => place.apply(meshConfig({ replicas: undefined, ...proxy }));
  /** Waits until the Gateway has only these pods, each as `owner network ready`. */
  const runs = (...wanted: readonly string[]) =>
    poll(
      `the pods are ${wanted.join(", ")}`,
      async () => {
        const format = `{.metadata.ownerReferences[0].kind}/{.spec.hostNetwork}/{.spec.containers[0].ports[?(@.name=="tcp-80")].hostPort}/{.status.containerStatuses[0].ready}`;
        assert.deepEqual(
          await words("get", "pods", of("steady"), `--output=jsonpath={range .items[*]}${format} {end}`),
          wanted,
        );
        return true;
      },
      patienceMs,
    );
  /** The status, or 000 without a connection. */
  const ask = async (address: string, more = host) =>
    (await lab.run(["curl", "-so/dev/null", "-m5", "-w%{http_code}", `-Hhost: ${more}`, `http://${address}`])).stdout;
  const answers = (address: string, more = host) =>
    poll(`${address} answers`, async () => (await ask(address, more)) === "200" || undefined, patienceMs);
  const configureClass = (spec: object) =>
    lab.kubectl(
      ["apply", "--filename=-"],
      JSON.stringify({
        ...meshConfig(),
        metadata: { name: "class", namespace: systemNamespace },
        spec,
      }),
    );
  const grant = (...namespaces: readonly string[]) => configureClass({ hostAccess: { namespaces } });

  before(async () => {
    await startLab({ secondNode: true });
    await installGatewright(lab, { folder, replicas: 1, version: "0.1.0" });
    await grant();
    const parametersRef = { group: "config.aether.io", kind: "MeshConfig", name: "class", namespace: systemNamespace };
    await lab.kubectl([
      "patch",
      "gatewayclass/gatewright",
      "--type=merge",
      `--patch=${JSON.stringify({ spec: { parametersRef } })}`,
    ]);
    place = await makePlace({ lab }, "shop");
    nodes = await words(
      "get",
      "nodes",
      '--output=jsonpath={.items[*].status.addresses[?(@.type=="InternalIP")].address}',
    );
    const certificate = makeCertificate({ dnsNames: [host], authority: true });
    await configure({});
    await place.apply(
      secret("steady", certificate),
      gateway("steady", listeners),
      route("steady", { gateway: "steady" }),
    );
    const address = await place.serves("steady");
    await answers(address);
    load = await startSteadyLoad(lab, { address, host, certificate, folder });
  });
  after(async () => {
    await load?.close();
    await removeLab();
  });

  it("stay while the DaemonSet that is to replace them has no node, and the status says so", async () => {
    await load?.steadily(async () => {
      await configure({ kind: "DaemonSet", scheduling: { nodeSelector: { pool: "none" } } });
      await place.when(
        "gateway/steady",
        says("Programmed", "False", "Pending", /the Deployment serves until .* no node matches/),
      );
      await runs("ReplicaSet///true");
    });
  });

  it("become a DaemonSet and a Deployment again without a failed request", async () => {
    await load?.steadily(async () => {
      await configure({ kind: "DaemonSet", minReadySeconds: 2 });
      await runs("DaemonSet///true", "DaemonSet///true");
      await configure({
        replicas: 2,
        minReadySeconds: 2,
        logLevel: "info",
        service: { nodePorts: [{ port: 80, nodePort: 30_080 }] },
      });
      await runs("ReplicaSet///true", "ReplicaSet///true");
      await answers(`${nodes[0]}:30080`);
    });
    assert.deepEqual(await words("get", "daemonsets", "--output=name"), []);
  });

  it("get the volume and sidecar of the documentation while they run, and the sidecar gets their log", async () => {
    const blocks = await blocksIn("docs/reference/proxies.md");
    const { spec } = parse(blocks.find(({ text }) => text.includes("sidecars:"))?.text ?? "");
    await lab.addImage(shellImage);
    await lab.addImage({
      match: "registry.example.com/shipper",
      entrypoint: ["/bin/bash", "-c", "cat /logs/first; trap exit TERM; tail -F /logs/access.log & wait"],
    });
    const first = {
      name: "first",
      image: shellImage.match,
      args: ["echo prepared by $UID > /logs/first"],
      securityContext: { runAsUser: 1000 },
      volumeMounts: spec.proxy.volumeMounts,
    };
    const shipped = () => place.kubectl("logs", of("steady"), "--container=shipper", "--tail=-1");
    await load?.steadily(async () => {
      await configureClass({ ...spec, proxy: { ...spec.proxy, initContainers: [first] } });
      await poll(
        "the sidecar has the log",
        async () => (assert.match(await shipped(), /prepared by 1000[^]*steady\.example/), true),
        patienceMs,
      );
    });
    await grant();
  });

  it("keep their number when an autoscaler takes over, and get new labels, strategy and traffic policies", async () => {
    const field = (kind: string, name: string) =>
      place.kubectl("get", `${kind}/steady-gatewright`, `--output=jsonpath={.spec.${name}}`);
    await load?.steadily(async () => {
      await configure({
        autoscaling: {
          minReplicas: 1,
          maxReplicas: 3,
          targetMemoryPercent: 70,
          behavior: { scaleDown: { selectPolicy: "Disabled" } },
        },
        rollingUpdate: { maxSurge: "100%", maxUnavailable: 0 },
        minReadySeconds: 2,
        podLabels: { team: "shop" },
        service: { internalTrafficPolicy: "Cluster", trafficDistribution: "PreferSameZone" },
      });
      await poll(
        "both pods have the label",
        async () => {
          const teams = "--output=jsonpath={range .items[*]}{.metadata.labels.team}/{.spec.initContainers} {end}";
          assert.deepEqual(await words("get", "pods", of("steady"), teams), ["shop/", "shop/"]);
          return true;
        },
        patienceMs,
      );
    });
    assert.equal(await field("deployment", "replicas"), "2");
    assert.equal(await field("deployment", "strategy.rollingUpdate.maxSurge"), "100%");
    assert.equal(await field("service", "trafficDistribution"), "PreferSameZone");
    assert.equal(await field("hpa", "metrics[*].containerResource.container"), "envoy envoy");
    assert.equal(await field("hpa", "behavior.scaleDown.selectPolicy"), "Disabled");
  });

  slow.it("get host ports only when the class grants them, without a failed request", async () => {
    await load?.steadily(async () => {
      await configure({ kind: "DaemonSet", network: "HostPorts" });
      await place.when("gateway/steady", says("Accepted", "False", "InvalidParameters", /hostAccess/));
      assert.equal(await ask(nodes[0] ?? ""), "000");
      await grant("shop");
      await runs("DaemonSet//80/true", "DaemonSet//80/true");
    });
    for (const node of nodes) assert.equal(await ask(node), "200");
  });

  slow.it("move into the host's network one by one, and show nothing there but their listeners", async () => {
    await load?.steadily(async () => {
      await configure({ kind: "DaemonSet", network: "Host" });
      await runs("DaemonSet/true/80/true", "DaemonSet/true/80/true");
    });
    for (const node of nodes) assert.deepEqual([await ask(node), await ask(`${node}:19001/ready`)], ["200", "000"]);
  });

  slow.it("share their nodes with another Gateway, but never a port", async () => {
    const other = (...ports: readonly number[]) => gateway("other", ports.map(onPort));
    await place.apply(other(8080), route("other", { gateway: "other" }));
    for (const node of nodes) await answers(`${node}:8080`, "other.example");
    await load?.steadily(async () => {
      await place.apply(other(8080, 80));
      await place.when("gateway/other", listenerSays("http-80", "Accepted", "False", "PortUnavailable"));
      await poll(
        "the scheduler refuses the port",
        async () =>
          (await place.kubectl("get", "pods", of("other"), "--output=jsonpath={..message}")).includes("free ports") ||
          undefined,
        patienceMs,
      );
    });
    await place.kubectl("delete", "gateway/other");
  });

  slow.it("leave the host's network for a Deployment without a failed request", async () => {
    await load?.steadily(async () => {
      await configure({});
      await runs("ReplicaSet///true");
    });
  });

  slow.it("have the addresses of their nodes where no load balancer is", async () => {
    await configure({ kind: "DaemonSet", network: "Host", service: { type: "ClusterIP" } });
    await place.when(
      "gateway/steady",
      ({ status }) => status?.addresses?.map(({ value }) => value).join() === nodes.join(),
    );
    await place.when("gateway/steady", says("Programmed", "True"));
  });

  slow.it("know the memory limit that a LimitRange gives them", async () => {
    const limits = [{ type: "Container", default: { memory: "300Mi" } }];
    await place.apply({ apiVersion: "v1", kind: "LimitRange", metadata: { name: "small" }, spec: { limits } });
    // Without the default limit, a LimitRange can give one.
    await configure({ resources: { limits: { memory: "0" } } });
    await runs("ReplicaSet///true");
    const [address] = await words("get", "pods", of("steady"), "--output=jsonpath={.items[0].status.podIP}");
    await poll("the heap counts against the limit", async () => {
      const { stdout } = await lab.run(["curl", "-s", `http://${address}:19001/stats/prometheus`]);
      const pressure = (name: string) =>
        Number(new RegExp(`^envoy_overload_\\w*${name}_pressure\\S* (\\d+)`, "m").exec(stdout)?.[1]);
      return pressure("container_memory") > pressure("fixed_heap") || undefined;
    });
  });
}
