// Gateway API v1.7 renamed fields of `sessionPersistence`. We support its earlier releases too, so objects from files and
// from clusters get the current names before anything else reads them.
import type { Path } from "@gatewright/crd-types/schema";
import { type Fields, fieldOf, fieldsOf, isFields } from "../../../core/lib/index.ts";
import type { StoredKind } from "../../../core/store/index.ts";

export type FormerField = { readonly path: Path; readonly current: string };

/** An object with the current names of its fields, and the former names that it had. */
export function withCurrentFields(
  kind: StoredKind,
  object: Fields,
): { readonly object: Fields; readonly former: readonly FormerField[] } {
  const former: FormerField[] = [];
  function renameSessionFields(ruleOrSpec: unknown, at: Path): unknown {
    const session = fieldOf(ruleOrSpec, "sessionPersistence");
    // No release has both the old and the new names, so an object that mixes them keeps its unknown fields.
    if (!isFields(session) || "cookie" in session || "header" in session) return ruleOrSpec;
    const { sessionName: name, cookieConfig, ...others } = session;
    const sessionField = others["type"] === "Header" ? "header" : "cookie";
    if ((name ?? cookieConfig) === undefined || (cookieConfig !== undefined && !isFields(cookieConfig)))
      return ruleOrSpec;
    if (name !== undefined)
      former.push({ path: [...at, "sessionPersistence", "sessionName"], current: `${sessionField}.name` });
    if (cookieConfig !== undefined)
      former.push({ path: [...at, "sessionPersistence", "cookieConfig"], current: "cookie" });
    const sessionSettings = { ...(sessionField === "cookie" && cookieConfig), ...(name !== undefined && { name }) };
    return { ...fieldsOf(ruleOrSpec), sessionPersistence: { ...others, [sessionField]: sessionSettings } };
  }
  const rules = kind === "HTTPRoute" || kind === "GRPCRoute" ? fieldOf(object["spec"], "rules") : undefined;
  const spec = Array.isArray(rules)
    ? {
        ...fieldsOf(object["spec"]),
        rules: rules.map((rule, index) => renameSessionFields(rule, ["spec", "rules", index])),
      }
    : kind === "XBackendTrafficPolicy" && renameSessionFields(object["spec"], ["spec"]);
  return { object: former.length === 0 ? object : { ...object, spec }, former };
}
