import { kinds } from "@gatewright/crd-types";
import type { ConfigMap } from "@gatewright/crd-types/core/v1";
import { controllerAnnotation, ownLabels } from "../../../core/kubernetes-facts/index.ts";
import { fieldsOf, parseJson, textOf } from "../../../core/lib/index.ts";
import { prunedFieldsOf } from "../../../core/store/index.ts";
import { describePruned, parseHolds, prunedAdvice, removedGuardsAnnotation } from "../../../gatewayapi/index.ts";
import type { DoctorCheck } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { type DoctorResult, error, problemsOrOk } from "../result.ts";

/**
 * A check of `doctor` on guards (authentication and other fail-closed filters). The operator's saved state shows the
 * targets that have lost a guard, and the guards that stay in force although their object is gone. The state is in
 * ConfigMaps named `gatewright-<topic>-…`. The topic `holds` lists the guards of targets, `guards` holds
 * an object that was deleted with its CRD, and `specs` holds an object from which the API server may have pruned
 * fields.
 */
export const checkGuards: DoctorCheck = async ({ reader, served, namespace }) => {
  const { controller } = (await served()) ?? {};
  if (controller === undefined) return [];
  const query = { labelSelector: `${ownLabels.managedBy}=gatewright` };
  const all = await reader.list<ConfigMap>(resourcePathOf(kinds.ConfigMap, namespace), { query });
  const saved = all.filter(
    ({ metadata }) => metadata.annotations?.[controllerAnnotation] === controller && !metadata.ownerReferences,
  );
  return problemsOrOk(saved.flatMap(diagnoseSavedGuards), "no guard is lost, and no guard was deleted with its CRD");
};

function diagnoseSavedGuards({ metadata: configMapMeta, data = {} }: ConfigMap): readonly DoctorResult[] {
  const [, topic] = /^gatewright-(holds|guards|specs)-/.exec(configMapMeta.name ?? "") ?? [];
  if (topic === undefined) return [];
  const saved = fieldsOf(parseJson(Object.values(data).join("")));
  if (topic === "holds")
    return [...parseHolds(data)].flatMap(([target, { holds }]) =>
      holds
        .filter(({ isDeleted, role }) => isDeleted && role !== "tls")
        .map(({ guard }) =>
          error(
            `${target} has lost its guard ${guard}`,
            `create it again, or give ${target} the annotation ${removedGuardsAnnotation}: ${guard.slice(guard.indexOf("/") + 1)}`,
          ),
        ),
    );
  const { namespace, name } = fieldsOf(saved["metadata"]);
  const title = `${textOf(saved["kind"])} ${textOf(namespace)}/${textOf(name)}`;
  const advice = `create it again, or delete the operator's saved copy: kubectl -n ${configMapMeta.namespace} delete configmap ${configMapMeta.name}`;
  if (topic === "guards") return [error(`${title} was deleted with its CRD, and stays in force`, advice)];
  const pruned = prunedFieldsOf(saved);
  return pruned.length === 0 ? [] : [error(`${title}: ${describePruned(pruned)}`, prunedAdvice)];
}
