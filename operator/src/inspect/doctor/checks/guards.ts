import { kinds } from "@gatewright/crd-types";
import type { ConfigMap } from "@gatewright/crd-types/core/v1";
import { controllerAnnotation, fieldsOf, ownLabels, parseJson, textOf } from "../../../core/lib/index.ts";
import { prunedFieldsOf } from "../../../core/store/index.ts";
import { describePruned, parseRouteKey, prunedAdvice, publicLabel } from "../../../gatewayapi/index.ts";
import type { DoctorCheck } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { type DoctorResult, error, problemsOrOk } from "../result.ts";

/**
 * A check of `doctor` on guards (authentication and other fail-closed filters). The operator's saved state shows the
 * routes that lost their last guard, and the guards that stay in force although their object is gone. The state is in
 * ConfigMaps named `gatewright-<topic>-…`. The topic `losses` lists routes that lost their last guard, `guards` holds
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
  return problemsOrOk(
    saved.flatMap(diagnoseSavedGuards),
    "no route has lost its last guard, and no guard was deleted with its CRD",
  );
};

function diagnoseSavedGuards({ metadata: configMapMeta, data = {} }: ConfigMap): readonly DoctorResult[] {
  const [, topic] = /^gatewright-(losses|guards|specs)-/.exec(configMapMeta.name ?? "") ?? [];
  if (topic === undefined) return [];
  const saved = fieldsOf(parseJson(Object.values(data).join("")));
  if (topic === "losses")
    return Object.keys(saved)
      .map(parseRouteKey)
      .map(({ kind, key }) =>
        error(
          `a rule of ${kind} ${key} has lost its last guard`,
          `give it a guard again, or give the route the label ${publicLabel}: "true"`,
        ),
      );
  const { namespace, name } = fieldsOf(saved["metadata"]);
  const title = `${textOf(saved["kind"])} ${textOf(namespace)}/${textOf(name)}`;
  const advice = `create it again, or delete the operator's saved copy: kubectl -n ${configMapMeta.namespace} delete configmap ${configMapMeta.name}`;
  if (topic === "guards") return [error(`${title} was deleted with its CRD, and stays in force`, advice)];
  const pruned = prunedFieldsOf(saved);
  return pruned.length === 0 ? [] : [error(`${title}: ${describePruned(pruned)}`, prunedAdvice)];
}
