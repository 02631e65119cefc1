// An app's settings for its clusters, and which of its objects are deployed to which cluster.
import type { CheckOptions } from "@gatewright/check";
import { ApiObject } from "cdk8s";
import { Construct, type IConstruct } from "constructs";
import { knownOptions, requireList } from "./options.ts";

/** The context key with which an app describes its cluster. The value `false` disables the checks. */
export const settingsKey = "gatewright.dev/check";
const clusterKey = "gatewright.dev/cluster";

/** The value of the context key `gatewright.dev/check`, which describes the app's cluster. */
export type ClusterSettings = Omit<CheckOptions, "existing" | "samples" | "values"> & {
  /** With `true` or `"all"`, each warning that is not acknowledged fails the synthesis. */
  readonly strict?: boolean | "all";
  /**
   * What other apps put into the cluster: files or folders of manifests, manifest objects, or the other apps or their
   * charts. The app is checked together with these objects, but does not write them.
   */
  readonly surroundings?: readonly (string | object)[];
  /** The values with which placeholders such as `${DOMAIN}` are checked, by name. The output keeps the placeholders. */
  readonly values?: Readonly<Record<string, string | number | boolean>>;
  /** The namespace to which objects without one are applied, as by `kubectl apply --namespace`. */
  readonly defaultNamespace?: string;
  /**
   * Writes the annotations that make Argo CD apply guards first, and that keep Argo CD and Flux from pruning a Gateway.
   */
  readonly gitops?: boolean;
  /** The names of the GatewayClasses outside of the app that other controllers serve. */
  readonly otherClasses?: readonly string[];
  /** The Gateways outside of the app that other controllers serve, each as `namespace/name`. */
  readonly otherGateways?: readonly string[];
};

const lists = ["surroundings", "otherClasses", "otherGateways", "accept"] as const;
const known = [
  "strict",
  "isComplete",
  "channel",
  "gatewayClass",
  "controllerName",
  "rootNamespace",
  "values",
  "defaultNamespace",
  "gitops",
  ...lists,
] as const;

function requireSettings(caller: string, settings: ClusterSettings): ClusterSettings {
  knownOptions(caller, settings, known);
  for (const name of lists) requireList<unknown>(name, settings[name] ?? []);
  const bare = settings.otherGateways?.find((key) => !/^[^/]+\/[^/]+$/.test(key));
  if (bare !== undefined) throw new TypeError(`${caller}: otherGateways: write ${bare} as namespace/name`);
  return settings;
}

function requireName(caller: string, name: unknown): string {
  if (typeof name === "string" && name !== "") return name;
  throw new TypeError(`${caller}: the name of a cluster must be a non-empty string`);
}

/** The calls of `setCluster`. They are not stored as context, which cannot be set once a construct has children. */
const declared = new WeakMap<IConstruct, { readonly name: string; readonly settings?: ClusterSettings }>();

/**
 * Declares that the objects in `scope` are deployed to the cluster `name`, and returns `scope`. Each cluster is checked
 * separately, together with the objects that are in no such scope. `settings` override those of the app for this
 * cluster.
 */
export function setCluster<Scope extends IConstruct>(scope: Scope, name: string, settings?: ClusterSettings): Scope {
  if (!Construct.isConstruct(scope)) throw new TypeError("setCluster: pass an app, a chart, or another construct");
  declared.set(scope, {
    name: requireName("setCluster", name),
    ...(settings !== undefined && { settings: requireSettings("setCluster", settings) }),
  });
  return scope;
}

/** The value of a context key, unless the construct only inherits it. */
function ownContext({ node }: IConstruct, key: string) {
  const value = node.tryGetContext(key);
  return value === node.scope?.node.tryGetContext(key) ? undefined : value;
}

function ownNameOf(scope: IConstruct): string | undefined {
  const name: unknown = declared.get(scope)?.name ?? ownContext(scope, clusterKey);
  return name === undefined ? undefined : requireName(`${scope.node.path}: ${clusterKey}`, name);
}

/** The cluster of a construct, or undefined if the construct is deployed to all clusters of its app. */
export const clusterNameOf = (construct: IConstruct): string | undefined =>
  construct.node.scopes.map(ownNameOf).findLast((name) => name !== undefined);

export type Cluster = {
  /** Undefined if the app names no cluster. */
  readonly name: string | undefined;
  readonly root: IConstruct;
  readonly objects: readonly ApiObject[];
  readonly settings: ClusterSettings;
  /** False if the app has switched the checks off for this cluster. */
  readonly isChecked: boolean;
};

export const objectsIn = (scope: IConstruct): readonly ApiObject[] =>
  scope.node.findAll().filter((construct) => ApiObject.isApiObject(construct));

/** The clusters of an app. There is at least one. */
export function clustersOf(root: IConstruct): readonly Cluster[] {
  const scopes = root.node.findAll().filter((scope) => ownNameOf(scope) !== undefined);
  const all = objectsIn(root).map((object) => ({ object, name: clusterNameOf(object) }));
  const names = [...new Set(scopes.map(ownNameOf))].filter((name) => all.some((each) => each.name === name));
  return (names.length > 0 ? names : [undefined]).map((name) => {
    const stated = [root, ...scopes.filter((scope) => scope !== root && ownNameOf(scope) === name)]
      .flatMap((scope): (ClusterSettings | false | undefined)[] => [
        ownContext(scope, settingsKey),
        declared.get(scope)?.settings,
      ])
      .filter((settings) => settings !== undefined);
    return {
      name,
      root,
      objects: all.filter((each) => (each.name ?? name) === name).map(({ object }) => object),
      settings: Object.assign({}, ...stated.map((each) => each !== false && requireSettings(settingsKey, each))),
      isChecked: !stated.includes(false),
    };
  });
}

/** The one cluster of `scope`, or else of the objects in it. Throws if there are several. */
export function clusterOf(caller: string, scope: IConstruct): Cluster {
  const own = clusterNameOf(scope);
  const all = clustersOf(scope.node.root);
  const inside = new Set(objectsIn(scope).map(clusterNameOf));
  const [only, ...others] =
    [all.filter(({ name }) => name === own), all.filter(({ name }) => inside.has(name))].find(
      (some) => some.length > 0,
    ) ?? all;
  if (only !== undefined && others.length === 0) return only;
  const names = all.map(({ name }) => name).join(", ");
  throw new TypeError(`${caller}: the app has the clusters ${names}; pass a chart or another construct of one of them`);
}

/** The constructs whose settings would be ignored, because all charts of a cluster are checked together. */
export const withIgnoredSettings = (root: IConstruct): readonly IConstruct[] =>
  root.node
    .findAll()
    .filter((each) => each !== root && ownContext(each, settingsKey) !== undefined && ownNameOf(each) === undefined);
