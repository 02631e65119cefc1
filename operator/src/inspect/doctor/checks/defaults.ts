import { defaultsAnnotation, latestDefaults } from "@gatewright/crd-types/internal";
import { fieldAt, removedFields } from "../../../core/lib/index.ts";
import { budgetBytesOf } from "../../../gatewayapi/index.ts";
import { readClassSettings } from "../class-settings.ts";
import type { DoctorCheck } from "../cluster-facts.ts";
import { ok, warning } from "../result.ts";
import { budgetConditionOf } from "./budgets.ts";

/** A check of `doctor`: what the latest named set of default settings would change for an older GatewayClass. */
export const checkDefaults: DoctorCheck = async (cluster) => {
  const { classes = [], gateways = [] } = (await cluster.served()) ?? {};
  const outdatedClasses = classes.filter(
    ({ metadata }) => metadata.annotations?.[defaultsAnnotation] !== latestDefaults,
  );
  return await Promise.all(
    outdatedClasses.map(async (gatewayClass) => {
      const [current, next] = [
        await readClassSettings(gatewayClass, cluster),
        await readClassSettings(gatewayClass, cluster, latestDefaults),
      ];
      const added = removedFields(next, current).map(
        (path) => `${path.join(".")}: ${JSON.stringify(fieldAt(next, ...path))}`,
      );
      const effect = added.length === 0 ? "would change nothing" : `would add ${added.join(", ")}`;
      const { name } = gatewayClass.metadata;
      const headline = `GatewayClass ${name} does not have the defaults ${latestDefaults}`;
      const command = `kubectl annotate gatewayclass ${name} ${defaultsAnnotation}=${latestDefaults} --overwrite`;
      const overBudget = gateways
        .filter(
          (gateway) => gateway.spec.gatewayClassName === name && budgetConditionOf(gateway)?.reason === "OverBudget",
        )
        .map(({ metadata }) => `Gateway ${metadata.namespace}/${metadata.name}`);
      if (overBudget.length === 0 || budgetBytesOf(next, "configuration") === undefined)
        return { ...ok(`${headline}, which ${effect}`), advice: `to get them, run ${command}` };
      return warning(
        `${headline}, which would refuse all routes that are past their budget at ${overBudget.join(", ")}; otherwise they ${effect}`,
        `first raise spec.namespaceBudget.configuration in the class's MeshConfig until this warning ends, and then run ${command}`,
      );
    }),
  );
};
