// Translates the input of `diff` and `exposure`: files, or a cluster with files applied to it. Referenced objects that
// the input lacks get made-up stubs.
import { memoryProblem } from "../../cluster/source/index.ts";
import type { Fields } from "../../core/lib/index.ts";
import type { Change } from "../../core/store/index.ts";
import { type GuardMemory, locateBug } from "../../gatewayapi/index.ts";
import {
  type EarlierWork,
  type Input,
  type Manifests,
  type PlaceholderValues,
  type ReadOptions,
  readManifests,
  translateOnce,
} from "../check/index.ts";
import { type ObjectFieldRef, withDefaultClass } from "../overview/index.ts";
import type { Configuration } from "../request-classes/index.ts";
import { kindAndKey, stubMissingObjects } from "./assumptions.ts";
import { withoutForeignParameters } from "./foreign-parameters.ts";

/** The input cannot be reviewed; the message is for the user. */
export class ReviewError extends Error {
  override readonly name = "ReviewError";
}

export type ReviewOptions = PlaceholderValues & {
  readonly controllerName: string;
  /** The GatewayClass that is assumed to exist. */
  readonly gatewayClass: string;
  readonly rootNamespace: string;
  /** If true, files are taken to be all that the cluster has. */
  readonly isComplete: boolean;
  /** The names of the gaps that the user has accepted. */
  readonly accepted?: readonly string[] | undefined;
  /** If true, the versions are those of different clusters, so none loses the guards that another has. */
  readonly areSeparateClusters?: boolean | undefined;
  readonly earlierWork?: EarlierWork | undefined;
};

/** A workload, or data that it reads. It lacks `value` if the user may not read it in the cluster. */
export type PodObject = {
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  readonly value?: Fields;
};

export type ClusterObjects = {
  readonly changes: readonly Change[];
  /** The cluster's versions of the objects that `serverObjectsOf` names. */
  readonly serverObjects?: readonly PodObject[];
  /** The kinds that the user may not read everywhere. */
  readonly forbidden: readonly string[];
  readonly isUnread: (kind: string, namespace: string) => boolean;
};

/** The objects of one version, before translation. */
export type ReviewSource = {
  readonly changes: readonly Change[];
  readonly manifests?: Manifests;
  readonly cluster?: ClusterObjects;
  /** The made-up values of its placeholders. */
  readonly samples?: PlaceholderValues["samples"];
};

export type ReviewVersion = ReviewSource & {
  readonly configuration: Configuration;
  readonly guardMemory: GuardMemory;
  /** The objects without stubs, by `kind key`. */
  readonly objects: ReadonlyMap<string, Change>;
  /** The stubs, each as `kind key`. */
  readonly assumed: ReadonlySet<string>;
  /** Whether no object can be missing from the input. */
  readonly isComplete: boolean;
  readonly accepted: readonly string[];
  /** Another controller's parameters, which are ignored, each as `kind name`. */
  readonly foreignParameters: readonly string[];
};

export function sourceFromInputs(inputs: readonly Input[], options?: ReadOptions): ReviewSource {
  const manifests = readManifests(inputs, options);
  const sizeProblem = memoryProblem(manifests.changes);
  if (sizeProblem !== undefined) throw new ReviewError(sizeProblem);
  return { changes: manifests.changes, manifests };
}

export const sourceFromCluster = (cluster: ClusterObjects): ReviewSource => ({ changes: cluster.changes, cluster });

/** The cluster after `kubectl apply` of the files. Objects keep their age, which decides between equal matches. */
export function applyFilesToCluster(cluster: ClusterObjects, files: ReviewSource): ReviewSource {
  const objects = new Map(cluster.changes.map((change) => [kindAndKey(change), change]));
  const now = new Date().toISOString().replace(/\.\d+/, "");
  for (const change of files.changes) {
    const existing = objects.get(kindAndKey(change))?.object;
    const metadata = {
      ...change.object?.metadata,
      creationTimestamp: existing?.metadata.creationTimestamp ?? now,
    };
    const status = existing && "status" in existing && { status: existing.status };
    objects.set(kindAndKey(change), {
      ...change,
      ...Object.fromEntries([["object", { ...change.object, ...status, metadata }]]),
    });
  }
  return { ...files, changes: [...objects.values()], cluster };
}

/** `earlier` is the version that the source replaces. */
type Translator = (source: ReviewSource, earlier?: ReviewVersion) => ReviewVersion;

/** Returns a function that translates one of these sources, with the same stubs for all. */
function createTranslator(sources: readonly ReviewSource[], options: ReviewOptions): Translator {
  const { controllerName, gatewayClass, rootNamespace } = options;
  const cluster = sources.find((source) => source.cluster)?.cluster;
  // The stubs for Gateways need a class.
  const assumesClass = cluster?.forbidden.some((kind) => kind === "Gateway" || kind === "GatewayClass") ?? true;
  const defaultClass = assumesClass ? [withDefaultClass(gatewayClass, controllerName).initial] : [];
  const all = sources.flatMap(({ changes }) => changes);
  const written = new Set([
    ...[...defaultClass, ...all].map(kindAndKey),
    ...sources.flatMap(({ manifests }) => [...(manifests?.written.keys() ?? [])]),
  ]);
  const mayBeMissing = cluster?.isUnread ?? (() => !options.isComplete);
  const withUnknownData = new Set(
    sources.flatMap(({ manifests }) =>
      [...(manifests?.written ?? [])].flatMap(([name, { unknownData }]) => (unknownData ? name : [])),
    ),
  );
  const stubs = stubMissingObjects(all, { ...options, written, withUnknownData, mayLack: mayBeMissing });
  const assumed = new Set(stubs.map(kindAndKey));
  return (source, earlier) => {
    const stubsForSource = stubs.filter(
      (each) => !withUnknownData.has(kindAndKey(each)) || source.manifests?.written.get(kindAndKey(each))?.unknownData,
    );
    const own = withoutForeignParameters(source.changes, controllerName);
    const changes = [...defaultClass, ...stubsForSource, ...own.changes];
    const known = earlier === undefined ? options.earlierWork?.translationFor(changes) : undefined;
    const translated =
      known ??
      translateOnce(changes, {
        controllerName,
        rootNamespace,
        nowMs: Date.now(),
        absent: [],
        assumesModules: true,
        earlier: options.areSeparateClusters ? undefined : earlier?.guardMemory,
        onBug: (bug) => {
          throw new ReviewError(locateBug(bug, source.manifests?.place));
        },
      });
    return {
      ...source,
      configuration: { ...translated, isAssumed: (ref: ObjectFieldRef) => assumed.has(kindAndKey(ref)) },
      guardMemory: translated.guardMemory,
      objects: new Map(source.changes.map((change) => [kindAndKey(change), change])),
      assumed,
      isComplete: options.isComplete || cluster !== undefined,
      accepted: options.accepted ?? [],
      foreignParameters: own.ignored,
    };
  };
}

/** Translates each source as the successor of the one before it. */
export function translateInTurn(sources: readonly ReviewSource[], options: ReviewOptions): readonly ReviewVersion[] {
  const translate = createTranslator(sources, options);
  const versions: ReviewVersion[] = [];
  for (const source of sources) versions.push(translate(source, versions.at(-1)));
  return versions;
}

export function requireGateways(versions: readonly ReviewVersion[]): void {
  const isServed = ({ configuration: { gateways, ir } }: ReviewVersion) => gateways.size() + ir.listeners.size() > 0;
  if (versions.some(isServed)) return;
  const [error] = versions.flatMap(
    ({ manifests }) => manifests?.findings.filter(({ severity }) => severity === "error") ?? [],
  );
  if (error !== undefined) {
    const hint = error.message.includes("${") ? "; give the variable a value" : "";
    throw new ReviewError(`${error.file}:${error.line}: ${error.field && `${error.field}: `}${error.message}${hint}`);
  }
  const kinds = new Set(versions.flatMap(({ changes }) => changes.map(({ kind }) => kind)));
  if (!kinds.has("Gateway") && [...kinds].some((kind) => kind.endsWith("Route")))
    throw new ReviewError("no route has a Gateway as parent; for routes of the mesh, add the XMesh that enables it");
  throw new ReviewError(
    kinds.has("Gateway")
      ? "no Gateway has a GatewayClass of Gatewright; to review another controller's Gateways, pass --controller-name"
      : "found no Gateway and no route; if a tool generates them, pass its output",
  );
}
