// Sends one Envoy its RDS and VHDS updates in a safe order. HTTP filter lists that many virtual hosts share are stored
// once, in the route table. A compact host only refers to such a list, so it works only while Envoy's table has it:
// docs/adr/0131-shared-filters-stand-once.md
import type { Logger } from "../../core/lib/index.ts";
import { uncertainVersion } from "./client-version.ts";
import type { XdsResource } from "./resource.ts";
import type { ResourceType } from "./resource-types.ts";
import { routeTableOf } from "./snapshot.ts";
import type { StreamParts } from "./stream-parts.ts";
import type { ResponseContent } from "./type-session.ts";

type FilterListIds = readonly string[];

type TableState = {
  /** The lists in the version that the client has accepted. */
  held: FilterListIds;
  /** The lists that each compact host of the client may use. */
  readonly uses: Map<string, FilterListIds>;
  /** A version whose compact form the client has rejected. */
  refused?: string;
};

/** A compact form's version starts with the IDs of its lists, so a reconnecting client reports which it has. */
const versionSeparator = "~";

/** All clients that get a compact variant get the same object, so that their response is encoded once. */
const compactVariantCache = new WeakMap<XdsResource, XdsResource>();

function toCompactVariant(resource: XdsResource, lists: FilterListIds): XdsResource {
  const version = `${lists.join(versionSeparator)}${versionSeparator}${resource.version}`;
  const known = compactVariantCache.get(resource);
  if (known?.version === version) return known;
  const { name, typeUrl, compact } = resource;
  // A spread would make a host build its whole `body`.
  const { body: _, version: __, ...others } = Object.getOwnPropertyDescriptors(resource);
  const own = { name, typeUrl, version, body: compact?.bodyWith(lists) ?? resource.body };
  const variant = Object.defineProperties(own, others);
  compactVariantCache.set(resource, variant);
  return variant;
}

const isSubset = (lists: FilterListIds, all: FilterListIds): boolean => lists.every((each) => all.includes(each));

const intersect = (lists: FilterListIds, others: FilterListIds): FilterListIds =>
  lists.filter((each) => others.includes(each));

/**
 * Gives one client the compact variants of route tables and hosts. A host is compact only if the client has accepted a
 * table that contains the host's list. A table that drops a list waits until no host uses that list: those hosts first
 * get their own copy of the filters back.
 */
export class SharedFilterLists {
  readonly #parts: StreamParts;
  readonly #logger: Logger;
  /** Only tables that have or had a compact form. */
  readonly #tables = new Map<string, TableState>();
  /** The tables whose hosts may need another form. */
  readonly #tablesToReview = new Set<string>();
  /** The unanswered responses, as far as they concern `#tables`. */
  #sentTables = new Map<string, { readonly table: XdsResource; readonly lists: FilterListIds }>();
  #sentHosts = new Map<string, FilterListIds>();
  #hasSentOneTable = false;

  constructor(parts: StreamParts, logger: Logger) {
    this.#parts = parts;
    this.#logger = logger;
  }

  /** Takes a client's `initial_resource_versions`, and returns the versions of the published resources. */
  claimed(type: ResourceType, initialVersions: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
    if (type !== "route" && type !== "virtualHost") return initialVersions;
    const published = new Map(initialVersions);
    for (const [name, version] of initialVersions) {
      if (!version.includes(versionSeparator)) continue;
      const lists = version.split(versionSeparator).filter(Boolean);
      published.set(name, lists.pop() ?? uncertainVersion);
      const table = type === "route" ? name : routeTableOf(name);
      if (type === "route") this.#stateOf(table).held = lists;
      else this.#stateOf(table).uses.set(name, lists);
      if (lists.length > 0) this.#tablesToReview.add(table);
    }
    return published;
  }

  /** Whether a table's update must be delayed, because hosts still use a list that it drops. */
  holds(table: XdsResource): boolean {
    const { hosts, sessions } = this.#parts;
    const state = this.#tables.get(table.name);
    if (state === undefined || !hosts.hasTable(table.name)) return false;
    const next = this.#listsAfterAck(table);
    // After a reconnect, the client may ask for its tables before it says which hosts it has.
    const isUsed = sessions.virtualHost.asked
      ? state.uses.values().some((lists) => !isSubset(lists, next))
      : !isSubset(state.held, next);
    if (isUsed) this.#tablesToReview.add(table.name);
    return isUsed;
  }

  isHolding(): boolean {
    return this.#tablesToReview.values().some((name) => {
      const table = this.#parts.view.shown("route", name);
      return typeof table === "object" && this.holds(table);
    });
  }

  /** Returns the response with the variants that this client should get. */
  apply(content: ResponseContent): ResponseContent {
    const { type, resources, removed } = content;
    if (type === "route") {
      [this.#sentTables, this.#hasSentOneTable] = [new Map(), resources.length === 1];
      return { ...content, resources: resources.map((table) => this.#prepareTable(table)) };
    }
    if (type !== "virtualHost" || this.#tables.size === 0) return content;
    this.#sentHosts = new Map(removed.map((name) => [name, []]));
    return { ...content, resources: resources.map((host) => this.#prepareHost(host)) };
  }

  #prepareTable(table: XdsResource): XdsResource {
    // The client has dropped the table that it had, with its hosts.
    if (!this.#parts.hosts.hasTable(table.name)) this.#resetTableState(table.name);
    if (table.compact === undefined && !this.#tables.has(table.name)) return table;
    const lists = this.#listsAfterAck(table);
    this.#sentTables.set(table.name, { table, lists });
    return this.#isCompact(table) ? toCompactVariant(table, lists) : table;
  }

  #resetTableState(table: string): void {
    const state = this.#tables.get(table);
    if (state !== undefined) this.#tables.set(table, { ...state, held: [], uses: new Map() });
  }

  #prepareHost(host: XdsResource): XdsResource {
    const table = routeTableOf(host.name);
    const uses = this.#tables.get(table)?.uses;
    if (uses === undefined) return host;
    const lists = intersect(host.compact?.lists ?? [], this.#usableListsOf(table));
    this.#sentHosts.set(host.name, lists);
    if (lists.length === 0) return host;
    // Until the client accepts the host, it may have either version.
    uses.set(host.name, [...new Set([...(uses.get(host.name) ?? []), ...lists])]);
    return toCompactVariant(host, lists);
  }

  /** Call it when the client has accepted a response. */
  accepted(type: ResourceType): void {
    if (type === "route") {
      for (const [name, { lists }] of this.#sentTables) {
        const state = this.#stateOf(name);
        if (!isSubset(lists, state.held)) this.#tablesToReview.add(name);
        state.held = lists;
      }
      this.#sentTables.clear();
    } else if (type === "virtualHost") {
      for (const [name, lists] of this.#sentHosts) {
        const uses = this.#tables.get(routeTableOf(name))?.uses;
        // The table may keep a list after all, if its edit was undone.
        if (!isSubset(uses?.get(name) ?? [], lists)) this.#tablesToReview.add(routeTableOf(name));
        if (lists.length > 0) uses?.set(name, lists);
        else uses?.delete(name);
      }
      this.#sentHosts.clear();
    }
  }

  /**
   * Call it when the client has rejected a response. Returns true if the cause may be a list that was new in a table.
   * The tables are then sent again without their lists. So Envoy rejects the host that has the bad filter, and we can
   * trace the NACK to the object that caused it. `isTemporary` says that the cause is known to be something else.
   */
  fallsBack(type: ResourceType, isTemporary: boolean): boolean {
    if (type === "virtualHost") this.#sentHosts.clear();
    if (type !== "route") return false;
    const withNewLists: string[] = [];
    for (const [name, { table, lists }] of this.#sentTables) {
      const state = this.#stateOf(name);
      // A table with inline hosts does not report which lists it has.
      if (!isTemporary && this.#isCompact(table) && (lists.length === 0 || !isSubset(lists, state.held))) {
        state.refused = table.version;
        withNewLists.push(name);
      }
      // Envoy may apply some tables of a response that it rejects.
      if (!this.#hasSentOneTable) state.held = intersect(state.held, lists);
    }
    this.#sentTables.clear();
    if (withNewLists.length > 0)
      this.#logger.warn(
        { tables: withNewLists.slice(0, 5) },
        "Envoy rejects a table with shared filters; its hosts get copies",
      );
    return withNewLists.length > 0;
  }

  /**
   * Call it when a rollout has reached a host. If an edit was undone, the client may have that version in a different
   * form.
   */
  revealed(name: string): void {
    const { view, sessions } = this.#parts;
    const host = view.shown("virtualHost", name);
    if (typeof host !== "object" || host.compact === undefined) return;
    if (this.#sentHosts.has(name) || !sessions.virtualHost.lacks(host)) this.#tablesToReview.add(routeTableOf(name));
  }

  /** Makes the hosts due for sending that the client should have in another form. */
  review(): void {
    const { snapshot, view, hosts, sessions } = this.#parts;
    const session = sessions.virtualHost;
    if (!session.asked || !sessions.route.asked) return;
    for (const table of this.#tablesToReview) {
      const { held, uses } = this.#stateOf(table);
      const usable = this.#usableListsOf(table);
      let isSettled = usable.length === held.length;
      for (const name of hosts.hasTable(table) ? snapshot.hostsOf(table) : []) {
        const host = view.shown("virtualHost", name);
        if (typeof host !== "object") continue;
        const [desiredLists, listsInUse] = [intersect(host.compact?.lists ?? [], usable), uses.get(name) ?? []];
        if (isSubset(desiredLists, listsInUse) && isSubset(listsInUse, desiredLists)) continue;
        isSettled = false;
        if (session.wants(name) && !view.isHidden("virtualHost", name) && !session.lacks(host))
          session.know(name, uncertainVersion);
      }
      if (isSettled) this.#tablesToReview.delete(table);
    }
  }

  /** The lists that the client has in a table, and that no version in flight removes. */
  #usableListsOf(name: string): FilterListIds {
    const { held } = this.#stateOf(name);
    const desiredTable = this.#parts.view.shown("route", name);
    const kept = intersect(held, this.#sentTables.get(name)?.lists ?? held);
    return typeof desiredTable === "object" ? intersect(kept, this.#listsAfterAck(desiredTable)) : kept;
  }

  #isCompact({ name, version, compact }: XdsResource): boolean {
    return compact !== undefined && this.#tables.get(name)?.refused !== version;
  }

  /**
   * The lists that the client has once it has acknowledged this table. Only dry runs are sent alone, and the client
   * rejects all of those.
   */
  #listsAfterAck(table: XdsResource): FilterListIds {
    if (table.isSentAlone) return this.#tables.get(table.name)?.held ?? [];
    return this.#isCompact(table) ? (table.compact?.lists ?? []) : [];
  }

  #stateOf(table: string): TableState {
    const state = this.#tables.get(table) ?? { held: [], uses: new Map() };
    this.#tables.set(table, state);
    return state;
  }
}
