// Runs one local Envoy process for each Gateway in standalone mode, and assigns it an address and ports.
import { join } from "node:path";
import type { Placement, ProxyState } from "../gatewayapi/index.ts";
import type { GatewayKey } from "../core/ir/index.ts";
import { deepEqual, type Logger } from "../core/lib/index.ts";
import { type EnvoyProcess, type EnvoyProcessOptions, startEnvoyProcess } from "../serve/envoy/index.ts";
import { type HostNetwork, type PortState, probePort } from "./host.ts";
import {
  type AddressPlan,
  type GatewaySocketNeeds,
  type PlanInput,
  planPlacements,
  socketKey,
  toPlacement,
} from "./placement.ts";

export type FleetOptions = {
  /** Returns the Gateways to serve. */
  readonly wants: () => readonly GatewaySocketNeeds[];
  readonly place: (gateway: GatewayKey, placement: Placement | undefined) => void;
  /** Resolves when the configuration for all placements so far is published. */
  readonly published: () => Promise<void>;
  readonly report: (gateway: GatewayKey, state: ProxyState | undefined) => void;
  readonly host: HostNetwork;
  readonly bindAddress: string;
  readonly localPorts?: PlanInput["localPorts"];
  readonly envoy: Pick<
    EnvoyProcessOptions,
    "binary" | "concurrency" | "verbose" | "logsCode" | "guard" | "backoff" | "stdout" | "outputs" | "prepare"
  > & {
    readonly bootstrap: (gateway: GatewayKey, adminSocketPath: string) => string;
  };
  /** Contains a folder for each Envoy. */
  readonly folder: string;
  /** How long running requests may take when a Gateway is deleted. */
  readonly drainMs: number;
  readonly logger: Logger;
  /** Called when the result of `members` has changed. */
  readonly onChange: () => void;
  /** Checks whether a socket can be bound. */
  readonly probe?: (address: string, port: number) => Promise<PortState>;
  /** How long to wait before trying a port again that another process uses. */
  readonly retryMs?: number;
};

export type FleetMember = {
  readonly spot: AddressPlan;
  readonly state: ProxyState;
  readonly pid: number | undefined;
  readonly adminSocketPath: string | undefined;
  /** How often the Gateway's Envoy has exited by itself. */
  readonly restarts: number;
};

export type EnvoyFleet = {
  /** Starts and stops Envoys as needed. Call it whenever the result of `wants` may have changed. */
  readonly refresh: () => void;
  readonly members: () => ReadonlyMap<GatewayKey, FleetMember>;
  /** Resolves when all Gateways of this moment have an address. */
  readonly planned: () => Promise<void>;
  /** Drains and stops all Envoys. */
  readonly close: () => Promise<void>;
  /** Kills all Envoys at once. */
  readonly kill: () => void;
};

export function createEnvoyFleet(options: FleetOptions): EnvoyFleet {
  const { host, bindAddress, localPorts, logger, place, report, onChange } = options;
  const probe = options.probe ?? probePort;
  const retryMs = options.retryMs ?? 1_000;
  const envoys = new Map<GatewayKey, EnvoyProcess>();
  const states = new Map<GatewayKey, ProxyState>();
  /** Envoys of deleted Gateways that are still draining. */
  const drainingEnvoys = new Map<GatewayKey, Promise<void>>();
  let plans: ReadonlyMap<GatewayKey, AddressPlan> = new Map();
  let plannedNeeds: readonly GatewaySocketNeeds[] = [];
  let unbindableSockets = new Map<string, string>();
  let retry: NodeJS.Timeout | undefined;
  let launchCount = 0;
  let isClosed = false;
  // Only one plan at a time, since planning probes sockets asynchronously.
  let work = Promise.resolve();

  function refresh(): void {
    const wants = options.wants();
    if (isClosed || deepEqual(wants, plannedNeeds)) return;
    plannedNeeds = wants;
    replan();
  }

  function replan(): void {
    work = work
      .then(plan)
      .catch((error: unknown) => logger.error({ err: error }, "addresses could not be assigned to Gateways"));
  }

  async function plan(): Promise<void> {
    if (isClosed) return;
    const wants = plannedNeeds;
    const next = await assignAddresses(wants);
    if (isClosed) return;
    const before = plans;
    plans = next;
    for (const key of before.keys()) if (!next.has(key)) removeGateway(key);
    for (const [key, addressPlan] of next)
      if (!deepEqual(before.get(key), addressPlan)) applyPlan(key, addressPlan, before.get(key));
    clearTimeout(retry);
    if (unbindableSockets.size > 0)
      retry = setTimeout(() => {
        unbindableSockets = new Map();
        replan();
      }, retryMs).unref();
    onChange();
  }

  /** Plans, probes new sockets, and plans again without those that cannot be bound. */
  async function assignAddresses(wants: readonly GatewaySocketNeeds[]): Promise<ReadonlyMap<GatewayKey, AddressPlan>> {
    const checkedSockets = new Set([...plans.values()].flatMap(socketsOf));
    for (;;) {
      const next = planPlacements({ wants, previous: plans, host, bindAddress, localPorts, busy: unbindableSockets });
      let hasChanged = false;
      for (const [address, port] of [...next.values()].flatMap(addressesOf)) {
        const socket = socketKey(address, port);
        if (checkedSockets.has(socket)) continue;
        const state = await probe(address, port);
        if (state === "free") {
          checkedSockets.add(socket);
          continue;
        }
        unbindableSockets.set(socket, describePortState(state, address, port));
        hasChanged = true;
      }
      if (!hasChanged) return next;
    }
  }

  function applyPlan(key: GatewayKey, addressPlan: AddressPlan, before: AddressPlan | undefined): void {
    // Log each new problem, but only at debug level, because the Gateway's status shows it too.
    for (const problem of addressProblems(addressPlan)) {
      if (before === undefined || !addressProblems(before).includes(problem)) logger.debug({ gateway: key }, problem);
    }
    place(key, toPlacement(addressPlan, host));
    if (addressPlan.kind === "unplaced") stopEnvoy(key, "Gateway has no address");
    else if (!envoys.has(key)) start(key);
  }

  function start(key: GatewayKey): void {
    const { bootstrap, ...common } = options.envoy;
    const launch = () => {
      if (isClosed || plans.get(key)?.kind !== "placed" || envoys.has(key)) return;
      const envoy = startEnvoyProcess({
        ...common,
        folder: join(options.folder, `envoy-${launchCount++}`),
        bootstrap: (adminSocketPath) => bootstrap(key, adminSocketPath),
        logger: logger.child({ gateway: key }),
        onState: (state) => {
          if (envoys.get(key) === envoy) setState(key, state);
        },
      });
      envoys.set(key, envoy);
      setState(key, { kind: "pending", message: "Envoy is starting" });
    };
    // Wait for two things. If the Gateway was just recreated, its old Envoy must release the sockets. And the listeners
    // must be published, or the new Envoy would report itself ready without them.
    void Promise.all([drainingEnvoys.get(key), options.published()]).then(launch);
  }

  function setState(key: GatewayKey, state: ProxyState): void {
    states.set(key, state);
    report(key, state);
    onChange();
  }

  function removeGateway(key: GatewayKey): void {
    place(key, undefined);
    stopEnvoy(key, "Gateway deleted");
  }

  function stopEnvoy(key: GatewayKey, why: string): void {
    const envoy = envoys.get(key);
    envoys.delete(key);
    states.delete(key);
    report(key, undefined);
    if (envoy === undefined) return;
    logger.info({ gateway: key }, `${why}; draining its Envoy`);
    const drained = envoy
      .stop(options.drainMs)
      .catch((error: unknown) => logger.error({ gateway: key, err: error }, "Envoy could not be stopped"))
      .finally(() => drainingEnvoys.delete(key));
    drainingEnvoys.set(key, drained);
  }

  return {
    refresh,
    planned: () => work,
    members: () =>
      new Map(
        [...plans].map(([key, addressPlan]): [GatewayKey, FleetMember] => {
          const envoy = envoys.get(key);
          const state = states.get(key) ?? { kind: "pending", message: "Envoy has not started" };
          const restarts = envoy?.restarts() ?? 0;
          return [
            key,
            { spot: addressPlan, state, pid: envoy?.pid(), adminSocketPath: envoy?.admin.socketPath, restarts },
          ];
        }),
      ),
    close: async () => {
      isClosed = true;
      clearTimeout(retry);
      await work;
      const running = [...envoys.values()];
      await Promise.all([...running.map((envoy) => envoy.stop(options.drainMs)), ...drainingEnvoys.values()]);
    },
    kill: () => {
      isClosed = true;
      for (const envoy of envoys.values()) envoy.kill();
    },
  };
}

const addressesOf = (addressPlan: AddressPlan): [string, number][] =>
  addressPlan.kind === "unplaced"
    ? []
    : [...addressPlan.ports.values()].flatMap((portPlan): [string, number][] =>
        portPlan.kind === "bound" ? [[addressPlan.address, portPlan.port]] : [],
      );

const socketsOf = (addressPlan: AddressPlan): string[] =>
  addressesOf(addressPlan).map(([address, port]) => socketKey(address, port));

/** Problems of a Gateway's address and ports. */
const addressProblems = (addressPlan: AddressPlan): readonly string[] =>
  addressPlan.kind === "unplaced"
    ? [addressPlan.reason]
    : [...addressPlan.ports.values()].flatMap((portPlan) => (portPlan.kind === "unavailable" ? [portPlan.reason] : []));

function describePortState(state: Exclude<PortState, "free">, address: string, port: number): string {
  if (state === "noAddress") return `${address} is not an address of this host`;
  const why = state === "busy" ? "is in use by another process" : "needs privileges that you lack";
  return `port ${port} of ${address} ${why}`;
}
