import { createDiscovery } from "../../../cluster/discovery/index.ts";
import {
  apiFailure,
  type ApiServer,
  ClusterError,
  isRawObject,
  isSuccess,
  resourcePath,
  type ResourcePath,
} from "../../../cluster/kubernetes/index.ts";
import { fieldOf, type Fields, fieldsOf, listOf, silentLogger, textOf } from "../../../core/lib/index.ts";
import { ownLabels } from "../../../core/kubernetes-facts/index.ts";
import { readClusterObject } from "../../../cluster/source/kubernetes/index.ts";
import { type Change, isStoredKind, podLabelsOf, type StoredKind, storedKinds } from "../../../core/store/index.ts";
import { namespaceOf } from "../context.ts";
import { findReferences } from "../../overview/index.ts";

/** What a user may read of a cluster. */
export type ClusterSnapshot = {
  readonly changes: readonly Change[];
  /** Kinds that the user may not read everywhere. */
  readonly forbidden: readonly StoredKind[];
  readonly isUnread: (kind: string, namespace: string) => boolean;
};

/** Objects of these kinds are read only if something refers to them. */
const kindsReadByName: readonly StoredKind[] = ["Secret", "ConfigMap"];

/**
 * Reads what RBAC lets the user read of a cluster, and what the `planned` objects need. Where a cluster-wide list is
 * forbidden, it tries `ownNamespaces`, the listable namespaces, and those that objects refer to.
 */
export async function readSnapshot(
  api: ApiServer,
  ownNamespaces: readonly string[],
  planned: readonly Change[] = [],
  operatorNamespace?: string,
): Promise<ClusterSnapshot> {
  const resourcePaths = await discover(api);
  const changes: Change[] = [];
  /** Keyed by `kind namespace`, where the empty namespace stands for all. */
  const permitted = new Map<string, boolean>();

  async function read(kind: StoredKind, namespace = "", name?: string): Promise<void> {
    const resource = resourcePaths.get(kind);
    const items =
      resource === undefined
        ? []
        : await readItems(api, { ...resource, ...(namespace && { namespace }), ...(name && { name }) });
    if (items === undefined || name === undefined) permitted.set(`${kind} ${namespace}`, items !== undefined);
    for (const item of items?.filter(isRawObject) ?? []) {
      const pending = readClusterObject(kind, item, true);
      if (pending.kind === "change") changes.push(pending.change);
    }
  }
  const referenceTargetsFrom = (start: number) =>
    [...planned, ...changes.slice(start)].flatMap((change) =>
      findReferences(change, change.object).map(({ to }) => to),
    );
  const isUnread = (kind: string, namespace: string) =>
    (permitted.get(`${kind} ${namespace}`) ?? permitted.get(`${kind} `)) === false;

  await Promise.all(
    allKinds.filter((kind) => kind !== "Pod" && !kindsReadByName.includes(kind)).map((kind) => read(kind)),
  );
  const restrictedKinds = allKinds.filter((kind) => storedKinds[kind].namespaced && isUnread(kind, ""));
  const namespaces = new Set([
    ...ownNamespaces,
    ...planned.flatMap(({ key }) => namespaceOf(key) || []),
    ...changes.filter(({ kind }) => kind === "Namespace").map(({ key }) => key),
  ]);
  let followedChanges = 0;
  for (const namespace of restrictedKinds.length > 0 ? namespaces : []) {
    await Promise.all(restrictedKinds.map((kind) => read(kind, namespace)));
    for (const { key } of referenceTargetsFrom(followedChanges)) namespaces.add(namespaceOf(key) || namespace);
    followedChanges = changes.length;
  }
  const podSelectingObjects = changes.filter(({ object }) => podLabelsOf(object) !== undefined);
  for (const namespace of new Set(podSelectingObjects.map(({ key }) => namespaceOf(key)))) await read("Pod", namespace);
  const targets = referenceTargetsFrom(0);
  for (const kind of kindsReadByName) {
    const keys = new Set(targets.filter((target) => target.kind === kind).map(({ key }) => key)).values();
    const worker = async () => {
      for (const key of keys) await read(kind, namespaceOf(key), key.slice(key.indexOf("/") + 1));
    };
    await Promise.all(Array.from({ length: 8 }, worker));
  }
  const configMaps = resourcePaths.get("ConfigMap");
  if (configMaps && operatorNamespace !== undefined)
    changes.push(...(await readSavedHolds(api, { ...configMaps, namespace: operatorNamespace })));
  const forbidden = allKinds.filter((kind) =>
    [...permitted].some(([scope, isPermitted]) => !isPermitted && scope.startsWith(`${kind} `)),
  );
  return { changes, forbidden, isUnread };
}

type Named = { readonly kind: string; readonly namespace: string; readonly name: string };

/** Gets those of the ConfigMaps and workloads that exist. One that the user may not read lacks `value`. */
export async function readPodObjects(api: ApiServer, wanted: readonly Named[]) {
  const found: (Named & { readonly value?: Fields })[] = [];
  for (const object of wanted) {
    const { kind, namespace, name } = object;
    const group = kind === "ConfigMap" ? "" : "apps";
    const items = await readItems(api, { group, version: "v1", plural: `${kind.toLowerCase()}s`, namespace, name });
    found.push(...(items?.map((item) => ({ ...object, value: fieldsOf(item) })) ?? [object]));
  }
  return found;
}

/** The ConfigMaps from which translation knows the guards that were lost. */
async function readSavedHolds(api: ApiServer, resource: ResourcePath): Promise<readonly Change[]> {
  const items = (await readItems(api, resource, `${ownLabels.managedBy}=gatewright`)) ?? [];
  return items.filter(isRawObject).flatMap((item) => {
    const read = readClusterObject("ConfigMap", item, true);
    return read.kind === "change" && read.change.key.includes("/gatewright-holds-") ? read.change : [];
  });
}

const allKinds = Object.keys(storedKinds).filter(isStoredKind);

async function discover(api: ApiServer) {
  const discovery = createDiscovery({ api, kinds: allKinds, logger: silentLogger });
  await discovery.probe().finally(discovery.close);
  const { problem } = discovery.state();
  if (problem !== undefined) throw new ClusterError(`cannot read the cluster: ${problem}`);
  return discovery.served();
}

/** Lists or gets objects. Returns undefined if that is forbidden. */
async function readItems(
  api: ApiServer,
  resource: ResourcePath,
  labelSelector?: string,
): Promise<readonly unknown[] | undefined> {
  const items: unknown[] = [];
  let next = "";
  do {
    const query = resource.name === undefined ? { limit: 500, continue: next || undefined, labelSelector } : {};
    const response = await api.request({ method: "GET", path: resourcePath(resource), query });
    if (response.status === 403) return undefined;
    // Status 400 means that a reference has an invalid name, so its object cannot exist either.
    if (response.status === 404 || (response.status === 400 && resource.name !== undefined)) return [];
    if (!isSuccess(response)) throw new ClusterError(`cannot read ${resource.plural}: ${apiFailure(response)}`);
    items.push(...(resource.name === undefined ? listOf(fieldOf(response.body, "items")) : [response.body]));
    next = textOf(fieldOf(fieldOf(response.body, "metadata"), "continue"));
  } while (next !== "");
  return items;
}
