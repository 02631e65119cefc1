// A check of `doctor`: finds CNI plugins that load-balance Services before the mesh can intercept connections.
import { kinds } from "@gatewright/crd-types";
import type { DaemonSet, Deployment } from "@gatewright/crd-types/apps/v1";
import type { ConfigMap } from "@gatewright/crd-types/core/v1";
import type { DoctorCheck } from "../cluster-facts.ts";
import { type ClusterReader, resourcePathOf } from "../reader.ts";
import { error, ok } from "../result.ts";

type CniPlugin = {
  readonly name: string;
  /** The name of its DaemonSet. */
  readonly agent: string;
  /** Whether the plugin translates Service addresses before netfilter sees them. Default: always. */
  readonly translates?: (reader: ClusterReader, agent: DaemonSet) => Promise<boolean>;
  /** How to make the plugin leave Services to kube-proxy. */
  readonly remedy?: string;
};

const felix = { group: "crd.projectcalico.org", version: "v1", plural: "felixconfigurations" };
const containersOf = (workload: DaemonSet | Deployment | undefined) => workload?.spec?.template.spec?.containers ?? [];

const plugins: readonly CniPlugin[] = [
  // Cilium always translates: even with socket load balancing off and kube-proxy running, it does so for each packet
  // (ENABLE_PER_PACKET_LB in its bpf/bpf_lxc.c).
  { name: "Cilium", agent: "cilium" },
  { name: "GKE Dataplane V2", agent: "anetd" },
  { name: "OVN-Kubernetes", agent: "ovnkube-node" },
  {
    name: "Kube-OVN",
    agent: "kube-ovn-cni",
    remedy: "run kube-ovn-controller with --enable-lb=false",
    translates: async (reader, { metadata }) => {
      const controller = await reader.get<Deployment>(
        resourcePathOf(kinds.Deployment, metadata?.namespace, "kube-ovn-controller"),
      );
      return !containersOf(controller).some(({ args }) => args?.includes("--enable-lb=false"));
    },
  },
  {
    name: "Antrea",
    agent: "antrea-agent",
    remedy: "set antreaProxy.enable to false",
    translates: async (reader, { metadata }) => {
      const config = await reader.get<ConfigMap>(resourcePathOf(kinds.ConfigMap, metadata?.namespace, "antrea-config"));
      const isOff = /^ +AntreaProxy: false|^antreaProxy:\n(?:(?:[ #].*)?\n)*? +enable: false/m;
      return !isOff.test(config?.data?.["antrea-agent.conf"] ?? "");
    },
  },
  {
    name: "Calico in eBPF mode",
    agent: "calico-node",
    remedy: "use Calico's iptables or nftables mode",
    translates: async (reader, agent) =>
      containersOf(agent).some(({ env }) =>
        env?.some(({ name, value }) => name === "FELIX_BPFENABLED" && value === "true"),
      ) || (await reader.list<{ spec?: { bpfEnabled?: boolean } }>(felix)).some(({ spec }) => spec?.bpfEnabled),
  },
];

export const checkNetworkPlugin: DoctorCheck = async ({ reader, mesh, installedMesh }) => {
  // Ignore DaemonSets that select no node: some platforms install those of plugins that are not in use.
  const agents = (await reader.list<DaemonSet>(resourcePathOf(kinds.DaemonSet))).filter(
    ({ status }) => status?.desiredNumberScheduled,
  );
  const installed = await installedMesh();
  if (installed?.nodes.length && installed.nodes.every(({ state }) => state === "passed"))
    return [ok("the capture test passes, so the network plugin lets the mesh capture connections to Services")];
  for (const { name, agent, translates, remedy } of plugins) {
    const found = agents.find(({ metadata }) => metadata?.name === agent || metadata?.labels?.["k8s-app"] === agent);
    if (found === undefined || (await translates?.(reader, found)) === false) continue;
    const cause = `${name} translates Services before the mesh can capture them`;
    if (!mesh && installed === undefined) return [ok(`Gateways work here, but the mesh would not: ${cause}`)];
    const advice = "put these routes and filters on a Gateway, and do without the mesh";
    return [
      error(
        `${cause}, so requests of pods bypass all routes and filters of Services`,
        remedy ? `${remedy}; or ${advice}` : advice,
      ),
    ];
  }
  return [ok("found no network plugin that is known to hide Services from the mesh")];
};
