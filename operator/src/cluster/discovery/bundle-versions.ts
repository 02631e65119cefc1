import { compareReleases, supportedReleases } from "@gatewright/crd-types";
import type { ObjectEvent, RawObject } from "../kubernetes/index.ts";
import { isFields } from "../../core/lib/index.ts";

/** The annotation with a CRD's release of the Gateway API. */
const annotation = "gateway.networking.k8s.io/bundle-version";
const isOfGatewayApi = (name: string): boolean => /\.gateway\.networking\.(x-)?k8s\.io$/.test(name);

const { oldest, newest } = supportedReleases.gatewayApi;

/** Whether we support this release of the Gateway API. Release candidates never count. */
const isSupported = (version: string): boolean =>
  /^v\d+\.\d+\.\d+$/.test(version) && compareReleases(version, oldest) >= 0 && compareReleases(version, newest) <= 0;

/** Checks whether all CRDs of the Gateway API belong to a supported release. */
export type BundleVersions = {
  /** Processes changes of CRDs. Returns whether the problem has changed. */
  readonly take: (events: readonly ObjectEvent[]) => boolean;
  /** The problem as a message for statuses; undefined if there is none. */
  readonly problem: () => string | undefined;
};

export function createBundleVersions(): BundleVersions {
  /** Unsupported versions, by the name of the CRD. */
  const others = new Map<string, string>();
  let problem: string | undefined;
  return {
    take: (events) => {
      for (const event of events) {
        if (!isOfGatewayApi(event.key)) continue;
        const version = event.kind === "present" ? (versionOf(event.object) ?? "none") : undefined;
        if (version === undefined || isSupported(version)) others.delete(event.key);
        else others.set(event.key, version);
      }
      const before = problem;
      problem = others.size === 0 ? undefined : wordsOf(others);
      return problem !== before;
    },
    problem: () => problem,
  };
}

function versionOf({ metadata }: RawObject): string | undefined {
  const annotations: unknown = Reflect.get(metadata, "annotations");
  const version = isFields(annotations) ? annotations[annotation] : undefined;
  return typeof version === "string" && version !== "" ? version : undefined;
}

const maxNames = 3;

function wordsOf(others: ReadonlyMap<string, string>): string {
  const byVersion = Map.groupBy([...others.keys()].toSorted(), (name) => others.get(name) ?? "");
  const found = [...byVersion].map(([version, names]) => {
    const more = names.length > maxNames ? ` and ${names.length - maxNames} more` : "";
    return `${version} (${names.slice(0, maxNames).join(", ")}${more})`;
  });
  return `Gateway API ${oldest} to ${newest} is supported, but CustomResourceDefinitions in the cluster have the ${annotation} ${found.join(", ")}`;
}
