import type { Change } from "../../../core/store/index.ts";
import {
  createStubFor,
  findReferences,
  impliedReferences,
  namespaceOf,
  referenceGrantFor,
} from "../../overview/index.ts";
import type { ClusterSnapshot } from "./snapshot.ts";
import { isBackendKind } from "../../../gatewayapi/index.ts";

/** Makes up valid stubs for referenced objects that RBAC hides from the user, so `explain` can go on. */
export function stubsForUnreadObjects(
  { changes, forbidden, isUnread }: ClusterSnapshot,
  controllerName: string,
  rootNamespace = "gatewright-system",
): Promise<readonly Change[]> {
  if (forbidden.length === 0) return Promise.resolve([]);
  const present = new Set(changes.map(({ kind, key }) => `${kind} ${key}`));
  const references = changes.flatMap((change) => findReferences(change, change.object));
  const implied = changes.flatMap((change) => impliedReferences(change, change.object, rootNamespace));
  const unread = [...references, ...implied].filter(
    ({ to }) => isUnread(to.kind, namespaceOf(to.key)) && !present.has(`${to.kind} ${to.key}`),
  );
  const objects = [...Map.groupBy(unread, ({ to }) => `${to.kind} ${to.key}`).values()].flatMap((uses) => {
    const to = uses[0]?.to;
    // A Secret or ConfigMap of a filter gets no stub, because its data decides what the filter does.
    const isFilterData = !isBackendKind(to?.kind ?? "") && uses.some(({ from }) => from.kind === "HTTPFilter");
    return to === undefined || isFilterData ? [] : createStubFor(to, uses, controllerName);
  });
  const grants = references
    .filter(
      ({ from, to }) => isUnread("ReferenceGrant", namespaceOf(to.key)) && !from.field?.startsWith("spec.parentRef"),
    )
    .flatMap(({ from, to }) => referenceGrantFor(from, to));
  return Promise.resolve([...objects, ...grants]);
}
