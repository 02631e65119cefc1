// The control plane and DNS run outside of the emulator, at full speed.
import { generateKeyPairSync, randomBytes } from "node:crypto";
import { readFile, writeFile } from "node:fs/promises";
import { startInLab } from "../lab/component-process.ts";
import { etcdUrl } from "../lab/index.ts";
import { bareManifest, manifest } from "../support/manifest.ts";
import { apply, kubeconfigFile, kubectl, waitFor } from "./clients.ts";
import type { Namespace } from "./namespace.ts";
import { authorityOf, networks, nodeName, ports, program, runFile } from "./places.ts";

const users = {
  admin: "admin,1,system:masters",
  kubelet: `system:node:${nodeName},2,system:nodes`,
  "kube-proxy": "system:kube-proxy,3",
};

/** The API server makes this certificate, with its CA in the same file. */
const certificateFile = runFile("apiserver.crt");

export const startComponent = ({ init }: Namespace, name: string, command: readonly string[]): Promise<unknown> =>
  startInLab({ init, command, ownNamespace: false, logFile: runFile(`${name}.log`) });

/** Also writes a kubeconfig for each user, as `USER.conf`. */
export async function startControlPlane(namespace: Namespace): Promise<void> {
  const { host, services } = networks[namespace.family];
  const start = (name: string, ...args: readonly string[]) => startComponent(namespace, name, [program(name), ...args]);
  const accounts = Object.entries(users).map(([name, row]) => ({ name, row, token: randomBytes(16).toString("hex") }));
  const keyFile = runFile("tokens.key");
  const { privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  await writeFile(keyFile, privateKey.export({ type: "sec1", format: "pem" }));
  await writeFile(runFile("tokens.csv"), accounts.map(({ token, row }) => `${token},${row}\n`).join(""));

  await start("etcd", `--data-dir=${runFile("etcd")}`, "--unsafe-no-fsync", "--log-level=warn");
  await start(
    "kube-apiserver",
    `--etcd-servers=${etcdUrl}`,
    `--advertise-address=${host}`,
    `--bind-address=${host}`,
    `--secure-port=${ports.apiServer}`,
    `--cert-dir=${runFile("")}`,
    `--token-auth-file=${runFile("tokens.csv")}`,
    "--authorization-mode=Node,RBAC",
    "--allow-privileged",
    `--service-cluster-ip-range=${services}`,
    "--kubelet-preferred-address-types=InternalIP",
    "--service-account-issuer=https://kubernetes.default.svc",
    `--service-account-key-file=${keyFile}`,
    `--service-account-signing-key-file=${keyFile}`,
  );
  await waitFor("the API server", async () => {
    const server = `https://${authorityOf(host, ports.apiServer)}`;
    const cluster = { server, "certificate-authority-data": await readFile(certificateFile, "base64") };
    for (const { name, token } of accounts) await writeFile(runFile(`${name}.conf`), formatKubeconfig(cluster, token));
    return await kubectl(["get", "--raw=/readyz"]);
  });
  const common = [`--kubeconfig=${kubeconfigFile}`, "--leader-elect=false", "--secure-port=0"];
  await start("kube-scheduler", ...common);
  await start(
    "kube-controller-manager",
    ...common,
    `--root-ca-file=${certificateFile}`,
    `--service-account-private-key-file=${keyFile}`,
    "--node-monitor-grace-period=10m",
  );
  await writeFile(
    runFile("Corefile"),
    `.:${ports.dns} {\nkubernetes cluster.local {\nkubeconfig ${kubeconfigFile} c\n}\n}\n`,
  );
  await start("coredns", "-conf", runFile("Corefile"));
  await apply("kube-system", ...dnsService(namespace));
}

const formatKubeconfig = (cluster: object, token: string): string =>
  JSON.stringify({
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: "c", cluster }],
    users: [{ name: "u", user: { token } }],
    contexts: [{ name: "c", context: { cluster: "c", user: "u" } }],
    "current-context": "c",
  });

function dnsService({ family }: Namespace): readonly object[] {
  const { host, dns } = networks[family];
  const name = "kube-dns";
  const both = (port: number) => ["UDP", "TCP"].map((protocol) => ({ name: protocol.toLowerCase(), port, protocol }));
  return [
    bareManifest("Service", name, { clusterIP: dns, ports: both(53) }),
    manifest(
      "EndpointSlice",
      { name, labels: { "kubernetes.io/service-name": name } },
      { addressType: family, endpoints: [{ addresses: [host] }], ports: both(ports.dns) },
    ),
  ];
}
