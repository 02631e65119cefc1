import { preferredListenersKey } from "../../core/ir/index.ts";
import { createGraph, systemClock } from "../../core/lib/index.ts";
import { createBugContainment, createGuardMemory, meshSettingsOf, quarantineKeyIn } from "../../gatewayapi/index.ts";
import { createResourceCloser } from "../../xds/index.ts";
import { createAckHandler } from "./acks.ts";
import { createBugLog } from "./bug-log.ts";
import { createDrainingTables } from "./draining-tables.ts";
import { createEnrolmentSteps } from "./enrolment-steps.ts";
import { createFeed, databaseFeedSource, providerFeedSource } from "./feeds.ts";
import { createInbox } from "./inbox.ts";
import { createLoop, type Lane } from "./loop.ts";
import { createEndpointFastPath } from "./overtaking.ts";
import { type ChangePublisher, createChangePublisher } from "./publications.ts";
import type { Reconciler, ReconcilerOptions } from "./reconciler-types.ts";
import { createRemovedTables } from "./removed-tables.ts";
import type { Round } from "./round.ts";
import { createTransitions, followRunningExtensions } from "./transitions.ts";
import { createSetters } from "./setters.ts";
import { createModuleFeed } from "./slow-modules.ts";
import { createSources } from "./sources.ts";
import { createCrashFeed } from "./crashed-plugins.ts";
import { createLuaViolationFeed } from "./stopped-scripts.ts";
import { createTables } from "./tables.ts";
import { createTranslationTime } from "./time.ts";
import { retainRemovedRateLimits } from "./leaving-limits.ts";
import { followUnservedRules } from "./unserved-rules.ts";

/** How long a round may block the event loop before streams and watches get a turn. */
const sliceMs = 8;

/**
 * The reconcile loop. Each pass (round) applies changed Kubernetes objects, recomputes the graph of cached tables until
 * it has settled, and publishes the xDS resources that have changed.
 */
export function createReconciler(options: ReconcilerOptions): Reconciler {
  const { logger, publisher, clock = systemClock } = options;
  // `containment` deals with steps that throw.
  const graph = (options.createGraph ?? createGraph)({ onError: () => undefined });
  const sources = createSources(graph, clock);
  const time = createTranslationTime(graph, clock, () => loop.wake());
  const tables = createTables(graph, sources, time.table, options);
  const { store, rejections } = sources;
  const { translation, ir, xds } = tables;
  const syncLastKnownGood = sources.memory.follow(store, translation);
  const guardMemory = createGuardMemory(graph, { ...sources, settings: options.settings }, translation);
  const syncRunningExtensions = followRunningExtensions(ir.listeners, sources.runningExtensions);
  const advanceTime = time.follow(translation.deadlines);
  const syncUnservedRules = followUnservedRules(graph, xds.problems, sources.unservedRules);
  const transitions = createTransitions(graph, tables, {
    barrier: publisher?.barrier,
    isPublished: (proxy) => publications.isPublished(proxy),
    unapplied: sources.unappliedExtensions,
    isRejected: (key, proxy) =>
      [`TrafficExtension ${key}`, quarantineKeyIn(`TrafficExtension ${key}`, proxy)].some((each) =>
        rejections.all.objects.get(each),
      ),
    clock,
    enqueue,
  });
  const leavingLimits = retainRemovedRateLimits(tables, {
    barrier: publisher?.barrier,
    isHeld: transitions.isHeld,
    clock,
    enqueue,
  });
  const enrolmentSteps = createEnrolmentSteps(sources, translation, { barrier: publisher?.barrier, clock, enqueue });
  const moduleInputs = { states: sources.modules, slow: sources.slowModules };
  const moduleFeed =
    options.modules && createModuleFeed(options.modules, translation.extensionPlans, moduleInputs, clock, enqueue);
  const providerFeed =
    options.providers && createFeed(providerFeedSource(options.providers, translation), sources.providers, enqueue);
  const { databases } = options.modules ?? {};
  const databaseFeed =
    databases && createFeed(databaseFeedSource(databases, translation.databaseOrders), sources.databases, enqueue);
  const statisticsFeeds = options.readStatistics
    ? [
        createLuaViolationFeed(ir, sources.stoppedScripts, options.readStatistics, { clock, enqueue }),
        createCrashFeed(ir, sources.crashedPlugins, options.readStatistics, { clock, enqueue }),
      ]
    : [];
  const removedTables = createRemovedTables(graph, ir, xds, {
    subscriptions: publisher?.tableSubscriptions,
    clock,
    enqueue,
  });
  const draining = createDrainingTables(graph, {
    ir,
    xds,
    placements: sources.placements,
    removed: removedTables.table,
  });
  const acks = createAckHandler(graph, sources, tables, {
    publisher,
    draining,
    isPublished: (proxy) => publications.isPublished(proxy),
    clock,
    logger,
  });
  const containment = createBugContainment(
    graph,
    { store, settings: options.settings },
    translation,
    createResourceCloser(ir, xds, draining),
  );
  const logBugs = createBugLog(logger);
  const publications: ChangePublisher = createChangePublisher(graph, sources, tables, {
    publisher,
    draining,
    closed: containment.closed,
    isHeld: transitions.isHeld,
  });
  const inbox = createInbox(store);
  const overtaking = createEndpointFastPath(inbox, tables, publisher, publications.isPublished);
  const loop = createLoop(options.maxDelayMs ?? 100, logger, runRound, () => isStarting);

  const changedStatuses = translation.statuses.watch();
  const changedProblems = xds.problems.watch();
  const listeners = new Set<(round: Round) => void>();
  let isSynced = false;
  let isStarting = options.startsFast === true;
  let sequence = 0;

  function enqueue(action: () => void): void {
    inbox.add(action);
    loop.wake();
  }

  async function settle(): Promise<void> {
    await graph.settleInSlices(sliceMs, { defers: isStarting, onPause: overtaking.onPause });
    // No endpoints may overtake these updates, which are trials.
    for (const _ of containment.contain()) await graph.settleInSlices(sliceMs, { defers: isStarting });
  }

  /** Updates the sources that follow from results of translation. */
  async function syncFeedbackSources(): Promise<void> {
    // What a failed step has left missing or outdated must not be remembered as good.
    while (containment.closed().size === 0 && syncLastKnownGood()) await settle();
    if (guardMemory.sync(options.isLeader?.())) await settle();
    if (enrolmentSteps.sync()) await settle();
    for (const feed of [providerFeed, databaseFeed]) if (feed?.sync().size) await settle();
    const fetched = [...(moduleFeed?.sync() ?? [])];
    if (fetched.length > 0) {
      acks.retryModules(fetched);
      await settle();
    }
    if (transitions.sync()) await settle();
    if (leavingLimits.sync()) await settle();
    if (removedTables.sync()) await settle();
    while (advanceTime()) await settle();
    if (syncUnservedRules()) await settle();
    for (const feed of statisticsFeeds) feed.sync();
    syncRunningExtensions();
  }

  async function runRound(lane: Lane): Promise<void> {
    const started = performance.now();
    // Note now whether all objects have been read. If that happens during this round, the round lacks the last ones,
    // and must not publish.
    const isComplete = isSynced;
    for (const action of inbox.take(sequence === 0 ? "whole" : lane)) action();
    await settle();
    if (!isComplete) return;
    await syncFeedbackSources();
    if (options.logsBugs !== false) logBugs(containment.bugs());
    const { wanted: changedGateways, proxies } = publications.publish();
    transitions.published();
    leavingLimits.published();
    enrolmentSteps.published();
    overtaking.published();
    sequence++;
    const round: Round = {
      sequence,
      durationMs: performance.now() - started,
      proxies,
      wanted: changedGateways,
      statuses: changedStatuses.take(),
      ...(isStarting && { lacksStatuses: true }),
      problems: changedProblems.take(),
    };
    for (const listener of listeners) listener(round);
    if (acks.published()) loop.wake();
  }

  const unsubscribeAcks = publisher?.onVerdict((ack) =>
    loop.between(() => {
      sources.memory.answered(ack);
      if (acks.handle(ack)) loop.wake();
      transitions.answered(ack.proxy, ack.kind === "refused");
    }),
  );
  const unsubscribeFallbacks = publisher?.onFallback?.(({ proxy, error }) => {
    const rejection = error === undefined ? undefined : { message: error, content: "" };
    enqueue(() => rejections.own.listeners.set(preferredListenersKey(proxy), rejection));
  });

  return {
    ...createSetters(sources, publications, enqueue),
    store,
    translation,
    holds: guardMemory.holds,
    quarantined: rejections.all.objects,
    // `look` runs in a microtask, and so before the next round, which starts in a later turn of the event loop.
    read: (look) => new Promise<void>((resolve) => loop.between(resolve)).then(look),
    ir,
    xds,
    statuses: translation.statuses,
    unclaimed: translation.unclaimed,
    waiting: translation.waiting,
    apply: (changes) => {
      const lane = inbox.addChanges(changes, () => {
        store.apply(changes);
        acks.forget(changes);
      });
      loop.wake(lane);
    },
    prepare: loop.start,
    synced: () => {
      isSynced = true;
      loop.wake();
      loop.start();
    },
    started: () =>
      new Promise((resolve) =>
        enqueue(() => {
          isStarting = false;
          loop.between(resolve);
        }),
      ),
    needsPods: () => meshSettingsOf(translation.mesh)?.allowsConsumerRoutes === true,
    bugs: containment.bugs,
    refusals: acks.refusals,
    settled: loop.settled,
    onRound: (listener) => {
      listeners.add(listener);
      return () => listeners.delete(listener);
    },
    computations: graph.computations,
    inspectTables: graph.inspect,
    close: async () => {
      unsubscribeAcks?.();
      unsubscribeFallbacks?.();
      for (const feed of [moduleFeed, providerFeed, databaseFeed, ...statisticsFeeds]) feed?.close();
      transitions.close();
      leavingLimits.close();
      enrolmentSteps.close();
      acks.close();
      time.close();
      await loop.stop();
      removedTables.close();
    },
  };
}
