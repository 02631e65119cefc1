// Finds the ReferenceGrants that give a chart access to an object that it does not use.
import { ApiObject } from "cdk8s";
import type { IConstruct } from "constructs";
import type { Problem } from "./resolve.ts";
import { manifestOf } from "./unchanged.ts";

type Purpose = { readonly from: IConstruct; readonly kind: string; readonly name: string };

const purposes = new WeakMap<ApiObject, Purpose>();

/** Records for whom `grant` has created a ReferenceGrant, and for which object. */
export function recordGrant(grant: ApiObject, purpose: Purpose): void {
  purposes.set(grant, purpose);
}

/** Searches the manifests, because objects of `Include`, `Helm` and `cdk8s import` do not list their references. */
export function unusedGrant(grant: ApiObject): readonly Problem[] {
  const purpose = purposes.get(grant);
  if (purpose === undefined) return [];
  const { from, kind, name } = purpose;
  const isUsed = from.node
    .findAll()
    .filter((each) => ApiObject.isApiObject(each))
    .filter((each) => each.kind !== "ReferenceGrant")
    .some((each) => JSON.stringify({ ...manifestOf(each), metadata: undefined }).includes(JSON.stringify(name)));
  const message = `it opens the ${kind} ${name} to ${from.node.path}, where nothing refers to it`;
  return isUsed ? [] : [{ severity: "warning", field: "spec.from", rule: "no-effect", message }];
}
