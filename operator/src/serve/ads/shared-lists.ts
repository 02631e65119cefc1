// Sends one Envoy its RDS and VHDS updates in a safe order. HTTP filter lists that many virtual hosts share are stored
// once, in the route table. A compact host only refers to such a list, so it works only while Envoy's table has it:
// docs/adr/0131-shared-filters-stand-once.md
import type { Logger } from "../../core/lib/index.ts";
import { uncertain } from "./client-version.ts";
import type { XdsResource } from "./resource.ts";
import type { ResourceType } from "./resource-types.ts";
import { routeTableOf } from "./snapshot.ts";
import type { StreamParts } from "./stream-parts.ts";
import type { ResponseContent } from "./type-session.ts";

type ListIds = readonly string[];

type TableState = {
  /** The lists in the version that the client has accepted. */
  held: ListIds;
  /** The lists that each compact host of the client may use. */
  readonly uses: Map<string, ListIds>;
  /** A version whose compact form the client has rejected. */
  refused?: string;
};

/** A compact form's version starts with the IDs of its lists, so a reconnecting client reports which it has. */
const separator = "~";

/** All clients that get a form get the same object, so that their response is encoded once. */
const forms = new WeakMap<XdsResource, XdsResource>();

function compactForm(resource: XdsResource, lists: ListIds): XdsResource {
  const version = `${lists.join(separator)}${separator}${resource.version}`;
  const known = forms.get(resource);
  if (known?.version === version) return known;
  const { name, typeUrl, compact } = resource;
  // A spread would make a host build its whole `body`.
  const { body: _, version: __, ...others } = Object.getOwnPropertyDescriptors(resource);
  const own = { name, typeUrl, version, body: compact?.bodyWith(lists) ?? resource.body };
  const form = Object.defineProperties(own, others);
  forms.set(resource, form);
  return form;
}

const isSubset = (lists: ListIds, all: ListIds): boolean => lists.every((each) => all.includes(each));

const intersect = (lists: ListIds, others: ListIds): ListIds => lists.filter((each) => others.includes(each));

/**
 * Gives one client the compact forms of route tables and hosts. A host is compact only if the client has accepted a
 * table that contains the host's list. A table that drops a list waits until no host uses that list: those hosts first
 * get their own copy of the filters back.
 */
export class SharedLists {
  readonly #parts: StreamParts;
  readonly #logger: Logger;
  /** Only tables that have or had a compact form. */
  readonly #tables = new Map<string, TableState>();
  /** The tables whose hosts may need another form. */
  readonly #unsettled = new Set<string>();
  /** The unanswered responses, as far as they concern `#tables`. */
  #sentTables = new Map<string, { readonly table: XdsResource; readonly lists: ListIds }>();
  #sentHosts = new Map<string, ListIds>();
  #hasSentOneTable = false;

  constructor(parts: StreamParts, logger: Logger) {
    this.#parts = parts;
    this.#logger = logger;
  }

  /** Takes a client's `initial_resource_versions`, and returns the versions of the published resources. */
  claimed(type: ResourceType, claims: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
    if (type !== "route" && type !== "virtualHost") return claims;
    const published = new Map(claims);
    for (const [name, version] of claims) {
      if (!version.includes(separator)) continue;
      const lists = version.split(separator).filter(Boolean);
      published.set(name, lists.pop() ?? uncertain);
      const table = type === "route" ? name : routeTableOf(name);
      if (type === "route") this.#stateOf(table).held = lists;
      else this.#stateOf(table).uses.set(name, lists);
      if (lists.length > 0) this.#unsettled.add(table);
    }
    return published;
  }

  /** Whether a table's update must be delayed, because hosts still use a list that it drops. */
  holds(table: XdsResource): boolean {
    const { hosts, sessions } = this.#parts;
    const state = this.#tables.get(table.name);
    if (state === undefined || !hosts.hasTable(table.name)) return false;
    const next = this.#listsOf(table);
    // After a reconnect, the client may ask for its tables before it says which hosts it has.
    const isUsed = sessions.virtualHost.asked
      ? state.uses.values().some((lists) => !isSubset(lists, next))
      : !isSubset(state.held, next);
    if (isUsed) this.#unsettled.add(table.name);
    return isUsed;
  }

  isHolding(): boolean {
    return this.#unsettled.values().some((name) => {
      const table = this.#parts.view.shown("route", name);
      return typeof table === "object" && this.holds(table);
    });
  }

  /** The response in the form that this client should get. */
  apply(content: ResponseContent): ResponseContent {
    const { type, resources, removed } = content;
    if (type === "route") {
      [this.#sentTables, this.#hasSentOneTable] = [new Map(), resources.length === 1];
      return { ...content, resources: resources.map((table) => this.#sendTable(table)) };
    }
    if (type !== "virtualHost" || this.#tables.size === 0) return content;
    this.#sentHosts = new Map(removed.map((name) => [name, []]));
    return { ...content, resources: resources.map((host) => this.#sendHost(host)) };
  }

  #sendTable(table: XdsResource): XdsResource {
    // The client has dropped the table that it had, with its hosts.
    if (!this.#parts.hosts.hasTable(table.name)) this.#forgetUses(table.name);
    if (table.compact === undefined && !this.#tables.has(table.name)) return table;
    const lists = this.#listsOf(table);
    this.#sentTables.set(table.name, { table, lists });
    return this.#isCompact(table) ? compactForm(table, lists) : table;
  }

  #forgetUses(table: string): void {
    const state = this.#tables.get(table);
    if (state !== undefined) this.#tables.set(table, { ...state, held: [], uses: new Map() });
  }

  #sendHost(host: XdsResource): XdsResource {
    const table = routeTableOf(host.name);
    const uses = this.#tables.get(table)?.uses;
    if (uses === undefined) return host;
    const lists = intersect(host.compact?.lists ?? [], this.#usable(table));
    this.#sentHosts.set(host.name, lists);
    if (lists.length === 0) return host;
    // Until the client accepts the host, it may have either version.
    uses.set(host.name, [...new Set([...(uses.get(host.name) ?? []), ...lists])]);
    return compactForm(host, lists);
  }

  /** Call it when the client has accepted a response. */
  accepted(type: ResourceType): void {
    if (type === "route") {
      for (const [name, { lists }] of this.#sentTables) {
        const state = this.#stateOf(name);
        if (!isSubset(lists, state.held)) this.#unsettled.add(name);
        state.held = lists;
      }
      this.#sentTables.clear();
    } else if (type === "virtualHost") {
      for (const [name, lists] of this.#sentHosts) {
        const uses = this.#tables.get(routeTableOf(name))?.uses;
        // The table may keep a list after all, if its edit was undone.
        if (!isSubset(uses?.get(name) ?? [], lists)) this.#unsettled.add(routeTableOf(name));
        if (lists.length > 0) uses?.set(name, lists);
        else uses?.delete(name);
      }
      this.#sentHosts.clear();
    }
  }

  /**
   * Call it when the client has rejected a response. Returns true if the cause may be a list that was new in a table.
   * The tables are then sent again without their lists. So Envoy rejects the host that has the bad filter, and the
   * quarantine can find it. `isTemporary` says that the cause is known to be something else.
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
    if (this.#sentHosts.has(name) || !sessions.virtualHost.lacks(host)) this.#unsettled.add(routeTableOf(name));
  }

  /** Makes the hosts due for sending that the client should have in another form. */
  review(): void {
    const { snapshot, view, hosts, sessions } = this.#parts;
    const session = sessions.virtualHost;
    if (!session.asked || !sessions.route.asked) return;
    for (const table of this.#unsettled) {
      const { held, uses } = this.#stateOf(table);
      const usable = this.#usable(table);
      let isSettled = usable.length === held.length;
      for (const name of hosts.hasTable(table) ? snapshot.hostsOf(table) : []) {
        const host = view.shown("virtualHost", name);
        if (typeof host !== "object") continue;
        const [wanted, used] = [intersect(host.compact?.lists ?? [], usable), uses.get(name) ?? []];
        if (isSubset(wanted, used) && isSubset(used, wanted)) continue;
        isSettled = false;
        if (session.wants(name) && !view.isHidden("virtualHost", name) && !session.lacks(host))
          session.know(name, uncertain);
      }
      if (isSettled) this.#unsettled.delete(table);
    }
  }

  /** The lists that the client has in a table, and that no version in flight removes. */
  #usable(name: string): ListIds {
    const { held } = this.#stateOf(name);
    const due = this.#parts.view.shown("route", name);
    const kept = intersect(held, this.#sentTables.get(name)?.lists ?? held);
    return typeof due === "object" ? intersect(kept, this.#listsOf(due)) : kept;
  }

  #isCompact({ name, version, compact }: XdsResource): boolean {
    return compact !== undefined && this.#tables.get(name)?.refused !== version;
  }

  /**
   * The lists that the client has once it has acknowledged this table. Only dry runs are sent alone, and the client
   * rejects all of those.
   */
  #listsOf(table: XdsResource): ListIds {
    if (table.isSentAlone) return this.#tables.get(table.name)?.held ?? [];
    return this.#isCompact(table) ? (table.compact?.lists ?? []) : [];
  }

  #stateOf(table: string): TableState {
    const state = this.#tables.get(table) ?? { held: [], uses: new Map() };
    this.#tables.set(table, state);
    return state;
  }
}
