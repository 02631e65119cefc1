// A real Envoy, started with the arguments and files of a Gateway's pod.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { get } from "node:http";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text as textOf } from "node:stream/consumers";
import type { Deployment } from "@gatewright/crd-types/apps/v1";
import { desiredInfra } from "../../operator/src/cluster/infra/desired-infra.ts";
import { bootstrapRequirementsOf, managementPort, proxyFolders } from "../../operator/src/cluster/infra/index.ts";
import { absoluteName } from "../../operator/src/core/lib/index.ts";
import { proxyFiles } from "../../operator/src/commands/operator/proxy-files.ts";
import type { Proxy } from "../../operator/src/core/ir/index.ts";
import { poll } from "../support/wait.ts";
import { makeCertificate } from "../support/certificates.ts";
import { type DnsServer, startDnsServer } from "../support/dns-server.ts";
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

  async function start({ memoryBytes = 2 ** 30, adsPort = 1 }): Promise<void> {
    const files = proxyFiles(proxy, { name: operator, host: absoluteName(operator, "cluster.test"), port: adsPort });
    const objects = desiredInfra(proxy, { controllerName: "example.com/a", files, identity: {} });
    const { spec } = objects.find(({ kind }) => kind === "Deployment") as Deployment;
    const { args = [], env = [] } = spec?.template.spec?.containers[0] ?? {};
    const limit = env.find(({ valueFrom }) => valueFrom?.resourceFieldRef?.resource === "limits.memory")?.name;
    const resolver = `"resolvers":[{"socket_address":{"address":"127.0.0.1","port_value":${dns.port}}}]`;
    const probePort = await freePort();
    const here = (text: string) =>
      text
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
    envoy = spawn(await envoyBinary(), args.map(here), { stdio: "ignore", env: search });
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

  it("sheds load at the memory limit of its container, which its settings do not state", async () => {
    await start({ memoryBytes: 2 ** 22 });
    const sheds = /^envoy_overload_\w*stop_accepting_requests_active\S* 1$/m;
    await poll("Envoy sheds load", async () => sheds.test(await statistics()) || undefined, patienceMs);
  });
});
