import { type ApiServer, createListWatch, type ListWatch, resourcePath } from "../kubernetes/index.ts";
import type { Clock, Logger } from "../../core/lib/index.ts";
import { createBundleVersions } from "./bundle-versions.ts";

export type DefinitionsOptions = {
  readonly api: ApiServer;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly random?: () => number;
  /** The API groups whose CRDs matter. */
  readonly groups: ReadonlySet<string>;
  /**
   * The delays after a change at which `onChange` is called. There are several, because the API server's discovery
   * documents lag behind its CRDs.
   */
  readonly delaysMs: readonly number[];
  /** Gets the names of the CRDs that have changed. */
  readonly onChange: (names: ReadonlySet<string>) => void;
  /** Called when the watch works: from then on no change is missed. */
  readonly onListed: () => void;
  /** Called when the result of `versionProblem` has changed. */
  readonly onVersions: () => void;
};

/**
 * Watches the metadata of CustomResourceDefinitions and calls `onChange` after they change, so that new kinds are found
 * before the next regular probe. Without permission to read them, only the regular probes remain.
 */
export function watchDefinitions(options: DefinitionsOptions): {
  readonly start: () => void;
  /** Why the installed release of the Gateway API is unsupported; undefined if it is supported or unknown. */
  readonly versionProblem: () => string | undefined;
  readonly close: () => void;
} {
  const versions = createBundleVersions();
  let watch: ListWatch | undefined;
  let cancel: (() => void)[] = [];
  const changed = new Set<string>();

  function soon(names: readonly string[]): void {
    stop();
    for (const name of names) changed.add(name);
    cancel = options.delaysMs.map((delayMs, index, { length }) =>
      options.clock.after(delayMs, () => {
        options.onChange(changed);
        if (index === length - 1) changed.clear();
      }),
    );
  }

  function stop(): void {
    for (const one of cancel) one();
    cancel = [];
  }

  return {
    start: () => {
      let isListed = false;
      watch = createListWatch({
        ...options,
        path: resourcePath({ group: "apiextensions.k8s.io", version: "v1", plural: "customresourcedefinitions" }),
        name: "CustomResourceDefinition",
        metadataOnly: true,
        isOptional: true,
        onEvents: (events) => {
          if (versions.take(events)) options.onVersions();
          // The key of a CRD is its plural and its group, as in `httproutes.gateway.networking.k8s.io`. The CRDs of the
          // first list do not count as changes.
          const names = events
            .map(({ key }) => key)
            .filter((key) => options.groups.has(key.slice(key.indexOf(".") + 1)));
          if (isListed && names.length > 0) soon(names);
        },
        onState: () => {
          const wasListed = isListed;
          isListed = watch?.state().isListed === true;
          if (isListed && !wasListed) options.onListed();
        },
      });
    },
    versionProblem: versions.problem,
    close: () => {
      stop();
      watch?.close();
    },
  };
}
