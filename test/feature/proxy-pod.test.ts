// A real Envoy, started with the arguments and files of a Gateway's pod.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, open, readFile, rm, writeFile } from "node:fs/promises";
import { get } from "node:http";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text as textOf } from "node:stream/consumers";
import type { Deployment } from "@gatewright/crd-types/apps/v1";
import { desiredInfra } from "../../operator/src/cluster/infra/desired-infra.ts";
import { bootstrapRequirementsOf, managementPort, proxyFolders } from "../../operator/src/cluster/infra/index.ts";
import { absoluteName } from "../../operator/src/core/kubernetes-facts/index.ts";
import { proxyFiles } from "../../operator/src/operator/proxy-files.ts";
import type { Proxy } from "../../operator/src/core/ir/index.ts";
import { poll } from "../support/wait.ts";
import { makeCertificate } from "../support/certificates.ts";
import { type DnsServer, startDnsServer } from "../support/dns-server.ts";
import { expectEnvoyDeaths } from "../support/envoy-watch.ts";
import { envoyBinary } from "../support/envoy.ts";
import { freePort } from "../support/free-port.ts";

const proxy: Proxy = {
  namespace: "shop",
  name: "web",
  uid: "u1",
  generation: 1,
  className: "gatewright",
  ports: [],
  labels: {},
  annotations: {},
  deployment: { concurrency: 1 },
};
const operator = "gatewright.gatewright-system.svc";
const patienceMs = 30_000;

describe("Envoy in a Gateway's pod", function () {
  this.timeout(60_000);
  let folder: string;
  let dns: DnsServer;
  let envoy: ChildProcess;

  beforeEach(async () => {
    [folder, dns] = await Promise.all([mkdtemp(join(tmpdir(), "pod-")), startDnsServer()]);
  });
  afterEach(async () => {
    if (envoy.exitCode === null && envoy.kill("SIGKILL")) await once(envoy, "exit");
    await Promise.all([dns.close(), rm(folder, { recursive: true })]);
  });

  /** Returns the port for probes. `alter` edits each file and argument. */
  async function start({ memoryBytes = 2 ** 30, adsPort = 1, alter = (text: string) => text }): Promise<number> {
    const files = proxyFiles(proxy, { name: operator, host: absoluteName(operator, "cluster.test"), port: adsPort });
    const objects = desiredInfra(proxy, { controllerName: "example.com/a", files, identity: {} });
    const { spec } = objects.find(({ kind }) => kind === "Deployment") as Deployment;
    const { args = [], env = [] } = spec?.template.spec?.containers[0] ?? {};
    const limit = env.find(({ valueFrom }) => valueFrom?.resourceFieldRef?.resource === "limits.memory")?.name;
    const resolver = `"resolvers":[{"socket_address":{"address":"127.0.0.1","port_value":${dns.port}}}]`;
    const probePort = await freePort();
    const here = (text: string) =>
      alter(text)
        .replaceAll(bootstrapRequirementsOf(proxy).admin.path, join(folder, "admin.sock"))
        .replaceAll(proxyFolders.configFolder, folder)
        .replaceAll(proxyFolders.secretFolder, folder)
        .replaceAll(`:${managementPort}`, `:${probePort}`)
        .replaceAll('CaresDnsResolverConfig"', `$&,${resolver}`)
        .replaceAll(`$(${limit})`, String(memoryBytes));
    const { certificate, privateKey } = makeCertificate({ dnsNames: [operator] });
    const all = { ...files, "ca.crt": certificate, "tls.crt": certificate, "tls.key": privateKey };
    for (const [name, text] of Object.entries(all)) await writeFile(join(folder, name), here(text));
    // As the kubelet's resolv.conf, with the domain of the node at the end.
    const search = {
      LOCALDOMAIN: "shop.svc.cluster.test svc.cluster.test cluster.test node.test",
      RES_OPTIONS: "ndots:5",
    };
    // Envoy opens /dev/stderr, which fails for the sockets that Node gives a child as pipes.
    await using log = await open(join(folder, "log"), "a");
    envoy = spawn(await envoyBinary(), args.map(here), { stdio: ["ignore", "ignore", log.fd], env: search });
    return probePort;
  }

  /** Without an operator, Envoy opens no listener. */
  async function statistics(): Promise<string> {
    const [response] = await once(
      get({ socketPath: join(folder, "admin.sock"), path: "/stats/prometheus" }),
      "response",
    );
    return textOf(response);
  }

  it("finds the operator without the search path", async () => {
    const server = createServer((socket) => socket.destroy());
    const adsPort = await freePort();
    await once(server.listen(adsPort, "127.0.0.1"), "listening");
    dns.answers.set(`${operator}.cluster.test`, "127.0.0.1");
    await start({ adsPort });
    await once(server, "connection").finally(() => server.close());
    assert.deepEqual([...dns.asked], [`${operator}.cluster.test`]);
  });

  /** The log of an Envoy that aborts while it handles a request with secrets. */
  async function logOfCrash(alter = (text: string) => text): Promise<string> {
    expectEnvoyDeaths();
    const crash = `local ffi = require('ffi') ffi.cdef('void abort(); long write(int, const char *, long);') ffi.C.write(2, 'panic', 5) ffi.C.abort()`;
    const crashing = (text: string) =>
      text.includes("dynamic_resources")
        ? JSON.stringify({ ...JSON.parse(text), dynamic_resources: undefined }).replace(
            /local headers = \{\S* = \S*POST/,
            `${crash} $&`,
          )
        : text;
    const port = await start({ alter: (text) => alter(crashing(text)) });
    const url = `http://127.0.0.1:${port}${bootstrapRequirementsOf(proxy).management.drain?.path}?token=s3cret`;
    const hasCrashed = async () => {
      await fetch(url, { headers: { cookie: "session=s3cret" } }).catch(() => undefined);
      return envoy.signalCode ?? envoy.exitCode ?? undefined;
    };
    assert.equal(await poll("the crash", hasCrashed, patienceMs), "SIGABRT");
    return readFile(join(folder, "log"), "utf8");
  }

  it("logs the backtrace of a crash and a module's panic, but not the request", async () => {
    const log = await logOfCrash();
    assert.match(log, /panic.*Caught Aborted.*#1/s);
    assert.doesNotMatch(log, /s3cret|cookie/);
  });

  it("keeps its whole log if a patch has removed the log's path", async () => {
    const log = await logOfCrash((text) => ({ "--log-path": "--service-zone" })[text] ?? text);
    assert.match(log, /Caught Aborted.*session=s3cret/s);
  });

  it("sheds load at the memory limit of its container, which its settings do not state", async () => {
    await start({ memoryBytes: 2 ** 22 });
    const sheds = /^envoy_overload_\w*stop_accepting_requests_active\S* 1$/m;
    await poll("Envoy sheds load", async () => sheds.test(await statistics()) || undefined, patienceMs);
  });
});
