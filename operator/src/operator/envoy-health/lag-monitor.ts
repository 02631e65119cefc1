// Finds the Envoys that lack the current xDS configuration, because they are disconnected, refused or do not ACK.
import type { ExchangeReports } from "../../cluster/lease/index.ts";
import { type Clock, compareText, type Logger, messageOf } from "../../core/lib/index.ts";
import { otherGenerationMessage, tooOldMessage } from "../../core/envoy-facts/index.ts";
import type { BehindReason } from "../../gatewayapi/index.ts";
import type { ConnectedEnvoy } from "../../serve/ads/index.ts";
import { type EnvoyAckReport, envoyId, formatAckReport, groupByAckState, parseAckReport } from "./report.ts";

/** An Envoy that should be connected: one in a pod that is not being deleted. */
export type ExpectedEnvoy = { readonly proxy: string; readonly nodeId: string; readonly isReady: boolean };

export type LagMonitorOptions = {
  /** The name of this replica. */
  readonly replica: string;
  /** Rejects while the API server is unreachable. */
  readonly exchange: ExchangeReports;
  /** The Envoys that are connected to this replica. */
  readonly attendees: () => readonly ConnectedEnvoy[];
  /** Whether this replica's view of the API server is current. */
  readonly isViewCurrent: () => boolean;
  readonly envoys: () => Iterable<ExpectedEnvoy>;
  /** The replicas that serve Envoys. One that has just started has no report yet. */
  readonly replicas?: () => Iterable<string>;
  /** When an Envoy fell behind, in seconds since 1970, if the stored status names it. */
  readonly storedSince: (envoy: ExpectedEnvoy) => number | undefined;
  /** Called after each round, also after one that has failed. */
  readonly onRound: () => void;
  readonly clock: Clock;
  /** The wall clock. It is informational; no decision depends on it. */
  readonly now: () => Date;
  readonly logger: Logger;
};

type LagCause = {
  readonly reason: BehindReason;
  /** Words that follow the Envoy's name. */
  readonly detail: string;
};

export type LaggingEnvoy = LagCause & { readonly nodeId: string; readonly since: Date };

/**
 * In each round, replicas exchange reports of the Envoys that they serve, and each compares those with the pods. So a
 * new leader already knows what the last one knew.
 */
export type LagMonitor = {
  readonly start: () => void;
  /** The Envoys that are behind, by configuration and sorted by name. */
  readonly behind: () => ReadonlyMap<string, readonly LaggingEnvoy[]>;
  /** Whether this replica has started too recently to know which of a configuration's Envoys are behind. */
  readonly isUndecided: (proxy: string) => boolean;
  readonly close: () => void;
};

/**
 * The time between rounds. Waiting is counted only in rounds that have reached the API server. No replica can report
 * during an outage of the API server, so no Envoy is marked as outdated because of one.
 */
const roundMs = 5_000;
/**
 * An Envoy is reported once it has been outdated for more rounds than this. Moving to another replica takes three
 * rounds.
 */
const graceRounds = 4;
/** A replica whose report is unchanged for this many rounds has ended, or cannot reach the API server. */
const silentRounds = 3;

type PeerReport = {
  readonly report: EnvoyAckReport;
  /** For how many rounds the report has been the same. */
  readonly age: number;
  /** Whether we have seen the report change. Until then, it may be that of a replica that fell silent long ago. */
  readonly isConfirmed: boolean;
};

type LagFinding = LagCause & { readonly forSeconds: number };

type LagCandidate = ExpectedEnvoy & {
  readonly cause: LagCause;
  /** The last round's cause. It replaces `cause` once a second round finds it, so the status does not flap. */
  readonly latest: LagCause;
  readonly sinceSeconds: number;
  readonly rounds: number;
};

const isLive = ({ age, isConfirmed }: PeerReport): boolean => isConfirmed && age < silentRounds;
/** An Envoy that is refused at its start never becomes ready. Other Envoys get no requests until they are ready. */
const matters = ({ isReady }: ExpectedEnvoy, { reason }: LagCause): boolean =>
  isReady || reason === "EnvoyTooOld" || reason === "OtherGeneration";
const isReported = ({ rounds }: LagCandidate): boolean => rounds > graceRounds;

export function createLagMonitor(options: LagMonitorOptions): LagMonitor {
  const { replica, clock, now, logger } = options;
  let peerReports: ReadonlyMap<string, PeerReport> = new Map();
  let candidates: ReadonlyMap<string, LagCandidate> = new Map();
  let behind: ReadonlyMap<string, readonly LaggingEnvoy[]> = new Map();
  let undecided: ReadonlySet<string> = new Set();
  let attempts = 0;
  let rounds = 0;
  let isFailing = false;
  let isClosed = false;
  let cancel: (() => void) | undefined;

  const isStarting = () => rounds <= 2 * graceRounds;

  /** In a quick rollout, the earlier replicas end before this one has confirmed their reports. */
  const storedTimeOf = (envoy: ExpectedEnvoy) => (isStarting() ? options.storedSince(envoy) : undefined) ?? Infinity;

  const sinceTimesOf = (isWanted: (candidate: LagCandidate) => boolean) =>
    new Map([...candidates].flatMap(([id, each]) => (isWanted(each) ? [[id, each.sinceSeconds] as const] : [])));

  const ownReport = (): EnvoyAckReport => ({
    beat: `${now().toISOString()} ${attempts++}`,
    isStale: !options.isViewCurrent(),
    ...groupByAckState(options.attendees()),
    behind: sinceTimesOf(isReported),
    suspected: sinceTimesOf((each) => !isReported(each)),
  });

  async function runRound(): Promise<void> {
    const thisReport = ownReport();
    const texts = await options.exchange(formatAckReport(thisReport)).catch((error: unknown) => {
      if (!isFailing && !isClosed)
        logger.warn({ failure: messageOf(error) }, "cannot exchange the state of Envoys with other replicas; retrying");
      return undefined;
    });
    if (isClosed) return;
    cancel = clock.after(roundMs, start);
    isFailing = texts === undefined;
    if (texts !== undefined) {
      storePeerReports(thisReport, texts);
      findLagging();
    }
    options.onRound();
  }

  function start(): void {
    if (!isClosed) runRound().catch((error: unknown) => logger.error({ err: error }, "a bug: comparing Envoys failed"));
  }

  function storePeerReports(thisReport: EnvoyAckReport, texts: ReadonlyMap<string, string>): void {
    const next = new Map<string, PeerReport>();
    for (const [name, text] of [...texts].toSorted(([left], [right]) => compareText(left, right))) {
      const [report, before] = [name === replica ? undefined : parseAckReport(text), peerReports.get(name)];
      if (report === undefined) continue;
      if (before?.report.beat === report.beat) next.set(name, { ...before, age: before.age + 1 });
      else next.set(name, { report, age: 0, isConfirmed: before !== undefined || rounds > 0 });
    }
    peerReports = next.set(replica, { report: thisReport, age: 0, isConfirmed: true });
  }

  function findLagging(): void {
    rounds++;
    const nowSeconds = Math.floor(now().getTime() / 1000);
    const serving = [...(options.replicas?.() ?? [])];
    const hasAllReports = serving.every((name) => peerReports.has(name));
    // The last report of a terminated replica stays for as long as its pod exists, but no longer explains anything.
    const reporting = [...peerReports].filter(
      ([name, each]) => isLive(each) || serving.length === 0 || serving.includes(name),
    );
    const live = [...peerReports.values()].filter(isLive);
    const next = new Map<string, LagCandidate>();
    for (const envoy of options.envoys()) {
      const id = envoyId(envoy);
      const found = findLagCause(id, reporting);
      if (found === undefined || !matters(envoy, found)) continue;
      const before = candidates.get(id);
      if (found.reason === "Disconnected" && !hasAllReports && before?.cause.reason !== "Disconnected") continue;
      // Taking over the verdicts of other replicas keeps a status the same when the leader changes.
      const isReportedByPeer = live.some(({ report }) => report.behind.has(id));
      const times = live.flatMap(({ report }) => report.behind.get(id) ?? report.suspected.get(id) ?? []);
      next.set(id, {
        ...envoy,
        cause: before === undefined || before.latest.detail === found.detail ? found : before.cause,
        latest: found,
        sinceSeconds: Math.min(before?.sinceSeconds ?? nowSeconds - found.forSeconds, storedTimeOf(envoy), ...times),
        rounds: Math.max(before?.rounds ?? 0, isReportedByPeer ? graceRounds : 0) + 1,
      });
    }
    candidates = next;
    const all = [...next.values()].toSorted((left, right) => compareText(left.nodeId, right.nodeId));
    const byProxy = Map.groupBy(all.filter(isReported), ({ proxy }) => proxy);
    behind = new Map(byProxy.entries().map(([proxy, ofProxy]) => [proxy, ofProxy.map(laggingEnvoyOf)]));
    undecided = new Set(isStarting() ? all.flatMap((each) => (isReported(each) ? [] : each.proxy)) : []);
  }

  return {
    start,
    behind: () => behind,
    // In the first rounds, an Envoy that is too old may not have tried to connect yet.
    isUndecided: (proxy) => rounds < silentRounds || undecided.has(proxy),
    close: () => {
      isClosed = true;
      cancel?.();
    },
  };
}

const laggingEnvoyOf = ({ nodeId, cause: { reason, detail }, sinceSeconds }: LagCandidate): LaggingEnvoy => ({
  nodeId,
  reason,
  detail,
  since: new Date(sinceSeconds * 1000),
});

/** Why an Envoy lacks the current configuration; undefined if it has it. While it moves, two replicas may list it. */
function findLagCause(
  id: string,
  peerReports: readonly (readonly [replica: string, PeerReport])[],
): LagFinding | undefined {
  let isCurrent = false;
  let liveFinding: LagFinding | undefined;
  let silentFinding: LagFinding | undefined;
  for (const [name, each] of peerReports) {
    const { isStale, current, waiting, tooOld, otherGeneration } = each.report;
    const [version, forSeconds = 0] = [tooOld.get(id), waiting.get(id)];
    if (version === undefined && !otherGeneration.has(id) && !current.has(id) && !waiting.has(id)) continue;
    const stale = (why: string) =>
      ({ reason: "ReplicaStale", detail: `was last served by the replica ${name}, which ${why}` }) as const;
    if (!isLive(each))
      silentFinding = { ...stale("has stopped reporting to the API server"), forSeconds: (each.age * roundMs) / 1000 };
    else if (version !== undefined) return { reason: "EnvoyTooOld", detail: tooOldMessage(version), forSeconds };
    else if (otherGeneration.has(id)) return { reason: "OtherGeneration", detail: otherGenerationMessage, forSeconds };
    else if (isStale) liveFinding = { ...stale("has an outdated view of the API server"), forSeconds };
    else if (current.has(id)) isCurrent = true;
    else
      liveFinding = {
        reason: "NotAcknowledged",
        detail: forSeconds > 0 ? unacknowledgedDetail : unservedDetail,
        forSeconds,
      };
  }
  return isCurrent ? undefined : (liveFinding ?? silentFinding ?? disconnectedFinding);
}

const unacknowledgedDetail = "does not acknowledge what the operator sends";
/** The operator may have nothing to send, as for a Gateway whose parameters have been invalid since it started. */
const unservedDetail = "has got no whole configuration since it connected";

const disconnectedFinding: LagFinding = {
  reason: "Disconnected",
  detail: "is connected to no replica of the operator",
  forSeconds: 0,
};
