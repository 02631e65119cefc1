// Tracks one xDS resource type on one ADS stream: subscriptions, outdated resources, and the response in flight. After
// a NACK of several resources, it bisects them (a search) to find the bad one.
import { Bisection } from "./bisection.ts";
import { absent, awaiting, type ClientVersion, inFlight, reportedAbsent, uncertainVersion } from "./client-version.ts";
import type { XdsResource } from "./resource.ts";
import type { ResourceType } from "./resource-types.ts";
import type { BisectionCoordinator, OwnedBisection, RunningBisection } from "./searches.ts";
import type { DesiredAction } from "./view.ts";

export type ResponseContent = {
  readonly type: ResourceType;
  readonly resources: readonly XdsResource[];
  readonly removed: readonly string[];
};

export type TypeSessionOptions = {
  readonly type: ResourceType;
  /** Says whether to send, remove or leave a resource, given the version that the client has. */
  readonly desired: (name: string, clientVersion: ClientVersion) => DesiredAction;
  readonly isProven: (resource: XdsResource) => boolean;
  readonly isRejected: (resource: XdsResource) => boolean;
  /** Called when this resource has turned out to be a bad one in a rejected response. */
  readonly onRejected: (resource: XdsResource, message: string) => void;
  readonly searches: Pick<BisectionCoordinator, "running" | "begin">;
};

type SentItem = { readonly name: string; readonly resource: XdsResource | undefined; readonly had: ClientVersion };

type ResponseInFlight = { readonly nonce: string; readonly items: ReadonlyMap<string, SentItem> };

type ResourcesAndRemovals = Omit<ResponseContent, "type">;

const contentOf = (items: readonly SentItem[]): ResourcesAndRemovals => ({
  resources: items.flatMap(({ resource }) => resource ?? []),
  removed: items.flatMap(({ name, resource }) => (resource === undefined ? [name] : [])),
});

/**
 * The state of one type. It stores the client's version only for resources that may be out of date, so an idle stream
 * needs little memory.
 */
export class TypeSession {
  readonly #options: TypeSessionOptions;
  readonly #subscribedNames = new Set<string>();
  readonly #outdatedVersions = new Map<string, ClientVersion>();
  #wildcard = false;
  #responseDue = false;
  /** Whether the last response left out resources that must be sent alone. */
  #hasDeferredItems = false;
  #responseInFlight: ResponseInFlight | undefined;
  #bisection: Bisection | undefined;
  /** Announces the running bisection to the proxy's other clients, which wait for its result. */
  #ownSearch: OwnedBisection | undefined;
  /** Another client's search, which may find what this client rejected. Nothing is sent until it is over. */
  #awaitedSearch: RunningBisection | undefined;
  /** For each resource in the running bisection, what the client had before it rejected the response. */
  readonly #versionsBeforeNack = new Map<string, ClientVersion>();
  /** How many responses were sent, and how many of these are fully acknowledged. */
  #sentCount = 0;
  #acknowledgedCount = 0;

  constructor(options: TypeSessionOptions) {
    this.#options = options;
  }

  // ------------------------------------------------------------ subscriptions

  /** Whether the client has sent any request for this type. */
  asked = false;

  get names(): ReadonlySet<string> {
    return this.#subscribedNames;
  }

  wants(name: string): boolean {
    return this.#wildcard || this.#subscribedNames.has(name);
  }

  /** Subscribes to a name; `clientVersion` is what the client says it has. */
  subscribe(name: string, clientVersion: ClientVersion): void {
    this.#subscribedNames.add(name);
    this.know(name, clientVersion);
  }

  unsubscribe(name: string): void {
    if (!this.#subscribedNames.delete(name)) return;
    // The wildcard subscription still covers the name: the client has dropped the resource, so it is sent again.
    if (this.#wildcard) this.know(name, awaiting);
    else this.#outdatedVersions.delete(name);
  }

  /** Subscribes to all resources. `needsResponse` says that the client waits for a response, even an empty one. */
  subscribeAll(needsResponse: boolean): void {
    this.#wildcard = true;
    this.#responseDue ||= needsResponse;
  }

  unsubscribeAll(): void {
    this.#wildcard = false;
    this.#responseDue = false;
    for (const name of this.#outdatedVersions.keys())
      if (!this.#subscribedNames.has(name)) this.#outdatedVersions.delete(name);
  }

  // ------------------------------------------------------------ what the client has

  /** Records what the client has of a resource. */
  know(name: string, clientVersion: ClientVersion): void {
    this.#outdatedVersions.set(name, clientVersion);
  }

  /** Call it when the version that the client should have may have changed. `before` is the previous one. */
  touch(name: string, before: XdsResource | undefined): void {
    if (!this.wants(name)) return;
    if (this.#responseInFlight?.items.has(name)) {
      if (this.#outdatedVersions.get(name) !== awaiting) this.#outdatedVersions.set(name, inFlight);
    } else if (!this.#outdatedVersions.has(name)) {
      this.#outdatedVersions.set(name, before?.version ?? absent);
    }
  }

  /** Whether the client may have any version of a resource. */
  mayHave(name: string): boolean {
    if (this.#responseInFlight?.items.has(name)) return true;
    const clientVersion = this.#outdatedVersions.get(name);
    return (
      clientVersion !== absent && clientVersion !== awaiting && clientVersion !== reportedAbsent && this.wants(name)
    );
  }

  /** Whether the client waits for a response about a resource. */
  awaits(name: string): boolean {
    return this.#outdatedVersions.get(name) === awaiting;
  }

  /** Whether the client has not yet received, or not yet acknowledged, this version. */
  lacks({ name, version }: XdsResource): boolean {
    return (
      (this.#outdatedVersions.get(name) ?? version) !== version || this.#responseInFlight?.items.has(name) === true
    );
  }

  /** Resources that may be out of date at the client. */
  behind(): IteratorObject<string> {
    return this.#outdatedVersions.keys();
  }

  // ------------------------------------------------------------ responses and ACKs

  /** The nonce of the unanswered response. */
  get awaited(): string | undefined {
    return this.#responseInFlight?.nonce;
  }

  /** Names in the unanswered response. */
  underWay(): Iterable<string> {
    return this.#responseInFlight?.items.keys() ?? [];
  }

  /** Resources in the unanswered response. */
  resourcesInFlight(): readonly XdsResource[] {
    return [...(this.#responseInFlight?.items.values() ?? [])].flatMap(({ resource }) => resource ?? []);
  }

  /** How many responses were sent. */
  get sent(): number {
    return this.#sentCount;
  }

  /**
   * Sends the next response if one is due and the last was acknowledged. `deliver` sends it and returns its nonce.
   * Returns the resources in it, or undefined if nothing was sent.
   */
  send(deliver: (content: ResponseContent) => string): readonly XdsResource[] | undefined {
    if (this.#responseInFlight !== undefined || this.#awaitsOtherBisection()) return undefined;
    const items = this.#dueItems();
    if (items.length === 0 && !this.#responseDue) return undefined;
    this.#responseDue = false;
    const content = contentOf(items);
    for (const { name } of items) this.#outdatedVersions.delete(name);
    this.#sentCount++;
    const nonce = deliver({ type: this.#options.type, ...content });
    this.#responseInFlight = { nonce, items: new Map(items.map((item) => [item.name, item])) };
    return content.resources;
  }

  /** The client accepted the response. */
  accepted(): ResourcesAndRemovals {
    const items = this.#completeResponse(
      ({ resource, had: previousVersion }) =>
        resource?.version ?? (previousVersion === awaiting ? reportedAbsent : absent),
    );
    this.#bisection?.accepted();
    this.#finishBisectionIfDone();
    return contentOf(items);
  }

  /** The client rejected the response. */
  rejected(message: string): void {
    const resources = this.resourcesInFlight();
    this.#completeResponse((item) => this.#versionAfterNack(item, resources.length));
    const [only, ...others] = resources;
    if (this.#bisection !== undefined) this.#bisection.rejected(message);
    else if (others.length > 0) this.#startOrAwaitBisection(resources, message);
    else if (only !== undefined) this.#options.onRejected(only, message);
    this.#finishBisectionIfDone();
  }

  /** The client rejected the response, for a temporary cause. */
  postponed(): void {
    // After rejecting an ECDS filter configuration, Envoy may not go back to the old one: it remembers the rejected
    // one, or fails open or closed. So mark the filter as uncertain, and the old version is sent again if the change is
    // undone.
    const isEcdsFilter = this.#options.type === "extension";
    const count = this.resourcesInFlight().length;
    this.#completeResponse((item) => (isEcdsFilter ? uncertainVersion : this.#versionAfterNack(item, count)));
    this.#bisection?.skipped();
    this.#finishBisectionIfDone();
  }

  /** Searches for the bad resource, or waits for another client's search. */
  #startOrAwaitBisection(resources: readonly XdsResource[], message: string): void {
    const { searches, type, isProven } = this.#options;
    this.#awaitedSearch = searches.running(type);
    if (this.#awaitedSearch !== undefined) return;
    this.#ownSearch = searches.begin(type);
    this.#bisection = new Bisection(resources, message, isProven);
  }

  #awaitsOtherBisection(): boolean {
    if (this.#awaitedSearch?.isOver === true) this.#awaitedSearch = undefined;
    return this.#awaitedSearch !== undefined;
  }

  /** Ends the search when the client disconnects, so that others stop waiting for it. */
  close(): void {
    this.#ownSearch?.end();
  }

  /** The number of the response whose ACK covers everything that is due now; 0 if nothing is due. */
  lastDue(): number {
    if (this.#awaitsOtherBisection()) return this.#sentCount + 1;
    if (this.#responseInFlight === undefined) return 0;
    for (const [name, clientVersion] of this.#outdatedVersions)
      if (clientVersion === inFlight || this.#options.desired(name, clientVersion) !== "leave")
        return this.#sentCount + 1;
    return this.#sentCount;
  }

  /** Whether all responses up to this number are acknowledged. Call it after `send`. */
  isAcknowledged(number: number): boolean {
    const isIdle =
      this.#responseInFlight === undefined && this.#bisection === undefined && !this.#awaitsOtherBisection();
    return this.#acknowledgedCount >= number || isIdle;
  }

  #completeResponse(versionAfterReply: (item: SentItem) => ClientVersion): SentItem[] {
    const items = [...(this.#responseInFlight?.items.values() ?? [])];
    this.#responseInFlight = undefined;
    for (const item of items) {
      if (!this.wants(item.name) || this.#outdatedVersions.get(item.name) === awaiting) continue;
      this.#outdatedVersions.set(item.name, versionAfterReply(item));
    }
    return items;
  }

  #versionAfterNack({ name, resource, had: previousVersion }: SentItem, resources: number): ClientVersion {
    // After a rejection Envoy stops waiting for the resource.
    const before = previousVersion === awaiting || previousVersion === reportedAbsent ? absent : previousVersion;
    // A removal that was rejected on its own is not repeated.
    if (resource === undefined) return resources === 0 ? absent : uncertainVersion;
    // Envoy stores a secret before it uses it, and builds later filter chains and clusters from the rejected one.
    if (this.#options.type === "secret") return uncertainVersion;
    if (resources === 1) return this.#versionsBeforeNack.get(name) ?? before;
    if (!this.#versionsBeforeNack.has(name)) this.#versionsBeforeNack.set(name, before);
    return uncertainVersion;
  }

  /** Ends a search that has its result. */
  #finishBisectionIfDone(): void {
    if (this.#bisection !== undefined && this.#bisection.group === undefined) {
      const { culprits } = this.#bisection;
      this.#bisection = undefined;
      for (const { resource, message } of culprits) this.#options.onRejected(resource, message);
      this.#ownSearch?.end();
      this.#ownSearch = undefined;
    }
    if (this.#bisection !== undefined || this.#awaitsOtherBisection()) return;
    this.#versionsBeforeNack.clear();
    if (!this.#hasDeferredItems) this.#acknowledgedCount = this.#sentCount;
  }

  #dueItems(): SentItem[] {
    while (this.#bisection?.group !== undefined) {
      const group = new Set(this.#bisection.group);
      const items = this.#collectOutdatedItems().filter(
        ({ resource }) => resource === undefined || group.has(resource),
      );
      if (items.some(({ resource }) => resource !== undefined)) return items;
      this.#bisection.skipped();
    }
    this.#finishBisectionIfDone();
    return this.#deferIsolatedItems(this.#collectOutdatedItems());
  }

  /** Chooses the next response's items. One that was rejected before, or `isSentAlone`, goes last and by itself. */
  #deferIsolatedItems(items: SentItem[]): SentItem[] {
    const { isRejected } = this.#options;
    const others = items.filter(
      ({ resource }) => resource === undefined || !(isRejected(resource) || resource.isSentAlone),
    );
    this.#hasDeferredItems = items.length > 1 && items.some(({ resource }) => resource?.isSentAlone);
    return others.length > 0 ? others : items.slice(0, 1);
  }

  #collectOutdatedItems(): SentItem[] {
    const items: SentItem[] = [];
    for (const [name, previousVersion] of this.#outdatedVersions) {
      const desired = this.#options.desired(name, previousVersion);
      if (desired === "leave") continue;
      const resource = desired === "gone" ? undefined : desired;
      const needsNoRemoval =
        resource === undefined && (previousVersion === absent || previousVersion === reportedAbsent);
      const isUpToDate = previousVersion === resource?.version || previousVersion === resource?.yieldsTo;
      if (needsNoRemoval || isUpToDate) this.#outdatedVersions.delete(name);
      else items.push({ name, resource, had: previousVersion });
    }
    return items;
  }
}
