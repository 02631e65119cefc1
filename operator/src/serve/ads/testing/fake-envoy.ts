import assert from "node:assert/strict";
import type { DeltaRequest } from "../request.ts";
import { byResourceType, type ResourceType, typeTraits } from "../resource-types.ts";
import { routeTableOf } from "../snapshot.ts";
import { readContent, type TestContent } from "./content.ts";

export type WireResource = {
  readonly name: string;
  readonly version: string;
  readonly body: Uint8Array;
};

export type WireResponse = {
  readonly type: ResourceType;
  readonly nonce: string;
  readonly resources: readonly WireResource[];
  readonly removed: readonly string[];
};

type Held = { readonly version: string; readonly content: TestContent };

type Interest = {
  /** Versions that the client has, which it would list on a new stream. */
  readonly versions: Map<string, string>;
  readonly names: Set<string>;
  all: boolean;
  /** Names that it waits for. */
  readonly waiting: Set<string>;
  asked: boolean;
};

/**
 * A client that behaves as Envoy 1.40 does: it subscribes to what its configuration refers to, answers clusters only
 * when they are warm, applies the good part of rejected clusters and listeners, and drops virtual hosts whose table it
 * does not have.
 *
 * It also asserts that the server keeps to the protocol and never sends a route to a missing cluster.
 */
export class FakeEnvoy {
  /** The active configuration. */
  readonly config = byResourceType(() => new Map<string, Held>());
  /** What the client has applied of rejected responses. It does not list these on a new stream. */
  readonly strays = new Set<string>();
  /** How often each content was sent, by `type name content`. */
  readonly sends = new Map<string, number>();
  readonly log: string[] = [];
  /** Whether to assert that the clusters of all routes exist. Off for tests in which clusters are rejected. */
  checksRoutes = true;
  nacks = 0;
  responses: Record<ResourceType, number> = { ...byResourceType(() => 0) };
  readonly #interest = byResourceType(
    (): Interest => ({
      versions: new Map(),
      names: new Set(),
      all: false,
      waiting: new Set(),
      asked: false,
    }),
  );
  readonly #nonces = new Set<string>();
  /** Clusters that wait for endpoints; answers to cluster responses wait for them. */
  readonly #warming = new Set<string>();
  /** The warming clusters that are new. For the others the previous version stays in use. */
  readonly #cold = new Set<string>();
  #heldAcks: (() => void)[] = [];
  /** How often a resource may be sent again although the client has it. */
  readonly #mayRepeat = byResourceType(() => new Map<string, number>());
  /** Route tables that are kept until the connections of a removed listener have drained. */
  readonly #draining = new Set<string>();
  /** Resources that it unsubscribed from on this stream; a response with them may have been on its way. */
  readonly #forsaken = new Set<string>();
  #send: ((request: DeltaRequest) => void) | undefined;

  // ------------------------------------------------------------ connections

  connect(send: (request: DeltaRequest) => void): void {
    this.#send = send;
    this.#nonces.clear();
    this.#forsaken.clear();
    // The virtual hosts of a table that the client does not claim to have are sent again, even if it claims to have
    // them.
    for (const table of this.#interest.route.names)
      if (!this.#interest.route.versions.has(table))
        for (const name of this.#interest.virtualHost.versions.keys())
          if (routeTableOf(name) === table) this.#allowRepeat("virtualHost", name);
    this.#heldAcks = [];
    const asked = (["cluster", "endpoint", "listener", "route", "virtualHost"] as const).filter(
      (type) => this.#interest[type].asked || type === "cluster",
    );
    for (const type of asked) this.#interest[type].asked = false;
    for (const type of asked) {
      // While clusters are warming it does not subscribe to clusters, nor say which endpoints it waits for.
      if (type === "cluster" && this.#warming.size > 0) {
        for (const name of this.#interest.endpoint.names) this.#allowRepeat("endpoint", name);
        continue;
      }
      this.#ask(type, [...this.#interest[type].names], []);
    }
  }

  disconnect(): void {
    this.#send = undefined;
  }

  /** Forgets everything, as a new process would. */
  restart(): void {
    this.disconnect();
    for (const type of ["cluster", "endpoint", "secret", "extension", "listener", "route", "virtualHost"] as const) {
      this.config[type].clear();
      this.#mayRepeat[type].clear();
      const interest = this.#interest[type];
      interest.versions.clear();
      interest.names.clear();
      interest.waiting.clear();
      interest.all = false;
      interest.asked = false;
    }
    this.#warming.clear();
    this.#cold.clear();
    this.#draining.clear();
    this.responses = { ...byResourceType(() => 0) };
  }

  /** The connections of removed or changed listeners have ended. */
  drained(): void {
    for (const table of this.#draining) {
      this.#draining.delete(table);
      if (!this.#usedTables().has(table)) this.#letGo(table);
    }
  }

  /** Names that it still waits for. */
  unanswered(): string[] {
    return (["cluster", "endpoint", "listener", "route", "virtualHost"] as const).flatMap((type) =>
      [...this.#interest[type].waiting].map((name) => `${type} ${name}`),
    );
  }

  wants(type: ResourceType, name: string): boolean {
    return this.#interest[type].all || this.#interest[type].names.has(name);
  }

  /** Subscribes again to a resource that it has, as Envoy may when several users share a subscription. */
  askAgain(type: ResourceType, name: string): void {
    this.#allowRepeat(type, name);
    this.#ask(type, [name], []);
  }

  // ------------------------------------------------------------ responses

  receive(received: WireResponse): void {
    const { type, nonce } = received;
    this.responses[type]++;
    // Endpoints are sent again after a cluster, even if the cluster turns out to be unchanged.
    if (type === "cluster") for (const { name } of received.resources) this.#allowRepeat("endpoint", name);
    this.log.push(
      `<- ${type} ${received.resources.map(({ name, body }) => name + Buffer.from(body).toString()).join(" ")} -${received.removed.join(" ")}`,
    );
    this.#watch(received);
    const response = { ...received, resources: received.resources.filter(({ name }) => this.wants(type, name)) };
    const bad = response.resources.filter((one) => readContent(one.body).bad === true || this.#clashes(response, one));
    // Except for virtual hosts, the good resources of a rejected response are applied.
    const partial = type !== "virtualHost";
    if (bad.length === 0 || partial) this.#apply(response, bad);
    if (bad.length === 0) this.#remember(response);
    else {
      this.nacks++;
      if (partial)
        for (const name of [...response.resources.map((one) => one.name), ...response.removed])
          this.strays.add(`${type} ${name}`);
      for (const name of [...response.resources.map((one) => one.name), ...response.removed])
        this.#allowRepeat(type, name);
      this.#interest[type].waiting.clear();
    }
    const error = bad.length === 0 ? undefined : `rejected ${type}: ${bad.map(({ name }) => hint(name)).join(", ")}`;
    const answer = () => this.#acknowledge(type, nonce, error);
    if (type === "cluster") this.#heldAcks.push(answer);
    // Release cluster answers first: this response may be what they were waiting for.
    this.#releaseAcks();
    if (type !== "cluster") answer();
  }

  #allowRepeat(type: ResourceType, name: string): void {
    this.#mayRepeat[type].set(name, (this.#mayRepeat[type].get(name) ?? 0) + 1);
  }

  #watch({ type, nonce, resources, removed }: WireResponse): void {
    const interest = this.#interest[type];
    assert.ok(nonce !== "" && !this.#nonces.has(nonce), `nonce ${nonce} was used before`);
    this.#nonces.add(nonce);
    assert.ok(interest.asked, `${type} was sent without a subscription`);
    const names = [...resources.map(({ name }) => name), ...removed];
    assert.equal(new Set(names).size, names.length, `duplicate name in ${names.join(" ")}`);
    for (const { name, version: has, body } of resources) {
      assert.ok(
        this.wants(type, name) || this.#forsaken.has(`${type} ${name}`),
        `${type} ${name} was sent without a subscription`,
      );
      const key = `${type} ${name} ${Buffer.from(body).toString()}`;
      this.sends.set(key, (this.sends.get(key) ?? 0) + 1);
      assert.notEqual(has, "", `${name} has no version`);
      if (interest.versions.get(name) !== has) continue;
      const allowed = this.#mayRepeat[type].get(name) ?? 0;
      assert.ok(allowed > 0, `${type} ${name} was sent although the client has it`);
      this.#mayRepeat[type].set(name, allowed - 1);
    }
  }

  /** Virtual hosts of one table must not share a domain. */
  #clashes({ type, resources, removed }: WireResponse, one: WireResource): boolean {
    if (type !== "virtualHost") return false;
    const { domain } = readContent(one.body);
    if (domain === undefined) return false;
    const after = new Map([...this.config.virtualHost].map(([name, { content }]) => [name, content.domain]));
    for (const name of removed) after.delete(name);
    for (const { name, body } of resources) after.set(name, readContent(body).domain);
    return [...after].some(
      ([name, other]) => name !== one.name && other === domain && routeTableOf(name) === routeTableOf(one.name),
    );
  }

  #apply({ type, resources, removed }: WireResponse, bad: readonly WireResource[]): void {
    for (const name of removed) this.#remove(type, name);
    for (const resource of resources) if (!bad.includes(resource)) this.#add(type, resource);
  }

  #remember({ type, resources, removed }: WireResponse): void {
    const interest = this.#interest[type];
    for (const name of [...resources.map((one) => one.name), ...removed]) this.strays.delete(`${type} ${name}`);
    for (const name of removed) {
      interest.versions.delete(name);
      if (typeTraits[type].goneEndsWaiting) interest.waiting.delete(name);
    }
    for (const { name, version: has } of resources) {
      interest.versions.set(name, has);
      interest.waiting.delete(name);
    }
    interest.waiting.delete("*");
    if (type === "route") for (const table of removed) this.#interest.virtualHost.waiting.delete(table);
    if (type === "virtualHost")
      for (const name of [...resources.map((one) => one.name), ...removed]) interest.waiting.delete(routeTableOf(name));
  }

  #add(type: ResourceType, { name, version, body }: WireResource): void {
    const config = this.config[type];
    const content = readContent(body);
    const before = config.get(name);
    const same = before !== undefined && JSON.stringify(before.content) === JSON.stringify(content);
    if (type === "virtualHost" && !this.#interest.route.names.has(routeTableOf(name))) return;
    config.set(name, { version, content });
    if (type === "endpoint") this.#warmed(name);
    if (same) return;
    if (type === "cluster") this.#warm(name, before !== undefined);
    if (type === "route" || type === "virtualHost") this.#checkClusters(name, content);
    if (type === "listener") this.#followTables(before?.content.route);
    if (type === "route" && content.vhds === true && before?.content.vhds !== true) this.#expectHosts(name);
  }

  #warm(name: string, replaces: boolean): void {
    this.#warming.add(name);
    if (!replaces) this.#cold.add(name);
    const { names } = this.#interest.endpoint;
    // A new cluster gets endpoints only with the next response, since Envoy does not subscribe to a name twice.
    this.#allowRepeat("endpoint", name);
    if (!names.has(name)) this.#ask("endpoint", [name], []);
  }

  #warmed(name: string): void {
    this.#warming.delete(name);
    this.#cold.delete(name);
  }

  #remove(type: ResourceType, name: string): void {
    const before = this.config[type].get(name);
    if (type === "endpoint") this.#warmed(name);
    // Envoy ignores the removal of a route table or of endpoints.
    if (!typeTraits[type].wildcard) return;
    this.config[type].delete(name);
    if (type === "cluster") {
      this.#warmed(name);
      if (this.#interest.endpoint.names.has(name)) this.#ask("endpoint", [], [name]);
      this.config.endpoint.delete(name);
      if (this.checksRoutes)
        for (const [user, { content }] of [...this.config.route, ...this.config.virtualHost])
          assert.ok(
            !content.clusters?.includes(name) || this.#isDraining(user),
            `${name} was removed while ${user} uses it`,
          );
    }
    if (type === "listener") this.#followTables(before?.content.route);
  }

  #isDraining(user: string): boolean {
    return this.#draining.has(user) || this.#draining.has(routeTableOf(user));
  }

  #checkClusters(user: string, content: TestContent): void {
    if (!this.checksRoutes) return;
    for (const cluster of content.clusters ?? []) {
      assert.ok(this.config.cluster.has(cluster), `${user} routes to ${cluster}, which does not exist`);
      assert.ok(!this.#cold.has(cluster), `${user} routes to ${cluster}, which is not warm`);
    }
  }

  #usedTables(): Set<string> {
    return new Set([...this.config.listener.values()].flatMap(({ content }) => content.route ?? []));
  }

  #followTables(before: string | undefined): void {
    const used = this.#usedTables();
    const { names } = this.#interest.route;
    for (const table of used) {
      this.#draining.delete(table);
      if (!names.has(table)) this.#ask("route", [table], []);
    }
    if (before !== undefined && !used.has(before)) this.#draining.add(before);
  }

  #letGo(table: string): void {
    this.config.route.delete(table);
    this.#forgetHosts(table);
    this.#interest.virtualHost.waiting.delete(table);
    if (this.#interest.route.names.has(table)) this.#ask("route", [], [table]);
  }

  #forgetHosts(table: string): void {
    for (const name of this.config.virtualHost.keys()) {
      if (routeTableOf(name) !== table) continue;
      this.config.virtualHost.delete(name);
      this.#allowRepeat("virtualHost", name);
    }
  }

  /** It subscribes once to all virtual hosts, never again for another table. */
  #expectHosts(table: string): void {
    const interest = this.#interest.virtualHost;
    interest.waiting.add(table);
    for (const name of interest.versions.keys())
      if (routeTableOf(name) === table) this.#allowRepeat("virtualHost", name);
    if (!interest.asked) this.#ask("virtualHost", [], []);
  }

  #releaseAcks(): void {
    if (this.#warming.size > 0) return;
    const answers = this.#heldAcks;
    this.#heldAcks = [];
    for (const answer of answers) answer();
    if (!this.#interest.cluster.asked) this.#ask("cluster", [], []);
    // Envoy subscribes to listeners after the first clusters have arrived.
    if (this.responses.cluster > 0 && !this.#interest.listener.asked) this.#ask("listener", [], []);
  }

  // ------------------------------------------------------------ requests

  #ask(type: ResourceType, subscribe: readonly string[], unsubscribe: readonly string[]): void {
    const interest = this.#interest[type];
    const first = !interest.asked;
    if (typeTraits[type].wildcard && first) {
      interest.all = true;
      if (interest.versions.size === 0 && type !== "virtualHost") interest.waiting.add("*");
    }
    for (const name of subscribe) {
      interest.names.add(name);
      // A response sent before it unsubscribed crosses this request.
      if (this.#forsaken.has(`${type} ${name}`)) this.#allowRepeat(type, name);
      if (!first || !interest.versions.has(name)) interest.waiting.add(name);
      if (!first) interest.versions.delete(name);
    }
    for (const name of unsubscribe) {
      interest.names.delete(name);
      interest.versions.delete(name);
      interest.waiting.delete(name);
      this.#forsaken.add(`${type} ${name}`);
    }
    if (this.#send === undefined) return;
    interest.asked = true;
    const typeUrl = typeTraits[type].typeUrl;
    this.log.push(`-> ${type} +${subscribe.join(" ")} -${unsubscribe.join(" ")}`);
    this.#send({
      typeUrl,
      subscribe,
      unsubscribe,
      initialVersions: first ? new Map(interest.versions) : new Map(),
      nonce: "",
      error: undefined,
    });
  }

  #acknowledge(type: ResourceType, nonce: string, error: string | undefined): void {
    if (this.#send === undefined) return;
    this.log.push(`-> ${type} ${error ?? "ok"}`);
    this.#send({
      typeUrl: typeTraits[type].typeUrl,
      subscribe: [],
      unsubscribe: [],
      initialVersions: new Map(),
      nonce,
      error,
    });
  }
}

/** Envoy names the bad resource in some errors and not in others. */
const hint = (name: string): string => (name.length % 2 === 0 ? `${name}: it is bad` : "it is bad");
