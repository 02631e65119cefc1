// Stores each costly input in a lab with two operators and two Envoys, while a neighbour sends requests and moves its endpoint.
import { truncate, writeFile } from "node:fs/promises";
import path from "node:path";
import { startAskedProgram } from "../../cluster/support/asked-program.ts";
import type { MoverCommand, MoverReport } from "../../cluster/support/endpoint-mover.ts";
import { type FaultLab, openFaultLab, processesOf, steadyGateway } from "../../cluster/support/fault-lab.ts";
import { route, systemNamespace } from "../../cluster/support/manifests.ts";
import { addresses } from "../../lab/index.ts";
import { bareManifest, manifest } from "../../support/manifest.ts";
import { pullSecret } from "../../support/module-manifests.ts";
import { pushImage } from "../../support/push-image.ts";
import { refusingPlugin } from "../../support/refusing-plugin.ts";
import { startRegistry } from "../../support/registry.ts";
import { pause } from "../cluster/program.ts";
import { memory } from "../process-usage.ts";
import { costlyInputs, type Input, teamHost } from "./inputs.ts";

const namespace = "team";
const backends = { address: addresses.node, app: 3001, stuck: 3002 };

const serviceAt = (name: string, address: string, port: number) => [
  bareManifest("Service", name, { ports: [{ port: 8080 }] }),
  manifest(
    "EndpointSlice",
    { name, labels: { "kubernetes.io/service-name": name } },
    { addressType: "IPv4", ports: [{ port }], endpoints: [{ addresses: [address] }] },
  ),
];

/** Returns 1 if something has restarted, or if the neighbour has lost a request or a second. */
export async function runDrill(only: RegExp): Promise<number> {
  await using opened = new AsyncDisposableStack();
  const cluster = opened.adopt(await openFaultLab("neighbours"), (each) => each.close());
  const script = path.join(import.meta.dirname, "team-backends.ts");
  opened.defer((await startAskedProgram(cluster.lab, script, backends)).close);
  const mover = opened.adopt(await furnish(cluster), (each) => each.close());
  const inputs = costlyInputs({ namespace, gateway: { ...steadyGateway, sectionName: "http" }, port: 8080 });
  console.log("| the team has | its answers | lost | slowest change, ms | restarts | operator, MiB | Envoy, MiB |");
  let [aloneMs, hasFailed] = [0, false];
  for (const input of inputs.filter(({ name }, at) => at === 0 || only.test(name))) {
    const { answers, lost, slowestMs } = await measure(cluster, input, () => mover.ask({ moves: 1 }));
    const pods = await Promise.all([
      podsOf(cluster, systemNamespace),
      podsOf(cluster, steadyGateway.namespace, "!app"),
    ]);
    const restarts = pods.flat().reduce((sum, pod) => sum + pod.restarts, 0);
    console.log(
      `| ${[input.name, answers, lost, slowestMs, restarts, ...(await Promise.all(pods.map(takePeak)))].join(" | ")} |`,
    );
    aloneMs ||= slowestMs;
    hasFailed ||= lost + restarts > 0 || slowestMs > aloneMs + 1_000;
  }
  if (only.test("wasm")) await hangInWasm(cluster, opened);
  return hasFailed ? 1 : 0;
}

async function podsOf({ lab }: FaultLab, where: string, selector = "") {
  const fields =
    '{range .items[*]}{.metadata.name} {.status.podIP} {.status.containerStatuses[0].restartCount}{"\\n"}{end}';
  const text = await lab.kubectl([
    "get",
    "pods",
    `--namespace=${where}`,
    `--selector=${selector}`,
    `--output=jsonpath=${fields}`,
  ]);
  return text
    .trim()
    .split("\n")
    .map((line) => {
      const [name = "", ip = "", restarts] = line.split(" ");
      return { name, ip, restarts: Number(restarts) };
    });
}

/** The most MiB that a process of these pods has had since the last call. */
async function takePeak(pods: readonly { readonly name: string }[]): Promise<number> {
  const pids = (await Promise.all(pods.map(({ name }) => processesOf(name)))).flat();
  const all = await Promise.all(pids.map(memory));
  for (const pid of pids) await writeFile(`/proc/${pid}/clear_refs`, "5");
  return Math.round(Math.max(...all.map(({ peakMiB }) => peakMiB)));
}

async function configure({ lab, field }: FaultLab, spec: object): Promise<void> {
  const name = await field("gatewayclass/gatewright", ".spec.parametersRef.name");
  await lab.kubectl([
    "patch",
    `meshconfig/${name}`,
    `--namespace=${systemNamespace}`,
    "--type=merge",
    `--patch=${JSON.stringify({ spec })}`,
  ]);
}

/** Admits the team, and returns the program that moves the neighbour's endpoint. */
async function furnish(cluster: FaultLab) {
  const { lab, address } = cluster;
  const patch = [{ op: "replace", path: "/spec/listeners/0/allowedRoutes/namespaces/from", value: "All" }];
  await cluster.kubectl("patch", "gateway/steady", "--type=json", `--patch=${JSON.stringify(patch)}`);
  await configure(cluster, { trafficExtensions: { luaNamespaces: [namespace] } });
  await lab.kubectl(["create", "namespace", namespace]);
  const own = (["app", "stuck"] as const).flatMap((name) => serviceAt(name, backends.address, backends[name]));
  await cluster.applyTo(namespace, ...own, ...serviceAt("back", address, 80));
  const pods = await podsOf(cluster, steadyGateway.namespace, "app=echo");
  await cluster.apply(
    ...serviceAt("moving", pods[0]?.ip ?? "", 3000),
    route("moving", { gateway: "steady", backend: "moving" }),
  );
  await cluster.allAnswer("moving.example", "200");
  const slice = `/apis/discovery.k8s.io/v1/namespaces/${steadyGateway.namespace}/endpointslices/moving`;
  const script = path.join(import.meta.dirname, "../../cluster/support/endpoint-mover.ts");
  return startAskedProgram<MoverCommand, MoverReport>(lab, script, {
    kubeconfig: lab.kubeconfig,
    slice,
    pods,
    gateway: address,
    host: "moving.example",
  });
}

async function measure(cluster: FaultLab, input: Input, move: () => Promise<MoverReport>) {
  const result = { answers: "", lost: 0, slowestMs: 0 };
  const done = new AbortController();
  async function neighbour(): Promise<void> {
    for (; !done.signal.aborted; await pause(200)) {
      const { durationsMs, failures } = await move();
      result.slowestMs = Math.round(Math.max(result.slowestMs, ...durationsMs));
      result.lost += failures;
    }
  }
  /** Once each Envoy serves a later route of the neighbour, it has the team's objects too. */
  async function team(): Promise<void> {
    await cluster.applyTo(namespace, ...input.objects);
    await cluster.apply(route("later", { gateway: "steady" }));
    await cluster.allAnswer("later.example", "200");
    result.answers = await sendAsTeam(cluster, input);
    for (const kind of ["gateway.networking.k8s.io/v1/httproutes", "config.aether.io/v1/httpfilters"])
      await cluster.lab.kubectl(["delete", "--raw", `/apis/${kind.replace("/v1/", `/v1/namespaces/${namespace}/`)}`]);
    await cluster.remove("httproute/later");
    await cluster.allAnswer("later.example", "404");
  }
  await cluster.steadily(() => Promise.all([neighbour(), team().finally(() => done.abort())]));
  return result;
}

/** Counts the team's answers by status. */
async function sendAsTeam({ lab, address }: FaultLab, { requests = 1, uploads }: Input): Promise<string> {
  const file = path.join(lab.folder, "upload");
  await writeFile(file, "");
  await truncate(file, 70e6);
  const headers = [`host: ${teamHost}`, "accept-encoding: br", "connection: close"].flatMap((each) => [
    "--header",
    each,
  ]);
  const one = [...(uploads ? ["--upload-file", file] : []), "--output", "/dev/null", `http://${address}/p0`];
  const flags = [
    "--silent",
    "--max-time",
    "8",
    "--write-out",
    "%{http_code} ",
    ...(uploads ? ["--parallel", "--parallel-immediate"] : []),
  ];
  const { stdout } = await lab.run([
    "curl",
    ...flags,
    ...headers,
    ...Array.from({ length: requests }, () => one).flat(),
  ]);
  const byStatus = Map.groupBy(stdout.trim().split(" "), (status) => (Number(status) < 200 ? "none" : status));
  return [...byStatus].map(([status, { length }]) => `${length} × ${status}`).join(", ");
}

async function hangInWasm(cluster: FaultLab, opened: AsyncDisposableStack): Promise<void> {
  const { lab, address } = cluster;
  const host = `${addresses.node}:5000`;
  const registry = opened.adopt(await startRegistry([addresses.node]), (each) => each.remove());
  opened.defer(await registry.serveAt(host, lab.inside));
  await pushImage(registry, "hang", "v1", {
    layers: [{ files: { "plugin.wasm": refusingPlugin("x-hang", "good", "hangs") } }],
  });
  await configure(cluster, { modules: { fetch: { caCertificates: registry.authority } } });
  const crds = path.join(import.meta.dirname, "../../../crd-types/src/generated/crds/istio");
  await lab.kubectl(["apply", "--server-side", "--force-conflicts", `--filename=${crds}`]);
  await lab.kubectl(["wait", "--for=condition=Established", "crd/trafficextensions.extensions.istio.io"]);
  const wasm = { url: `oci://${host}/hang:v1`, imagePullSecret: "pull", failStrategy: "FAIL_OPEN" };
  const extension = bareManifest("TrafficExtension", "hang", { wasm });
  await cluster.applyTo(systemNamespace, pullSecret(registry.dockerConfig.replace(registry.host, host)), extension);
  const says = (reason: string) =>
    lab.kubectl([
      "wait",
      "trafficextension/hang",
      `--namespace=${systemNamespace}`,
      "--timeout=120s",
      `--for=jsonpath={.status.conditions[?(@.type=="Programmed")].reason}=${reason}`,
    ]);
  await says("Programmed");
  await pause(2_000);
  const startedMs = performance.now();
  const seconds = () => Math.round((performance.now() - startedMs) / 1000);
  await lab.run([
    "curl",
    "--max-time",
    "1",
    "--header",
    "host: steady.example",
    "--header",
    "x-hang: 1",
    `http://${address}/`,
  ]);
  await says("CrashedInTraffic");
  console.log(`Wasm that hangs is withdrawn after ${seconds()} s.`);
  await cluster.allAnswer("steady.example", "200");
  console.log(`Both Envoys serve after ${seconds()} s.`);
}
