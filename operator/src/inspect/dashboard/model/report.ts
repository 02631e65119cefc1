import type { AdsClient } from "../../../serve/ads/index.ts";
import { configurationTraits } from "../../../core/ir/index.ts";
import { inParallel } from "../in-parallel.ts";
import type { RequestItem, Traffic } from "../items.ts";
import { createFailureMeter, type FailingClusters, parseConnectionCounts } from "./connections.ts";
import {
  countersPath,
  type CountTable,
  createTrafficMeter,
  parseCounters,
  truncatedResponseCounts,
} from "./traffic.ts";

/** What a replica knows of the Envoys that are connected to it. */
export type ReplicaReport = {
  readonly replica: string;
  readonly clients: readonly AdsClient[];
  readonly traffic: readonly (readonly [id: string, traffic: Traffic])[];
  /** The clusters whose connections fail. */
  readonly failing: FailingClusters;
  /** How far the recent counts of `traffic` reach back. */
  readonly recentMs: number;
  /** The Envoys that did not send their counters, each as `proxy nodeId`. */
  readonly unread: readonly string[];
  /** In a cluster, the requests that the replica's Envoys have logged to it. */
  readonly requests?: readonly RequestItem[];
};

export type ReportOptions = {
  /** The name of this replica; empty in standalone mode. */
  readonly replica: string;
  readonly clients: () => readonly AdsClient[];
  /** Sends a GET request for `path` to an Envoy. Resolves to the body, or to undefined if that fails. */
  readonly scrape: (client: AdsClient, path: string) => Promise<string | undefined>;
  /** For each rule, how many responses were cut off. */
  readonly cuts?: ReadonlyMap<string, number> | undefined;
};

/** Returns a function that makes this replica's report. Concurrent callers share one. */
export function createReplicaReporter({ replica, clients, scrape, cuts }: ReportOptions): () => Promise<ReplicaReport> {
  const trafficMeter = createTrafficMeter();
  const failureMeter = createFailureMeter();
  let pendingReport: Promise<ReplicaReport> | undefined;

  async function report(): Promise<ReplicaReport> {
    const tables = new Map<string, CountTable>([["", truncatedResponseCounts(cuts)]]);
    const connectionCounts = new Map<string, ReturnType<typeof parseConnectionCounts>>();
    const unread: string[] = [];
    const clientsToScrape = clients().filter(({ proxy }) => configurationTraits(proxy).isInDashboard);
    await inParallel(clientsToScrape, async (client) => {
      const text = await scrape(client, countersPath);
      const envoy = `${client.proxy} ${client.nodeId}`;
      if (text === undefined) unread.push(envoy);
      else {
        tables.set(envoy, parseCounters(text, client.proxy));
        connectionCounts.set(envoy, parseConnectionCounts(text));
      }
    });
    const { traffic, recentMs } = trafficMeter(tables, performance.now());
    return {
      replica,
      clients: clients(),
      traffic: [...traffic],
      recentMs,
      failing: failureMeter(connectionCounts),
      unread,
    };
  }

  return () => (pendingReport ??= report().finally(() => (pendingReport = undefined)));
}
