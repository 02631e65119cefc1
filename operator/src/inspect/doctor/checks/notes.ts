import { kinds } from "@gatewright/crd-types";
import type { HTTPFilter, ServicePolicy } from "@gatewright/crd-types/config/v1";
import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import { storeKeyOf } from "../../../core/store/index.ts";
import type { DoctorCheck } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { problemsOrOk, warning } from "../result.ts";

/**
 * A check of `doctor`: reports the HTTPFilters and ServicePolicies that are not accepted, and the warnings in the true
 * Accepted conditions of these and of Gateways.
 */
export const checkNotes: DoctorCheck = async ({ reader, installation, served }) => {
  if ((await installation()) === undefined) return [];
  const lists = await Promise.all(
    (["HTTPFilter", "ServicePolicy"] as const).map(async (kind) =>
      (await reader.list<HTTPFilter | ServicePolicy>(resourcePathOf(kinds[kind]))).map((object) => ({ kind, object })),
    ),
  );
  // The check `gateways` reports those that are not accepted.
  const gateways = ((await served())?.gateways ?? []).filter(
    (gateway) => acceptedConditionOf(gateway)?.status === "True",
  );
  const all = [...gateways.map((object) => ({ kind: "Gateway", object })), ...lists.flat()];
  const warnings = all.flatMap(({ kind, object }) => {
    const { status, message } = acceptedConditionOf(object) ?? {};
    const describe = `kubectl -n ${object.metadata.namespace} describe ${kind.toLowerCase()} ${object.metadata.name}`;
    if (status === "False") return warning(`${kind} ${storeKeyOf(object)} is not accepted: ${message}`, describe);
    return status === "True" && message ? warning(`${kind} ${storeKeyOf(object)}: ${message}`, describe) : [];
  });
  return all.length === 0 ? [] : problemsOrOk(warnings, "no filter, policy or Gateway has a warning");
};

const acceptedConditionOf = ({ status }: Gateway | HTTPFilter | ServicePolicy) =>
  status?.conditions?.find(({ type }) => type === "Accepted");
