// A cluster with Gatewright from its image and charts, a fault proxy between it and the API server, and a Gateway under constant load.
import assert from "node:assert/strict";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { installGatewright } from "../../conformance/installation.ts";
import { addresses, type Lab } from "../../lab/index.ts";
import { pkiFiles } from "../../lab/pki.ts";
import { poll } from "../../support/wait.ts";
import { type Certificate, makeCertificate } from "../../support/certificates.ts";
import { type AskedProgram, startAskedProgram } from "./asked-program.ts";
import { untilEachEnvoy } from "./each-envoy.ts";
import type { FaultCommand, FaultReport } from "./fault-proxy.ts";
import {
  backend,
  gateway,
  httpListener,
  httpsListener,
  meshConfig,
  route,
  secret,
  systemNamespace,
} from "./manifests.ts";
import { type OwnLab, ownLab } from "../../lab/testing/own-lab.ts";
import type { RivalOptions, RivalReport } from "./rival.ts";
import { startSteadyLoad } from "./steady-load.ts";
import { untilNoPodTerminates } from "./terminating-pods.ts";

const namespace = "faults";
export const steadyGateway = { namespace, name: "steady" };
const proxyPort = 7443;
/** The host under constant load. */
const steadyHost = "steady.example";

type Condition = {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
  readonly observedGeneration?: number;
};
type WithStatus = {
  readonly metadata: { readonly generation: number };
  readonly status?: {
    readonly conditions?: readonly Condition[];
    readonly parents?: readonly { readonly controllerName: string; readonly conditions: readonly Condition[] }[];
    readonly listeners?: readonly { readonly name: string; readonly conditions: readonly Condition[] }[];
  };
};

export type FaultLab = {
  readonly lab: Lab;
  /** The address of the Gateway under load. */
  readonly address: string;
  /** Of the Gateway's second host, `spare.example`. */
  readonly spareCertificate: Certificate;
  /** Sends a command to the fault proxy, and returns its report. */
  readonly command: (command?: FaultCommand) => Promise<FaultReport>;
  /** Sends requests during and after the work. Every response must be 200. */
  readonly steadily: (work: () => Promise<unknown>) => Promise<number>;
  readonly applyTo: (namespace: string, ...items: readonly object[]) => Promise<string>;
  readonly apply: (...items: readonly object[]) => Promise<string>;
  readonly kubectl: (...args: readonly string[]) => Promise<string>;
  /** A field of an object, by JSONPath without braces. */
  readonly field: (what: string, jsonpath: string) => Promise<string>;
  readonly remove: (...what: readonly string[]) => Promise<string>;
  /** The status that a host of the Gateway answers with; 000: none. */
  readonly ask: (host: string, options?: AskOptions) => Promise<string>;
  /** Waits until one request through the Gateway's Service gets this status. */
  readonly answers: (host: string, status: string, options?: AskOptions) => Promise<true>;
  /** Waits until each Envoy of the Gateway answers with this status. */
  readonly allAnswer: (host: string, status: string, options?: Pick<AskOptions, "tls">) => Promise<true>;
  /** Waits until an object's conditions say what is expected of its latest generation. */
  readonly says: (what: string, conditions: Readonly<Record<string, string>>) => Promise<true>;
  /** A new route is served and reported, and is gone when it is deleted. */
  readonly takesChanges: (name: string) => Promise<void>;
  /** Returns the last known list if the API server is down. */
  readonly operators: () => Promise<readonly Operator[]>;
  readonly leader: () => Promise<string>;
  /** The identity in the Lease: the pod's name and an ID of its process. */
  readonly leaseHolder: () => Promise<string>;
  /** The sum of a metric over all operators, of those samples whose labels match. */
  readonly metric: (name: string, labels?: RegExp) => Promise<number>;
  /** The logs of all running operators. */
  readonly log: () => Promise<string>;
  /** The log of the pod's current container. */
  readonly logOf: (pod: string) => Promise<string>;
  /** Waits until a metric, summed over all operators, is as it should be. */
  readonly counts: (name: string, labels: RegExp, isSo: (sum: number) => boolean) => Promise<true>;
  /** Waits until a field of an object matches. */
  readonly becomes: (what: string, jsonpath: string, wanted: RegExp) => Promise<true>;
  /** Runs a competing controller during the work. */
  readonly against: (
    options: Omit<RivalOptions, "kubeconfig">,
    work: (rival: () => Promise<RivalReport>) => Promise<unknown>,
  ) => Promise<void>;
  /** Kills all processes of a pod, as the OOM killer does. */
  readonly killProcesses: (pod: string) => Promise<void>;
  readonly isRunning: (pod: string) => Promise<boolean>;
  /** Signals all processes of a pod. */
  readonly signalProcesses: (pod: string, signal: NodeJS.Signals) => Promise<void>;
  readonly rollout: (what: string, where?: string) => Promise<void>;
  readonly close: () => Promise<void>;
};

type Operator = { readonly pod: string; readonly ip: string };

type AskOptions = { readonly address?: string; readonly tls?: boolean };

export async function openFaultLab(name: string): Promise<FaultLab> {
  const own = ownLab(name);
  try {
    return await openIn(own);
  } catch (error) {
    await own.removeLab();
    throw error;
  }
}

async function openIn({ lab, folder, startLab, removeLab }: OwnLab): Promise<FaultLab> {
  await startLab();
  const proxy = await startFaultProxy(lab);
  // Operators reach the API server through the proxy. Its address is one that the server's certificate has.
  const environment = { KUBERNETES_SERVICE_HOST: addresses.node, KUBERNETES_SERVICE_PORT: String(proxyPort) };
  await installGatewright(lab, { folder, replicas: 2, version: "test", environment });

  const kubectl = (...args: readonly string[]) => lab.kubectl([...args, `--namespace=${namespace}`]);
  const applyTo = (where: string, ...items: readonly object[]) =>
    lab.kubectl(
      ["apply", "--server-side", "--force-conflicts", `--namespace=${where}`, "--filename=-"],
      JSON.stringify({ apiVersion: "v1", kind: "List", items }),
    );
  const apply = (...items: readonly object[]) => applyTo(namespace, ...items);
  const field = (what: string, jsonpath: string) => kubectl("get", what, `--output=jsonpath={${jsonpath}}`);
  const read = async (what: string) => JSON.parse(await kubectl("get", what, "--output=json")) as WithStatus;

  await lab.kubectl(["create", "namespace", namespace]);
  const [certificate, spareCertificate] = [steadyHost, "spare.example"].map((host) =>
    makeCertificate({ dnsNames: [host] }),
  );
  assert.ok(certificate && spareCertificate);
  await apply(
    ...backend("echo"),
    meshConfig(),
    secret("steady", certificate),
    secret("spare", spareCertificate),
    gateway("steady", [httpListener, httpsListener(steadyHost, "steady"), httpsListener("spare.example", "spare")]),
    route("steady", { gateway: "steady" }),
    route("spare", { gateway: "steady" }),
  );
  const rollout = async (what: string, where = namespace) => {
    await lab.kubectl(["rollout", "status", what, `--namespace=${where}`, "--timeout=240s"]);
    if (where === systemNamespace) await untilNoPodTerminates(lab, where);
  };
  await rollout("deployment/echo");
  await kubectl("wait", "--for=condition=Programmed", "gateway/steady", "--timeout=240s");
  await rollout("deployment/steady-gatewright");
  const address = await field("gateway/steady", ".status.addresses[0].value");

  const leaseHolder = () =>
    lab.kubectl([
      "get",
      "lease/gatewright",
      `--namespace=${systemNamespace}`,
      "--output=jsonpath={.spec.holderIdentity}",
    ]);
  const ask = async (host: string, options: AskOptions = {}): Promise<string> => {
    const [scheme, port] = options.tls === true ? ["https", 443] : ["http", 80];
    const { stdout } = await lab.run([
      "curl",
      "--silent",
      "--insecure",
      "--output",
      "/dev/null",
      "--write-out",
      "%{http_code}",
      "--max-time",
      "10",
      "--resolve",
      `${host}:${port}:${options.address ?? address}`,
      `${scheme}://${host}/`,
    ]);
    return stdout;
  };
  const answers = (host: string, status: string, options?: AskOptions) =>
    poll(
      `${status} from ${host}`,
      async () => {
        const found = await ask(host, options);
        if (found !== status) throw new Error(`it is ${found}`);
        return true as const;
      },
      patienceMs,
    );
  const allAnswer: FaultLab["allAnswer"] = (host, status, options) =>
    untilEachEnvoy(lab, steadyGateway, status, (envoy) => ask(host, { ...options, address: envoy }));
  const says = (what: string, expected: Readonly<Record<string, string>>) =>
    poll(
      `${what} says ${JSON.stringify(expected)}`,
      async () => {
        const { metadata, status } = await read(what);
        const all = [...(status?.conditions ?? []), ...(status?.parents ?? []).flatMap((each) => each.conditions)];
        for (const [type, wanted] of Object.entries(expected)) {
          const found = all.find((each) => each.type === type);
          const isSo = found?.status === wanted && found.observedGeneration === metadata.generation;
          if (!isSo) throw new Error(`of generation ${metadata.generation} it says ${JSON.stringify(all)}`);
        }
        return true as const;
      },
      patienceMs,
    );

  const load = await startSteadyLoad(lab, { address, host: steadyHost, certificate, folder });
  await allAnswer(steadyHost, "200");
  await allAnswer(steadyHost, "200", { tls: true });
  await answers(steadyHost, "200");
  await answers(steadyHost, "200", { tls: true });

  let known: readonly Operator[] = [];
  const operators = async (): Promise<readonly Operator[]> => {
    const text = await lab
      .kubectl([
        "get",
        "pods",
        `--namespace=${systemNamespace}`,
        "--field-selector=status.phase=Running",
        '--output=jsonpath={range .items[*]}{.metadata.name} {.status.podIP}{"\\n"}{end}',
      ])
      // Fall back to the last known list.
      .catch(() => undefined);
    if (text === undefined) return known;
    known = text.split("\n").flatMap((line) => {
      const [pod, ip] = line.split(" ");
      return pod && ip ? [{ pod, ip }] : [];
    });
    return known;
  };

  const logOf = (pod: string) => lab.kubectl(["logs", pod, `--namespace=${systemNamespace}`]);
  const metric = async (metricName: string, labels = /^/): Promise<number> => {
    let sum = 0;
    for (const { ip } of await operators())
      for (const line of (await metricsOf(lab, ip)).split("\n")) {
        const [, found, of = "", value] = /^(\w+)(?:\{(.*)\})? (\S+)$/.exec(line) ?? [];
        if (found === metricName && labels.test(of)) sum += Number(value);
      }
    return sum;
  };

  return {
    lab,
    address,
    spareCertificate,
    command: (command = {}) => proxy.ask(command),
    apply,
    applyTo,
    kubectl,
    field,
    ask,
    answers,
    allAnswer,
    says,
    operators,
    rollout,
    remove: (...what) => kubectl("delete", "--ignore-not-found", "--timeout=120s", ...what),
    steadily: load.steadily,
    takesChanges: async (routeName) => {
      await apply(route(routeName, { gateway: "steady" }));
      await answers(`${routeName}.example`, "200");
      await says(`httproute/${routeName}`, { Accepted: "True", ResolvedRefs: "True" });
      await says("gateway/steady", { Accepted: "True", Programmed: "True" });
      await kubectl("delete", "httproute", routeName);
      await answers(`${routeName}.example`, "404");
    },
    leaseHolder,
    leader: () =>
      poll(
        "a leader that runs",
        async () => {
          const holder = await leaseHolder();
          return (await operators()).find(({ pod }) => holder.startsWith(pod))?.pod;
        },
        patienceMs,
      ),
    metric,
    counts: (metricName, labels, isSo) =>
      poll(
        `${metricName} ${labels.source}`,
        async () => {
          const sum = await metric(metricName, labels);
          if (!isSo(sum)) throw new Error(`it is ${sum}`);
          return true as const;
        },
        patienceMs,
      ),
    becomes: (what, jsonpath, wanted) =>
      poll(
        `${what} ${jsonpath} ${wanted.source}`,
        async () => {
          const found = await field(what, jsonpath);
          if (!wanted.test(found)) throw new Error(`it is ${found}`);
          return true as const;
        },
        patienceMs,
      ),
    against: async (options, work) => {
      const program = path.join(import.meta.dirname, "rival.ts");
      const rival = await startAskedProgram<object, RivalReport>(lab, program, {
        kubeconfig: lab.kubeconfig,
        ...options,
      });
      try {
        await work(() => rival.ask({}));
      } finally {
        await rival.close();
      }
    },
    logOf,
    log: async () => {
      const logs = (await operators()).map(({ pod }) => logOf(pod));
      return (await Promise.all(logs)).join("");
    },
    killProcesses: (pod) => signalProcesses(pod, "SIGKILL"),
    signalProcesses,
    isRunning: async (pod) => (await processesOf(pod)).length > 0,
    close: async () => {
      await load.close();
      await proxy.close();
      await removeLab();
    },
  };
}

/** Allows for a busy machine. */
const patienceMs = 120_000;

function startFaultProxy(lab: Lab): Promise<AskedProgram<FaultCommand, FaultReport>> {
  const pki = pkiFiles(path.join(lab.folder, "pki"));
  const script = path.join(import.meta.dirname, "fault-proxy.ts");
  const options = { port: proxyPort, certificate: pki.server, key: pki.serverKey, authority: pki.authority };
  return startAskedProgram<FaultCommand, FaultReport>(lab, script, options, true);
}

async function metricsOf(lab: Lab, ip: string): Promise<string> {
  const { stdout } = await lab.run(["curl", "--silent", "--max-time", "10", `http://${ip}:9090/metrics`]);
  return stdout;
}

async function signalProcesses(pod: string, signal: NodeJS.Signals): Promise<void> {
  const pids = await processesOf(pod);
  assert.ok(pids.length > 0, `no process of ${pod}`);
  for (const pid of pids) process.kill(pid, signal);
}

/** Every container knows the name of its pod. */
export async function processesOf(pod: string): Promise<readonly number[]> {
  const found: number[] = [];
  for (const name of await readdir("/proc")) {
    if (!/^\d+$/.test(name)) continue;
    const environment = await readFile(`/proc/${name}/environ`, "utf8").catch(() => "");
    if (environment.split("\0").includes(`HOSTNAME=${pod}`)) found.push(Number(name));
  }
  return found;
}
