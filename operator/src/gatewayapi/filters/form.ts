// Parses an HTTPFilter's spec in its three forms: typed (a field such as `jwt`), opaque (raw Envoy config in
// `typedConfig`), and built-in (a property of the rule, such as `idleTimeout`).
import type { HTTPFilterSpec, LuaScript, TargetRef } from "@gatewright/crd-types/config/v1";
import { GroupName } from "@gatewright/crd-types/gateway/v1";
import type { ExtensionSpec } from "../../core/ir/index.ts";
import {
  knownFilters,
  traitsOf,
  traitsOfName,
  typedFormFields,
  typedForms,
  type ValueReader,
} from "../../filters/index.ts";
import type { Problem } from "../problem.ts";
import type { RuleSetting } from "../views.ts";
import { builtInFields, builtInFieldsOf, translateBuiltIn } from "./built-in.ts";
import { selectorProblem } from "./selectors.ts";
import { fillValuesForCode, fillValuesFrom } from "./values-from.ts";
import { targetedBackend } from "../backend-objects.ts";

export type ParsedForm =
  | {
      readonly kind: "form";
      readonly spec: ExtensionSpec;
      readonly scope: "route" | "chain";
      /** Typed forms cannot express anything unsafe, so the allow-list does not apply to them. */
      readonly typed: boolean;
      /** Maps a path in `spec` to the field that the user wrote. */
      readonly authorsPath: (path: string) => string;
    }
  | { readonly kind: "built-in"; readonly builtIn: RuleSetting }
  | { readonly kind: "problem"; readonly field: string; readonly message: string };

const scopes: ReadonlyMap<string, "route" | "chain"> = new Map([
  ["route", "route"],
  ["ROUTE", "route"],
  ["SCOPE_UNSPECIFIED", "route"],
  ["SCOPE_ROUTE", "route"],
  ["chain", "chain"],
  ["CHAIN", "chain"],
  ["SCOPE_CHAIN", "chain"],
  ["SCOPE_INBOUND", "chain"],
]);

const problem = (field: string, message: string): ParsedForm => ({ kind: "problem", field, message });

/** The name of the backend that a targetRef refers to, if it refers to one. */
export const targetedBackendOf = (ref: TargetRef, namespace: string): string | undefined =>
  targetedBackend(ref.group === "core" ? { ...ref, group: "" } : ref, namespace);

const connectionKinds = ["TCPRoute", "TLSRoute", "UDPRoute"] as const;

export const targetableRouteKinds = ["HTTPRoute", "GRPCRoute", ...connectionKinds] as const;

/** Whether this is a kind of route for TCP, TLS or UDP. */
export const isL4RouteKind = (kind: string): boolean => connectionKinds.some((each) => each === kind);

/** The kind of a target that is a route. The group may be left out, since the core group has no such kinds. */
export const routeKindOf = ({
  group = "",
  kind,
}: Partial<TargetRef>): (typeof targetableRouteKinds)[number] | undefined =>
  group === "" || group === GroupName ? targetableRouteKinds.find((each) => each === kind) : undefined;

/** The targets and selectors of an HTTPFilter, each with its field path. */
export const targetsWithFields = ({ targetRefs = [], targetSelectors = [] }: HTTPFilterSpec) => [
  ...targetRefs.map((ref) => ({ field: "spec.targetRefs", ...attachmentLevelOf(ref) })),
  ...targetSelectors.map(({ kind }) => ({
    field: "spec.targetSelectors",
    ...attachmentLevelOf({ group: "", kind, name: "" }),
  })),
];

const attachmentLevelOf = (ref: TargetRef) => ({
  isBackend: targetedBackendOf(ref, "") !== undefined,
  isRoute: routeKindOf(ref) !== undefined,
});

/** The scope of an HTTPFilter. Undefined for an unknown one, which a file may contain. */
export const filterScopeOf = ({ scope = "route" }: HTTPFilterSpec): "route" | "chain" | undefined => scopes.get(scope);

/**
 * Whether an HTTPFilter asks to run on the nodes of its Service's pods, as all filters of a port with mTLS do. It has
 * the scope `chain`, except that a port may have several such filters.
 */
export const hasInboundScope = ({ scope }: HTTPFilterSpec): boolean => scope === "SCOPE_INBOUND";

/**
 * The name of the Envoy filter that an HTTPFilter configures, valid or not. If it sets a property of the rule instead,
 * the name of that field, such as `idleTimeout`.
 */
export const filterNameOf = (spec: HTTPFilterSpec): string | undefined =>
  spec.filter ?? typedForms(spec)[0]?.filter ?? builtInFieldsOf(spec)[0];

/** Warnings about an HTTPFilter's typed form: mistakes that do not make it invalid. */
export const formWarnings = (spec: HTTPFilterSpec): readonly Problem[] =>
  typedForms(spec).flatMap((form) =>
    form.warnings().map(({ field, message, rule }) => ({
      reason: rule ?? (form.field === "lua" ? "script" : "NoEffect"),
      field: `spec.${form.field}.${field}`,
      message,
    })),
  );

export function parseForm(filterSpec: HTTPFilterSpec, values: ValueReader): ParsedForm {
  const scope = filterScopeOf(filterSpec);
  if (scope === undefined)
    return problem("spec.scope", `${JSON.stringify(filterSpec.scope)} is neither route nor chain`);
  const wrong = selectorProblem(filterSpec);
  if (wrong !== undefined) return problem(wrong.field, wrong.message);
  return parseTyped(filterSpec, scope, values) ?? parseOpaque(filterSpec, scope, values);
}

const onlyForRoutesMessage = "can target only routes and their rules";

function parseTyped(filterSpec: HTTPFilterSpec, scope: "route" | "chain", values: ValueReader): ParsedForm | undefined {
  const forms = typedForms(filterSpec);
  const fields = [...forms.map(({ field }) => field), ...builtInFieldsOf(filterSpec)];
  if (fields.length > 0 && (filterSpec.filter ?? filterSpec.typedConfig) !== undefined)
    return problem("spec", `${fields[0]} cannot be combined with filter and typedConfig`);
  if (fields.length > 1) return problem("spec", `${fields.join(" and ")} cannot be combined`);
  const [typed] = forms;
  if (typed === undefined) return parseBuiltIn(filterSpec, values);
  const wrong = typed.problem();
  if (wrong !== undefined) return problem(`spec.${typed.field}.${wrong.field}`, wrong.message);
  const targets = targetsWithFields(filterSpec);
  const backend = targets.find(({ isBackend }) => isBackend);
  if (traitsOfName(typed.filter).replacesResponses && backend)
    return problem(backend.field, `Services do not support ${typed.field}; refer to the filter from a rule`);
  const isOfBackends = backend !== undefined && targets.every(({ isBackend }) => isBackend);
  if (traitsOfName(typed.filter).runsInCluster && !isOfBackends)
    return problem("spec.targetRefs", `${typed.field} needs targets, and all of them must be backends`);
  const script = filterSpec.lua && luaWithParameters(filterSpec.lua, filterSpec, values);
  if (script && "message" in script) return problem(script.field, script.message);
  const spec = script ? { filter: typed.filter, typedConfig: script } : typed.specOf(values);
  // The traits of a filter in `knownFilters` are looked up by name alone, because `traitsOf` needs an encoded
  // configuration, and this one is not encoded yet.
  const traits = knownFilters.has(spec.filter)
    ? traitsOfName(spec.filter)
    : traitsOf({ filter: spec.filter, config: spec.typedConfig });
  const other = targets.find(({ isRoute }) => !isRoute);
  if (other && traits.rewritesPath)
    return problem(other.field, `a filter that may change the path ${onlyForRoutesMessage}`);
  return { kind: "form", spec, scope, typed: true, authorsPath: typed.authorsPath };
}

function luaWithParameters(lua: LuaScript, { valuesFrom = [] }: HTTPFilterSpec, values: ValueReader) {
  if (lua.filterContext === undefined && valuesFrom.length === 0) return lua;
  const filled = fillValuesForCode("lua.filterContext", lua.filterContext, valuesFrom, values);
  return "message" in filled ? filled : { ...lua, filterContext: filled.config };
}

function parseBuiltIn(filterSpec: HTTPFilterSpec, values: ValueReader): ParsedForm | undefined {
  const builtIn = translateBuiltIn(filterSpec, values);
  if (builtIn === undefined) return undefined;
  if ("message" in builtIn) return problem(`spec.${builtIn.field}`, builtIn.message);
  const other = targetsWithFields(filterSpec).find(({ isRoute }) => !isRoute);
  return other
    ? problem(other.field, `${filterNameOf(filterSpec)} ${onlyForRoutesMessage}`)
    : { kind: "built-in", builtIn };
}

function parseOpaque(filterSpec: HTTPFilterSpec, scope: "route" | "chain", values: ValueReader): ParsedForm {
  const { filter, typedConfig, valuesFrom = [] } = filterSpec;
  if (filter === undefined && typedConfig === undefined)
    return problem(
      "spec",
      `needs filter and typedConfig, or one of ${[...typedFormFields, ...builtInFields].toSorted().join(", ")}`,
    );
  if (filter === undefined || filter === "") return problem("spec.filter", "must be the name of an Envoy filter");
  if (typedConfig === undefined) return problem("spec.typedConfig", "must be the filter's per-route configuration");
  const known = knownFilters.get(filter);
  if (known !== undefined && (known.server === undefined) !== (filterSpec.backendRef === undefined))
    return problem("spec.backendRef", known.server ? `must name the server of ${filter}` : `${filter} calls no server`);
  const form = { kind: "form", scope, typed: false, authorsPath: (path: string) => path } as const;
  if (valuesFrom.length === 0) return { ...form, spec: { filter, typedConfig } };
  const filled = fillValuesFrom(typedConfig, valuesFrom, values);
  if ("message" in filled) return problem(filled.field, filled.message);
  return { ...form, spec: { filter, typedConfig: filled.config } };
}
