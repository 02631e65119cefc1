// The report in which an operator replica tells the others which of its Envoys have ACKed their configuration.
import { hash } from "node:crypto";
import { fieldOf, fieldsOf, listOf, parseJson } from "../../core/lib/index.ts";
import type { ConnectedEnvoy } from "../../serve/ads/index.ts";

/** Each Envoy appears by its `envoyId`. */
export type EnvoyAckReport = {
  /** A heartbeat. It differs in each report, so that other replicas notice when this one stops reporting. */
  readonly beat: string;
  /** Whether the replica's view of the API server is out of date. */
  readonly isStale: boolean;
  /** The configured Envoys that have sent an ACK or NACK for each update older than `ackTimeoutMs`. */
  readonly current: ReadonlySet<string>;
  /** The Envoys that have not sent an ACK or NACK yet, each with the seconds for which the replica has waited. */
  readonly waiting: ReadonlyMap<string, number>;
  /** The Envoys that the replica refuses for their version, each with that version. */
  readonly tooOld: ReadonlyMap<string, string>;
  /** The Envoys that the replica refuses for their generation. */
  readonly otherGeneration: ReadonlySet<string>;
  /** The Envoys of any replica that this one considers outdated, each with the Unix time since when. */
  readonly behind: ReadonlyMap<string, number>;
  /**
   * Like `behind`, for Envoys that no status reports yet. It lets replicas agree on the time before a status shows it.
   */
  readonly suspected: ReadonlyMap<string, number>;
};

/** An Envoy that responds within this time is current, however many changes follow each other. */
const ackTimeoutMs = 10_000;
/** Keeps a report on 10,000 Envoys within the 256 KiB that the annotations of an object can have. */
const maxLaggingEntries = 500;

/**
 * A short ID for an Envoy. It includes the key of the configuration, which the Envoy's certificate proves, so that no
 * Envoy can pose as an Envoy of another Gateway.
 */
export const envoyId = ({ proxy, nodeId }: Pick<ConnectedEnvoy, "proxy" | "nodeId">): string =>
  hash("sha256", `${proxy} ${nodeId}`, "base64url").slice(0, 12);

export function groupByAckState(
  envoys: readonly ConnectedEnvoy[],
): Pick<EnvoyAckReport, "current" | "waiting" | "tooOld" | "otherGeneration"> {
  const groups = {
    current: new Set<string>(),
    waiting: new Map<string, number>(),
    tooOld: new Map<string, string>(),
    otherGeneration: new Set<string>(),
  };
  for (const envoy of envoys) {
    const { refusal, isSynced, waitingMs } = envoy;
    if (refusal?.kind === "too old") groups.tooOld.set(envoyId(envoy), refusal.version);
    else if (refusal !== undefined) groups.otherGeneration.add(envoyId(envoy));
    else if (isSynced && waitingMs < ackTimeoutMs) groups.current.add(envoyId(envoy));
    else groups.waiting.set(envoyId(envoy), Math.round(waitingMs / 1000));
  }
  return groups;
}

export const formatAckReport = ({
  beat,
  isStale,
  current,
  waiting,
  tooOld,
  otherGeneration,
  behind,
  suspected,
}: EnvoyAckReport): string =>
  JSON.stringify({
    beat,
    isStale,
    current: [...current],
    waiting: Object.fromEntries(waiting),
    tooOld: Object.fromEntries(tooOld),
    otherGeneration: [...otherGeneration],
    behind: Object.fromEntries(behind.entries().take(maxLaggingEntries)),
    suspected: Object.fromEntries(suspected.entries().take(maxLaggingEntries)),
  });

/** Returns undefined if the text is not a report. Skips entries that it does not understand. */
export function parseAckReport(text: string): EnvoyAckReport | undefined {
  const value = parseJson(text);
  const beat = fieldOf(value, "beat");
  if (typeof beat !== "string") return undefined;
  const entries = <T>(field: string, isValid: (each: unknown) => each is T) =>
    new Map(Object.entries(fieldsOf(fieldOf(value, field))).filter((entry): entry is [string, T] => isValid(entry[1])));
  const ids = (field: string) => new Set(listOf(fieldOf(value, field)).filter((id) => typeof id === "string"));
  return {
    beat,
    isStale: fieldOf(value, "isStale") === true,
    current: ids("current"),
    waiting: entries("waiting", isSeconds),
    tooOld: entries("tooOld", isVersion),
    otherGeneration: ids("otherGeneration"),
    behind: entries("behind", isSeconds),
    suspected: entries("suspected", isSeconds),
  };
}

const isSeconds = (value: unknown): value is number => typeof value === "number" && value >= 0 && value < 2 ** 33;
const isVersion = (value: unknown): value is string => typeof value === "string" && /^[\d.]{1,32}$/.test(value);
