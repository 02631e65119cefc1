import { isWarningRule } from "../../core/ir/index.ts";
import { isAnyAddress } from "../../core/lib/index.ts";
import { objectKey, type Store } from "../../core/store/index.ts";
import { type CauseSubject, describeProblem, type DesiredStatus, type ProxyState } from "../../gatewayapi/index.ts";

/** The state of one object, as commands such as `gatewright standalone` show it in their table and log. */
export type Row = GatewayRow | RouteRow | OtherRow;

/** The row of a Gateway or ListenerSet. */
export type GatewayRow = {
  readonly kind: "gateway";
  /** `namespace/name` for a Gateway, and `ListenerSet namespace/name` for a ListenerSet. */
  readonly name: string;
  /** Key of the Gateway. */
  readonly gateway: string;
  /** The state in words: `serving`, or what the Gateway waits for. */
  readonly state: string;
  readonly isServing: boolean;
  readonly listeners: readonly ListenerRow[];
  readonly problems: readonly DisplayedProblem[];
};

type ListenerRow = {
  readonly name: string;
  readonly protocol: string;
  /** For example `http://127.0.0.1:8080`; undefined where nothing is bound. */
  readonly url?: string;
  /** Why the port is not the one that the Gateway states. */
  readonly note?: string;
  readonly hostname: string;
  readonly routes: number;
  /** The filters that all requests of the listener pass, such as `sso (oidc)`. Absent if there are none. */
  readonly filters?: readonly string[];
  readonly isServing: boolean;
};

export type RouteRow = {
  readonly kind: "route";
  /** In the form `HTTPRoute namespace/name`. */
  readonly name: string;
  readonly gateways: readonly string[];
  readonly hostnames: readonly string[];
  readonly isAttached: boolean;
  readonly problems: readonly DisplayedProblem[];
};

type OtherRow = {
  readonly kind: "other";
  readonly name: string;
  readonly problems: readonly DisplayedProblem[];
};

/** A problem for the user to fix. */
export type DisplayedProblem = {
  /** The object that has the problem, if any, such as `HTTPRoute namespace/name`. */
  readonly object?: string;
  /** `file:line`, where it is known. */
  readonly place?: string;
  /** Path in the object or name of the part, such as `listener http`. */
  readonly field?: string;
  readonly reason?: string;
  readonly message: string;
  /** The referenced object, if the problem concerns one. */
  readonly subject?: CauseSubject;
  /** Set if the object still works. */
  readonly isWarning?: boolean;
};

/**
 * The displayed state of a Gateway's local Envoy. `spot` is the address and ports that it binds, or why it has none.
 * `RowContext.member` looks it up by the Gateway's key.
 */
type LocalEnvoyView = {
  readonly spot:
    | {
        readonly kind: "placed";
        readonly address: string;
        /** Keyed by the port that the Gateway states. */
        readonly ports: ReadonlyMap<number, PortBinding>;
      }
    | { readonly kind: "unplaced"; readonly reason: string };
  readonly state: ProxyState;
};

type PortBinding =
  { readonly kind: "bound"; readonly port: number; readonly note?: string } | { readonly kind: "unavailable" };

export type RowContext = {
  readonly member: (gateway: string) => LocalEnvoyView | undefined;
  readonly listeners: (kind: ListenerParentKind, key: string) => ListenersSpec | undefined;
  readonly filters?: (kind: ListenerParentKind, key: string, listener: string) => readonly string[];
  readonly hostnames: (kind: string, key: string) => readonly string[];
  /** `file:line` of an object. */
  readonly place: (kind: string, key: string) => string | undefined;
};

type ListenerParentKind = "Gateway" | "ListenerSet";

/** The displayed part of a Gateway's or ListenerSet's spec. */
type ListenersSpec = {
  /** The key of the Gateway that serves the listeners. */
  readonly gateway: string;
  readonly listeners: readonly {
    readonly name: string;
    readonly port: number;
    readonly protocol: string;
    readonly hostname?: string;
  }[];
};

type RowCondition = {
  readonly type: string;
  readonly status: string;
  readonly reason: string;
  readonly message: string;
};

/** Converts a status to a row, with a warning for each field that has no effect. */
export function statusToRow(desired: DesiredStatus, context: RowContext): Row {
  const row = rowOfConditions(desired, context);
  const location = context.place(desired.kind, desired.key);
  const warnings = (desired.problems ?? [])
    .filter(({ isWarning, message }) => isWarning && !row.problems.some((shown) => shown.message.includes(message)))
    .map(
      (warning): DisplayedProblem => ({
        object: `${desired.kind} ${desired.key}`,
        ...(location !== undefined && { place: location }),
        message: describeProblem(warning),
        isWarning: true,
      }),
    );
  return warnings.length === 0 ? row : { ...row, problems: deduplicate([...row.problems, ...warnings]) };
}

function rowOfConditions(desired: DesiredStatus, context: RowContext): Row {
  const { kind, key, status } = desired;
  const name = `${kind} ${key}`;
  const location = context.place(kind, key);
  const problemAt = (condition: RowCondition, field?: string): DisplayedProblem => ({
    object: name,
    ...(location === undefined ? {} : { place: location }),
    ...(field === undefined ? {} : { field }),
    reason: condition.reason,
    message: condition.message,
  });
  if (kind === "Gateway" || kind === "ListenerSet") return gatewayRow(kind, key, status, context, problemAt);
  if (kind.endsWith("Route")) {
    const parents = recordsIn(status["parents"]);
    const conditions = parents.flatMap((parent) => conditionsOf(parent));
    return {
      kind: "route",
      name,
      gateways: [...new Set(parents.map((parent) => parentName(parent, key)))],
      hostnames: context.hostnames(kind, key),
      isAttached: conditions.some(({ type, status: value }) => type === "Accepted" && value === "True"),
      problems: deduplicate([
        ...conditions.filter(isProblem).map((condition) => problemAt(condition)),
        ...warningsInTrueConditions(conditions, problemAt).map((warning) => ({ ...warning, isWarning: true })),
      ]),
    };
  }
  // Policies and backends have conditions for each Gateway that they reach.
  const ancestorConditions = recordsIn(status["ancestors"] ?? status["parents"]).flatMap(conditionsOf);
  const problems = [...conditionsOf(status), ...ancestorConditions]
    .filter(isProblem)
    .map((condition) => problemAt(condition));
  // Without other problems, true conditions only name Envoys that are not ready, or repeat the warnings.
  const notices = desired.problems?.every(({ reason }) => isWarningRule(reason))
    ? []
    : warningsInTrueConditions(ancestorConditions, problemAt);
  return { kind: "other", name, problems: deduplicate([...problems, ...notices]) };
}

function gatewayRow(
  kind: ListenerParentKind,
  key: string,
  status: DesiredStatus["status"],
  context: RowContext,
  problemAt: (condition: RowCondition, field?: string) => DisplayedProblem,
): GatewayRow {
  const { gateway = key, listeners: specListeners = [] } = context.listeners(kind, key) ?? {};
  const envoy = context.member(gateway);
  const listenerStatuses = new Map(recordsIn(status["listeners"]).map((entry) => [String(entry["name"]), entry]));
  const isUp = envoy?.state.kind === "ready";
  // A ListenerSet that is not accepted is not served, even if its ports are bound for other listeners.
  const isRejectedSet =
    kind === "ListenerSet" &&
    conditionsOf(status).some(({ type, status: value }) => type === "Accepted" && value === "False");
  const listeners = (isRejectedSet ? [] : specListeners).map(({ name, port, protocol, hostname }): ListenerRow => {
    const entry = listenerStatuses.get(name) ?? {};
    const portBinding = envoy?.spot.kind === "placed" ? envoy.spot.ports.get(port) : undefined;
    const isProgrammed = conditionsOf(entry).some(
      ({ type, status: value }) => type === "Programmed" && value === "True",
    );
    const routes = entry["attachedRoutes"];
    const filters = context.filters?.(kind, key, name) ?? [];
    return {
      name,
      protocol,
      ...(filters.length > 0 && { filters }),
      hostname: hostname ?? "*",
      routes: typeof routes === "number" ? routes : 0,
      // A listener that has just become valid waits for its port.
      isServing: isUp && isProgrammed && portBinding?.kind === "bound",
      ...(portBinding?.kind === "bound" && envoy?.spot.kind === "placed"
        ? {
            url: urlOf(protocol, envoy.spot.address, portBinding.port),
            ...(portBinding.note === undefined ? {} : { note: portBinding.note }),
          }
        : {}),
    };
  });
  const listenerProblems = [...listenerStatuses].flatMap(([name, entry]) =>
    conditionsOf(entry)
      .filter(isProblem)
      .map((condition) => problemAt(condition, `listener ${name}`)),
  );
  const notices = [...listenerStatuses].flatMap(([name, entry]) =>
    warningsInTrueConditions(conditionsOf(entry), (condition) => problemAt(condition, `listener ${name}`)),
  );
  const gatewayProblems = conditionsOf(status)
    .filter(isProblem)
    .map((condition) => problemAt(condition));
  const addressProblems =
    // Only the Gateway's row reports a missing address, not those of its ListenerSets.
    envoy?.spot.kind === "unplaced" && kind === "Gateway"
      ? [problemAt({ type: "", status: "", reason: "AddressNotAssigned", message: envoy.spot.reason })]
      : [];
  const isServing = isUp && listeners.some((listener) => listener.isServing);
  return {
    kind: "gateway",
    name: kind === "Gateway" ? key : `${kind} ${key}`,
    gateway,
    state: isRejectedSet ? "not accepted" : describeEnvoyState(envoy, isServing),
    isServing,
    listeners,
    // The Gateway's own conditions would only repeat a problem of its address or listeners.
    problems: deduplicate([
      ...(addressProblems.length > 0
        ? addressProblems
        : listenerProblems.length > 0
          ? listenerProblems
          : gatewayProblems),
      ...notices,
    ]),
  };
}

function describeEnvoyState(envoy: LocalEnvoyView | undefined, isServing: boolean): string {
  if (isServing) return "serving";
  if (envoy === undefined) return "waiting for an address";
  if (envoy.spot.kind === "unplaced") return "no address";
  return envoy.state.kind === "ready" ? "not serving" : envoy.state.message;
}

function urlOf(protocol: string, address: string, port: number): string {
  const host = isAnyAddress(address) ? "127.0.0.1" : address.includes(":") ? `[${address}]` : address;
  const scheme = protocol === "HTTP" ? "http" : protocol === "HTTPS" ? "https" : protocol.toLowerCase();
  return `${scheme}://${host}:${port}`;
}

/** Reasons of `Programmed` that repeat other conditions, or are transient. */
const redundantReasons = [
  "Pending",
  "OnFirstEnvoy",
  "Enrolling",
  "Invalid",
  "ListenersNotValid",
  "AddressNotAssigned",
  "AddressNotUsable",
  "ParentNotProgrammed",
];

/** Whether a condition reports a problem. Some types, such as Conflicted, do so when they are true. */
function isProblem({ type, status, reason }: RowCondition): boolean {
  if (["Conflicted", "PartiallyInvalid", "OverlappingTLSConfig"].includes(type)) return status === "True";
  // A whole table serves all its routes, so its cause is only among the warnings.
  if (type === "SplitRouteTable") return false;
  return status === "False" && !(type === "Programmed" && redundantReasons.includes(reason));
}

/** The messages of true Accepted and ResolvedRefs conditions, such as on targets that a policy does not reach. */
const warningsInTrueConditions = (
  conditions: readonly RowCondition[],
  problemAt: (condition: RowCondition) => DisplayedProblem,
): readonly DisplayedProblem[] =>
  conditions
    .filter(
      ({ type, status, message }) => ["Accepted", "ResolvedRefs"].includes(type) && status === "True" && message !== "",
    )
    .map((condition) => {
      const { reason: _, ...problem } = problemAt(condition);
      return condition.type === "ResolvedRefs" ? { ...problem, isWarning: true } : problem;
    });

function parentName(parent: Readonly<Record<string, unknown>>, routeKey: string): string {
  const ref = isRecord(parent["parentRef"]) ? parent["parentRef"] : {};
  const namespace = typeof ref["namespace"] === "string" ? ref["namespace"] : routeKey.slice(0, routeKey.indexOf("/"));
  const prefix = ref["kind"] === "ListenerSet" ? "ListenerSet " : "";
  return `${prefix}${namespace}/${String(ref["name"])}`;
}

function conditionsOf(holder: Readonly<Record<string, unknown>>): readonly RowCondition[] {
  return recordsIn(holder["conditions"]).map(({ type, status, reason, message }) => ({
    type: String(type),
    status: String(status),
    reason: String(reason),
    message: String(message),
  }));
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;

const recordsIn = (value: unknown): readonly Readonly<Record<string, unknown>>[] =>
  Array.isArray(value) ? value.filter(isRecord) : [];

/** Removes duplicates: several conditions may have the same message with different reasons. */
function deduplicate(problems: readonly DisplayedProblem[]): readonly DisplayedProblem[] {
  const byText = new Map<string, DisplayedProblem>();
  for (const problem of problems) {
    const { reason: _, ...withoutReason } = problem;
    const text = formatDisplayedProblem(withoutReason);
    if (!byText.has(text)) byText.set(text, problem);
  }
  return [...byText.values()];
}

/** One line: where, what, why. */
export function formatDisplayedProblem({ place: location, object, field, reason, message }: DisplayedProblem): string {
  const where = [location, object, field].filter((part) => part !== undefined).join(" ");
  return `${where}${where === "" ? "" : ": "}${message}${reason === undefined ? "" : ` (${reason})`}`;
}

/** Reads the listeners of Gateways and ListenerSets. */
export const createListenerLookup =
  ({ objects }: Pick<Store, "objects">): RowContext["listeners"] =>
  (kind, key) => {
    if (kind === "Gateway") {
      const gateway = objects.Gateway.get(key);
      return gateway && { gateway: key, listeners: gateway.spec.listeners };
    }
    const set = objects.ListenerSet.get(key);
    if (set === undefined) return undefined;
    const { parentRef, listeners } = set.spec;
    return { gateway: objectKey(parentRef.namespace ?? set.metadata.namespace ?? "", parentRef.name), listeners };
  };
