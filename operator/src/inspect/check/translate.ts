// Runs the operator's translation offline, from objects to xDS, for commands that have no cluster and no Envoy.
import {
  assumedAddresses,
  type Bug,
  createBugContainment,
  createGuardMemory,
  createLossTable,
  createTranslation,
  type GuardMemory,
  type Translation,
  type Placement,
  type ProxyState,
  type RejectedConfig,
  type TranslationSettings,
  type Unavailability,
} from "../../gatewayapi/index.ts";
import { createGraph } from "../../core/lib/index.ts";
import { type Change, createStore, type Store, type StoredKind } from "../../core/store/index.ts";
import { assumedModule, type ModuleState } from "../../modules/index.ts";
import { checkExtension, createResourceCloser, createXdsTables, type XdsTables } from "../../xds/index.ts";

export type Translated = Translation & {
  readonly store: Store;
  readonly settings?: TranslationSettings;
  readonly xds: XdsTables;
};

/** A translation to which more objects can be added. */
export type ExtendableTranslation = Translated & {
  readonly guardMemory: GuardMemory;
  /** Whether added objects have taken a guard away, so that a translation of all objects at once would differ. */
  readonly hasLosses: () => boolean;
  readonly add: (changes: readonly Change[]) => void;
};

export type TranslateOnceOptions = {
  readonly controllerName: string;
  readonly rootNamespace: string;
  readonly nowMs: number;
  /** Kinds that the cluster does not have. */
  readonly absent: readonly StoredKind[];
  /** If true, each module is taken to be ready. Otherwise the fail strategy of its extension applies. */
  readonly assumesModules?: boolean;
  /** The memory of the version that these objects replace. A guard that they lack then closes its rules. */
  readonly earlier?: GuardMemory | undefined;
  /** Called for a bug in Gatewright. What it concerns fails closed, and other objects are still translated. */
  readonly onBug: (bug: Bug) => void;
};

/** Translates objects once, assuming that all addresses are assigned and that Envoy accepts everything. */
export function translateOnce(changes: readonly Change[], options: TranslateOnceOptions): ExtendableTranslation {
  const { controllerName, rootNamespace, nowMs, absent, onBug } = options;
  const graph = createGraph({ onError: () => undefined });
  const store = createStore(graph);
  const placements = graph.source<Placement>("placements");
  const proxyStates = graph.source<ProxyState>("proxyStates");
  const clock = graph.source<number>("clock");
  const unavailable = graph.source<Unavailability>("unavailable");
  const modules = graph.source<ReadonlyMap<string, ModuleState>>("modules");
  const settings: TranslationSettings = { controllerName, rootNamespace, isOnlyController: true };
  const losses = createLossTable(graph);
  const translation = createTranslation(graph, {
    store,
    placements,
    proxyStates,
    refusedListeners: graph.source<RejectedConfig>("refusedListeners"),
    quarantine: graph.source<RejectedConfig>("quarantine"),
    checkExtension,
    settings,
    clock,
    unavailable,
    losses,
    ...(options.assumesModules && { modules }),
  });
  const xds = createXdsTables(graph, translation.ir);
  const guardMemory = createGuardMemory(graph, { store, settings, losses, earlier: options.earlier }, translation);
  clock.set("now", nowMs);
  for (const kind of absent) unavailable.set(kind, { kind: "absent" });

  const closer = createResourceCloser(translation.ir, xds);
  const containment = createBugContainment(graph, { store, settings }, translation, closer);
  function settle(): void {
    graph.settle();
    for (const _ of containment.contain()) graph.settle();
  }

  function add(newChanges: readonly Change[]): void {
    try {
      translate(newChanges);
      if (guardMemory.sync()) settle();
    } catch (error) {
      // Only the containment throws, if the same bug is in the code that closes objects.
      onBug({ table: "containment", key: "all objects", error, closes: "gateways", objects: [] });
    }
    for (const bug of containment.bugs()) onBug(bug);
  }

  let added = 0;
  function translate(newChanges: readonly Change[]): void {
    store.apply(newChanges.map((change) => withClusterIP(change, added++)));
    settle();
    for (const key of translation.gateways.keys()) {
      if (placements.get(key) !== undefined) continue;
      placements.set(key, assumedPlacement(store, key));
      proxyStates.set(key, { kind: "ready" });
    }
    settle();
    if (!options.assumesModules) return;
    for (const key of translation.extensionPlans.keys()) {
      const states = [...(translation.extensionPlans.get(key) ?? [])].flatMap(([className, plan]) =>
        plan.kind === "valid" && plan.wanted ? [[className, assumedModule(plan.wanted)] as const] : [],
      );
      modules.set(key, new Map(states));
    }
    settle();
  }

  add(changes);
  return { ...translation, store, settings, xds, guardMemory, hasLosses: () => losses.size() > 0, add };
}

/**
 * Gives a Service a cluster IP, as a cluster would, because the mesh has listeners only for Services with an address.
 */
function withClusterIP(change: Change, index: number): Change {
  if (change.kind !== "Service" || change.object === undefined) return change;
  const { spec } = change.object;
  if (spec?.clusterIP || spec?.clusterIPs || spec?.type === "ExternalName") return change;
  const clusterIP = `240.${index >> 16}.${(index >> 8) & 255}.${index & 255}`;
  return { ...change, object: { ...change.object, spec: { ...spec, clusterIP } } };
}

const anyAddress = "0.0.0.0";

function assumedPlacement({ objects }: Store, key: string): Placement {
  const spec = objects.Gateway.get(key)?.spec ?? { gatewayClassName: "", listeners: [] };
  const placed = assumedAddresses(spec, anyAddress);
  const address = placed.addresses.find(({ type }) => type === "IPAddress")?.value ?? anyAddress;
  return { ...placed, bind: (port) => ({ address, port }) };
}
