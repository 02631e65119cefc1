// Policies of the experimental channel that we do not apply. Where one targets our Gateways or their backends, its status says so.
import { GroupName, PolicyConditionAccepted } from "@gatewright/crd-types/gateway/v1";
import type { Table } from "../../core/lib/index.ts";
import { objectKey, type StoredKinds, type UnsupportedKind } from "../../core/store/index.ts";
import { isFalse } from "../conditions.ts";
import type { DesiredStatus } from "../views.ts";
import { ancestorsStatus, inMesh } from "./ancestors.ts";

type Surroundings = {
  readonly controllerName: string;
  /** By key; only ours. */
  readonly gateways: Table<unknown>;
  /** The Gateways that connect to any of these Services. */
  readonly reaching: (services: readonly string[]) => readonly string[];
};

export function unsupportedStatus(
  { kind, metadata: { namespace = "", generation = 0 }, spec, status }: StoredKinds[UnsupportedKind],
  { controllerName, gateways, reaching }: Surroundings,
): Pick<DesiredStatus, "generation" | "status"> | undefined {
  const targets = (group: string, wanted: string) =>
    spec.targetRefs.flatMap((ref) =>
      ref.group === group && ref.kind === wanted ? [objectKey(namespace, ref.name)] : [],
    );
  const services = targets("", "Service");
  const own = targets(GroupName, "Gateway").filter((key) => gateways.get(key) !== undefined);
  const message = `${kind} is not supported and has no effect`;
  const conditions = [isFalse(PolicyConditionAccepted, { reason: "Unsupported", message })];
  const told = ancestorsStatus(
    [...new Set([...own, ...reaching(services)])].map((gateway) => ({ gateway, conditions })),
    { generation, controllerName, services: inMesh(services, reaching), present: status?.ancestors },
  );
  return told.ancestors === undefined ? undefined : { generation, status: told };
}
