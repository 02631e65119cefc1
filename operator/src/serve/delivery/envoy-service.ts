// Opens the relay for one Envoy's xDS stream. It rewrites responses to name the builds of Wasm and dynamic modules for
// that Envoy's version and CPU architecture, and records which of them the Envoy cannot get.
import type { Relay, RelayClient } from "../ads/index.ts";
import type { Clock } from "../../core/lib/index.ts";
import {
  ArchitectureProbe,
  type Assignment,
  type AssignmentFailure,
  type ConversionCounters,
  type EnvoyDatabases,
  mayHavePlaceholders,
  type ModuleSupply,
  openEnvoyRelay,
  readyFile,
  resolveState,
  usableOf,
} from "../relay/index.ts";
import { agentFeature } from "./agent-protocol.ts";
import type { DeliveryParts } from "./agent-service.ts";
import { assignmentsFor } from "./assignments.ts";
import { platformOf } from "./builds.ts";
import { type EnvoyReport, envoyVersionOf, readArchitecture } from "./envoy-reports.ts";

type EnvoyOptions = {
  readonly clock: Clock;
  readonly conversions: ConversionCounters;
  readonly databases: EnvoyDatabases | undefined;
  /** Where Envoy keeps what it downloads. Undefined if it reads the cache of this process. */
  readonly downloadFolder: string | undefined;
  /** Whether any module was ever wanted. */
  readonly isUsed: () => boolean;
  readonly onClose: () => void;
};

const noAssignments: ReadonlyMap<string, Assignment> = new Map();

export function serveEnvoy(client: RelayClient, parts: DeliveryParts, options: EnvoyOptions): Relay {
  const { proxy, node, protocol } = client;
  const { assignments, envoys, watchers } = parts;
  const { clock, conversions, databases, downloadFolder, isUsed } = options;
  const hasAgent = node.clientFeatures.includes(agentFeature);
  let envoy: EnvoyReport = {
    proxy,
    envoyVersion: envoyVersionOf(node),
    ...readArchitecture(node.metadata?.["architecture"]),
  };
  const canProbe = protocol === "delta" && !hasAgent && envoy.architecture === undefined;
  const archProbe = canProbe ? new ArchitectureProbe(client.send, clock, begin) : undefined;
  const hasNative = () => assignments.proxies.get(proxy)?.hasNative === true;
  const hadNative = hasNative();
  const isUndecided = () => assignments.isUndecided(envoy, hadNative && archProbe?.hasReconnected !== true);
  const reports = envoys.open();
  let hasBegun = false;
  let awaitsCheck = false;

  function report(failures: readonly AssignmentFailure[]): void {
    if (hasBegun) reports.set([envoy, ...failures.map((failure) => ({ ...envoy, failure }))]);
  }

  /** Called once we know as much about the Envoy as we can. */
  function begin(architecture: string | undefined): void {
    envoy = { ...envoy, ...readArchitecture(architecture) };
    hasBegun = true;
    report([]);
    // A module may not be checked for this Envoy's platform yet. The fail strategy must then neither replace a module
    // that this Envoy runs, nor be what it starts with. So send nothing until the check.
    awaitsCheck ||= isUndecided();
  }

  function refresh(): void {
    if (hasNative()) archProbe?.ask();
    if (!awaitsCheck) relay?.refresh();
    else if (!isUndecided()) client.reconnect(`modules were checked for Envoy ${envoy.envoyVersion}`);
  }

  function pass(framed: Buffer): ReturnType<Relay["pass"]> {
    if (awaitsCheck) return { kind: "drop" };
    const mayNameFiles = isUsed() || (databases !== undefined && mayHavePlaceholders(framed));
    return mayNameFiles && relay ? relay.pass(framed) : { kind: "forward", framed };
  }

  const supply = supplyFor(() => envoy, node.id, parts, downloadFolder);
  const relay = hasAgent ? undefined : openEnvoyRelay(client, { supply, databases, conversions, clock, report });
  if (archProbe && hadNative) archProbe.ask();
  else begin(undefined);
  relay?.start();
  watchers.add(refresh);
  return {
    observe: (request) => {
      archProbe?.observe(request);
      if (isUsed() || protocol === "sotw") relay?.observe(request);
    },
    pass: (framed) => {
      if (hasNative()) archProbe?.ask();
      return archProbe?.hold(framed)?.then(() => pass(framed)) ?? pass(framed);
    },
    close: () => {
      watchers.delete(refresh);
      archProbe?.close();
      relay?.close();
      reports.close();
      options.onClose();
    },
  };
}

function supplyFor(
  envoy: () => EnvoyReport,
  nodeId: string,
  { assignments, store }: DeliveryParts,
  downloadFolder: string | undefined,
): ModuleSupply {
  const { builds } = assignments;
  let [all, view] = [noAssignments, noAssignments];
  const ownAssignments = () => {
    const now = assignments.byProxy.get(envoy().proxy) ?? noAssignments;
    if (now !== all) [all, view] = [now, assignmentsFor(now, nodeId)];
    return view;
  };
  return {
    orders: ownAssignments,
    resolve: (id) => {
      const { wanted } = ownAssignments().get(id) ?? {};
      return resolveState(store, wanted && builds.state(id, platformOf(wanted, envoy())), wanted, downloadFolder);
    },
    lost: (id) => {
      const { wanted } = ownAssignments().get(id) ?? {};
      const platform = wanted && platformOf(wanted, envoy());
      const known = platform && (usableOf(builds.state(id, platform)) ?? builds.recorded(id, platform));
      return known && downloadFolder !== undefined ? readyFile(known, "", downloadFolder) : undefined;
    },
  };
}
