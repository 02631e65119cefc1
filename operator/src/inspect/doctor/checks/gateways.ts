import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import type { Check } from "../cluster-facts.ts";
import { error, orOk, type Result, warning } from "../result.ts";

/**
 * Checks that Gateways and their listeners are programmed. Gateways without an address are left to `gateway-addresses`.
 */
export const checkGateways: Check = async ({ served }) => {
  const gateways = ((await served())?.gateways ?? []).filter(({ status }) => status?.addresses?.length);
  if (gateways.length === 0) return [];
  return orOk(gateways.flatMap(problemsOf), `each Gateway with an address is programmed (${gateways.length})`);
};

function problemsOf({ metadata: { namespace, name }, status }: Gateway): readonly Result[] {
  const [gateway, describe] = [`Gateway ${namespace}/${name}`, `kubectl -n ${namespace} describe gateway ${name}`];
  const cause = ["Accepted", "Programmed"]
    .map((wanted) => status?.conditions?.find(({ type }) => type === wanted))
    .find((condition) => condition !== undefined && condition.status !== "True");
  if (cause !== undefined) return [error(`${gateway} is not ${cause.type.toLowerCase()}: ${cause.message}`, describe)];
  return (status?.listeners ?? []).flatMap(({ name: listener, conditions }) =>
    conditions
      .filter(({ type, status: isSo }) => type in lacks && isSo === "False")
      .map(({ type, message }) => warning(`listener ${listener} of ${gateway} ${lacks[type]}: ${message}`, describe)),
  );
}

const lacks: Readonly<Record<string, string>> = {
  Programmed: "is not programmed",
  HTTP3: "serves no HTTP/3",
  SplitRouteTable: "is slow to change",
};
