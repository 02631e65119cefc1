// What is wrong with an app: by the checks of `gatewright check`, and by those that only constructs allow.
import { type CheckOptions, checkObjects, type Finding as ObjectFinding } from "@gatewright/check";
import { ApiObject } from "cdk8s";
import type { IConstruct } from "constructs";
import { type ConstructProblem, mistakesOf, undefinedEntries, unquotedNumbers } from "./app-mistakes.ts";
import { resolutionOf, settingsKey } from "./kubernetes-object.ts";
import { existingOf, hintForMissing } from "./missing-objects.ts";
import { knownOptions } from "./options.ts";
import type { Manifest } from "./origins.ts";
import type { Problem } from "./resolve.ts";
import { bypassedGuards } from "./shared-hosts.ts";

/** The value of the context key `gatewright.dev/check`, which describes the app's cluster. */
export type CheckSettings = Omit<CheckOptions, "existing"> & {
  /** If true, warnings fail the synthesis too, unless they are acknowledged. */
  readonly strict?: boolean;
};

const acknowledged = new WeakMap<IConstruct, Set<string>>();

/**
 * Says that the warnings of these rules are expected, for a construct and everything in it. Each warning ends with its
 * rule, such as `[no-effect]`.
 */
export function acknowledge(construct: IConstruct, ...rules: readonly [string, ...string[]]): void {
  acknowledged.set(construct, new Set([...(acknowledged.get(construct) ?? []), ...rules]));
}

export const isAcknowledged = ({ construct, severity, rule }: ConstructProblem): boolean =>
  severity === "warning" && construct.node.scopes.some((scope) => acknowledged.get(scope)?.has(rule));

/** The app's settings for the checks, or `false` if it has switched them off. */
export function settingsOf(root: IConstruct): CheckSettings | false {
  const settings: CheckSettings | false = root.node.tryGetContext(settingsKey) ?? {};
  const known = ["strict", "isComplete", "channel", "gatewayClass", "controllerName", "rootNamespace"] as const;
  return settings === false ? false : knownOptions(settingsKey, settings, known);
}

export const objectsIn = (root: IConstruct): readonly ApiObject[] =>
  root.node.findAll().filter((construct) => ApiObject.isApiObject(construct));

/** The app as `@gatewright/check` takes it. The name of each object is the path of its construct. */
export function renderApp(root: IConstruct, settings: CheckSettings) {
  const objects = objectsIn(root);
  const rendered = objects.map((each): { name: string; object: Manifest } => ({
    name: each.node.path,
    object: each.toJson(),
  }));
  const manifests = rendered.map(({ object }) => object);
  const options: CheckOptions = { ...settings, existing: existingOf(objects, manifests, settings.isComplete === true) };
  return { objects, rendered, options };
}

/** All problems of the app that are not acknowledged. It calls `render` only if the app can be rendered. */
export function problemsOfApp(
  root: IConstruct,
  settings: CheckSettings,
  render = () => renderApp(root, settings),
): readonly ConstructProblem[] {
  const ofReferences = objectsIn(root).flatMap((construct) =>
    resolutionOf(construct).problems.map((problem) => ({ ...problem, construct })),
  );
  // An object with a wrong reference cannot be written, and without it the checks would mislead.
  const errors = ofReferences.filter(({ severity }) => severity === "error");
  if (errors.length > 0) return errors;
  const { objects, rendered, options } = render();
  const holes = objects.flatMap((object, index) => undefinedEntries(object, rendered[index]?.object));
  if (holes.length > 0) return holes;
  const byPath = new Map(objects.map((object) => [object.node.path, object]));
  const ofObject = (finding: ObjectFinding): ConstructProblem => {
    const { severity, name, field, rule, message } = finding;
    const object = byPath.get(name);
    const hint = rule === "not-among-files" && object ? hintForMissing(object, field, objects, settings) : finding.hint;
    return { construct: object ?? root, severity, field, rule, message: hint ? `${message} (${hint})` : message };
  };
  const findings = checkObjects(rendered, options);
  const isValid = findings.every(({ severity }) => severity !== "error");
  return [
    ...ofReferences,
    ...mistakesOf(root, objects, settings.rootNamespace ?? "gatewright-system"),
    ...objects.flatMap((object, index) => unquotedNumbers(object, rendered[index]?.object)),
    ...[...findings, ...(isValid ? bypassedGuards(rendered, options) : [])].map(ofObject),
  ].filter((problem) => !isAcknowledged(problem));
}

/** A problem in one line, without its construct. A warning ends with the rule by which it can be acknowledged. */
export const describeProblem = ({ severity, field, message, rule }: Problem): string =>
  `${field === "" ? "" : `${field}: `}${message}${severity === "warning" ? ` [${rule}]` : ""}`;
