// Tracks the versions and CPU architectures of connected Envoys, and the modules that they fail to get.
import type { ClientNode } from "../ads/index.ts";
import { type Clock, compareText } from "../../core/lib/index.ts";
import { formatEnvoyVersion } from "../../modules/index.ts";
import type { AssignmentFailure } from "../relay/index.ts";

/** What decides which build of a module an Envoy needs. `architecture` is absent if Envoy has not reported it. */
export type EnvoyVersionAndArch = { readonly envoyVersion: string; readonly architecture?: string };

/**
 * Says that Envoys of the configuration `proxy` with this version and architecture are connected. With `failure`, one
 * of them cannot get a module.
 */
export type EnvoyReport = EnvoyVersionAndArch & { readonly proxy: string; readonly failure?: AssignmentFailure };

/** Reads a CPU architecture that a client or a replica reports. Envoy is built for only two. */
export const readArchitecture = (reported: unknown): Pick<EnvoyVersionAndArch, "architecture"> =>
  reported === "amd64" || reported === "arm64" ? { architecture: reported } : {};

/**
 * The version that a client reports, as `major.minor`. A client that reports none counts as 0.0, which no native module
 * is built for.
 */
export function envoyVersionOf({ userAgentVersionType: agent }: ClientNode): string {
  const version = agent.case === "userAgentBuildVersion" ? agent.value.version : undefined;
  return formatEnvoyVersion({ major: version?.majorNumber ?? 0, minor: version?.minorNumber ?? 0 });
}

/**
 * How long an Envoy still counts as connected after its stream has ended. It reconnects within two seconds, and
 * statuses must not change meanwhile.
 */
const disconnectGraceMs = 3_000;

type CountedReport = { readonly report: EnvoyReport; readonly count: number };

/** Which Envoys are connected, to this replica and to others. */
export class EnvoyReports {
  readonly #clock: Clock;
  readonly #onChange: (proxies: readonly string[]) => void;
  /** The reports on this replica's own streams, by configuration and then by their JSON. */
  readonly #localReports = new Map<string, Map<string, CountedReport>>();
  readonly #reportsByReplica = new Map<string, ReadonlyMap<string, readonly EnvoyReport[]>>();

  constructor(clock: Clock, onChange: (proxies: readonly string[]) => void) {
    this.#clock = clock;
    this.#onChange = onChange;
  }

  /** Starts to track what one Envoy, or its agent, reports on its stream. */
  open() {
    let reported: readonly EnvoyReport[] = [];
    const set = (reports: readonly EnvoyReport[]): void => {
      const before = reported;
      reported = reports;
      for (const report of reports) this.#adjustRefCount(report, 1);
      for (const report of before) this.#adjustRefCount(report, -1);
    };
    return { set, close: () => void this.#clock.after(disconnectGraceMs, () => set([])) };
  }

  /** Counts the streams that make a report. Calls `onChange` only when the first begins or the last ends. */
  #adjustRefCount(report: EnvoyReport, change: 1 | -1): void {
    const [{ proxy }, key] = [report, JSON.stringify(report)];
    const entries = this.#localReports.get(proxy) ?? new Map<string, CountedReport>();
    const before = entries.get(key)?.count ?? 0;
    this.#localReports.set(proxy, entries.set(key, { report, count: before + change }));
    if (before + change === 0) entries.delete(key);
    if (entries.size === 0) this.#localReports.delete(proxy);
    if (before === 0 || before + change === 0) this.#onChange([proxy]);
  }

  /** Replaces all that another replica has reported. */
  adopt(replica: string, reports: readonly EnvoyReport[]): void {
    const before = this.#reportsByReplica.get(replica)?.keys() ?? [];
    const byProxy = Map.groupBy(reports, ({ proxy }) => proxy);
    if (byProxy.size === 0) this.#reportsByReplica.delete(replica);
    else this.#reportsByReplica.set(replica, byProxy);
    this.#onChange([...before, ...byProxy.keys()]);
  }

  own(proxy: string): readonly EnvoyReport[] {
    return [...(this.#localReports.get(proxy)?.values() ?? [])].map(({ report }) => report);
  }

  all(proxy: string): readonly EnvoyReport[] {
    return [...this.own(proxy), ...this.#reportsByReplica.values().flatMap((byProxy) => byProxy.get(proxy) ?? [])];
  }

  kinds(proxy: string): readonly EnvoyVersionAndArch[] {
    const all = this.all(proxy);
    const versions = [...new Set(all.map(({ envoyVersion }) => envoyVersion))].slice(0, maxTrackedVersions);
    return versions.toSorted(compareText).flatMap((envoyVersion) => {
      const reported = all.flatMap((each) => (each.envoyVersion === envoyVersion ? [each.architecture ?? ""] : []));
      return [...new Set(reported)].toSorted(compareText).map((each) => ({ envoyVersion, ...readArchitecture(each) }));
    });
  }
}

/** How many Envoy versions we track for a configuration. Each can cost a download, and a client can claim any. */
const maxTrackedVersions = 8;
