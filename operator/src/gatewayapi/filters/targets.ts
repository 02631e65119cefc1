import type { HTTPFilter, TargetRef } from "@gatewright/crd-types/config/v1";
import {
  HTTPFilterReasonInvalid,
  HTTPFilterReasonInvalidTarget,
  HTTPFilterReasonTargetNotFound,
} from "@gatewright/crd-types/config/v1";
import type { Service } from "@gatewright/crd-types/core/v1";
import { routeChoosingExtensionFilters } from "../../core/ir/index.ts";
import { objectKey } from "../../core/store/index.ts";
import type { Problem } from "../problem.ts";
import { filterNameOf, scopeOf } from "./form.ts";

/** A Service that an HTTPFilter names, in its own namespace. */
export type FilterTarget = {
  readonly service: string;
  /** The name of the port; undefined: all ports. */
  readonly port?: string;
  readonly field: string;
};

const isService = ({ group = "", kind = "Service" }: Partial<TargetRef>): boolean =>
  (group === "" || group === "core") && kind === "Service";

export const targetsOf = ({ metadata: { namespace = "" }, spec }: HTTPFilter): readonly FilterTarget[] =>
  (spec.targetRefs ?? []).flatMap((ref, index) =>
    isService(ref)
      ? [
          {
            service: objectKey(namespace, ref.name),
            ...(ref.sectionName !== undefined && ref.sectionName !== "" && { port: ref.sectionName }),
            field: `spec.targetRefs[${index}]`,
          },
        ]
      : [],
  );

/** Reports targets of unsupported kinds. */
export const strangeTargets = ({ spec }: HTTPFilter): readonly Problem[] =>
  (spec.targetRefs ?? []).flatMap((ref, index) => {
    if (isService(ref)) return [];
    const { group = "", kind } = ref;
    const message = `${JSON.stringify(group === "" ? kind : `${kind}.${group}`)} is not supported as a target; Service is`;
    return [{ reason: HTTPFilterReasonInvalidTarget, field: `spec.targetRefs[${index}]`, message }];
  });

/** Why a filter has no effect with its targets, whichever Services there are; undefined: it may have one. */
export function misplacement(filter: HTTPFilter): Problem | undefined {
  const field = "spec.targetRefs";
  if (scopeOf(filter.spec) === "chain" && (filter.spec.targetRefs ?? []).length === 0)
    return { reason: HTTPFilterReasonInvalid, field, message: "a filter of scope chain needs a target" };
  const name = filterNameOf(filter.spec);
  return name !== undefined && routeChoosingExtensionFilters.includes(name) && targetsOf(filter).length > 0
    ? { reason: HTTPFilterReasonInvalidTarget, field, message: `Services do not support ${name}` }
    : undefined;
}

/** Why a filter cannot be attached to a target; undefined: it can. */
export function missingTarget(
  { service, port, field }: FilterTarget,
  object: Service | undefined,
): Problem | undefined {
  const reason = HTTPFilterReasonTargetNotFound;
  if (object === undefined) {
    const subject = { kind: "Service", key: service, trouble: "missing" } as const;
    return { reason, field, subject, message: `Service ${service} does not exist` };
  }
  return port === undefined || object.spec?.ports?.some(({ name }) => name === port)
    ? undefined
    : { reason, field: `${field}.sectionName`, message: `Service ${service} has no port named ${port}` };
}
