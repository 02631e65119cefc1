// The state machine of one Envoy's ADS stream: xDS requests, published changes and time go in, responses come out. A
// change stays hidden from that Envoy until the rollout (its make-before-break sequence) reveals it.
import type { Adaptation, Clock, Logger } from "../../core/lib/index.ts";
import { adapted } from "./adaptations.ts";
import { type CollectionOptions, CollectionSession } from "./collection-session.ts";
import { subscribeDelta, subscribeSotw } from "./subscriptions.ts";
import { awaiting, type ClientVersion, uncertain } from "./client-version.ts";
import { HostDiscovery } from "./host-discovery.ts";
import type { OwnSecrets } from "./own-secrets.ts";
import type { PolicyStream, StreamPolicy } from "./policy.ts";
import { PreferredListeners } from "./preferred-listeners.ts";
import type { PublicationReader } from "./publications.ts";
import type { RejectedResources } from "./rejections.ts";
import type { DeltaRequest, SotwRequest, XdsProtocol } from "./request.ts";
import type { AppliedChange, XdsResource } from "./resource.ts";
import { perType, type ResourceType, resourceTypes, typeOfUrl, typeTraits } from "./resource-types.ts";
import { Rollouts } from "./rollout.ts";
import type { Searches } from "./searches.ts";
import { SharedLists } from "./shared-lists.ts";
import type { Snapshot } from "./snapshot.ts";
import type { StreamParts } from "./stream-parts.ts";
import { type ResponseContent, formOf, TypeSession } from "./type-session.ts";
import { ClientView, type DesiredAction } from "./view.ts";
import { Warming } from "./warming.ts";

export type AdsStreamOptions = {
  readonly protocol: XdsProtocol;
  readonly snapshot: Snapshot;
  readonly rejections: RejectedResources;
  readonly searches: Searches;
  /** Changes published from now on, already applied to the snapshot. */
  readonly publications: PublicationReader;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly stepTimeoutMs: number;
  readonly graceMs: number;
  /** The adaptations that `deliver` applies for this client at the moment. Default: none. */
  readonly adaptations?: () => readonly Adaptation[];
  readonly ownSecrets?: OwnSecrets | undefined;
  readonly openPolicy?: ((stream: PolicyStream) => StreamPolicy) | undefined;
  /** The xdstp collections that the client can subscribe to. Without them, it gets no preferred listeners. */
  readonly collections?: CollectionOptions | undefined;
  /** Whether the client gets the compact forms of route tables and hosts. Default: false. */
  readonly getsCompactForms?: boolean | undefined;
  /** Sends a response and returns its nonce. */
  readonly deliver: (content: ResponseContent) => string;
  /**
   * The client accepted a response. `fresh` are those of its resources that no client of the proxy had accepted
   * before.
   */
  readonly onAccepted: (type: ResourceType, resources: readonly XdsResource[], fresh: readonly XdsResource[]) => void;
  /** The client rejected a response with these resources; which of them is bad may not be known yet. */
  readonly onNack: (type: ResourceType, message: string, resources: readonly XdsResource[]) => void;
  /** The client has connected with a route table that is not published. */
  readonly onUnknownTable?: (name: string) => void;
  /** Called when `fallbackError` has changed. */
  readonly onFallback?: () => void;
  /** Called when it is known which resource of a rejected response is the bad one. */
  readonly onRejected: (type: ResourceType, resource: XdsResource, message: string) => void;
};

type XdsRequest = DeltaRequest | SotwRequest;

/** Requests that a client may send before the first publication: far more than there are types. */
const maxBacklog = 1000;

export class AdsStream {
  readonly #options: AdsStreamOptions;
  readonly #parts: StreamParts;
  #backlog: XdsRequest[] = [];
  /** For the debug log: the types for which a response may be expected now, each with its count of responses so far. */
  readonly #expected = new Map<ResourceType, number>();
  readonly #policy: StreamPolicy | undefined;
  readonly #preferred: PreferredListeners | undefined;
  readonly #collections: CollectionSession | undefined;
  readonly #lists: SharedLists | undefined;
  /** When the last response of each type was sent. */
  readonly #sentAtMs = new Map<ResourceType, number>();
  /** Whether the client has got the whole configuration once, which takes the first rollout. */
  readonly isSynced: () => boolean;
  #started = false;
  #closed = false;

  constructor(options: AdsStreamOptions) {
    this.#options = options;
    const { snapshot, rejections, logger, onFallback: onChange } = options;
    const clock = this.#upToDate(options.clock);
    const view = new ClientView(snapshot, rejections);
    const sessions = perType((type) => this.#session(type, view));
    const warming = new Warming(view, sessions.endpoint);
    const rollouts = new Rollouts(
      {
        contentOf: (type, name) => snapshot.get(type, name),
        reveal: (type, name, content) => this.#reveal(type, name, content),
        isNew: (type, name) => view.isHidden(type, name) && isUnused(view.hidden(type, name)),
        removeClusters: (clusters) => this.#removeClusters(clusters),
        sendDue: () => this.#sendDue(),
        lastDue: (type) => sessions[type].lastDue(),
        isAcknowledged: (type, response) => sessions[type].isAcknowledged(response),
        warming: warming.names,
      },
      { clock, logger, stepTimeoutMs: options.stepTimeoutMs, graceMs: options.graceMs },
    );
    const hosts = new HostDiscovery(snapshot, view, sessions.route, sessions.virtualHost);
    this.#parts = { snapshot, view, sessions, hosts, warming, rollouts };
    this.#lists = options.getsCompactForms ? new SharedLists(this.#parts, logger) : undefined;
    this.isSynced = rollouts.barrier();
    const resend = () => {
      this.#resendPreferred();
      this.run();
    };
    this.#preferred = options.collections && new PreferredListeners({ clock, logger, resend, onChange });
    this.#collections =
      options.collections &&
      new CollectionSession({
        ...options.collections,
        logger,
        published: (table) => snapshot.get("route", table),
        isSubscribed: (table) => this.usesTable(table),
        // Envoy accepts a table at once, but may wait for the secrets of its filters before it uses the table.
        isLoaded: (table) => hosts.hasTable(table) && sessions.secret.lastDue() === 0,
      });
    this.#policy = options.openPolicy?.({
      after: (delayMs, action) =>
        clock.after(delayMs, () => {
          action();
          this.run();
        }),
      isRollingOut: () => (rollouts.step ?? "make") !== "make",
      isSettled: () => rollouts.barrier()() && !this.#runsOldContent(),
      published: (type) => [...snapshot.names(type)].flatMap((name) => snapshot.get(type, name) ?? []),
      hasAsked: (type) => sessions[type].asked,
      lacks: (type, name) => this.#lacking(type, name).length > 0,
      lacking: (type) =>
        [sessions[type].behind(), sessions[type].underWay()]
          .values()
          .flatMap((names) => names)
          .flatMap((name) => this.#lacking(type, name)),
      awaits: (type, name) => sessions[type].awaits(name),
    });
  }

  #lacking(type: ResourceType, name: string): readonly XdsResource[] {
    const resource = this.#options.snapshot.get(type, name);
    const isDue =
      resource && this.#parts.sessions[type].lacks(resource) && !this.#options.rejections.has(type, resource);
    return isDue ? [resource] : [];
  }

  /** A clock whose timers first process what was published meanwhile. */
  #upToDate(clock: Clock): Clock {
    return {
      ...clock,
      after: (delayMs, action) =>
        clock.after(delayMs, () => {
          this.#catchUp();
          action();
        }),
    };
  }

  #session(type: ResourceType, view: ClientView): TypeSession {
    const { snapshot, rejections, searches, protocol } = this.#options;
    return new TypeSession({
      type,
      form: formOf(protocol, type),
      desired: (name, have) => this.#desired(type, view, name, have),
      names: () => view.names(type),
      contentOf: (name, version) => view.contentOf(type, name, version),
      isProven: (resource) => snapshot.isProven(type, resource),
      isRejected: (resource) => rejections.has(type, resource),
      onRejected: (resource, message) => this.#rejected(type, resource, message),
      searches,
    });
  }

  /** Whether this type can be delayed. A state-of-the-world response cannot leave a listener or cluster out. */
  #canWait(type: ResourceType): boolean {
    return formOf(this.#options.protocol, type) !== "whole";
  }

  #desired(type: ResourceType, view: ClientView, name: string, have: ClientVersion): DesiredAction {
    const own = type === "secret" ? this.#options.ownSecrets?.get(name) : undefined;
    if (own !== undefined) return typeof own === "object" && this.#options.rejections.has(type, own) ? "leave" : own;
    const desired = type === "virtualHost" ? this.#parts.hosts.desired(name, have) : view.desired(type, name, have);
    if (typeof desired !== "object" || desired.version === have || !this.#canWait(type)) return desired;
    if (type === "route" && this.#lists?.holds(desired)) return "leave";
    return this.#policy?.holds(type, desired, typeof have === "string" ? have : undefined) ? "leave" : desired;
  }

  // ------------------------------------------------------------ requests and publications

  /** Processes a request; the caller then calls `run`. */
  receive(request: XdsRequest): "taken" | "ignored" | "too many" {
    this.#catchUp();
    if (!this.#options.snapshot.published) {
      if (this.#backlog.length >= maxBacklog) return "too many";
      this.#backlog.push(request);
      this.#debug(typeOfUrl(request.typeUrl), "nothing has been published for this proxy yet");
      return "taken";
    }
    this.#receiveBacklog();
    if (this.#collections?.receive(request)) return "taken";
    const type = typeOfUrl(request.typeUrl);
    const { protocol } = this.#options;
    // VHDS exists in the delta protocol only.
    if (type === undefined || (protocol === "sotw" && type === "virtualHost")) return "ignored";
    this.#started = true;
    const session = this.#parts.sessions[type];
    const first = !session.asked;
    session.asked = true;
    const stale = protocol === "sotw" && !first && request.nonce !== session.nonce;
    if (stale) {
      this.#debug(type, "ignoring an answer to an earlier response");
      return "taken";
    }
    const isReply = session.awaited !== undefined && request.nonce === session.awaited;
    if (first || !isReply || request.error !== undefined) this.#expect(type);
    if (isReply) this.#handleAck(type, session, request.error);
    if ("subscribe" in request) {
      const current = subscribeDelta(this.#parts, type, first ? this.#claimed(type, request) : request, first);
      if (current.length > 0) this.#accept(type, current);
    } else {
      subscribeSotw(this.#parts, type, request, first);
    }
    // Resend the resources that are adapted to this client: from an earlier stream, it may have their unadapted
    // version.
    if (first) this.#resendOwnForms(type);
    this.#parts.rollouts.asked(type);
    return "taken";
  }

  /** Processes the requests that came before the first publication. No later request may overtake them. */
  #receiveBacklog(): void {
    for (const request of this.#backlog.splice(0)) this.receive(request);
  }

  #resendOwnForms(type: ResourceType): void {
    const ofType = this.#adaptations().filter((each) => each.type === type);
    this.resendVariants([], ofType);
    if (type === "listener") this.#resendPreferred();
  }

  #resendPreferred(): void {
    if (this.#preferred === undefined) return;
    const { view } = this.#parts;
    for (const name of view.names("listener")) {
      const shown = view.shown("listener", name);
      if (typeof shown === "object" && shown.preferred) this.#sendAgain("listener", name);
    }
  }

  #adaptations(): readonly Adaptation[] {
    return this.#options.adaptations?.() ?? [];
  }

  /** Notes what the client has when it connects. Returns its request with the versions of the published resources. */
  #claimed(type: ResourceType, request: DeltaRequest): DeltaRequest {
    const { snapshot, onUnknownTable } = this.#options;
    for (const name of type === "route" ? request.initialVersions.keys() : [])
      if (snapshot.get("route", name) === undefined) onUnknownTable?.(name);
    return this.#lists ? { ...request, initialVersions: this.#lists.claimed(type, request.initialVersions) } : request;
  }

  /** Envoy's error, while the client cannot load the preferred form of its listeners. */
  get fallbackError(): string | undefined {
    return this.#preferred?.error;
  }

  usesTable(name: string): boolean {
    return this.#parts.sessions.route.names.has(name);
  }

  #catchUp(): void {
    for (const changes of this.#options.publications.take()) if (this.#started) this.#process(changes);
  }

  #process(changes: readonly AppliedChange[]): void {
    for (const { type } of changes) this.#expect(type);
    for (const change of changes) this.#collections?.changed(change);
    for (const change of changes) if (change.type === "cluster") this.#applyNow(change);
    for (const change of changes) {
      if (typeTraits[change.type].step !== "make") this.#hideUntilRollout(change);
      else if (change.type !== "cluster") this.#applyNow(change);
    }
    // A client may still have a resource that we have removed. If that resource is published again with the same
    // version, we would not send it, and the client would lack its variant. So force it to be sent.
    for (const { type, name } of this.#adaptations())
      if (
        name !== undefined &&
        changes.some((each) => each.type === type && each.name === name && each.before === undefined)
      )
        this.#sendAgain(type, name);
  }

  /**
   * Call it, and then `run`, when a resource was NACKed or is to be retried, which changes what clients should have.
   */
  reconsider(type: ResourceType, name: string): void {
    this.#catchUp();
    if (!this.#started) return;
    const { view, sessions } = this.#parts;
    const shown = view.shown(type, name);
    sessions[type].touch(name, typeof shown === "string" ? undefined : shown);
  }

  /** Resends the resources whose variants differ between two lists of adaptations. The caller then calls `run`. */
  resendVariants(before: readonly Adaptation[], now: readonly Adaptation[]): void {
    this.#catchUp();
    const { snapshot, view, sessions } = this.#parts;
    for (const { type, name: only } of [...before, ...now])
      for (const name of only === undefined ? view.names(type) : [only]) {
        if (!sessions[type].wants(name) || sessions[type].awaits(name)) continue;
        const shown = view.shown(type, name);
        const shared = shown === "later" ? snapshot.get(type, name) : shown;
        if (typeof shared === "object" && adapted(before, type, shared).version !== adapted(now, type, shared).version)
          sessions[type].know(name, awaiting);
      }
  }

  /** Sends one resource again, which may also be one of `ownSecrets`. */
  resend(type: ResourceType, name: string): void {
    this.#catchUp();
    this.#sendAgain(type, name);
  }

  #sendAgain(type: ResourceType, name: string): void {
    const { view, sessions } = this.#parts;
    const shown = view.shown(type, name);
    const isOwn = type === "secret" && this.#options.ownSecrets?.get(name) !== undefined;
    if (sessions[type].wants(name) && (isOwn || typeof shown === "object" || shown === "later"))
      sessions[type].know(name, awaiting);
  }

  /** Sends what is due. */
  run(): void {
    if (this.#closed) return;
    this.#catchUp();
    if (this.#options.snapshot.published) this.#receiveBacklog();
    if (!this.#started) return;
    this.#parts.rollouts.run();
    this.#collections?.sendDue();
    this.#explain();
  }

  /** Whether the client has acknowledged every response, and none is pending. */
  get isCurrent(): boolean {
    const { sessions, rollouts } = this.#parts;
    return (
      this.#started && rollouts.step === undefined && resourceTypes.every((type) => sessions[type].lastDue() === 0)
    );
  }

  /** The age of the oldest response that the client has not acknowledged; 0 if there is none. */
  get waitingMs(): number {
    const awaited = resourceTypes.filter((type) => this.#parts.sessions[type].awaited !== undefined);
    return Math.max(0, ...awaited.map((type) => this.#now() - (this.#sentAtMs.get(type) ?? 0)));
  }

  #now(): number {
    return this.#options.clock.now?.() ?? 0;
  }

  /**
   * Returns a function that tells whether the client has acknowledged the responses for everything that is published
   * now. Later changes of routes do not delay it.
   */
  barrier(): () => boolean {
    this.#catchUp();
    const { sessions, rollouts } = this.#parts;
    const isRolledOut = rollouts.barrier();
    return () => this.#closed || (isRolledOut() && sessions.extension.lastDue() === 0 && !this.#isHolding());
  }

  /** Whether the client still runs old resources, because new ones wait for others. */
  #isHolding(): boolean {
    return this.#policy?.isHolding() === true || this.#lists?.isHolding() === true;
  }

  close(): void {
    this.#closed = true;
    this.#backlog = [];
    this.#parts.rollouts.close();
    this.#policy?.close();
    this.#preferred?.close();
    this.#options.ownSecrets?.close();
    this.#options.publications.close();
    for (const type of resourceTypes) this.#parts.sessions[type].close();
  }

  // ------------------------------------------------------------ changes

  #hideUntilRollout({ type, name, before, good }: AppliedChange): void {
    const { view, rollouts } = this.#parts;
    if (!view.isHidden(type, name)) view.hide(type, name, view.given(type, before, good));
    rollouts.changed(type, name);
  }

  #applyNow({ type, name, before, good, after }: AppliedChange): void {
    const { view, sessions, rollouts, warming } = this.#parts;
    const session = sessions[type];
    const hidden = view.isHidden(type, name);
    const seen = hidden ? view.given(type, view.hidden(type, name)) : view.given(type, before, good);
    if (after !== undefined) {
      view.unhide(type, name);
      if (type === "cluster") rollouts.keep(name);
    } else if (type === "cluster" && (session.mayHave(name) || rollouts.step !== undefined)) {
      // Keep the removed cluster for now. Even if it was not sent yet, the current rollout may bring routes that need
      // it.
      view.hide(type, name, seen);
      rollouts.retire(name);
      return;
    } else if (type === "endpoint" && view.isHidden("cluster", name)) {
      // Keep the removed endpoints while their cluster is kept, since the client may still subscribe to them.
      view.hide(type, name, seen);
      return;
    } else if (type !== "secret") {
      warming.done(name);
    }
    session.touch(name, seen);
  }

  #reveal(type: ResourceType, name: string, content: XdsResource | undefined): void {
    const { snapshot, view, sessions, hosts } = this.#parts;
    // An earlier rollout has already revealed the same content.
    if (!view.isHidden(type, name)) return;
    const seen = view.given(type, view.hidden(type, name));
    if (snapshot.get(type, name)?.version === content?.version) view.unhide(type, name);
    else view.hide(type, name, content);
    sessions[type].touch(name, type === "virtualHost" ? hosts.given(name, seen) : seen);
    if (type === "virtualHost") this.#lists?.revealed(name);
  }

  #removeClusters(clusters: ReadonlySet<string>): void {
    const { view, sessions, warming, rollouts } = this.#parts;
    if (this.#runsOldContent() || this.#isHolding()) {
      for (const name of clusters) rollouts.retire(name);
      return;
    }
    for (const name of clusters) {
      for (const type of ["cluster", "endpoint"] as const) {
        if (!view.isHidden(type, name)) continue;
        const seen = view.given(type, view.hidden(type, name));
        view.unhide(type, name);
        sessions[type].touch(name, seen);
      }
      warming.done(name);
    }
  }

  /** Whether the client rejected a new version and still runs the old one, which may need the removed clusters. */
  #runsOldContent(): boolean {
    const { snapshot, rejections } = this.#options;
    for (const { type, name, version } of rejections.all())
      if (
        typeTraits[type].step !== "make" &&
        snapshot.get(type, name)?.version === version &&
        snapshot.goodOf(type, name) !== undefined &&
        this.#parts.sessions[type].wants(name)
      )
        return true;
    return false;
  }

  // ------------------------------------------------------------ responses and ACKs

  #sendDue(): void {
    const { sessions, rollouts, warming } = this.#parts;
    for (const type of resourceTypes) {
      if (!rollouts.maySend(type)) continue;
      if (type === "virtualHost") this.#lists?.review();
      const sent = sessions[type].send((shared) => {
        const content = this.#lists?.apply(shared) ?? shared;
        return this.#options.deliver(this.#preferred?.apply(content) ?? content);
      });
      if (sent === undefined) continue;
      this.#sentAtMs.set(type, this.#now());
      if (type === "cluster") warming.sent(sent);
    }
  }

  #handleAck(type: ResourceType, session: TypeSession, error: string | undefined): void {
    this.#collections?.resume();
    if (error !== undefined) return this.#handleNack(type, session, error);
    const { hosts, warming } = this.#parts;
    const { resources, removed } = session.accepted();
    this.#lists?.accepted(type);
    if (type === "listener") this.#preferred?.accepted();
    if (type === "endpoint") for (const name of [...resources.map((one) => one.name), ...removed]) warming.done(name);
    this.#accept(type, resources);
    if (type === "route")
      hosts.delivered(
        resources.map(({ name }) => name).filter((name) => session.names.has(name) && !session.awaits(name)),
      );
  }

  #handleNack(type: ResourceType, session: TypeSession, error: string): void {
    if (type === "listener" && this.#preferred?.fallsBack(error)) {
      const names = [...session.underWay()];
      session.postponed();
      // Envoy keeps the listeners that it had, so it must also be notified if one has been removed meanwhile.
      for (const name of names) if (session.wants(name)) session.know(name, uncertain);
      return;
    }
    const mayRetry = this.#canWait(type) && session.resourcesInFlight().length > 0;
    const isTemporary = mayRetry && this.#policy?.postpones(type, session.resourcesInFlight(), error) === true;
    if (this.#lists?.fallsBack(type, isTemporary) === true || isTemporary) return session.postponed();
    this.#options.onNack(type, error, session.resourcesInFlight());
    // Stop waiting for the rejected clusters to warm, since some of them may never be sent again.
    if (type === "cluster") for (const name of session.underWay()) this.#parts.warming.done(name);
    session.rejected(error);
  }

  #accept(type: ResourceType, resources: readonly XdsResource[]): void {
    for (const resource of resources) this.#policy?.answered(type, resource, true);
    const fresh = resources.filter((resource) => this.#parts.snapshot.accepted(type, resource));
    this.#options.onAccepted(type, resources, fresh);
  }

  #rejected(type: ResourceType, resource: XdsResource, message: string): void {
    this.#policy?.answered(type, resource, false);
    if (type === "listener") this.#parts.view.endSecondChance(resource.name);
    // A cluster stops waiting for endpoints that were rejected.
    if (type === "endpoint") this.#parts.warming.done(resource.name);
    this.#options.onRejected(type, resource, message);
  }

  #expect(type: ResourceType): void {
    if (!this.#expected.has(type)) this.#expected.set(type, this.#parts.sessions[type].sent);
  }

  /** Logs why nothing was sent where a response may be expected. */
  #explain(): void {
    for (const [type, sentBefore] of this.#expected) {
      const session = this.#parts.sessions[type];
      if (session.sent !== sentBefore) continue;
      const { step } = this.#parts.rollouts;
      if (!session.asked) this.#debug(type, "sending nothing: Envoy has not subscribed to this type");
      else if (session.awaited !== undefined) this.#debug(type, "waiting: Envoy has not answered the last response");
      else if (step !== undefined && step !== typeTraits[type].step)
        this.#debug(type, `waiting for another step: "${step}"`);
      else this.#debug(type, "sending nothing: Envoy is up to date, or has rejected the rest");
    }
    this.#expected.clear();
  }

  #debug(type: ResourceType | undefined, message: string): void {
    this.#options.logger.debug({ type }, message);
  }
}

/** Whether no new connection can be using this version of a route table. */
const isUnused = (table: XdsResource | undefined): boolean => table === undefined || table.isDraining === true;
