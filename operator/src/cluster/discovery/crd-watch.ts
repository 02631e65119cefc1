// Watches CRDs, so that API discovery finds new kinds at once, and checks that the Gateway API's release is supported.
import { compareReleases, supportedReleases } from "@gatewright/crd-types";
import { type Clock, isFields, type Logger } from "../../core/lib/index.ts";
import {
  type ApiServer,
  createListWatch,
  type ListWatch,
  type ObjectEvent,
  type RawObject,
  resourcePath,
} from "../kubernetes/index.ts";

export type CrdWatchOptions = {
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

/** Watches only the metadata of CRDs. Without the permission for that, only discovery's regular polling remains. */
export function watchCrds(options: CrdWatchOptions): {
  readonly start: () => void;
  /** Why the installed release of the Gateway API is unsupported; undefined if it is supported or unknown. */
  readonly versionProblem: () => string | undefined;
  readonly close: () => void;
} {
  const versions = createBundleVersionCheck();
  let watch: ListWatch | undefined;
  let timerCancels: (() => void)[] = [];
  const changed = new Set<string>();

  function scheduleChange(names: readonly string[]): void {
    cancelTimers();
    for (const name of names) changed.add(name);
    timerCancels = options.delaysMs.map((delayMs, index, { length }) =>
      options.clock.after(delayMs, () => {
        options.onChange(changed);
        if (index === length - 1) changed.clear();
      }),
    );
  }

  function cancelTimers(): void {
    for (const one of timerCancels) one();
    timerCancels = [];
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
          if (isListed && names.length > 0) scheduleChange(names);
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
      cancelTimers();
      watch?.close();
    },
  };
}

/** The annotation with a CRD's release of the Gateway API. */
const bundleVersionAnnotation = "gateway.networking.k8s.io/bundle-version";
const isOfGatewayApi = (name: string): boolean => /\.gateway\.networking\.(x-)?k8s\.io$/.test(name);

const { oldest, newest } = supportedReleases.gatewayApi;

/** Whether we support this release of the Gateway API. Release candidates never count. */
const isSupported = (version: string): boolean =>
  /^v\d+\.\d+\.\d+$/.test(version) && compareReleases(version, oldest) >= 0 && compareReleases(version, newest) <= 0;

/** Checks whether all CRDs of the Gateway API belong to a supported release. */
type BundleVersionCheck = {
  /** Processes changes of CRDs. Returns whether the problem has changed. */
  readonly take: (events: readonly ObjectEvent[]) => boolean;
  /** The problem as a message for statuses; undefined if there is none. */
  readonly problem: () => string | undefined;
};

function createBundleVersionCheck(): BundleVersionCheck {
  /** The versions by the name of their CRD. */
  const unsupported = new Map<string, string>();
  let problem: string | undefined;
  return {
    take: (events) => {
      for (const event of events) {
        if (!isOfGatewayApi(event.key)) continue;
        const version = event.kind === "present" ? (bundleVersionOf(event.object) ?? "none") : undefined;
        if (version === undefined || isSupported(version)) unsupported.delete(event.key);
        else unsupported.set(event.key, version);
      }
      const before = problem;
      problem = unsupported.size === 0 ? undefined : describeUnsupported(unsupported);
      return problem !== before;
    },
    problem: () => problem,
  };
}

function bundleVersionOf({ metadata }: RawObject): string | undefined {
  const annotations: unknown = Reflect.get(metadata, "annotations");
  const version = isFields(annotations) ? annotations[bundleVersionAnnotation] : undefined;
  return typeof version === "string" && version !== "" ? version : undefined;
}

const maxNames = 3;

function describeUnsupported(unsupported: ReadonlyMap<string, string>): string {
  const byVersion = Map.groupBy([...unsupported.keys()].toSorted(), (name) => unsupported.get(name) ?? "");
  const found = [...byVersion].map(([version, names]) => {
    const more = names.length > maxNames ? ` and ${names.length - maxNames} more` : "";
    return `${version} (${names.slice(0, maxNames).join(", ")}${more})`;
  });
  return `Gateway API ${oldest} to ${newest} is supported, but CustomResourceDefinitions in the cluster have the ${bundleVersionAnnotation} ${found.join(", ")}`;
}
