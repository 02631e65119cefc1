import { type Clock, growingPause } from "../../core/lib/index.ts";
import { contains } from "./marks.ts";
import { withoutFiles } from "./partial-routes.ts";
import type { Resource } from "./resource.ts";
import { traits } from "./resource-types.ts";
import { variedFilter } from "./varied-filter.ts";

/** Envoy's error when a filter needs a file that it does not have. It has started the download by then. */
const underWay = /not cached; background fetch in progress\. SHA256: ([0-9a-f]{64})/g;

/** Envoy's error when a route names a file that it has not downloaded yet. */
const notThere = /envoy_dynamic_module_([0-9a-f]{64})\.so: cannot open shared object file/g;

/** The hashes of the files that Envoy waits for. Of a filter, `notThere` means that the file is for another processor. */
export const awaitedFiles = (error: string, isFilter: boolean): readonly string[] =>
  [...error.matchAll(underWay), ...(isFilter ? [] : error.matchAll(notThere))].map(([, sha256 = ""]) => sha256);

/** A download within a cluster takes tens of milliseconds. Each attempt restarts a failed one. */
const pauses = { firstMs: 50, maxMs: 5_000 };

/** Ends the version of routes that lack a module. */
export const interimSuffix = "-interim";

type Download = {
  readonly version: string;
  readonly attempts: number;
  isPaused: boolean;
  /** The routes without what needs the file, until Envoy has answered for them. */
  interim: Resource | undefined;
  readonly cancel: () => void;
};

/**
 * Filters and routes whose code Envoy is downloading. It rejects them until it has the file, and says nothing when it does: so they are sent again, after
 * growing pauses. https://www.envoyproxy.io/docs/envoy/v1.40.2/api-v3/extensions/dynamic_modules/v3/dynamic_modules.proto
 */
export class Downloads {
  readonly #clock: Clock;
  readonly #onPauseEnd: () => void;
  readonly #byName = new Map<string, Download>();

  constructor(clock: Clock, onPauseEnd: () => void) {
    this.#clock = clock;
    this.#onPauseEnd = onPauseEnd;
  }

  /** Pauses those of the rejected resources that wait for a download. Returns their names: empty if the rejection has another cause. */
  pause(error: string, rejected: readonly Resource[], isDispensable?: (file: string) => boolean): ReadonlySet<string> {
    const files = awaitedFiles(error, rejected[0]?.typeUrl === traits.extension.typeUrl);
    const waiting = rejected.filter((resource) => files.some((sha256) => contains(resource, sha256)));
    const dispensable = isDispensable && files.every(isDispensable) ? files : undefined;
    for (const resource of waiting) this.retry(resource, dispensable);
    return new Set(waiting.map(({ name }) => name));
  }

  /** Makes the resource due again after a pause. */
  retry(rejected: Resource, dispensable?: readonly string[]): void {
    const { name } = rejected;
    const version = rejected.version.replace(interimSuffix, "");
    const before = this.#byName.get(name);
    const attempts = before?.version === version ? before.attempts + 1 : 1;
    this.done(name);
    const cancel = this.#clock.after(growingPause(attempts - 1, pauses), () => {
      download.isPaused = false;
      this.#onPauseEnd();
    });
    // An interim version can lack a second file.
    const rest =
      dispensable && (attempts === 1 || version !== rejected.version) ? withoutFiles(rejected, dispensable) : rejected;
    const interim = rest.body.length < rejected.body.length ? { ...rest, version: version + interimSuffix } : undefined;
    const download: Download = { version, attempts, isPaused: true, interim, cancel };
    this.#byName.set(name, download);
  }

  /** What to send of a filter now; undefined: it is paused. */
  due(resource: Resource): Resource | undefined {
    const download = this.#byName.get(resource.name);
    if (download?.version !== resource.version) return variedFilter(resource, 0);
    return download.interim ?? (download.isPaused ? undefined : variedFilter(resource, download.attempts));
  }

  attempts(name: string): number {
    return this.#byName.get(name)?.attempts ?? 0;
  }

  names(): IteratorObject<string> {
    return this.#byName.keys();
  }

  /** Envoy has accepted the resource, or rejected it for good. */
  answered({ name, version }: Resource): void {
    const download = this.#byName.get(name);
    if (download !== undefined && version.endsWith(interimSuffix)) download.interim = undefined;
    else this.done(name);
  }

  done(name: string): void {
    this.#byName.get(name)?.cancel();
    this.#byName.delete(name);
  }

  close(): void {
    for (const name of this.#byName.keys()) this.done(name);
  }
}
