import { awaitedFiles } from "../ads/index.ts";
import { type Clock, growingPause } from "../../core/lib/index.ts";
import { type Build, buildNativeFilter } from "./native-filter.ts";
import type { Probes } from "./probes.ts";

export type EnvoyDownloadsOptions = {
  readonly clock: Clock;
  readonly probes: Probes;
  /** When each missing file was first asked for, by hash. It outlives the stream. */
  readonly sinceMs: Map<string, number>;
  /** The build with its current settings; undefined if Envoy no longer needs it. */
  readonly needed: (build: Build) => Build | undefined;
  readonly onChange: () => void;
};

/** `rejected`: Envoy has the file, but cannot load it with these settings. */
export type BuildState = "unknown" | "downloading" | "overdue" | "loaded" | "rejected";

export const patienceMs = 10_000;
/** The download may have failed only because the operator was away, so each stream tries it again before it is overdue. */
const minMisses = 3;
const pauses = { firstMs: 100, maxMs: 5_000 };

type Download = { readonly misses: number; readonly isOverdue: boolean; readonly cancel: () => void };

/** The dynamic modules on the disk of one Envoy. A probe asks for a file, and starts its download if it is missing. */
export class EnvoyDownloads {
  readonly #options: EnvoyDownloadsOptions;
  /** All three are by order and hash. */
  readonly #present = new Map<string, { readonly build: Build; readonly state: BuildState }>();
  readonly #missing = new Map<string, Download>();
  readonly #probing = new Map<string, Promise<void>>();
  #isClosed = false;

  constructor(options: EnvoyDownloadsOptions) {
    this.#options = options;
  }

  state(build: Build): BuildState {
    const present = this.#present.get(keyOf(build));
    if (present?.build.settings === build.settings) return present.state;
    const download = this.#missing.get(keyOf(build));
    if (download === undefined) return "unknown";
    return download.isOverdue ? "overdue" : "downloading";
  }

  /** Resolves when `state` has Envoy's answer. */
  probe(build: Build): Promise<void> {
    const probing =
      this.#probing.get(keyOf(build)) ??
      this.#options.probes.load(buildNativeFilter(build)).then((error) => this.#record(build, error));
    this.#probing.set(keyOf(build), probing);
    return probing;
  }

  /** Forgets that Envoy has these builds. */
  forget(isGone: (build: Build) => boolean): void {
    for (const [key, { build }] of this.#present) if (isGone(build)) this.#present.delete(key);
  }

  close(): void {
    this.#isClosed = true;
    for (const { cancel } of this.#missing.values()) cancel();
  }

  #retry(build: Build): void {
    const needed = this.#options.needed(build);
    if (needed?.sha256 === build.sha256) return void this.probe(needed);
    this.#missing.delete(keyOf(build));
    this.#options.sinceMs.delete(build.sha256);
  }

  #record(build: Build, error: string | undefined): void {
    if (this.#isClosed) return;
    const { clock, sinceMs, onChange } = this.#options;
    const key = keyOf(build);
    const { misses = 0, cancel } = this.#missing.get(key) ?? {};
    cancel?.();
    for (const each of [this.#probing, this.#missing, this.#present]) each.delete(key);
    if (awaitedFiles(error ?? "", true).length === 0) {
      this.#present.set(key, { build, state: error === undefined ? "loaded" : "rejected" });
      sinceMs.delete(build.sha256);
    } else {
      const now = clock.now?.() ?? 0;
      const since = sinceMs.get(build.sha256) ?? now;
      sinceMs.set(build.sha256, since);
      this.#missing.set(key, {
        misses: misses + 1,
        isOverdue: misses + 1 >= minMisses && now - since >= patienceMs,
        cancel: clock.after(growingPause(misses, pauses), () => this.#retry(build)),
      });
    }
    onChange();
  }
}

const keyOf = ({ order, sha256 }: Build): string => `${order}/${sha256}`;
