import type { ForeignPolicy, PolicyTarget } from "../../cluster/source/index.ts";
import { type Fields, fieldsOf, listOf, namespaceOf, textOf } from "../../core/lib/index.ts";
import { isStoredKind, type Store } from "../../core/store/index.ts";
import { matchesSelector, parseParentKey, parseRouteKey, type Translation } from "../../gatewayapi/index.ts";

type Served = Pick<Translation, "attachments"> & { readonly store: Store };
type Place = { readonly kind: string; readonly key: string; readonly listener?: string };

const maxNamed = 3;

/** Extends the warning about another implementation's policy with the routes that the policy was meant to cover. */
export function withOpenRoutes(message: string, policy: ForeignPolicy | undefined, served: Served): string {
  const routes = policy === undefined ? [] : routesReachedBy(policy, served);
  if (policy === undefined || routes.length === 0) return message;
  const rest = routes.length > maxNamed ? ` and ${routes.length - maxNamed} more` : "";
  const named = `${routes.slice(0, maxNamed).join(", ")}${rest} ${routes.length === 1 ? "is" : "are"}`;
  return /Security|Auth|Access/.test(policy.kind)
    ? `${message}: ${named} open, unless an HTTPFilter with targetRefs or on each rule takes its place`
    : `${message}: ${named} served without it; an HTTPFilter or a ServicePolicy may take its place`;
}

function routesReachedBy({ targets }: ForeignPolicy, { attachments, store }: Served): readonly string[] {
  return [...attachments.keys()]
    .flatMap((id) => {
      const route = parseRouteKey(id);
      const above = (attachments.get(id)?.parents ?? []).flatMap(({ gateway, parent, listeners }) =>
        listeners.flatMap(({ listener }) => [
          { ...parseParentKey(parent), listener },
          { kind: "Gateway", key: gateway, listener },
        ]),
      );
      const isReached = (place: Place) => targets.some((target) => isTarget(target, place, store));
      return above.length > 0 && [route, ...above].some(isReached) ? `${route.kind} ${route.key}` : [];
    })
    .toSorted();
}

function isTarget(target: PolicyTarget, { kind, key, listener }: Place, { objects }: Store): boolean {
  const { namespace = namespaceOf(key), name, sectionName, selector } = target;
  if (target.kind !== kind || namespace !== namespaceOf(key) || !isStoredKind(kind)) return false;
  if (sectionName && listener !== undefined && sectionName !== listener) return false;
  if (selector === undefined) return key === `${namespace}/${name}`;
  return matchesSelector(labelSelectorOf(selector), objects[kind].get(key)?.metadata.labels ?? {});
}

/** Reads a policy's selector defensively, since nothing has validated the policy. */
export const labelSelectorOf = ({ matchLabels, matchExpressions }: Fields) => ({
  matchLabels: Object.fromEntries(Object.entries(fieldsOf(matchLabels)).map(([key, value]) => [key, textOf(value)])),
  matchExpressions: listOf(matchExpressions)
    .map(fieldsOf)
    .map(({ key, operator, values }) => ({
      key: textOf(key),
      operator: textOf(operator),
      values: listOf(values).map(textOf),
    })),
});
