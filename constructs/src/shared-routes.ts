// Warns if a route is also attached to another controller's Gateway, as during a migration, and lacks its guards there.
// Neither controller applies the other's filters; `check` finds those that only the other has.
import { checkObjects, type Finding } from "@gatewright/check";
import { findKind } from "@gatewright/crd-types";
import { entriesIn, listAt, textAt, valueAt } from "./json.ts";
import { analyzeOnce } from "./last-check.ts";
import { isTargetOf, type SharedRoute } from "./other-controllers.ts";
import { idOf, type Input, type Rendered } from "./rendered.ts";

const rule = "shared-route";

/** The objects must be valid. */
export function gapsOfSharedRoutes(shared: readonly SharedRoute[], input: Input): readonly Finding[] {
  if (shared.length === 0) return [];
  const guarded = analyzeOnce(input.rendered, input.options)
    .exposure()
    .lines.filter(({ access }) => access === "guarded");
  const otherGuards = guardsOfOthers(input);
  return shared.flatMap(({ route, others }): readonly Finding[] => {
    const at = { severity: "warning", name: route.name, rule } as const;
    const named = ownFiltersIn(route);
    // The Gateway API forbids a controller to skip a filter that it does not know.
    const refused = named.map(({ field }) => ({
      ...at,
      field,
      message: `another controller serves the route at ${others.map(idOf).join(", ")}, and must refuse the requests of a rule with an HTTPFilter`,
      hint: "give each controller a route of its own, or name the rule in the filter's targets",
    }));
    const lines = guarded.filter((line) => `${line.rule},`.startsWith(`${idOf(route)},`));
    const guards = [...new Set(lines.flatMap((line) => line.guards))]
      .filter((guard) => /^(HTTPFilter|TrafficExtension) /.test(guard))
      .filter((guard) => !named.some(({ name }) => guard.includes(`/${name} `)));
    const unguarded = others.filter(
      (gateway) => !otherGuards.some((each) => isTargetOf(each, route) || isTargetOf(each, gateway)),
    );
    if (guards.length === 0 || unguarded.length === 0) return refused;
    const message = `another controller serves it at ${unguarded.map(idOf).join(", ")}, without ${guards.join(", ")}`;
    const hint = "remove that parent, or add that controller's guard to the app or its surroundings";
    return [...refused, { ...at, field: "spec.parentRefs", message, hint }];
  });
}

const ownFiltersIn = ({ object }: Rendered) =>
  entriesIn(listAt(object, "spec.rules"), "spec.rules")
    .filter(({ value }) => textAt(valueAt(value, "extensionRef"), "kind") === "HTTPFilter")
    .map(({ field, value }) => ({ field, name: textAt(value, "extensionRef.name") }));

/**
 * Matches what `check` says about a policy that refuses unauthenticated clients, if no filter of ours replaces it. A
 * rate limit does not count, since it lets them pass.
 */
const guardMessage = / will be open, unless .*(Auth|oidc|jwt|rbac|client-ca|a TrafficExtension|an HTTPFilter takes)/;

function guardsOfOthers({ rendered, options }: Input): readonly Rendered[] {
  const unguarded = rendered.filter(({ object }) => object.kind !== "HTTPFilter" && object.kind !== "TrafficExtension");
  // All objects of one file of the surroundings have the same name, so each gets its index in place of that.
  const numbered = unguarded.map(({ object }, index) => ({ name: String(index), object }));
  return checkObjects(numbered, options)
    .filter(({ message }) => guardMessage.test(message))
    .flatMap(({ name }) => unguarded[Number(name)] ?? [])
    .filter(({ object }) => findKind(object.apiVersion, object.kind) === undefined);
}
