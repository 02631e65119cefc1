// Tracks the builds of Wasm and dynamic modules. A wanted module (an assignment) has one build for each platform: an
// Envoy version on a CPU architecture (`processor` in stored records). The store fetches and verifies each build.
// Envoys get it only after a trial, a test load in a separate Envoy of that architecture.
import { compareText } from "../../core/lib/index.ts";
import {
  hostArchitecture,
  type ModuleState,
  type ReadyModule,
  type RunningModuleStore,
  type WantedModule,
} from "../../modules/index.ts";
import { fetchingAssignmentOf, servingModuleOf } from "../relay/index.ts";
import type { EnvoyVersionAndArch } from "./envoy-reports.ts";

/** `1.40/arm64` */
export type EnvoyPlatform = `${string}/${string}`;

/** What translation needs to know of a verified file. */
export type ModuleRecord = Pick<ReadyModule, "sha256" | "acceptsRouteConfig" | "startsThreads" | "verifiedUnder">;

/** A verified file, and the CPU architecture that it is for. */
export type BuildForArchitecture = { readonly architecture: string; readonly module: ReadyModule };

/** The GatewayClass's CPU architecture. Shared resources name its build, as does an Envoy that reports none. */
export const classArchitectureOf = ({ policy }: WantedModule): string => policy.architecture ?? hostArchitecture;

export const architectureOfPlatform = (platform: EnvoyPlatform): string => platform.slice(platform.indexOf("/") + 1);
const envoyVersionOfPlatform = (platform: EnvoyPlatform): string => platform.slice(0, platform.indexOf("/"));

/** The platform whose build an Envoy needs. A wasm plugin has one build for all architectures. */
export function requiredPlatformOf(
  wanted: WantedModule,
  { envoyVersion, architecture }: EnvoyVersionAndArch,
): EnvoyPlatform {
  const nativeArchitecture = wanted.request.kind === "native" ? architecture : undefined;
  return `${envoyVersion}/${nativeArchitecture ?? classArchitectureOf(wanted)}`;
}

/**
 * Returns the platforms, preceded by the GatewayClass's architecture for each of their Envoy versions. The shared
 * resources then stay the same while Envoys of other architectures come and go.
 */
export function withClassArchitecture(
  wanted: WantedModule,
  platforms: Iterable<EnvoyPlatform>,
): readonly EnvoyPlatform[] {
  const all = [...platforms].toSorted(compareText);
  return [
    ...new Set([
      ...all.map((each) => requiredPlatformOf(wanted, { envoyVersion: envoyVersionOfPlatform(each) })),
      ...all,
    ]),
  ];
}

/** The first of `builds` for each architecture. */
export const oneBuildPerArchitecture = (builds: readonly BuildForArchitecture[]): readonly BuildForArchitecture[] =>
  builds.filter(({ architecture }, at) => builds.findIndex((each) => each.architecture === architecture) === at);

/** The id of a saved record. For the class's architecture it is the id of the assignment. */
export const moduleRecordId = (id: string, architecture: string, wanted: WantedModule): string =>
  architecture === classArchitectureOf(wanted)
    ? fetchingAssignmentOf(id)
    : `${fetchingAssignmentOf(id)}.${architecture}`;

/** Failures to download a module. They do not invalidate a file that was verified earlier. */
const downloadFailureReasons = new Set(["FetchFailed", "Unauthorized", "NotFound"]);

const buildKey = (id: string, platform: EnvoyPlatform): string => `${fetchingAssignmentOf(id)} ${platform}`;

export type WantedBuild = { readonly id: string; readonly platform: EnvoyPlatform; readonly wanted: WantedModule };

export class ModuleBuilds {
  readonly #store: RunningModuleStore;
  #wanted: ReadonlyMap<string, WantedModule> = new Map();
  /** The records of an earlier operator, by `moduleRecordId`. */
  records: ReadonlyMap<string, ModuleRecord> = new Map();

  constructor(store: RunningModuleStore) {
    this.#store = store;
  }

  want(builds: readonly WantedBuild[]): void {
    this.#wanted = new Map(builds.map(({ id, platform, wanted }) => [buildKey(id, platform), wanted]));
    const forStore = builds.map(({ id, platform, wanted }) => {
      const policy = {
        ...wanted.policy,
        envoyVersion: envoyVersionOfPlatform(platform),
        architecture: architectureOfPlatform(platform),
      };
      return [buildKey(id, platform), { ...wanted, policy }] as const;
    });
    this.#store.want(new Map(forStore));
  }

  /** The verified file, whether or not it has had its trial. */
  fetched(id: string, platform: EnvoyPlatform): ReadyModule | undefined {
    return servingModuleOf(this.#store.state(buildKey(id, platform)));
  }

  /** Whether the build must pass a trial before Envoys get it, and has had none. */
  isUntried(id: string, platform: EnvoyPlatform): boolean {
    const { processors: verdictsByArchitecture } = this.#wanted.get(buildKey(id, platform)) ?? {};
    return (
      verdictsByArchitecture !== undefined && verdictsByArchitecture[architectureOfPlatform(platform)] === undefined
    );
  }

  /** The state of the build, as far as Envoys may get it. */
  state(id: string, platform: EnvoyPlatform): ModuleState {
    const key = buildKey(id, platform);
    const { failure } = this.#wanted.get(key)?.processors?.[architectureOfPlatform(platform)] ?? {};
    if (failure) return { kind: "failed", reason: failure.reason, message: failure.message };
    const state = this.#store.state(key) ?? { kind: "pending" };
    return servingModuleOf(state) && this.isUntried(id, platform) ? { kind: "pending", isOnTrial: true } : state;
  }

  /** The file that an earlier operator has verified for this build, if our own download is pending or has failed. */
  recorded(id: string, platform: EnvoyPlatform): ModuleRecord | undefined {
    const [key, build] = [buildKey(id, platform), this.state(id, platform)];
    const wanted = this.#wanted.get(key);
    const isMissing = build.kind === "pending" || (build.kind === "failed" && downloadFailureReasons.has(build.reason));
    if (!isMissing || wanted === undefined || this.isUntried(id, platform)) return undefined;
    const record = this.records.get(moduleRecordId(id, architectureOfPlatform(platform), wanted));
    return record && this.#store.trusts(key, record) ? record : undefined;
  }
}
