// The state machine of one Envoy's ADS stream: xDS requests, published changes and timers go in, responses come out. It
// coordinates these parts:
// - `TypeSession`: the subscriptions and the response in flight of one resource type.
// - `ClientView`: which version of each resource this Envoy (the client) should have now.
// - `Rollouts`: the make-before-break order. A published change stays hidden in the view until its step reveals it.
// - `StreamPolicy`, `SharedFilterLists`, `PreferredListeners` and `CollectionSession`: parts that delay
//   resources or send variants of them.
import type { Adaptation } from "../../core/envoy-facts/index.ts";
import type { Clock, Logger } from "../../core/lib/index.ts";
import { adapt } from "./adaptations.ts";
import { type CollectionOptions, CollectionSession } from "./collection-session.ts";
import { applySubscriptions } from "./subscriptions.ts";
import { awaiting, type ClientVersion, uncertainVersion } from "./client-version.ts";
import { VhdsTracker } from "./host-discovery.ts";
import type { PerClientSecrets } from "./own-secrets.ts";
import type { PolicyStream, StreamPolicy } from "./policy.ts";
import { PreferredListeners } from "./preferred-listeners.ts";
import type { PublicationReader } from "./publications.ts";
import type { RejectedResources } from "./rejections.ts";
import type { DeltaRequest } from "./request.ts";
import type { AppliedChange, XdsResource } from "./resource.ts";
import { byResourceType, type ResourceType, resourceTypeOfUrl, resourceTypes, typeTraits } from "./resource-types.ts";
import { Rollouts } from "./rollout.ts";
import type { BisectionCoordinator } from "./searches.ts";
import { SharedFilterLists } from "./shared-lists.ts";
import type { Snapshot } from "./snapshot.ts";
import type { StreamParts } from "./stream-parts.ts";
import { type ResponseContent, TypeSession } from "./type-session.ts";
import { ClientView, type DesiredAction } from "./view.ts";
import { WarmingClusters } from "./warming.ts";

export type AdsStreamOptions = {
  readonly snapshot: Snapshot;
  readonly rejections: RejectedResources;
  readonly searches: BisectionCoordinator;
  /** Changes published from now on, already applied to the snapshot. */
  readonly publications: PublicationReader;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly stepTimeoutMs: number;
  readonly graceMs: number;
  /**
   * The adaptations (functions that rewrite a shared resource for one Envoy) that `deliver` applies for this client at
   * the moment. Default: none.
   */
  readonly adaptations?: () => readonly Adaptation[];
  readonly ownSecrets?: PerClientSecrets | undefined;
  readonly openPolicy?: ((stream: PolicyStream) => StreamPolicy) | undefined;
  /**
   * The xdstp collections of scoped routes (SRDS) that the client can subscribe to. Without them, it gets no preferred
   * listeners, the variants that use split route tables.
   */
  readonly collections?: CollectionOptions | undefined;
  /** Sends a response and returns its nonce. */
  readonly deliver: (content: ResponseContent) => string;
  /**
   * The client accepted a response. `newAcks` are those of its resources that no client of the proxy had accepted
   * before.
   */
  readonly onAccepted: (type: ResourceType, resources: readonly XdsResource[], newAcks: readonly XdsResource[]) => void;
  /** The client rejected a response with these resources; which of them is bad may not be known yet. */
  readonly onNack: (type: ResourceType, message: string, resources: readonly XdsResource[]) => void;
  /** The client has connected with a route table that is not published. */
  readonly onUnknownTable?: (name: string) => void;
  /** Called when `fallbackError` has changed. */
  readonly onFallback?: () => void;
  /** Called when it is known which resource of a rejected response is the bad one. */
  readonly onRejected: (type: ResourceType, resource: XdsResource, message: string) => void;
};

/** Requests that a client may send before the first publication: far more than there are types. */
const maxEarlyRequests = 1000;

export class AdsStream {
  readonly #options: AdsStreamOptions;
  readonly #parts: StreamParts;
  #earlyRequests: DeltaRequest[] = [];
  /**
   * For the debug log that says why nothing was sent: the types for which a request or a change may cause a response,
   * each with its count of responses so far.
   */
  readonly #responseCountsBefore = new Map<ResourceType, number>();
  readonly #policy: StreamPolicy | undefined;
  readonly #preferredListeners: PreferredListeners | undefined;
  readonly #collections: CollectionSession | undefined;
  readonly #sharedLists: SharedFilterLists;
  /** When the last response of each type was sent. */
  readonly #sentAtMs = new Map<ResourceType, number>();
  /** Whether the client has got the whole configuration once, which takes the first rollout. */
  readonly isSynced: () => boolean;
  #started = false;
  #closed = false;

  constructor(options: AdsStreamOptions) {
    this.#options = options;
    const { snapshot, rejections, logger, onFallback: onChange } = options;
    const clock = this.#withCatchUpTimers(options.clock);
    const view = new ClientView(snapshot, rejections);
    const sessions = byResourceType((type) => this.#createTypeSession(type, view));
    const warming = new WarmingClusters(view, sessions.endpoint);
    const rollouts = new Rollouts(
      {
        contentOf: (type, name) => snapshot.get(type, name),
        reveal: (type, name, content) => this.#revealChange(type, name, content),
        isNew: (type, name) => view.isHidden(type, name) && isAbsentOrDraining(view.hidden(type, name)),
        removeClusters: (clusters) => this.#removeClusters(clusters),
        sendDue: () => this.#sendDue(),
        lastDue: (type) => sessions[type].lastDue(),
        isAcknowledged: (type, response) => sessions[type].isAcknowledged(response),
        warming: warming.names,
        graceOf: (cluster) => view.hidden("cluster", cluster)?.graceMs,
      },
      { clock, logger, stepTimeoutMs: options.stepTimeoutMs, graceMs: options.graceMs },
    );
    const hosts = new VhdsTracker(snapshot, view, sessions.route, sessions.virtualHost);
    this.#parts = { snapshot, view, sessions, hosts, warming, rollouts };
    this.#sharedLists = new SharedFilterLists(this.#parts, logger);
    this.isSynced = rollouts.barrier();
    this.#preferredListeners =
      options.collections &&
      new PreferredListeners({
        clock,
        logger,
        onChange,
        maxHoldMs: options.stepTimeoutMs,
        hasAcceptedRoutes: () =>
          rollouts.barrier()() && !this.#rejectedNow().some(({ type }) => type === "route" || type === "virtualHost"),
        run: () => this.run(),
        resend: () => {
          this.#resendPreferredListeners();
          this.run();
        },
      });
    this.#collections = options.collections && new CollectionSession(options.collections, snapshot, logger);
    this.#policy = options.openPolicy?.({
      after: (delayMs, action) =>
        clock.after(delayMs, () => {
          action();
          this.run();
        }),
      isRollingOut: () => (rollouts.step ?? "make") !== "make",
      isSettled: () => rollouts.barrier()() && !this.#keepsOldVersionAfterNack(),
      published: (type) => [...snapshot.names(type)].flatMap((name) => snapshot.get(type, name) ?? []),
      hasAsked: (type) => sessions[type].asked,
      lacks: (type, name) => this.#resourceIfUnacked(type, name).length > 0,
      lacking: (type) =>
        [sessions[type].behind(), sessions[type].underWay()]
          .values()
          .flatMap((names) => names)
          .flatMap((name) => this.#resourceIfUnacked(type, name)),
      awaits: (type, name) => sessions[type].awaits(name),
    });
  }

  #resourceIfUnacked(type: ResourceType, name: string): readonly XdsResource[] {
    const { snapshot, rejections } = this.#options;
    const resource = snapshot.get(type, name);
    const isDue = resource && this.#parts.sessions[type].lacks(resource) && !rejections.has(type, resource);
    return isDue ? [resource] : [];
  }

  /** Wraps a clock so that its timers first process the changes that were published meanwhile. */
  #withCatchUpTimers(clock: Clock): Clock {
    return {
      ...clock,
      after: (delayMs, action) =>
        clock.after(delayMs, () => {
          this.#processPublications();
          action();
        }),
    };
  }

  #createTypeSession(type: ResourceType, view: ClientView): TypeSession {
    const { snapshot, rejections, searches } = this.#options;
    return new TypeSession({
      type,
      desired: (name, current) => this.#desiredAction(type, view, name, current),
      isProven: (resource) => snapshot.isProven(type, resource),
      isRejected: (resource) => rejections.has(type, resource),
      onRejected: (resource, message) => this.#recordRejected(type, resource, message),
      searches,
    });
  }

  #desiredAction(type: ResourceType, view: ClientView, name: string, current: ClientVersion): DesiredAction {
    const { ownSecrets, rejections } = this.#options;
    const secret = type === "secret" ? ownSecrets?.get(name) : undefined;
    if (secret !== undefined) return typeof secret === "object" && rejections.has(type, secret) ? "leave" : secret;
    const next = type === "virtualHost" ? this.#parts.hosts.desired(name, current) : view.desired(type, name, current);
    if (typeof next !== "object" || next.version === current) return next;
    if (type === "route" && this.#sharedLists.holds(next)) return "leave";
    if (type === "listener" && typeof current === "string" && this.#preferredListeners?.holds(next)) return "leave";
    return this.#policy?.holds(type, next, typeof current === "string" ? current : undefined) ? "leave" : next;
  }

  // ------------------------------------------------------------ requests and publications

  /** Processes a request; the caller then calls `run`. */
  receive(request: DeltaRequest): "taken" | "ignored" | "too many" {
    this.#processPublications();
    if (!this.#options.snapshot.published) {
      if (this.#earlyRequests.length >= maxEarlyRequests) return "too many";
      this.#earlyRequests.push(request);
      this.#debug(resourceTypeOfUrl(request.typeUrl), "nothing has been published for this proxy yet");
      return "taken";
    }
    this.#processEarlyRequests();
    if (this.#collections?.receive(request)) return "taken";
    const type = resourceTypeOfUrl(request.typeUrl);
    if (type === undefined) return "ignored";
    this.#started = true;
    const session = this.#parts.sessions[type];
    const isFirst = !session.asked;
    session.asked = true;
    const isAckOrNack = session.awaited !== undefined && request.nonce === session.awaited;
    if (isFirst || !isAckOrNack || request.error !== undefined) this.#noteResponseExpected(type);
    if (isAckOrNack) this.#handleAckOrNack(type, session, request.error);
    const subscription = isFirst ? this.#withInitialVersions(type, request) : request;
    const upToDate = applySubscriptions(this.#parts, type, subscription, isFirst);
    if (upToDate.length > 0) this.#recordAccepted(type, upToDate);
    // Resend the resources that are adapted to this client: from an earlier stream, it may have their unadapted
    // version.
    if (isFirst) this.#resendClientVariants(type);
    this.#parts.rollouts.asked(type);
    return "taken";
  }

  /** Processes the requests that came before the first publication. No later request may overtake them. */
  #processEarlyRequests(): void {
    for (const request of this.#earlyRequests.splice(0)) this.receive(request);
  }

  #resendClientVariants(type: ResourceType): void {
    const adaptationsOfType = this.#adaptations().filter((each) => each.type === type);
    this.resendVariants([], adaptationsOfType);
    if (type === "listener") this.#resendPreferredListeners();
  }

  #resendPreferredListeners(): void {
    if (this.#preferredListeners === undefined) return;
    const { view } = this.#parts;
    for (const name of view.names("listener")) {
      const visible = view.shown("listener", name);
      if (typeof visible === "object" && visible.preferred) this.#markForResend("listener", name);
    }
  }

  #adaptations(): readonly Adaptation[] {
    return this.#options.adaptations?.() ?? [];
  }

  /**
   * Reports the unpublished route tables in a reconnecting client's `initial_resource_versions`. Returns the request
   * with the versions of compact variants replaced by those of the published resources.
   */
  #withInitialVersions(type: ResourceType, request: DeltaRequest): DeltaRequest {
    const { snapshot, onUnknownTable } = this.#options;
    for (const name of type === "route" ? request.initialVersions.keys() : [])
      if (snapshot.get("route", name) === undefined) onUnknownTable?.(name);
    return { ...request, initialVersions: this.#sharedLists.claimed(type, request.initialVersions) };
  }

  /** Envoy's error, while the client cannot load the listeners that use split route tables. */
  get fallbackError(): string | undefined {
    return this.#preferredListeners?.error;
  }

  usesTable(name: string): boolean {
    return this.#parts.sessions.route.names.has(name);
  }

  #processPublications(): void {
    for (const changes of this.#options.publications.take()) if (this.#started) this.#processChanges(changes);
  }

  #processChanges(changes: readonly AppliedChange[]): void {
    for (const { type } of changes) this.#noteResponseExpected(type);
    for (const change of changes) if (change.type === "cluster") this.#applyWithoutRollout(change);
    for (const change of changes) {
      if (typeTraits[change.type].step !== "make") this.#hideUntilRollout(change);
      else if (change.type !== "cluster") this.#applyWithoutRollout(change);
    }
    // A client may still have a resource that we have removed. If that resource is published again with the same
    // version, the versions match and we would send nothing, so the client would lack its adapted variant. So force it
    // to be sent.
    const added = changes.filter(({ before }) => before === undefined);
    for (const { type, name } of this.#adaptations())
      if (name !== undefined && added.some((each) => each.type === type && each.name === name))
        this.#markForResend(type, name);
  }

  /**
   * Call it, and then `run`, when a resource was NACKed or is to be retried, which changes what clients should have.
   */
  reconsider(type: ResourceType, name: string): void {
    this.#processPublications();
    if (!this.#started) return;
    const visible = this.#parts.view.shown(type, name);
    this.#parts.sessions[type].touch(name, typeof visible === "string" ? undefined : visible);
  }

  /** Resends the resources whose variants differ between two lists of adaptations. The caller then calls `run`. */
  resendVariants(before: readonly Adaptation[], now: readonly Adaptation[]): void {
    this.#processPublications();
    const { snapshot, view, sessions } = this.#parts;
    for (const { type, name: adaptedName } of [...before, ...now])
      for (const name of adaptedName === undefined ? view.names(type) : [adaptedName]) {
        if (!sessions[type].wants(name) || sessions[type].awaits(name)) continue;
        const visible = view.shown(type, name);
        const shared = visible === "later" ? snapshot.get(type, name) : visible;
        if (typeof shared === "object" && adapt(before, type, shared).version !== adapt(now, type, shared).version)
          sessions[type].know(name, awaiting);
      }
  }

  /** Sends one resource again. It may be one of `ownSecrets`, which exist for this client alone. */
  resend(type: ResourceType, name: string): void {
    this.#processPublications();
    this.#markForResend(type, name);
  }

  #markForResend(type: ResourceType, name: string): void {
    const { view, sessions } = this.#parts;
    const visible = view.shown(type, name);
    const isClientSecret = type === "secret" && this.#options.ownSecrets?.get(name) !== undefined;
    if (sessions[type].wants(name) && (isClientSecret || typeof visible === "object" || visible === "later"))
      sessions[type].know(name, awaiting);
  }

  /** Sends what is due. */
  run(): void {
    if (this.#closed) return;
    this.#processPublications();
    if (this.#options.snapshot.published) this.#processEarlyRequests();
    if (!this.#started) return;
    this.#parts.rollouts.run();
    this.#collections?.sendDue();
    this.#logWhyNothingWasSent();
  }

  /** Whether the client has acknowledged every response, and no change waits to be sent to it. */
  get isCurrent(): boolean {
    const { sessions, rollouts } = this.#parts;
    const isRolledOut = rollouts.barrier();
    const hasWaitingChanges = this.#options.publications.hasUnread() || !isRolledOut() || this.#isDelayingUpdates();
    return this.#started && !hasWaitingChanges && resourceTypes.every((type) => sessions[type].lastDue() === 0);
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
    this.#processPublications();
    const { sessions, rollouts } = this.#parts;
    const isRolledOut = rollouts.barrier();
    // An update that was held back is sent after its rollout.
    const isAnswered = () => sessions.extension.lastDue() === 0 && sessions.listener.lastDue() === 0;
    return () => this.#closed || (isRolledOut() && isAnswered() && !this.#isDelayingUpdates());
  }

  /** Whether the client still runs old resources, because one of these parts delays their updates. */
  #isDelayingUpdates(): boolean {
    return [this.#policy, this.#sharedLists, this.#preferredListeners].some((part) => part?.isHolding());
  }

  close(): void {
    this.#closed = true;
    this.#earlyRequests = [];
    this.#parts.rollouts.close();
    this.#policy?.close();
    this.#preferredListeners?.close();
    this.#options.ownSecrets?.close();
    this.#options.publications.close();
    for (const type of resourceTypes) this.#parts.sessions[type].close();
  }

  // ------------------------------------------------------------ changes

  #hideUntilRollout({ type, name, before, good: lastAcked }: AppliedChange): void {
    const { view, rollouts } = this.#parts;
    if (!view.isHidden(type, name)) view.hide(type, name, view.given(type, before, lastAcked));
    rollouts.changed(type, name);
  }

  #applyWithoutRollout({ type, name, before, good: lastAcked, after }: AppliedChange): void {
    const { view, sessions, rollouts, warming } = this.#parts;
    const session = sessions[type];
    const wasHidden = view.isHidden(type, name);
    const seen = wasHidden ? view.given(type, view.hidden(type, name)) : view.given(type, before, lastAcked);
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

  #revealChange(type: ResourceType, name: string, content: XdsResource | undefined): void {
    const { snapshot, view, sessions, hosts } = this.#parts;
    // An earlier rollout has already revealed the same content.
    if (!view.isHidden(type, name)) return;
    const seen = view.given(type, view.hidden(type, name));
    if (snapshot.get(type, name)?.version === content?.version) view.unhide(type, name);
    else view.hide(type, name, content);
    sessions[type].touch(name, type === "virtualHost" ? hosts.given(name, seen) : seen);
    if (type === "virtualHost") this.#sharedLists.revealed(name);
  }

  #removeClusters(clusters: ReadonlySet<string>): void {
    const { view, sessions, warming, rollouts } = this.#parts;
    if (this.#keepsOldVersionAfterNack() || this.#isDelayingUpdates()) {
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
  #keepsOldVersionAfterNack(): boolean {
    const { snapshot } = this.#options;
    return this.#rejectedNow().some(
      ({ type, name }) => typeTraits[type].step !== "make" && snapshot.goodOf(type, name),
    );
  }

  /** The published resources that the client wants, and that have been rejected. */
  #rejectedNow() {
    const { snapshot, rejections } = this.#options;
    return Iterator.from(rejections.all()).filter(
      ({ type, name, version }) =>
        snapshot.get(type, name)?.version === version && this.#parts.sessions[type].wants(name),
    );
  }

  // ------------------------------------------------------------ responses and ACKs

  #sendDue(): void {
    const { sessions, rollouts, warming } = this.#parts;
    for (const type of resourceTypes) {
      if (!rollouts.maySend(type)) continue;
      if (type === "virtualHost") this.#sharedLists.review();
      const sent = sessions[type].send((shared) => {
        const content = this.#sharedLists.apply(shared);
        return this.#options.deliver(this.#preferredListeners?.apply(content) ?? content);
      });
      if (sent === undefined) continue;
      this.#sentAtMs.set(type, this.#now());
      if (type === "cluster") warming.sent(sent);
    }
  }

  #handleAckOrNack(type: ResourceType, session: TypeSession, error: string | undefined): void {
    if (error !== undefined) return this.#handleNack(type, session, error);
    const { hosts, warming } = this.#parts;
    const { resources, removed } = session.accepted();
    this.#sharedLists.accepted(type);
    if (type === "listener") this.#preferredListeners?.accepted();
    if (type === "endpoint") for (const name of [...resources.map((one) => one.name), ...removed]) warming.done(name);
    this.#recordAccepted(type, resources);
    if (type === "route")
      hosts.delivered(
        resources.map(({ name }) => name).filter((name) => session.names.has(name) && !session.awaits(name)),
      );
  }

  #handleNack(type: ResourceType, session: TypeSession, error: string): void {
    if (type === "listener" && this.#preferredListeners?.fallsBack(error)) {
      const names = [...session.underWay()];
      session.postponed();
      // Envoy keeps the listeners that it had, so it must also be notified if one has been removed meanwhile.
      for (const name of names) if (session.wants(name)) session.know(name, uncertainVersion);
      return;
    }
    const canPostpone = session.resourcesInFlight().length > 0;
    const isTemporary = canPostpone && this.#policy?.postpones(type, session.resourcesInFlight(), error) === true;
    if (this.#sharedLists.fallsBack(type, isTemporary) || isTemporary) return session.postponed();
    this.#options.onNack(type, error, session.resourcesInFlight());
    // Stop waiting for the rejected clusters to warm, since some of them may never be sent again.
    if (type === "cluster") for (const name of session.underWay()) this.#parts.warming.done(name);
    session.rejected(error);
  }

  #recordAccepted(type: ResourceType, resources: readonly XdsResource[]): void {
    if (type === "listener") this.#preferredListeners?.has(resources);
    for (const resource of resources) this.#policy?.answered(type, resource, true);
    const newAcks = resources.filter((resource) => this.#parts.snapshot.accepted(type, resource));
    this.#options.onAccepted(type, resources, newAcks);
  }

  #recordRejected(type: ResourceType, resource: XdsResource, message: string): void {
    this.#policy?.answered(type, resource, false);
    if (type === "listener") this.#parts.view.endSecondChance(resource.name);
    // A cluster stops waiting for endpoints that were rejected.
    if (type === "endpoint") this.#parts.warming.done(resource.name);
    this.#options.onRejected(type, resource, message);
  }

  #noteResponseExpected(type: ResourceType): void {
    if (!this.#responseCountsBefore.has(type)) this.#responseCountsBefore.set(type, this.#parts.sessions[type].sent);
  }

  /** Logs why nothing was sent where a response may be expected. */
  #logWhyNothingWasSent(): void {
    for (const [type, sentBefore] of this.#responseCountsBefore) {
      const session = this.#parts.sessions[type];
      if (session.sent !== sentBefore) continue;
      const { step } = this.#parts.rollouts;
      if (!session.asked) this.#debug(type, "sending nothing: Envoy has not subscribed to this type");
      else if (session.awaited !== undefined) this.#debug(type, "waiting: Envoy has not answered the last response");
      else if (step !== undefined && step !== typeTraits[type].step)
        this.#debug(type, `waiting for another step: "${step}"`);
      else this.#debug(type, "sending nothing: Envoy is up to date, or has rejected the rest");
    }
    this.#responseCountsBefore.clear();
  }

  #debug(type: ResourceType | undefined, message: string): void {
    this.#options.logger.debug({ type }, message);
  }
}

/** Whether no new connection can be using this version of a route table. */
const isAbsentOrDraining = (table: XdsResource | undefined): boolean =>
  table === undefined || table.isDraining === true;
