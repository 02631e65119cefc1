// Opens the relay, a rewriter of responses, for one Envoy's xDS stream. It changes them to name the builds of Wasm and
// dynamic modules for that Envoy's version and CPU architecture, and records which of them the Envoy cannot get.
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
  servingModuleOf,
} from "../relay/index.ts";
import { agentFeature } from "./agent-protocol.ts";
import type { DeliveryParts } from "./agent-service.ts";
import { assignmentsForEnvoy } from "./assignments.ts";
import { requiredPlatformOf } from "./builds.ts";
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

export function openModuleRelay(client: RelayClient, parts: DeliveryParts, options: EnvoyOptions): Relay {
  const { proxy, node } = client;
  const { assignments, envoys, watchers } = parts;
  const { clock, conversions, databases, downloadFolder, isUsed } = options;
  const hasAgent = node.clientFeatures.includes(agentFeature);
  let envoy: EnvoyReport = {
    proxy,
    envoyVersion: envoyVersionOf(node),
    ...readArchitecture(node.metadata?.["architecture"]),
  };
  const canProbe = !hasAgent && envoy.architecture === undefined;
  const archProbe = canProbe ? new ArchitectureProbe(client.send, clock, startReporting) : undefined;
  const hasNativeModule = () => assignments.proxies.get(proxy)?.hasNative === true;
  const hadNativeAtConnect = hasNativeModule();
  const needsPlatformCheck = () =>
    assignments.isUndecided(envoy, hadNativeAtConnect && archProbe?.hasReconnected !== true);
  const reports = envoys.open();
  let isReporting = false;
  let awaitsPlatformCheck = false;

  function report(failures: readonly AssignmentFailure[]): void {
    if (isReporting) reports.set([envoy, ...failures.map((failure) => ({ ...envoy, failure }))]);
  }

  /**
   * Starts to report this Envoy. It is called once the probe for its CPU architecture has ended, or at once if there is
   * no probe.
   */
  function startReporting(architecture: string | undefined): void {
    envoy = { ...envoy, ...readArchitecture(architecture) };
    isReporting = true;
    report([]);
    // A module may not be checked for this Envoy's platform yet. The fail strategy must then neither replace a module
    // that this Envoy runs, nor be what it starts with. So send nothing until the check.
    awaitsPlatformCheck ||= needsPlatformCheck();
  }

  function refresh(): void {
    if (hasNativeModule()) archProbe?.ask();
    if (!awaitsPlatformCheck) relay?.refresh();
    else if (!needsPlatformCheck()) client.reconnect(`modules were checked for Envoy ${envoy.envoyVersion}`);
  }

  function rewriteResponse(framed: Buffer): ReturnType<Relay["pass"]> {
    if (awaitsPlatformCheck) return { kind: "drop" };
    const mayNameFiles = isUsed() || (databases !== undefined && mayHavePlaceholders(framed));
    return mayNameFiles && relay ? relay.pass(framed) : { kind: "forward", framed };
  }

  const supply = createModuleSupply(() => envoy, node.id, parts, downloadFolder);
  const relay = hasAgent ? undefined : openEnvoyRelay(client, { supply, databases, conversions, clock, report });
  if (archProbe && hadNativeAtConnect) archProbe.ask();
  else startReporting(undefined);
  relay?.start();
  watchers.add(refresh);
  return {
    observe: (request) => {
      archProbe?.observe(request);
      if (isUsed()) relay?.observe(request);
    },
    pass: (framed) => {
      if (hasNativeModule()) archProbe?.ask();
      return archProbe?.hold(framed)?.then(() => rewriteResponse(framed)) ?? rewriteResponse(framed);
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

function createModuleSupply(
  envoy: () => EnvoyReport,
  nodeId: string,
  { assignments, store }: DeliveryParts,
  downloadFolder: string | undefined,
): ModuleSupply {
  const { builds } = assignments;
  let [cachedForProxy, cachedForEnvoy] = [noAssignments, noAssignments];
  const ownAssignments = () => {
    const currentForProxy = assignments.byProxy.get(envoy().proxy) ?? noAssignments;
    if (currentForProxy !== cachedForProxy)
      [cachedForProxy, cachedForEnvoy] = [currentForProxy, assignmentsForEnvoy(currentForProxy, nodeId)];
    return cachedForEnvoy;
  };
  return {
    orders: ownAssignments,
    resolve: (id) => {
      const { wanted } = ownAssignments().get(id) ?? {};
      return resolveState(
        store,
        wanted && builds.state(id, requiredPlatformOf(wanted, envoy())),
        wanted,
        downloadFolder,
      );
    },
    lost: (id) => {
      const { wanted } = ownAssignments().get(id) ?? {};
      const platform = wanted && requiredPlatformOf(wanted, envoy());
      const lastKnownBuild = platform && (servingModuleOf(builds.state(id, platform)) ?? builds.recorded(id, platform));
      return lastKnownBuild && downloadFolder !== undefined ? readyFile(lastKnownBuild, "", downloadFolder) : undefined;
    },
  };
}
