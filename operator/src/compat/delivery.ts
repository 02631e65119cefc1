// Keeps the deprecated exports for serving modules to Envoys working, for programs that use earlier releases' API.
import type { Relay, RelayClient, Relayed } from "../serve/ads/index.ts";
import * as delivery from "../serve/delivery/index.ts";
import { createConversionCounters, createModuleRelay, mayHavePlaceholders } from "../serve/relay/index.ts";

export {
  /** @deprecated */ agentFeature,
  /** @deprecated */ type AgentAssignments as AgentOrders,
  /** @deprecated */ type ResponseCounts as Answers,
  /** @deprecated */ mirrorCachePath as cachePath,
  /** @deprecated */ type TrialCandidate as Candidate,
  /** @deprecated */ type Crash,
  /** @deprecated */ createLocalDatabases,
  /** @deprecated */ type DeliveryOptions,
  /** @deprecated */ encodeAgentReport as encodeReport,
  /** @deprecated */ type EnvoyPod,
  /** @deprecated */ envoyVersionOf,
  /** @deprecated */ getFromMirror,
  /** @deprecated */ type LocalDatabases,
  /** @deprecated */ createMirrorDatabaseSupply as mirrorSupply,
  /** @deprecated */ moduleMetrics,
  /** @deprecated */ type ModuleRecord,
  /** @deprecated */ type OperatorAccess,
  /** @deprecated */ assignmentsMethod as ordersMethod,
  /** @deprecated */ parseAssignmentFailure as parseFailure,
  /** @deprecated */ parseAssignments as parseOrders,
  /** @deprecated */ readTrialRecord,
  /** @deprecated */ readWithdrawal,
  /** @deprecated */ type EnvoyRuntime as Runtime,
  /** @deprecated */ type EnvoyReport as Sighting,
  /** @deprecated */ trialConfigurationKey as trialConfiguration,
  /** @deprecated */ trialDownloadPath as trialPath,
  /** @deprecated */ type TrialRecord,
  /** @deprecated */ type TryModule,
} from "../serve/delivery/index.ts";
export {
  /** @deprecated */ nativeBuildOf as buildOf,
  /** @deprecated */ type ConversionCounters,
  /** @deprecated */ createConversionCounters,
  /** @deprecated */ createModuleRelay,
  /** @deprecated */ mirrorPrefix,
  /** @deprecated */ type ModuleReference,
  /** @deprecated */ type ModuleSupply,
  /** @deprecated */ openEnvoyRelay,
  /** @deprecated */ type Assignment as Order,
  /** @deprecated */ type AssignmentFailure as OrderFailure,
  /** @deprecated */ Probes,
  /** @deprecated */ type ModuleResolution as Resolution,
  /** @deprecated */ type ResolveModule as Resolve,
  /** @deprecated */ resolveModule,
  /** @deprecated */ withProbes,
} from "../serve/relay/index.ts";

/** @deprecated */
export type Delivery = delivery.Delivery & {
  readonly sightings: delivery.Delivery["reports"];
  readonly onSightings: delivery.Delivery["onReports"];
};

/** @deprecated */
export function createDelivery(options: delivery.DeliveryOptions): Delivery {
  const made = delivery.createDelivery(options);
  return { ...made, sightings: made.reports, onSightings: made.onReports };
}

/** @deprecated Adds GeoIP lookups to a relay that has resolved the modules. Use the option `databases` of `openEnvoyRelay`. */
export function withDatabases<R extends Relay>(
  relay: R,
  client: Pick<RelayClient, "protocol" | "reconnect">,
  databases: delivery.LocalDatabases,
): R {
  const second = createModuleRelay(client, () => ({ kind: "obsolete" }), createConversionCounters(), databases);
  const unsubscribe = databases.onArrival(second.refresh);
  function convert(relayed: Relayed): Relayed | Promise<Relayed> {
    if (relayed.kind !== "forward" || !mayHavePlaceholders(relayed.framed)) return relayed;
    // A copy, since the first relay may have cached what it makes of the original.
    const framed = Buffer.from(relayed.framed);
    return second.arrival(framed)?.then(() => second.pass(framed)) ?? second.pass(framed);
  }
  return {
    ...relay,
    pass: (framed) => {
      const relayed = relay.pass(framed);
      return relayed instanceof Promise ? relayed.then(convert) : convert(relayed);
    },
    close: () => {
      unsubscribe();
      relay.close();
    },
  };
}
