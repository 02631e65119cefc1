import type { TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import { keyOfOrigin } from "../../core/ir/index.ts";
import { keyOf } from "../../core/store/index.ts";
import { listed } from "../messages.ts";
import type { Problem } from "../problem.ts";
import { targetedServices } from "../refs/index.ts";
import type { Extensions } from "./extensions.ts";
import { notServed } from "./missed-targets.ts";
import { isOfConnections, matchesPort } from "./of-services.ts";
import type { ServiceUse } from "./service-uses.ts";

/** Warns of the Gateways that forward to an extension's Services without running it. */
export function skippingGateways(
  object: TrafficExtension,
  { uses, running }: Pick<Extensions, "uses" | "running">,
): readonly Problem[] {
  const { spec } = object;
  if (spec.atGateways === false) return [];
  const isRun = ({ gateway, listenerPort, hasRequests }: ServiceUse) =>
    (hasRequests || isOfConnections(spec)) &&
    (running.get(`Gateway ${gateway}`) ?? []).some(
      ({ extension: { origin }, ports }) => keyOfOrigin(origin) === keyOf(object) && ports.includes(listenerPort),
    );
  const remedyFor = ({ hasRequests }: ServiceUse) =>
    isOfConnections(spec)
      ? "a Gateway cannot run a Service's extension of type NETWORK; set spec.atGateways: false to accept that"
      : hasRequests
        ? "set spec.atGateways: true to run it there, or false to accept that"
        : "it cannot run on the connections of a TCPRoute or TLSRoute";
  return [...new Set(targetedServices(object))].flatMap((service) => {
    const skipping = (uses?.get(service) ?? []).filter((use) => matchesPort(spec, use.port) && !isRun(use));
    return [...Map.groupBy(skipping, remedyFor)].map(([remedy, own]): Problem => {
      const gateways = listed([...new Set(own.map(({ gateway }) => `Gateway ${gateway}`))]);
      const message = `Service ${service} is reached without this extension by ${gateways}; ${remedy}`;
      return { reason: notServed, field: "spec.targetRefs", message, isWarning: true };
    });
  });
}
