// Tracks each Gateway's running Envoy pods and scrapes their 5xx counts, by which a module's canary rollout is judged.
import type { Pod } from "@gatewright/crd-types/core/v1";
import { toLabelValue } from "../cluster/infra/index.ts";
import type { ObjectEvent, RawObject } from "../cluster/kubernetes/index.ts";
import type { EnvoyPod, ResponseCounts } from "../serve/delivery/index.ts";
import type { RuntimeOf } from "./proxy-crashes.ts";
import { getText, sumOf } from "../core/lib/index.ts";

export type EnvoyPods = {
  readonly observe: (events: readonly ObjectEvent[]) => void;
  readonly podsOf: (gateway: string) => readonly EnvoyPod[];
};

type TrackedPod = Omit<EnvoyPod, "runtime"> & { readonly spec: unknown };

const timeoutMs = 2_000;
/** Limits the statistics that we read from a pod, since the owner of a Gateway may control what responds there. */
const maxBytes = 1_000_000;
/** For this long, all extensions that watch an Envoy share one scrape of its statistics. */
const scrapeCacheMs = 500;

export function createEnvoyPods(runtimeOf: RuntimeOf): EnvoyPods {
  /** The pods, grouped by their namespace and Gateway label, and then by their key. */
  const groups = new Map<string, Map<string, TrackedPod>>();
  const groupByPod = new Map<string, string>();

  function trackPod(key: string, pod: Pod | undefined): void {
    const before = groupByPod.get(key) ?? "";
    groupByPod.delete(key);
    if (groups.get(before)?.delete(key) && groups.get(before)?.size === 0) groups.delete(before);
    const { namespace, labels, deletionTimestamp } = pod?.metadata ?? {};
    const label = labels?.["gateway.networking.k8s.io/gateway-name"];
    if (pod?.status?.phase !== "Running" || label === undefined || deletionTimestamp !== undefined) return;
    const group = `${namespace}/${label}`;
    groupByPod.set(key, group);
    groups.getOrInsertComputed(group, () => new Map<string, TrackedPod>()).set(key, envoyPodOf(key, pod));
  }

  return {
    observe: (events) => {
      for (const each of events)
        trackPod(each.key, each.kind === "present" && isPod(each.object) ? each.object : undefined);
    },
    podsOf: (gateway) => {
      const [namespace, name = ""] = gateway.split("/");
      const pods = [...(groups.get(`${namespace}/${toLabelValue(name)}`)?.values() ?? [])];
      return pods.map(({ spec, ...pod }) => ({ ...pod, runtime: runtimeOf(gateway, spec) }));
    },
  };
}

function envoyPodOf(envoy: string, { spec, status }: Pod): TrackedPod {
  const { ports = [] } = spec?.containers.find(({ name }) => name === "envoy") ?? {};
  const { containerPort, hostIP } = ports.find(({ name }) => name === "management") ?? {};
  // A pod that binds the port to its node's loopback address cannot be reached.
  const host = hostIP === undefined ? status?.podIP : undefined;
  let lastScrape: { readonly atMs: number; readonly answers: Promise<ResponseCounts | undefined> } | undefined;
  return {
    envoy,
    isReady: status?.conditions?.some((each) => each.type === "Ready" && each.status === "True") === true,
    spec,
    statistics: async (path) =>
      host === undefined || containerPort === undefined ? undefined : readStatistics(host, containerPort, path),
    answers: async () => {
      if (host === undefined || containerPort === undefined) return undefined;
      if (lastScrape === undefined || performance.now() - lastScrape.atMs > scrapeCacheMs)
        lastScrape = { atMs: performance.now(), answers: readResponseCounts(host, containerPort) };
      return lastScrape.answers;
    },
  };
}

/** Reads an Envoy's counts of responses from its statistics. */
export async function readResponseCounts(host: string, port: number): Promise<ResponseCounts | undefined> {
  const text = await readStatistics(host, port, "/stats/prometheus?filter=downstream_rq_.xx");
  return text === undefined ? undefined : parseResponseCounts(text);
}

const readStatistics = (host: string, port: number, path: string): Promise<string | undefined> =>
  getText({ host, port, path }, timeoutMs, maxBytes).catch(() => undefined);

function parseResponseCounts(text: string): ResponseCounts {
  const lines = text
    .split("\n")
    .filter((line) => line.startsWith("envoy_http_downstream_rq_xx{") && !/prefix="(admin|gatewright-)/.test(line));
  const sum = (some: readonly string[]) => sumOf(some, (line) => Number(line.split(" ").at(-1)) || 0);
  return { all: sum(lines), errors: sum(lines.filter((line) => line.includes('code_class="5"'))) };
}

const isPod = (object: RawObject): object is RawObject & Pod => "status" in object;
