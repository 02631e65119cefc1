// A node whose pods are objects too, with the operator's keys and the testing pod.
import { spawn } from "node:child_process";
import { createAuthority, validityFrom } from "../../../operator/src/cluster/identity/index.ts";
import { nodeReportPath, parseNodeReport } from "../../../operator/src/core/ir/index.ts";
import { type DesiredCondition, statusKey } from "../../../operator/src/gatewayapi/index.ts";
import { poll } from "../../support/wait.ts";
import { type MeshNode, openMeshNode } from "./mesh-node.ts";
import { clusterIPs, service, settings } from "./mesh-shop.ts";
import { gatewrightMain } from "../../support/commands.ts";

/** The pods of the node, with their namespaces. Each has the ServiceAccount and the label `app` of its name. */
const namespaces = {
  web: "shop",
  batch: "shop",
  blog: "blog",
  cart: "shop",
  tax: "shop",
  late: "shop",
  tester: "mesh",
};

export type PodName = keyof typeof namespaces;

export type MtlsNode = MeshNode & {
  /** Reports a pod, as the kubelet does. `as` replaces its name, and so makes it another pod with the same address. */
  readonly report: (pod: PodName, as?: string) => void;
  /** The condition `Programmed` of a policy in `shop`. */
  readonly programmed: (policy: string) => DesiredCondition | undefined;
  readonly untilProgrammed: (policy: string, reason?: string) => Promise<DesiredCondition>;
  /** Makes the operator trust the first CA and these others, and sign with it. */
  readonly useRoots: (...roots: readonly Root[]) => void;
};

export type Root = Awaited<ReturnType<typeof createAuthority>>;

export const createRoot = (): Promise<Root> => createAuthority(validityFrom(Date.now(), 7 * 86_400_000));

export const policy = (name: string, mtls: string, target = `{ name: ${name}, sectionName: http }`) => `
apiVersion: config.aether.io/v1
kind: ServicePolicy
metadata: { name: ${name}, namespace: shop }
spec: { targetRefs: [${target}], mtls: ${mtls} }
`;

export const account = (name: string, namespace = "shop") =>
  `{ type: ServiceAccount, serviceAccount: { namespace: ${namespace}, name: "${name}" } }`;

/** All pods but `late` are reported, and the agent runs. */
export async function openMtlsNode(root: Root, isBridged: boolean, ...options: readonly string[]): Promise<MtlsNode> {
  const node = await openMeshNode(Object.keys(namespaces), isBridged);
  const { network, reconciler, keys } = node;
  const [cart, tax, tester] = [network.pod("cart").address, network.pod("tax").address, network.pod("tester")];
  const selecting = (name: "cart" | "tax", address: string) =>
    service(name, address).replace("spec:", `spec:\n  selector: { app: ${name} }`);
  network.proxy([
    [clusterIPs.cart, 80, cart],
    [clusterIPs.cart, 9090, cart],
    [clusterIPs.tax, 80, tax],
    [clusterIPs.tax, 9090, tax],
    [network.addresses[0], 30_080, cart],
  ]);
  const report: MtlsNode["report"] = (pod, name = pod) => {
    const { address, address6 } = network.pod(pod);
    node.apply(`
apiVersion: v1
kind: Pod
metadata: { name: ${pod}, namespace: ${namespaces[pod]}, uid: ${pod}-${name}, labels: { app: ${name} } }
spec: { nodeName: node-1, serviceAccountName: ${name}, containers: [{ name: main, ports: [{ name: web, containerPort: 8080 }] }] }
status: { podIP: ${address}, podIPs: [{ ip: ${address} }, { ip: "${address6}" }] }
`);
  };
  const useRoots: MtlsNode["useRoots"] = (...roots) => {
    keys.signWith(roots[0]);
    reconciler.trustMesh(
      roots
        .map(({ certificate }) => certificate)
        .toSorted()
        .join(""),
    );
  };
  useRoots(root);
  reconciler.countMeshNodes({ kind: "some", ready: 1, total: 1 });
  node.apply([settings("{ enabled: true }"), selecting("cart", cart), selecting("tax", tax)].join("---"));
  for (const pod of ["web", "batch", "blog", "cart", "tax", "tester"] as const) report(pod);
  await node.startAgent(...options);
  await node.untilStarted();

  const test = ["capture-test", "--service=10.96.0.99", `--node-address=${network.addresses[0]}`, "--log-level=error"];
  const testing = spawn("ip", ["netns", "exec", tester.namespace, process.execPath, ...gatewrightMain, ...test], {
    stdio: "inherit",
  });
  // This process is outside of the node's network, so a program in the testing pod asks for it.
  const asking = setInterval(() => {
    void tester.send(`http://127.0.0.1:15020${nodeReportPath}`).then((answer) => {
      if (answer.kind === "response" && answer.status === 200)
        reconciler.reportNodes(new Map([["node-1", parseNodeReport(answer.body)]]));
    });
  }, 500);

  function programmed(name: string): DesiredCondition | undefined {
    const { status }: { status?: { conditions?: readonly DesiredCondition[] } } =
      reconciler.statuses.get(statusKey("ServicePolicy", `shop/${name}`)) ?? {};
    return status?.conditions?.find(({ type }) => type === "Programmed");
  }

  return {
    ...node,
    report,
    useRoots,
    programmed,
    untilProgrammed: async (name, reason = "Programmed") => {
      await reconciler.settled();
      return await poll(
        `the reason ${reason}`,
        async () => {
          const condition = programmed(name);
          if (condition?.reason !== reason) throw new Error(JSON.stringify(condition));
          return condition;
        },
        150_000,
      );
    },
    close: async () => {
      clearInterval(asking);
      testing.kill("SIGKILL");
      await node.close();
    },
  };
}
