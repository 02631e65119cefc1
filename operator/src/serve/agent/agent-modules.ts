import { existsSync } from "node:fs";
import {
  type AgentOrders,
  buildOf,
  type ModuleReference,
  type OrderFailure,
  type Resolution,
  type Resolve,
  resolveModule,
} from "../delivery/index.ts";
import { ownArchitecture, type RunningModuleStore, type WantedModule } from "../../modules/index.ts";

/** The modules that the operator has ordered. They outlive connections to it. */
export type AgentModules = {
  readonly order: (orders: AgentOrders) => void;
  readonly resolve: Resolve;
  /** A new Envoy has connected, which runs no module yet. */
  readonly reset: () => void;
  readonly failures: () => readonly OrderFailure[];
  readonly onChange: (listener: () => void) => () => void;
};

export function createAgentModules(store: RunningModuleStore, architecture = ownArchitecture): AgentModules {
  let orders: AgentOrders = new Map();
  /** The builds that Envoy has got, by order. */
  const running = new Map<string, { reference: ModuleReference; resolution: Extract<Resolution, { kind: "ready" }> }>();
  /** Orders whose source has failed. They stay with the operator's copy. */
  let unreachable = new Set<string>();

  function want(): void {
    const wanted = new Map<string, WantedModule>();
    for (const [id, { request, policy, mirrored, isUnavailable }] of orders) {
      const state = store.state(id);
      if (state?.kind === "failed" && state.reason === "FetchFailed") unreachable.add(id);
      const fits = mirrored !== undefined && (request.kind === "wasm" || mirrored.architecture === architecture);
      if (isUnavailable !== true)
        wanted.set(id, { request: fits && unreachable.has(id) ? mirrored.request : request, policy });
    }
    store.want(wanted);
  }
  // It is the first listener, so Envoy never sees a failure that the copy makes up for.
  store.onChange(want);

  /** As with the mirror, a slow or absent registry does not take the old build away. */
  function previousOf(id: string) {
    const state = store.state(id);
    if (state?.kind !== "failed" || state.reason !== "FetchFailed") return undefined;
    // The operator lists the later builds of an extension first.
    for (const [other, order] of [...orders].slice([...orders.keys()].indexOf(id) + 1)) {
      const reference = running.get(other)?.reference;
      const { kind, requester } = order.request;
      if (reference && kind === "native" && requester === orders.get(id)?.request.requester)
        return buildOf(reference, order);
    }
    return undefined;
  }

  return {
    reset: () => running.clear(),
    order: (next) => {
      orders = next;
      for (const id of running.keys()) if (!next.has(id)) running.delete(id);
      unreachable = unreachable.intersection(next);
      want();
    },
    resolve: (reference) => {
      const id = reference.order;
      const order = orders.get(id);
      if (order === undefined) return { kind: "pending" };
      if (order.isUnavailable === true) return { kind: "failed", failOpen: order.request.failOpen === true };
      const resolution = resolveModule(store, id, order);
      if (resolution.kind === "ready") running.set(id, { reference, resolution });
      const loaded = running.get(id)?.resolution;
      // The dynamic loader finds a loaded library by its path, even if the file was deleted.
      if (loaded && !existsSync(loaded.path) && orders.keys().some((each) => previousOf(each)?.order === id))
        return loaded;
      const build = resolution.kind === "failed" ? previousOf(id) : undefined;
      return build ? { kind: "previous", build } : resolution;
    },
    failures: () =>
      [...orders.keys()].flatMap((order) => {
        const state = store.state(order);
        return state?.kind === "failed"
          ? { order, reason: state.reason, message: state.message, keepsPrevious: previousOf(order) !== undefined }
          : [];
      }),
    onChange: store.onChange,
  };
}
