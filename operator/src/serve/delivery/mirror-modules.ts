import type { DeltaDiscoveryRequest } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import { awaitedFiles } from "../ads/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import type { DeliveryParts } from "./agent-service.ts";
import { extensionType } from "./convert.ts";
import { EnvoyDownloads, type EnvoyDownloadsOptions, patienceMs } from "./envoy-downloads.ts";
import { type Build, buildOf } from "./native-filter.ts";
import { buildKey } from "./orders.ts";
import type { ModuleReference } from "./reference.ts";
import { type Resolution, resolveModule, usableOf } from "./resolution.ts";
import type { OrderFailure, Roster, Sighting } from "./roster.ts";

export type MirrorModulesOptions = Omit<EnvoyDownloadsOptions, "needed"> &
  Pick<DeliveryParts, "store" | "orders" | "roster"> & { readonly envoy: Sighting; readonly downloadFolder: string };

const overdue = `Envoy has not downloaded the module from the operator after ${patienceMs / 1000} s; check its log and the free space in its /tmp`;

/**
 * Resolves modules for an Envoy that downloads them from the mirror. It gets a dynamic module only when it has the file. If the download
 * is overdue, it gets the latest replaced build that it has, or else the fail strategy.
 */
export class MirrorModules {
  readonly #options: MirrorModulesOptions;
  readonly #downloads: EnvoyDownloads;
  /** Replaced orders that this Envoy has never run. It must not load them: one may be the reason why it has restarted. */
  #neverRun: ReadonlySet<string>;
  #failures: readonly OrderFailure[] = [];
  #reports: readonly ReturnType<Roster["add"]>[] = [];

  constructor(options: MirrorModulesOptions) {
    this.#options = options;
    this.#neverRun = options.orders.replaced();
    const needed = ({ order }: Build) => (options.orders.replaced().has(order) ? undefined : this.#buildOf(order));
    this.#downloads = new EnvoyDownloads({ ...options, needed });
  }

  observe({ typeUrl, errorDetail, initialResourceVersions }: DeltaDiscoveryRequest): void {
    if (Object.keys(initialResourceVersions).length > 0) this.#neverRun = new Set();
    const deleted = awaitedFiles(errorDetail?.message ?? "", typeUrl === extensionType || typeUrl.endsWith("Listener"));
    this.#downloads.forget(({ order, sha256 }) => deleted.includes(sha256) || !this.#orders()?.has(order));
  }

  /** Asks Envoy for what `resolve` needs to know of these modules. Undefined if there is nothing to ask. */
  prepare(references: readonly ModuleReference[]): Promise<unknown> | undefined {
    const builds = [...new Set(references.map(({ order }) => order))].flatMap((order) => this.#buildOf(order) ?? []);
    const probes = builds.flatMap((build) => {
      const state = this.#downloads.state(build);
      const isMissing = state === "downloading" || state === "overdue";
      const earlier = isMissing ? this.#earlier(build).filter((each) => this.#downloads.state(each) === "unknown") : [];
      return state === "unknown" || state === "downloading" ? [...earlier, build] : earlier;
    });
    return probes.length === 0 ? undefined : Promise.all(probes.map((build) => this.#downloads.probe(build)));
  }

  readonly resolve = ({ order }: Pick<ModuleReference, "order">): Resolution => {
    const { store, orders, envoy, downloadFolder } = this.#options;
    const wanted = this.#orders()?.get(order)?.wanted;
    const build = this.#buildOf(order);
    const state = build && this.#downloads.state(build);
    if (wanted?.request.kind === "native" && state !== "loaded" && orders.replaced().has(order))
      return { kind: "obsolete" };
    const own = resolveModule(store, buildKey(order, envoy.envoyVersion), wanted, downloadFolder);
    if (build === undefined) return own;
    if (state === "loaded" || state === "rejected") {
      const acceptsRouteConfig = this.#fileOf(order)?.acceptsRouteConfig === true;
      return { kind: "ready", sha256: build.sha256, path: "", downloadFolder, acceptsRouteConfig };
    }
    if (state === "unknown" || (state === "downloading" && own.kind !== "failed")) return { kind: "pending" };
    for (const previous of this.#earlier(build)) {
      const before = this.#downloads.state(previous);
      if (before === "unknown") return { kind: "pending" };
      if (before === "loaded") return { kind: "previous", build: previous };
    }
    return { kind: "failed", failOpen: wanted?.request.failOpen === true };
  };

  /** Puts overdue downloads into the status. */
  report(): void {
    const { roster, orders, envoy } = this.#options;
    const failures = [...(this.#orders()?.keys() ?? [])].flatMap((order): readonly OrderFailure[] => {
      const build = this.#buildOf(order);
      if (build === undefined || this.#downloads.state(build) !== "overdue" || orders.replaced().has(order)) return [];
      const keepsPrevious = this.#earlier(build).some((each) => this.#downloads.state(each) === "loaded");
      return [{ order, reason: "FetchFailed", message: overdue, keepsPrevious }];
    });
    if (deepEqual(failures, this.#failures)) return;
    const before = this.#reports;
    this.#failures = failures;
    this.#reports = failures.map((failure) => roster.add({ ...envoy, failure }));
    for (const withdraw of before) withdraw("now");
  }

  close(): void {
    this.#downloads.close();
    for (const withdraw of this.#reports) withdraw("after reconnect");
  }

  #orders() {
    return this.#options.orders.byProxy.get(this.#options.envoy.proxy);
  }

  #fileOf(order: string) {
    const { store, orders, envoy } = this.#options;
    return usableOf(store.state(buildKey(order, envoy.envoyVersion))) ?? orders.recorded(order, envoy.envoyVersion);
  }

  /** Undefined for wasm, and for code that this Envoy may not load. */
  #buildOf(order: string): Build | undefined {
    if (this.#neverRun.has(order) && this.#options.orders.replaced().has(order)) return undefined;
    const wanted = this.#orders()?.get(order)?.wanted;
    const file = this.#fileOf(order);
    if (file === undefined || wanted?.request.kind !== "native") return undefined;
    return { ...buildOf({ order, sha256: file.sha256 }, wanted), startsThreads: file.startsThreads === true };
  }

  #earlier({ order }: Build): readonly Build[] {
    return this.#options.orders.before(order).flatMap(({ id }) => this.#buildOf(id) ?? []);
  }
}
