import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import type { IncomingHttpHeaders } from "node:http";
import { fileURLToPath } from "node:url";
import { needProgram, skipWithout } from "../../../../../test/support/needs.ts";

export type PodRequest = {
  readonly url: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** Sends the request on the pod's one kept connection, instead of a new one. */
  readonly keepAlive?: boolean;
  /** Default: 4,000. */
  readonly timeoutMs?: number;
};

export type PodResponse =
  | { readonly kind: "response"; readonly status: number; readonly headers: IncomingHttpHeaders; readonly body: string }
  | { readonly kind: "failed"; readonly message: string };

export type TestPod = {
  readonly address: string;
  readonly address6: string;
  /** The name of its network namespace. */
  readonly namespace: string;
  readonly send: (request: PodRequest | string) => Promise<PodResponse>;
};

/** A node with pods, each in a network namespace of its own. */
export type NodeNetwork = {
  readonly addresses: readonly [string, string];
  readonly pod: (name: string) => TestPod;
  /**
   * Installs rules like kube-proxy's, which send connections for a Service's address and port to a pod. They replace
   * all earlier ones.
   */
  readonly proxy: (
    targets: readonly (readonly [service: string, port: number, pod: string, targetPort?: number])[],
  ) => void;
  /** Runs a program on the node and returns what it prints. */
  readonly run: (program: string, ...args: readonly string[]) => string;
  /** Starts a program on the node without waiting for it. */
  readonly start: (program: string, args: readonly string[]) => ChildProcess;
  readonly close: () => void;
};

/** Whether this machine lets us have network namespaces with rules of our own. */
export const canMakeNetworks = (): boolean =>
  process.getuid?.() === 0 &&
  spawnSync("ip", ["netns", "exec", "none"]).error === undefined &&
  spawnSync("unshare", ["-n", "nft", "list", "tables"]).status === 0;

export function needNetworks(): void {
  for (const program of ["ip", "nft", "conntrack", "curl"]) needProgram(program);
  if (!canMakeNetworks()) skipWithout("the right to create network namespaces");
}

function command(program: string, args: readonly string[], input?: string): string {
  const { status, stdout, stderr, error } = spawnSync(program, [...args], { encoding: "utf8", input });
  if (status !== 0) throw new Error(`${program} ${args.join(" ")}: ${error?.message ?? stderr}`);
  return stdout;
}

const gatewayMac = "ee:ee:ee:ee:ee:ee";

const ip = (...args: readonly string[]) => command("ip", args);

/**
 * Creates a node with these pods, which get addresses from `10.1.0.11` and `fd00:1::11` up. With `isBridged`, they
 * share a bridge for IPv4.
 */
export async function createNodeNetwork(names: readonly string[], isBridged = false): Promise<NodeNetwork> {
  const prefix = `gwn${process.pid.toString(36)}`;
  const node = `${prefix}-node`;
  const children: ChildProcess[] = [];
  const namespaces = [node, ...names.map((name) => `${prefix}-${name}`)];
  const addresses = ["10.0.0.1", "fd00::1"] as const;
  const close = () => {
    for (const child of children) child.kill("SIGKILL");
    for (const namespace of namespaces) spawnSync("ip", ["netns", "delete", namespace]);
  };
  try {
    for (const namespace of namespaces) {
      ip("netns", "add", namespace);
      ip("-n", namespace, "link", "set", "lo", "up");
    }
    const sysctl = (namespace: string, ...settings: readonly string[]) =>
      command("ip", ["netns", "exec", namespace, "sysctl", "-qw", ...settings]);
    sysctl(node, "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1", "net.ipv4.conf.all.rp_filter=0");
    ip("-n", node, "address", "add", `${addresses[0]}/32`, "dev", "lo");
    ip("-n", node, "address", "add", `${addresses[1]}/128`, "dev", "lo");
    // An interface for the default route. Without such a route, nothing can be sent to a Service's address.
    ip("-n", node, "link", "add", "uplink", "type", "veth", "peer", "name", "outside");
    ip("-n", node, "link", "set", "outside", "up");
    ip("-n", node, "link", "set", "uplink", "up");
    ip("-n", node, "route", "add", "default", "dev", "uplink", "src", addresses[0]);
    ip("-n", node, "-6", "route", "add", "default", "dev", "uplink", "src", addresses[1]);
    if (isBridged) {
      ip("-n", node, "link", "add", "pods", "address", gatewayMac, "up", "type", "bridge");
      ip("-n", node, "address", "add", "10.1.0.1/24", "dev", "pods");
    }
    const pods = new Map<string, TestPod>();
    for (const [index, name] of names.entries()) {
      const namespace = `${prefix}-${name}`;
      const [address, address6, link] = [`10.1.0.${11 + index}`, `fd00:1::${11 + index}`, `pod${index}`];
      ip("-n", node, "link", "add", link, "type", "veth", "peer", "name", "eth0", "netns", namespace);
      // The node's end of the link has no IP address, as with many network plugins.
      ip("-n", node, "link", "set", link, "address", gatewayMac);
      sysctl(node, `net.ipv4.conf.${link}.rp_filter=1`);
      ip("-n", node, "address", "add", "fe80::1/64", "dev", link, "nodad");
      ip("-n", node, "link", "set", link, "up");
      ip("-n", namespace, "link", "set", "eth0", "up");
      ip("-n", namespace, "address", "add", `${address}/${isBridged ? 24 : 32}`, "dev", "eth0");
      ip("-n", namespace, "address", "add", `${address6}/128`, "dev", "eth0", "nodad");
      ip("-n", namespace, "neigh", "add", "169.254.1.1", "lladdr", gatewayMac, "dev", "eth0", "nud", "permanent");
      ip("-n", namespace, "route", "add", "default", "via", "169.254.1.1", "dev", "eth0", "onlink");
      ip("-n", namespace, "-6", "route", "add", "default", "via", "fe80::1", "dev", "eth0");
      if (isBridged) ip("-n", node, "link", "set", link, "master", "pods");
      else ip("-n", node, "route", "add", `${address}/32`, "dev", link);
      ip("-n", node, "-6", "route", "add", `${address6}/128`, "dev", link);
      pods.set(name, { address, address6, namespace, send: await startPod(namespace, name, children) });
    }
    return {
      addresses,
      pod: (name) => {
        const pod = pods.get(name);
        if (pod === undefined) throw new Error(`there is no pod ${name}`);
        return pod;
      },
      proxy: (targets) => {
        const rules = targets.flatMap(([service, port, pod, targetPort = 8080]) => {
          const [family, target] = service.includes(":") ? ["ip6", `[${pod}]`] : ["ip", pod];
          const rule = `${family} daddr ${service} tcp dport ${port} dnat ${family} to ${target}:${targetPort}`;
          return ["prerouting", "output"].map((chain) => `add rule inet kube ${chain} ${rule}`);
        });
        const chains = ["prerouting", "output"].map(
          (hook) => `add chain inet kube ${hook} { type nat hook ${hook} priority -100; }`,
        );
        const text = ["add table inet kube", "flush table inet kube", ...chains, ...rules].join("\n");
        command("ip", ["netns", "exec", node, "nft", "-f", "-"], `${text}\n`);
      },
      run: (program, ...args) => command("ip", ["netns", "exec", node, program, ...args]),
      start: (program, args) => {
        const child = spawn("ip", ["netns", "exec", node, program, ...args], { stdio: ["ignore", "inherit", "pipe"] });
        children.push(child);
        return child;
      },
      close,
    };
  } catch (error) {
    close();
    throw error;
  }
}

type PodMessage =
  { readonly kind: "ready" } | { readonly kind: "answer"; readonly id: number; readonly answer: PodResponse };

async function startPod(namespace: string, name: string, children: ChildProcess[]): Promise<TestPod["send"]> {
  const program = fileURLToPath(new URL("pod.ts", import.meta.url));
  const child = spawn("ip", ["netns", "exec", namespace, process.execPath, program, name], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
  });
  children.push(child);
  const waiting = new Map<number, (answer: PodResponse) => void>();
  let last = 0;
  await new Promise<void>((resolve, reject) => {
    child.once("exit", () => reject(new Error(`the pod ${name} has ended`)));
    child.on("message", (message: PodMessage) => {
      if (message.kind === "ready") return resolve();
      waiting.get(message.id)?.(message.answer);
      waiting.delete(message.id);
    });
  });
  return (request) =>
    new Promise((resolve) => {
      const id = ++last;
      waiting.set(id, resolve);
      child.send({ id, asked: typeof request === "string" ? { url: request } : request });
    });
}
