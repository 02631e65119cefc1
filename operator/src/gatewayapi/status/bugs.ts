// Makes a step of translation that throws fail closed, without any code in the steps: ../README.md.
//
// The result of such a step is unknown, and so is all that follows from it. So we replace as little as we can until no
// step throws any more: objects by stand-ins that fail closed, or else a host by one that returns 500. If that does
// not help, the Gateways that the entry belongs to are closed.
import {
  type Listener,
  nodesConfiguration,
  parseConfigurationKey,
  parseRouteTableKey,
  parseVirtualHostKey,
  routeWithOnlyAction,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { type EntryRef, type Failure, type Graph, messageOf, type Table } from "../../core/lib/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { routeKey } from "../route-objects.ts";
import { failClosedAction } from "../routes/index.ts";
import type { DesiredStatus } from "../views.ts";
import { closedMeshListeners } from "./bug-mesh.ts";
import { namesParents, reachOf } from "./bug-reach.ts";
import { createBugSearch, idOf, nameOf, type OwnedDiagnosis, type Settling } from "./bug-search.ts";
import { type ObjectName, routeKinds, standInKey } from "./bug-stand-ins.ts";
import { type BugNotice, hasStatus, withBugNotice } from "./bug-statuses.ts";
import { statusKey } from "./statuses.ts";

/** A step that throws, and what is closed for it. */
export type Bug = Pick<Failure, "table" | "key" | "error"> & {
  /** `nothing`: the step only contributes to statuses. */
  readonly closes: "objects" | "hosts" | "gateways" | "nothing";
  /** The objects that it concerns, the likeliest cause first. */
  readonly objects: readonly ObjectName[];
};

const effects: Readonly<Record<Bug["closes"], string>> = {
  objects: "the requests that depend on this object are refused",
  hosts: "the requests for its hosts are refused",
  gateways: "all requests at its Gateways are refused",
  nothing: "requests are not affected, but statuses may be outdated",
};

export const describeBug = ({ table, key, error, closes }: Bug): string =>
  `a bug in Gatewright, please report it: the translation step "${table}" failed for ${key} (${messageOf(error)}); ${effects[closes]}`;

/** Describes a bug with its object. `place` gives the `file:line` of an object. */
export function locateBug(bug: Bug, place?: (kind: string, key: string) => string | undefined): string {
  const object = bug.objects.find(({ kind, key }) => place?.(kind, key)) ?? bug.objects[0];
  const parts = object ? [place?.(object.kind, object.key) ?? [], nameOf(object)].flat() : [];
  return [...parts, describeBug(bug)].join(": ");
}

/** A Gateway may report a bug that closes only a part of it. */
const isClosedBy = ({ closes }: Bug, kind: string): boolean =>
  kind === "Gateway" ? closes === "gateways" : closes !== "nothing";

type Override = <V>(table: Table<V>, key: string, value: V | undefined) => void;

/** Closes parts of Envoy's resources without the steps that build them. */
export type ResourceCloser = {
  /** Overrides the build of a host, and returns the table that has it. Undefined if it cannot be built. */
  readonly closeHost: (key: string, host: VirtualHost, override: Override) => Table<unknown> | undefined;
  readonly closeConfigurations: (
    keys: ReadonlySet<string>,
    meshListeners: readonly Listener[],
    override: Override,
  ) => void;
  /** The tables of the resources in which hosts reach Envoy. */
  readonly hostCarriers: readonly Table<unknown>[];
};

export type BugContainment = {
  /** Call it after each update of the graph. Its tables are safe to use once this has ended. */
  readonly contain: () => Settling;
  readonly bugs: () => readonly Bug[];
  /** The configurations that refuse all requests. */
  readonly closed: () => ReadonlySet<string>;
};

type TranslatedTables = {
  readonly ir: { readonly virtualHosts: Table<VirtualHost>; readonly proxies: Table<unknown> };
  readonly rules: Table<unknown>;
  readonly mesh: Table<unknown>;
  readonly statuses: Table<DesiredStatus>;
  readonly waiting: Table<true>;
};

/** The most steps between the build of a host and the resource that has it. */
const maxStepsToResource = 3;

function closedHost(key: string): VirtualHost {
  const { routeTable, host } = parseVirtualHostKey(key);
  const { proxy } = parseRouteTableKey(routeTable);
  const match = { path: { kind: "prefix", value: "/" }, headers: [], queryParams: [] } as const;
  const location = { name: `${proxy}/closed`, origin: parseConfigurationKey(proxy), match };
  const cause = { reason: "InternalError", message: "a bug in Gatewright has closed this host" };
  return { proxy, routeTable, host, routes: [routeWithOnlyAction(location, failClosedAction("HTTPRoute", [cause]))] };
}

export function createBugContainment(
  graph: Graph,
  { store: stored, settings: { controllerName, rootNamespace } }: Pick<TranslationInputs, "store" | "settings">,
  { ir, rules, mesh, statuses, waiting }: TranslatedTables,
  closer: ResourceCloser,
): BugContainment {
  const { repair } = graph;
  const store = { ...stored, rootNamespace };
  const search = createBugSearch(graph, store);
  const { ownersOf } = search;
  const hostsRank = repair.rankOf(ir.virtualHosts);
  const undo: (() => void)[] = [];
  const override: Override = (table, key, value) => void undo.push(repair.override(table, key, value));
  const closedHosts = new Map<string, EntryRef | undefined>();
  let closed = new Set<string>();
  let bugs: readonly Bug[] = [];
  let lastActivity = -1;

  const isHost = (key: string) =>
    ir.virtualHosts.get(key) !== undefined ||
    repair.failures().some((each) => each.rank === hostsRank && each.key === key);

  function isOurs(key: string): boolean {
    if (key === nodesConfiguration) return false;
    const className = store.objects.Gateway.get(key)?.spec.gatewayClassName ?? "";
    return (
      ir.proxies.get(key) !== undefined ||
      store.objects.GatewayClass.get(className)?.spec.controllerName === controllerName
    );
  }

  function closeHost(key: string): void {
    if (closedHosts.has(key)) return;
    const host = closedHost(key);
    override(ir.virtualHosts, key, host);
    const builds = closer.closeHost(key, host, override);
    closedHosts.set(key, builds && { rank: repair.rankOf(builds), key });
  }

  /** If a closed host does not reach Envoy, its requests go to a wildcard host. */
  function reachesEnvoy(entry: EntryRef, steps = maxStepsToResource): boolean {
    if (closer.hostCarriers.some((table) => repair.rankOf(table) === entry.rank)) return true;
    return steps > 0 && repair.readersOf(entry).some((reader) => reachesEnvoy(reader, steps - 1));
  }

  function curedBug({ failure, standIns, owners }: OwnedDiagnosis): Bug {
    const hosts = standIns.flatMap(({ of, closesHosts }) => {
      const kind = routeKinds.find((each) => each === of.kind);
      const entry = closesHosts && kind && { rank: repair.rankOf(rules), key: routeKey(kind, standInKey(of)) };
      return entry ? repair.readersOf(entry).filter(({ rank }) => rank === hostsRank) : [];
    });
    const culprits = standIns.map(({ of }) => of);
    // For a Service or Secret, which has no status of ours, the objects that use it speak.
    const others = culprits.some(({ kind }) => hasStatus(kind)) ? hosts.flatMap(routesAt) : owners;
    for (const { key } of hosts) closeHost(key);
    return {
      ...failure,
      closes: hosts.length > 0 ? "hosts" : "objects",
      objects: [...culprits, ...others],
    };
  }

  function routesAt({ key }: { readonly key: string }): readonly ObjectName[] {
    const ruleEntries = repair
      .ancestorsOf({ rank: hostsRank, key }, "reads")
      .filter((each) => each.rank === repair.rankOf(rules))
      .filter((each) => repair.readersOf(each).some((reader) => reader.rank === hostsRank && reader.key === key));
    const routes = [...ruleEntries].flatMap(ownersOf);
    return routes.length > 0 ? routes : ownersOf({ rank: hostsRank, key });
  }

  function closeGateways(failure: Failure, owners: readonly ObjectName[]): Bug {
    // Objects of one kind and namespace have the same reach, unless they name their parents.
    const groups = Map.groupBy(owners, (name) =>
      namesParents(name) ? nameOf(name) : `${name.kind} ${name.key.split("/")[0]}`,
    );
    const spread = [...groups.values()].map(([first]) => first);
    const reach = new Set((owners.length > 0 ? spread : [undefined]).flatMap((name) => reachOf(store, name)));
    const gateways = [...reach].filter(isOurs);
    const { XMesh, MeshConfig } = store.objects;
    const reachesMesh = reach.has(nodesConfiguration);
    const meshes = [...XMesh.keys()].filter(
      (key) => reachesMesh && XMesh.get(key)?.spec.controllerName === controllerName,
    );
    const mayHaveMesh =
      mesh.size() + meshes.length > 0 || [...MeshConfig.keys()].some((key) => MeshConfig.get(key)?.spec?.mesh);
    for (const key of reachesMesh && mayHaveMesh ? [...gateways, nodesConfiguration] : gateways) closed.add(key);
    const objects: ObjectName[] = [
      ...owners,
      ...gateways.map((key) => ({ kind: "Gateway", key }) as const),
      ...meshes.map((key) => ({ kind: "XMesh", key }) as const),
    ];
    return { ...failure, closes: "gateways", objects };
  }

  function* closeForBugs(): Settling<Bug[]> {
    const diagnoses = yield* search.diagnose(isHost);
    const uncured = () => repair.failures().filter(({ isDeferrable }) => !isDeferrable);
    // An overridden entry has no ancestors, so these are looked up first.
    const atHosts = uncured()
      .filter(({ key }) => isHost(key))
      .map((failure): Bug & Failure => ({ ...failure, closes: "hosts", objects: routesAt(failure) }));
    const found = diagnoses.filter(({ standIns }) => standIns.length > 0).map(curedBug);
    for (const { key } of atHosts) closeHost(key);
    yield;
    const lost = [...closedHosts].filter(([, entry]) => !entry || !reachesEnvoy(entry)).map(([key]) => key);
    for (const key of lost) closed.add(closedHost(key).proxy);
    for (const bug of atHosts) {
      const owner = { kind: "Gateway", key: closedHost(bug.key).proxy } as const;
      found.push(lost.includes(bug.key) ? { ...bug, closes: "gateways", objects: [...bug.objects, owner] } : bug);
    }
    // What a step fails to say about a closed host does not matter.
    for (const failure of uncured())
      if (!closedHosts.has(failure.key)) found.push(closeGateways(failure, ownersOf(failure.entry)));
      else if (!atHosts.some((bug) => idOf(bug) === idOf(failure)))
        found.push({ ...failure, closes: "hosts", objects: [] });
    closer.closeConfigurations(closed, closed.has(nodesConfiguration) ? closedMeshListeners(store) : [], override);
    // Otherwise the Gateway's Deployment and Service would be deleted, and with them its address.
    for (const key of closed) if (isOurs(key) && !ir.proxies.get(key)) override(waiting, key, true);
    yield;
    return found;
  }

  function statusBug(failure: Failure): Bug {
    const named = search.namedBy(failure);
    const owners = named && hasStatus(named.kind) ? [named] : ownersOf(failure.entry);
    // What we know of a Gateway's Envoys is not in the store, but has the Gateway's key.
    const objects =
      owners.length === 0 && isOurs(failure.key) ? [{ kind: "Gateway", key: failure.key } as const] : owners;
    return { ...failure, closes: "nothing", objects };
  }

  function tell(): void {
    const notices = new Map<string, BugNotice>();
    for (const bug of bugs)
      for (const { kind, key } of bug.objects)
        if (hasStatus(kind) && !notices.has(statusKey(kind, key)))
          notices.set(statusKey(kind, key), { kind, key, message: describeBug(bug), isClosed: isClosedBy(bug, kind) });
    const hidden = new Set<string>();
    for (const name of bugs.flatMap(({ objects }) => objects))
      for (const kind of [name.kind, "HTTPFilter"] as const) hidden.add(nameOf({ kind, key: standInKey(name) }));
    for (const [name, notice] of notices) {
      const computed = statuses.get(statusKey(notice.kind, standInKey(notice))) ?? statuses.get(name);
      override(statuses, name, withBugNotice(computed, notice, { store, controllerName, isOurs }));
    }
    for (const name of hidden) if (statuses.get(name)) override(statuses, name, undefined);
  }

  function* contain(): Settling {
    if ((bugs.length === 0 && repair.failures().length === 0) || repair.activity() === lastActivity) return;
    const release = repair.holdWatchers();
    try {
      // Start from the real objects, so that whatever no longer throws recovers.
      for (const each of undo.splice(0)) each();
      if (bugs.length > 0) repair.retry();
      closedHosts.clear();
      closed = new Set();
      yield* search.reset();
      const closing = yield* closeForBugs();
      const inStatuses = repair.failures().filter(({ isDeferrable }) => isDeferrable);
      bugs = [...closing, ...inStatuses.map(statusBug)];
      tell();
      yield;
      lastActivity = repair.activity();
    } finally {
      release();
    }
  }

  return { contain, bugs: () => bugs, closed: () => closed };
}
