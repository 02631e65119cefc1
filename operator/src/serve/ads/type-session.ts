// Tracks one xDS resource type on one ADS stream: subscriptions, outdated resources, and the response in flight. After
// a NACK of several resources, it bisects them (a search) to find the bad one.
import { Bisection } from "./bisection.ts";
import { absent, awaiting, type ClientVersion, inFlight, reportedAbsent, uncertain } from "./client-version.ts";
import type { XdsResource } from "./resource.ts";
import { type ResourceType, typeTraits } from "./resource-types.ts";
import type { OwnSearch, RunningSearch, Searches } from "./searches.ts";
import type { DesiredAction } from "./view.ts";

/**
 * What a response contains. `delta`: what changed and what was removed. `partial`: what changed. `whole`: everything,
 * since the state-of-the-world protocol treats missing clusters and listeners as removed.
 */
export type ResponseForm = "delta" | "partial" | "whole";

export function formOf(protocol: "delta" | "sotw", type: ResourceType): ResponseForm {
  if (protocol === "delta") return "delta";
  return typeTraits[type].wildcard ? "whole" : "partial";
}

export type ResponseContent = {
  readonly type: ResourceType;
  readonly form: ResponseForm;
  readonly resources: readonly XdsResource[];
  readonly removed: readonly string[];
};

export type TypeSessionOptions = {
  readonly type: ResourceType;
  readonly form: ResponseForm;
  /** Says what to do about a resource, given what the client has. */
  readonly desired: (name: string, have: ClientVersion) => DesiredAction;
  /** All names that may be sent, for `whole` responses. */
  readonly names: () => Iterable<string>;
  /** The resource of a version, if it is still known. */
  readonly contentOf: (name: string, version: string) => XdsResource | undefined;
  readonly isProven: (resource: XdsResource) => boolean;
  readonly isRejected: (resource: XdsResource) => boolean;
  /** Called when this resource has turned out to be a bad one in a rejected response. */
  readonly onRejected: (resource: XdsResource, message: string) => void;
  readonly searches: Pick<Searches, "running" | "begin">;
};

type SentItem = { readonly name: string; readonly resource: XdsResource | undefined; readonly had: ClientVersion };

type ResponseInFlight = { readonly nonce: string; readonly items: ReadonlyMap<string, SentItem> };

export type AcceptedContent = { readonly resources: readonly XdsResource[]; readonly removed: readonly string[] };

/** It stores the client's version only for resources that may be out of date, so an idle stream needs little memory. */
export class TypeSession {
  readonly #options: TypeSessionOptions;
  readonly #names = new Set<string>();
  readonly #behind = new Map<string, ClientVersion>();
  #wildcard = false;
  #responseDue = false;
  /** Whether the last response left out resources that must be sent alone. */
  #isPartial = false;
  #flight: ResponseInFlight | undefined;
  #nonce = "";
  #bisection: Bisection | undefined;
  /** Announces the running bisection to the proxy's other clients, which wait for its result. */
  #search: OwnSearch | undefined;
  /** Another client's search, which may find what this client rejected. Nothing is sent until it is over. */
  #awaitedSearch: RunningSearch | undefined;
  /** For each resource in the running bisection, what the client had before it rejected the response. */
  readonly #hadBefore = new Map<string, ClientVersion>();
  /** How many responses were sent, and how many of these are fully acknowledged. */
  #sent = 0;
  #settled = 0;

  constructor(options: TypeSessionOptions) {
    this.#options = options;
  }

  // ------------------------------------------------------------ subscriptions

  /** Whether the client has sent any request for this type. */
  asked = false;

  get wildcard(): boolean {
    return this.#wildcard;
  }

  get names(): ReadonlySet<string> {
    return this.#names;
  }

  wants(name: string): boolean {
    return this.#wildcard || this.#names.has(name);
  }

  /** Subscribes to a name; `have` is what the client says it has. */
  subscribe(name: string, have: ClientVersion): void {
    this.#names.add(name);
    this.know(name, have);
  }

  unsubscribe(name: string): void {
    if (!this.#names.delete(name)) return;
    // The wildcard subscription still covers the name: the client has dropped the resource, so it is sent again.
    if (this.#wildcard) this.know(name, awaiting);
    else this.#behind.delete(name);
  }

  /** Subscribes to all resources. `answer`: the client waits for a response, even an empty one. */
  subscribeAll(answer: boolean): void {
    this.#wildcard = true;
    this.#responseDue ||= answer;
  }

  unsubscribeAll(): void {
    this.#wildcard = false;
    this.#responseDue = false;
    for (const name of this.#behind.keys()) if (!this.#names.has(name)) this.#behind.delete(name);
  }

  // ------------------------------------------------------------ what the client has

  /** Records what the client has of a resource. */
  know(name: string, have: ClientVersion): void {
    this.#behind.set(name, have);
  }

  /** Call it when the version that the client should have may have changed. `before` is the previous one. */
  touch(name: string, before: XdsResource | undefined): void {
    if (!this.wants(name)) return;
    if (this.#flight?.items.has(name)) {
      if (this.#behind.get(name) !== awaiting) this.#behind.set(name, inFlight);
    } else if (!this.#behind.has(name)) {
      this.#behind.set(name, before?.version ?? absent);
    }
  }

  /** Whether the client may have any version of a resource. */
  mayHave(name: string): boolean {
    if (this.#flight?.items.has(name)) return true;
    const have = this.#behind.get(name);
    return have !== absent && have !== awaiting && have !== reportedAbsent && this.wants(name);
  }

  /** Whether the client waits for a response about a resource. */
  awaits(name: string): boolean {
    return this.#behind.get(name) === awaiting;
  }

  /** Whether the client has not yet received, or not yet acknowledged, this version. */
  lacks({ name, version }: XdsResource): boolean {
    return (this.#behind.get(name) ?? version) !== version || this.#flight?.items.has(name) === true;
  }

  /** Resources that may be out of date at the client. */
  behind(): IteratorObject<string> {
    return this.#behind.keys();
  }

  // ------------------------------------------------------------ responses and ACKs

  /** The nonce of the unanswered response. */
  get awaited(): string | undefined {
    return this.#flight?.nonce;
  }

  /** Names in the unanswered response. */
  underWay(): Iterable<string> {
    return this.#flight?.items.keys() ?? [];
  }

  /** Resources in the unanswered response. */
  resourcesInFlight(): readonly XdsResource[] {
    return [...(this.#flight?.items.values() ?? [])].flatMap(({ resource }) => resource ?? []);
  }

  /** The nonce of the last response; empty before the first. */
  get nonce(): string {
    return this.#nonce;
  }

  /** How many responses were sent. */
  get sent(): number {
    return this.#sent;
  }

  /**
   * Sends the next response if one is due and the last was acknowledged. `deliver` sends it and returns its nonce.
   * Returns the resources that are or may be new to the client, or undefined if nothing was sent.
   */
  send(deliver: (content: ResponseContent) => string): readonly XdsResource[] | undefined {
    if (this.#flight !== undefined || this.#isWaiting()) return undefined;
    const items = this.#dueItems();
    if (items.length === 0 && !this.#responseDue) return undefined;
    this.#responseDue = false;
    const content = this.#contentOf(items);
    for (const { name } of items) this.#behind.delete(name);
    this.#sent++;
    this.#nonce = deliver(content);
    this.#flight = { nonce: this.#nonce, items: new Map(items.map((item) => [item.name, item])) };
    const news = items.flatMap(({ resource }) => resource ?? []);
    // A `whole` response repeats unchanged resources. They are new to a client that applied only part of a rejected
    // response.
    return [...news, ...content.resources.filter(({ name }) => this.#behind.get(name) === uncertain)];
  }

  /** The client accepted the response. */
  accepted(): AcceptedContent {
    const items = this.#land(({ resource, had }) => resource?.version ?? (had === awaiting ? reportedAbsent : absent));
    this.#bisection?.accepted();
    this.#settle();
    return {
      resources: items.flatMap(({ resource }) => resource ?? []),
      removed: items.flatMap(({ name, resource }) => (resource === undefined ? [name] : [])),
    };
  }

  /** The client rejected the response. */
  rejected(message: string): void {
    const resources = this.resourcesInFlight();
    this.#land((item) => this.#hasAfterRejection(item, resources.length));
    const [only, ...others] = resources;
    if (this.#bisection !== undefined) this.#bisection.rejected(message);
    else if (others.length > 0) this.#find(resources, message);
    else if (only !== undefined) this.#options.onRejected(only, message);
    this.#settle();
  }

  /** The client rejected the response, for a temporary cause. */
  postponed(): void {
    // After rejecting a filter, Envoy may not go back to the old one: it remembers the rejected one, or fails open or
    // closed. So mark the filter as uncertain, and the old version is sent again if the change is undone.
    const isFilter = this.#options.type === "extension";
    const count = this.resourcesInFlight().length;
    this.#land((item) => (isFilter ? uncertain : this.#hasAfterRejection(item, count)));
    this.#bisection?.skipped();
    this.#settle();
  }

  /** Searches for the bad resource, or waits for another client's search. */
  #find(resources: readonly XdsResource[], message: string): void {
    const { searches, type, isProven } = this.#options;
    this.#awaitedSearch = searches.running(type);
    if (this.#awaitedSearch !== undefined) return;
    this.#search = searches.begin(type);
    this.#bisection = new Bisection(resources, message, isProven);
  }

  #isWaiting(): boolean {
    if (this.#awaitedSearch?.isOver === true) this.#awaitedSearch = undefined;
    return this.#awaitedSearch !== undefined;
  }

  /** Ends the search when the client disconnects, so that others stop waiting for it. */
  close(): void {
    this.#search?.end();
  }

  /** The number of the response whose ACK covers everything that is due now; 0 if nothing is due. */
  lastDue(): number {
    if (this.#isWaiting()) return this.#sent + 1;
    if (this.#flight === undefined) return 0;
    for (const [name, have] of this.#behind)
      if (have === inFlight || this.#options.desired(name, have) !== "leave") return this.#sent + 1;
    return this.#sent;
  }

  /** Whether all responses up to this number are acknowledged. Call it after `send`. */
  isAcknowledged(number: number): boolean {
    const isIdle = this.#flight === undefined && this.#bisection === undefined && !this.#isWaiting();
    return this.#settled >= number || isIdle;
  }

  #land(nowHas: (item: SentItem) => ClientVersion): SentItem[] {
    const items = [...(this.#flight?.items.values() ?? [])];
    this.#flight = undefined;
    for (const item of items) {
      if (!this.wants(item.name) || this.#behind.get(item.name) === awaiting) continue;
      this.#behind.set(item.name, nowHas(item));
    }
    return items;
  }

  #hasAfterRejection({ name, resource, had }: SentItem, resources: number): ClientVersion {
    // After a rejection Envoy stops waiting for the resource.
    const before = had === awaiting || had === reportedAbsent ? absent : had;
    // A removal that was rejected on its own is not repeated.
    if (resource === undefined) return resources === 0 ? absent : uncertain;
    // Envoy stores a secret before it uses it, and builds later filter chains and clusters from the rejected one.
    if (this.#options.type === "secret") return uncertain;
    if (resources === 1) return this.#hadBefore.get(name) ?? before;
    if (!this.#hadBefore.has(name)) this.#hadBefore.set(name, before);
    return uncertain;
  }

  /** Ends a search that has its result. */
  #settle(): void {
    if (this.#bisection !== undefined && this.#bisection.group === undefined) {
      const { culprits } = this.#bisection;
      this.#bisection = undefined;
      for (const { resource, message } of culprits) this.#options.onRejected(resource, message);
      this.#search?.end();
      this.#search = undefined;
    }
    if (this.#bisection !== undefined || this.#isWaiting()) return;
    this.#hadBefore.clear();
    if (!this.#isPartial) this.#settled = this.#sent;
  }

  #dueItems(): SentItem[] {
    while (this.#bisection?.group !== undefined) {
      const group = new Set(this.#bisection.group);
      const items = this.#collect().filter(({ resource }) => resource === undefined || group.has(resource));
      if (items.some(({ resource }) => resource !== undefined)) return items;
      this.#bisection.skipped();
    }
    this.#settle();
    return this.#apart(this.#collect());
  }

  /** Chooses the next response's items. One that was rejected before, or `isSentAlone`, goes last and by itself. */
  #apart(items: SentItem[]): SentItem[] {
    const { isRejected } = this.#options;
    const others = items.filter(
      ({ resource }) => resource === undefined || !(isRejected(resource) || resource.isSentAlone),
    );
    this.#isPartial = items.length > 1 && items.some(({ resource }) => resource?.isSentAlone);
    return others.length > 0 ? others : items.slice(0, 1);
  }

  #collect(): SentItem[] {
    const items: SentItem[] = [];
    for (const [name, had] of this.#behind) {
      const desired = this.#options.desired(name, had);
      if (desired === "leave") continue;
      const resource = desired === "gone" ? undefined : desired;
      const needsNoRemoval =
        resource === undefined && (had === absent || had === reportedAbsent || this.#options.form === "partial");
      if (needsNoRemoval || (resource !== undefined && resource.version === had)) this.#behind.delete(name);
      else items.push({ name, resource, had });
    }
    return items;
  }

  #contentOf(items: readonly SentItem[]): ResponseContent {
    const { type, form } = this.#options;
    const resources = items.flatMap(({ resource }) => resource ?? []);
    if (form === "whole") return { type, form, resources: this.#all(items), removed: [] };
    const removed = items.flatMap(({ name, resource }) => (resource === undefined ? [name] : []));
    return { type, form, resources, removed: form === "delta" ? removed : [] };
  }

  /** All resources that the client should have after this response. */
  #all(items: readonly SentItem[]): XdsResource[] {
    const changed = new Map(items.map((item) => [item.name, item]));
    const all: XdsResource[] = [];
    for (const name of this.#options.names()) {
      if (!this.wants(name)) continue;
      const item = changed.get(name);
      const resource = item === undefined ? this.#present(name) : item.resource;
      if (resource !== undefined) all.push(resource);
    }
    return all;
  }

  /** The version that the client already has of an unchanged resource, which a `whole` response must repeat. */
  #present(name: string): XdsResource | undefined {
    const have = this.#behind.get(name);
    if (typeof have === "string") return this.#options.contentOf(name, have);
    const desired = have === undefined ? this.#options.desired(name, absent) : "leave";
    return typeof desired === "string" ? undefined : desired;
  }
}
