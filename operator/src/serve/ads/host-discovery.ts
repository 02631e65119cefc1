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
export class HostDiscovery {
  readonly #snapshot: Snapshot;
  readonly #view: ClientView;
  readonly #routes: TypeSession;
  readonly #hosts: TypeSession;
  /** Route tables that Envoy has. */
  readonly #held = new Set<string>();
  /** Virtual hosts that Envoy claims to have, kept until it has said which route tables it has. */
  #claims = new Map<string, string>();

  constructor(snapshot: Snapshot, view: ClientView, routes: TypeSession, hosts: TypeSession) {
    this.#snapshot = snapshot;
    this.#view = view;
    this.#routes = routes;
    this.#hosts = hosts;
  }

  /** Whether Envoy has accepted a version of this route table, and has not dropped it since. */
  hasTable(table: string): boolean {
    return this.#held.has(table);
  }

  /** Returns `seen`, or undefined if Envoy lacks the virtual host's route table and so cannot have the host. */
  given(name: string, seen: XdsResource | undefined): XdsResource | undefined {
    return this.#held.has(routeTableOf(name)) ? seen : undefined;
  }

  desired(name: string, have: ClientVersion): DesiredAction {
    const table = routeTableOf(name);
    if (!this.#held.has(table)) return "gone";
    const desired = this.#view.desired("virtualHost", name, have);
    // If the virtual host was removed together with its table, leave it with Envoy: draining connections still use it.
    const drains = desired === "gone" && typeof have === "string" && this.#snapshot.get("route", table) === undefined;
    return drains ? "leave" : desired;
  }

  /** Call it when Envoy subscribes to all virtual hosts, and lists those that it has. */
  asked(claims: ReadonlyMap<string, string>): void {
    this.#claims = new Map(claims);
    if (this.#routes.asked) this.#settleClaims();
    this.#fill(this.#held, claims);
  }

  /** Call it with Envoy's first request for route tables; `tables` are those that it has. */
  claimed(tables: Iterable<string>): void {
    for (const table of tables) this.#held.add(table);
    const claims = this.#claims;
    this.#settleClaims();
    if (this.#hosts.asked) this.#fill(this.#held, claims);
  }

  /** Call it when Envoy has accepted these route tables. */
  delivered(tables: readonly string[]): void {
    const added = new Set(tables.filter((table) => !this.#held.has(table)));
    for (const table of added) this.#held.add(table);
    if (this.#hosts.asked && added.size > 0) this.#fill(added, new Map());
  }

  /** Call it when Envoy subscribes again to a route table, and so has dropped it and its virtual hosts. */
  forgotten(table: string): void {
    this.#held.delete(table);
  }

  /** Call it when Envoy has unsubscribed from a route table. */
  released(table: string): void {
    if (!this.#held.delete(table) || !this.#hosts.asked) return;
    const names = this.#hostsToSee(new Set([table]));
    for (const name of this.#hosts.behind()) if (routeTableOf(name) === table) names.add(name);
    for (const name of names) {
      const shown = this.#view.shown("virtualHost", name);
      this.#hosts.touch(name, typeof shown === "string" ? undefined : shown);
    }
  }

  #hostsToSee(tables: ReadonlySet<string>): Set<string> {
    const names = new Set(tables.values().flatMap((table) => this.#snapshot.hostsOf(table)));
    for (const name of this.#view.hiddenNames("virtualHost")) if (tables.has(routeTableOf(name))) names.add(name);
    return names;
  }

  /** Records the virtual hosts that Envoy claims to have without their table, so that it is sent their removal. */
  #settleClaims(): void {
    for (const [name, version] of this.#claims)
      if (!this.#held.has(routeTableOf(name))) this.#hosts.know(name, version);
    this.#claims = new Map();
  }

  /**
   * Makes the virtual hosts of these tables due for sending, unless Envoy claims to have them. It takes all tables at
   * once, since each HTTPS listener has a table and there may be thousands.
   */
  #fill(tables: ReadonlySet<string>, claims: ReadonlyMap<string, string>): void {
    const empty = new Set(tables);
    for (const name of this.#hostsToSee(tables)) {
      empty.delete(routeTableOf(name));
      this.#hosts.know(name, claims.get(name) ?? awaiting);
    }
    for (const [name, version] of claims) if (tables.has(routeTableOf(name))) this.#hosts.know(name, version);
    for (const table of empty) this.#hosts.know(`${table}/`, awaiting);
  }
}
