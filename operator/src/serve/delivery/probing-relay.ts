import { fromBinary } from "@bufbuild/protobuf";
import { DeltaDiscoveryRequestSchema } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import type { Relay } from "../ads/index.ts";
import type { MirrorModules } from "./mirror-modules.ts";
import { NetworkFilters } from "./network-filters.ts";
import type { Probes } from "./probes.ts";
import { findReferences } from "./reference.ts";
import type { ModuleRelay } from "./relay.ts";

/** Adds probes for downloads and network filters to the relay of a delta stream. Without `mirror`, Envoy downloads nothing. */
export function withProbes(relay: ModuleRelay, probes: Probes, mirror?: MirrorModules): Omit<Relay, "close"> {
  const filters = new NetworkFilters(probes);
  return {
    observe: (bytes) => {
      const request = fromBinary(DeltaDiscoveryRequestSchema, bytes);
      for (const each of [mirror, filters, probes]) each?.observe(request);
    },
    pass: (framed) => {
      const convert = () => filters.pass(relay.pass(framed));
      return mirror?.prepare(findReferences(framed))?.then(convert) ?? convert();
    },
  };
}
