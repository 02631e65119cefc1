// Loads and translates files or a cluster's objects, so that `gatewright explain` can ask questions about them.
// `maxLost` limits how many routes an answer lists that do not get the request.
import { createLogger, fieldOf } from "../../core/lib/index.ts";
import type { Change } from "../../core/store/index.ts";
import { guardLossIn, locateBug } from "../../gatewayapi/index.ts";
import {
  type CaseOptions,
  explain,
  type ExplainOptions,
  type Question,
  reachableHostsFilter,
} from "../../inspect/explain/index.ts";
import { formatDisplayedProblem, invalidObjects } from "../../inspect/overview/index.ts";
import { assumedModule, type ModuleStore, type WantedModule } from "../../modules/index.ts";
import type { Io } from "./io.ts";
import { type Ask, askWithSamples } from "./explain-samples.ts";
import { loadManifests, type ManifestOptions } from "./manifests.ts";
import { translateObjects } from "./translation.ts";

/** The command cannot run; the message is for the user. */
export class ExplainError extends Error {
  override readonly name = "ExplainError";
}

export type Explainer = {
  readonly ask: Ask;
  readonly ports: CaseOptions["ports"];
  /** Notes that apply to all explanations. Read them last: a question can run steps that were put off. */
  readonly notes: () => readonly string[];
  readonly close: () => Promise<void>;
};

export type ExplainSourceOptions = ManifestOptions & {
  readonly operatorNamespace: string;
  readonly namespace?: string;
  readonly context?: string;
  readonly kubeconfig?: string;
  /** Set if this is the only question that will be asked. */
  readonly question?: Question | undefined;
};

const maxListedItems = 5;

export async function createFileExplainer(
  paths: readonly string[],
  options: ExplainSourceOptions,
  io: Io,
): Promise<Explainer> {
  const manifests = await loadManifests(paths, options, io);
  if (manifests.kind === "unreadable") throw new ExplainError(manifests.message);
  const { unfilled } = manifests;
  const problems = unfilled?.restore(manifests.problems) ?? manifests.problems;
  const errors = problems.filter(({ isWarning }) => !isWarning).map(formatDisplayedProblem);
  // The default GatewayClass is always added, so with fewer than two objects the files contained none.
  if (manifests.changes.length < 2) throw new ExplainError(errors[0] ?? `no objects in ${paths.join(", ")}`);
  const explainer = await translateToExplainer(
    manifests.changes.map(withClusterIP),
    { place: manifests.locate, invalid: invalidObjects(manifests.problems), isFiles: true },
    options,
    io,
  );
  const notes = () => [
    ...explainer.notes(),
    ...errors.slice(0, maxListedItems).map((error) => `Left out as invalid: ${error}`),
    ...(errors.length > maxListedItems ? [`gatewright check lists all ${errors.length} errors.`] : []),
    ...(unfilled ? [`${unfilled.note.replace(/^n/, "N")}.`] : []),
  ];
  return { ...explainer, notes, ask: unfilled ? askWithSamples(explainer.ask, unfilled) : explainer.ask };
}

/**
 * Gives a Service from a file a cluster IP, as the API server would, because routes attach only to Services that have
 * one. The addresses come from a range that is reserved for documentation.
 */
function withClusterIP(change: Change, index: number): Change {
  if (change.kind !== "Service" || change.object === undefined) return change;
  const { spec } = change.object;
  if (spec?.clusterIP || spec?.clusterIPs || spec?.type === "ExternalName") return change;
  return { ...change, object: { ...change.object, spec: { ...spec, clusterIP: `192.0.2.${(index % 254) + 1}` } } };
}

export async function createClusterExplainer(options: ExplainSourceOptions, io: Io): Promise<Explainer> {
  const { connectForCommand } = await import("./connect-command.ts");
  const { readSnapshot, stubsForUnreadObjects, unreadCompetingKinds } = await import(
    "../../inspect/explain/kubernetes/index.ts"
  );
  const { api, namespace = "default" } = await connectForCommand(options, io);
  if (io.terminal !== undefined) io.err("Reading the cluster…\n");
  const snapshot = await readSnapshot(
    api,
    [namespace, options.namespace ?? namespace],
    [],
    options.operatorNamespace,
  ).finally(api.close);
  const { changes, forbidden, isUnread } = snapshot;
  if (forbidden.includes("Gateway") && !changes.some(({ kind }) => kind === "Gateway"))
    throw new ExplainError(
      isUnread("Gateway", options.namespace ?? namespace)
        ? `you lack the right to list gateways.gateway.networking.k8s.io in namespace ${options.namespace ?? namespace}; name the Gateway's namespace with -n, get the ClusterRole gatewright-routes-view, or ask the operator with --live`
        : `namespace ${options.namespace ?? namespace} has no Gateway, and you may not list those of all namespaces; name the Gateway's namespace with -n, or ask the operator with --live`,
    );
  const placeholders = await stubsForUnreadObjects(snapshot, options.controllerName, options.operatorNamespace);
  const explainer = await translateToExplainer([...changes, ...placeholders], { isUnread }, options, io);
  const notes = [
    `Read from ${api.address} with your rights and translated here; --live asks the operator.`,
    ...describeUnreadLosses(changes).slice(0, maxListedItems),
  ];
  const withNotes = { ...explainer, notes: () => [...explainer.notes(), ...notes] };
  if (forbidden.length === 0) return withNotes;
  const names = [...new Set(placeholders.map(({ kind, key }) => `${kind} ${key}`))];
  if (names.length > 0)
    notes.push(
      `Assumed to exist and be valid: ${names.slice(0, maxListedItems).join(", ")}${names.length > maxListedItems ? ` and ${names.length - maxListedItems} more` : ""}.`,
    );
  notes.push(
    `You may not read every ${forbidden.join(", ")}. Those that you cannot see are assumed not to change the answer.`,
  );
  const ask: Ask = async (question, maxLost) => {
    const explanation = await explainer.ask(question, maxLost);
    if (explanation.kind === "invalid" || explanation.certainty === "unknown") return explanation;
    const on = [...explanation.on, "assumption" as const];
    const unreadKinds =
      question.kind === "request" && explanation.kind === "request"
        ? unreadCompetingKinds(snapshot, question, explanation)
        : [];
    if (unreadKinds.length === 0) return { ...explanation, certainty: "depends", on };
    const summary = `Cannot say: you may not list each ${unreadKinds.join(" and ")} that could take the request, as the ClusterRole gatewright-routes-view would allow. Of those that you can read: ${explanation.summary}`;
    return { ...explanation, certainty: "unknown", on, summary };
  };
  return { ...withNotes, ask };
}

/** A user who may not read the operator's ConfigMaps learns of lost guards only from the statuses of routes. */
function describeUnreadLosses(changes: readonly Change[]): readonly string[] {
  if (changes.some(({ kind, key }) => kind === "ConfigMap" && key.includes("/gatewright-holds-"))) return [];
  return changes.flatMap(({ kind, key, object }) => {
    const loss = guardLossIn(fieldOf(object, "status"));
    return loss === undefined ? [] : `This answer ignores what the status of ${kind} ${key} says: ${loss}`;
  });
}

async function translateToExplainer(
  changes: readonly Change[],
  {
    invalid = new Set(),
    isFiles,
    ...known
  }: ExplainOptions & { readonly invalid?: ReadonlySet<string>; readonly isFiles?: true },
  { controllerName, operatorNamespace: rootNamespace, question: onlyQuestion }: ExplainSourceOptions,
  io: Io,
): Promise<Explainer> {
  const modules = createAssumedModules();
  // As in standalone mode and `check`, no other controller is assumed to read objects that come from files.
  const settings = { controllerName, rootNamespace, ...(isFiles && { isOnlyController: isFiles }) };
  const isOneRequest = onlyQuestion?.kind === "request";
  const { translation, store, xds, ir, bugs, started, close } = await translateObjects(changes, {
    invalid,
    settings,
    modules,
    needsHost: isOneRequest ? reachableHostsFilter(onlyQuestion) : undefined,
    startsFast: isOneRequest,
    logger: createLogger({ level: "warn", format: "text", write: io.err }),
    // The notes name them.
    logsBugs: false,
    bindAddress: "0.0.0.0",
  });
  const ports = [...ir.listeners.keys()]
    .flatMap((key) => ir.listeners.get(key) ?? [])
    .flatMap(({ port, filterChains, captures, quic }) => {
      const chain = captures || quic ? undefined : filterChains.find(({ http }) => http);
      return chain ? [{ port, scheme: chain.tls ? "https" : "http" }] : [];
    });
  const tables = { ...translation, store, xds };
  const ask: Ask = async (question, maxLost) => {
    // Statuses are a quarter of the translation, and few answers about a request need one. They wait until one is read.
    if (isOneRequest) {
      let needsStatuses = false;
      const statuses = { ...tables.statuses, get: () => void (needsStatuses = true) };
      const answer = explain({ ...tables, statuses }, question, { ...known, maxLost });
      if (!needsStatuses) return answer;
      await started();
    }
    return explain(tables, question, { ...known, maxLost });
  };
  return {
    ports,
    notes: () => [
      ...bugs().map((bug) => locateBug(bug, known.place)),
      ...(modules.isUsed() ? ["The modules of TrafficExtensions were not fetched, and are assumed to load."] : []),
      ...(translation.providerOrders.size() > 0
        ? ["The keys of identity providers were not fetched, and are assumed to be available."]
        : []),
    ],
    close,
    ask,
  };
}

/** Reports each module as ready without fetching it. Otherwise its extension's `failStrategy` would apply. */
function createAssumedModules(): ModuleStore & { readonly isUsed: () => boolean } {
  let desiredModules: ReadonlyMap<string, WantedModule> = new Map();
  return {
    want: (modules) => {
      desiredModules = modules;
    },
    state: (key) => assumedModule(desiredModules.get(key)),
    onChange: () => () => undefined,
    close: () => Promise.resolve(),
    isUsed: () => desiredModules.size > 0,
  };
}
