// Assembles the relay, which rewrites xDS responses so that they name only the modules that one Envoy can load. It
// first tests each dynamic module with a probe, a listener that Envoy always NACKs.
import { fromBinary } from "@bufbuild/protobuf";
import { DeltaDiscoveryRequestSchema } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import type { Clock } from "../../core/lib/index.ts";
import type { Relay, RelayClient } from "../ads/index.ts";
import { EnvoyModules, type ModuleSupply } from "./envoy-modules.ts";
import type { EnvoyDatabases } from "./geoip.ts";
import { NetworkExtensionGate } from "./network-filters.ts";
import type { AssignmentFailure } from "./assignment.ts";
import { Probes } from "./probes.ts";
import { type ConversionCounters, createModuleRelay, type ModuleRelay } from "./relay.ts";
import { readResponseField, typeUrls } from "./response.ts";

export type EnvoyRelay = Relay & Pick<EnvoyModules, "start" | "refresh">;

type EnvoyRelayOptions = {
  readonly supply: ModuleSupply;
  /** Without it, the placeholders of GeoIP lookups stay. */
  readonly databases?: EnvoyDatabases | undefined;
  readonly conversions: ConversionCounters;
  readonly clock: Clock;
  /** Called whenever the failures may have changed. */
  readonly report: (failures: readonly AssignmentFailure[]) => void;
};

/** The relay runs in the operator, or in the agent (Envoy's sidecar). */
export function openEnvoyRelay(
  client: Pick<RelayClient, "send" | "reconnect">,
  { supply, databases, conversions, clock, report }: EnvoyRelayOptions,
): EnvoyRelay {
  const probes = new Probes(client.send);
  const modules = new EnvoyModules(supply, probes, clock, onChange);
  const relay = createModuleRelay(client, modules.resolve, conversions, databases);
  const outerRelay = withProbes(relay, probes, modules);
  const unsubscribe = databases?.onArrival(relay.refresh);
  let isClosed = false;
  function onChange(): void {
    if (isClosed) return;
    report(modules.failures());
    relay.refresh();
  }
  return {
    observe: outerRelay.observe,
    pass: (framed) => relay.arrival(framed)?.then(() => outerRelay.pass(framed)) ?? outerRelay.pass(framed),
    start: () => modules.start(),
    refresh: () => {
      modules.refresh();
      onChange();
    },
    close: () => {
      isClosed = true;
      unsubscribe?.();
      modules.close();
    },
  };
}

const orderedTypes: ReadonlySet<string> = new Set(Object.values(typeUrls));

/** Adds probes to a relay. Listeners, filters and routes keep their order while one of them waits. */
function withProbes(relay: ModuleRelay, probes: Probes, modules: EnvoyModules): Omit<Relay, "close"> {
  const filters = new NetworkExtensionGate(probes);
  let lastPendingResponse: Promise<unknown> | undefined;

  function pass(framed: Buffer): ReturnType<Relay["pass"]> {
    const convert = () => filters.pass(relay.pass(framed));
    return modules.prepare(relay.references(framed))?.then(convert) ?? convert();
  }

  return {
    observe: (bytes) => {
      const request = fromBinary(DeltaDiscoveryRequestSchema, bytes);
      for (const each of [modules, filters, probes]) each.observe(request);
    },
    pass: (framed) => {
      if (!orderedTypes.has(readResponseField(framed, "typeUrl"))) return { kind: "forward", framed };
      const relayed = lastPendingResponse?.then(() => pass(framed)) ?? pass(framed);
      if (!(relayed instanceof Promise)) return relayed;
      lastPendingResponse = relayed;
      const done = () => void (lastPendingResponse = lastPendingResponse === relayed ? undefined : lastPendingResponse);
      relayed.then(done, done);
      return relayed;
    },
  };
}
