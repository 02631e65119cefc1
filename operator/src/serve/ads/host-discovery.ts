import { awaiting, type ClientVersion } from "./client-version.ts";
import type { XdsResource } from "./resource.ts";
import { routeTableOf, type Snapshot } from "./snapshot.ts";
import type { TypeSession } from "./type-session.ts";
import type { ClientView, DesiredAction } from "./view.ts";

/**
 * Decides when virtual hosts may be sent (VHDS). Envoy 1.40 behaves as follows:
 *
 * - It subscribes once to all virtual hosts, when it gets its first route table with VHDS, and never again for other
 *   tables.
 * - It drops virtual hosts whose route table it does not have, yet claims at the next connection to have them. So they
 *   must not be sent before their table, and must be removed when Envoy drops the table.
 * - A table becomes usable with the first response about its virtual hosts. For a table without any, the removal of a
 *   name that never existed serves as that response.
 */
export class VhdsTracker {
  readonly #snapshot: Snapshot;
  readonly #view: ClientView;
  readonly #routeSession: TypeSession;
  readonly #hostSession: TypeSession;
  /** Route tables that Envoy has. */
  readonly #tablesAtClient = new Set<string>();
  /** Virtual hosts that Envoy claims to have, kept until it has said which route tables it has. */
  #pendingInitialVersions = new Map<string, string>();

  constructor(snapshot: Snapshot, view: ClientView, routes: TypeSession, hosts: TypeSession) {
    this.#snapshot = snapshot;
    this.#view = view;
    this.#routeSession = routes;
    this.#hostSession = hosts;
  }

  /** Whether Envoy has accepted a version of this route table, and has not dropped it since. */
  hasTable(table: string): boolean {
    return this.#tablesAtClient.has(table);
  }

  /** Returns `visibleHost`, or undefined if Envoy lacks the virtual host's route table and so cannot have the host. */
  given(name: string, visibleHost: XdsResource | undefined): XdsResource | undefined {
    return this.#tablesAtClient.has(routeTableOf(name)) ? visibleHost : undefined;
  }

  desired(name: string, clientVersion: ClientVersion): DesiredAction {
    const table = routeTableOf(name);
    if (!this.#tablesAtClient.has(table)) return "gone";
    const desired = this.#view.desired("virtualHost", name, clientVersion);
    // If the virtual host was removed together with its table, leave it with Envoy: draining connections still use it.
    const isDraining =
      desired === "gone" && typeof clientVersion === "string" && this.#snapshot.get("route", table) === undefined;
    return isDraining ? "leave" : desired;
  }

  /** Call it when Envoy subscribes to all virtual hosts, and lists those that it has. */
  asked(initialVersions: ReadonlyMap<string, string>): void {
    this.#pendingInitialVersions = new Map(initialVersions);
    if (this.#routeSession.asked) this.#markOrphanedHosts();
    this.#markHostsDue(this.#tablesAtClient, initialVersions);
  }

  /** Call it with Envoy's first request for route tables; `tables` are those that it has. */
  claimed(tables: Iterable<string>): void {
    for (const table of tables) this.#tablesAtClient.add(table);
    const initialVersions = this.#pendingInitialVersions;
    this.#markOrphanedHosts();
    if (this.#hostSession.asked) this.#markHostsDue(this.#tablesAtClient, initialVersions);
  }

  /** Call it when Envoy has accepted these route tables. */
  delivered(tables: readonly string[]): void {
    const added = new Set(tables.filter((table) => !this.#tablesAtClient.has(table)));
    for (const table of added) this.#tablesAtClient.add(table);
    if (this.#hostSession.asked && added.size > 0) this.#markHostsDue(added, new Map());
  }

  /** Call it when Envoy subscribes again to a route table, and so has dropped it and its virtual hosts. */
  forgotten(table: string): void {
    this.#tablesAtClient.delete(table);
  }

  /** Call it when Envoy has unsubscribed from a route table. */
  released(table: string): void {
    if (!this.#tablesAtClient.delete(table) || !this.#hostSession.asked) return;
    const names = this.#hostNamesOfTables(new Set([table]));
    for (const name of this.#hostSession.behind()) if (routeTableOf(name) === table) names.add(name);
    for (const name of names) {
      const shown = this.#view.shown("virtualHost", name);
      this.#hostSession.touch(name, typeof shown === "string" ? undefined : shown);
    }
  }

  #hostNamesOfTables(tables: ReadonlySet<string>): Set<string> {
    const names = new Set(tables.values().flatMap((table) => this.#snapshot.hostsOf(table)));
    for (const name of this.#view.hiddenNames("virtualHost")) if (tables.has(routeTableOf(name))) names.add(name);
    return names;
  }

  /** Records the virtual hosts that Envoy claims to have without their table, so that it is sent their removal. */
  #markOrphanedHosts(): void {
    for (const [name, version] of this.#pendingInitialVersions)
      if (!this.#tablesAtClient.has(routeTableOf(name))) this.#hostSession.know(name, version);
    this.#pendingInitialVersions = new Map();
  }

  /**
   * Makes the virtual hosts of these tables due for sending, unless Envoy claims to have them. It takes all tables at
   * once, since each HTTPS listener has a table and there may be thousands.
   */
  #markHostsDue(tables: ReadonlySet<string>, initialVersions: ReadonlyMap<string, string>): void {
    const tablesWithoutHosts = new Set(tables);
    for (const name of this.#hostNamesOfTables(tables)) {
      tablesWithoutHosts.delete(routeTableOf(name));
      this.#hostSession.know(name, initialVersions.get(name) ?? awaiting);
    }
    for (const [name, version] of initialVersions)
      if (tables.has(routeTableOf(name))) this.#hostSession.know(name, version);
    for (const table of tablesWithoutHosts) this.#hostSession.know(`${table}/`, awaiting);
  }
}
