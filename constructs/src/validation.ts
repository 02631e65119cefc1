// Validates an app's objects at synthesis, as a cluster, Gatewright and Envoy would.
import { type CheckOptions, checkObjects } from "@gatewright/check";
import { ApiObject, App } from "cdk8s";
import type { Construct, IConstruct } from "constructs";
import { knownOptions } from "./options.ts";

/** The context key with which an app describes its cluster. The value `false` disables the checks. */
const settings = "gatewright.dev/check";

const apps = new WeakSet<IConstruct>();
const problems = new WeakMap<IConstruct, string[]>();

/**
 * Makes the construct's app check its objects at synthesis. All objects of an app are checked together, and once,
 * however many constructs and charts it has.
 */
export function validateAtSynth(construct: Construct): void {
  const { root } = construct.node;
  if (apps.has(root)) return;
  apps.add(root);
  const isDone = root instanceof App ? watchSynth(root) : () => false;
  const warned = new Set<string>();
  // This validation returns no errors itself, but hands each to the construct that it concerns: cdk8s validates those
  // after the root, and prefixes each error with the path of the construct that returned it.
  root.node.addValidation({ validate: () => (isDone() || checkAll(root, warned), []) });
}

/**
 * Returns a function that tells whether this synthesis has already validated the app. cdk8s validates all constructs
 * again for each chart that it writes.
 */
function watchSynth(app: App): () => boolean {
  let asked = 0;
  let isSynth = false;
  const once =
    <Result>(synth: () => Result) =>
    (): Result => {
      [asked, isSynth] = [0, true];
      try {
        return synth();
      } finally {
        isSynth = false;
      }
    };
  app.synth = once(app.synth.bind(app));
  app.synthYaml = once(app.synthYaml.bind(app));
  return () => isSynth && asked++ > 0;
}

function checkAll(root: IConstruct, warned: Set<string>): void {
  const options: CheckOptions | false | undefined = root.node.tryGetContext(settings);
  if (options === false) return;
  knownOptions(settings, options ?? {}, ["isComplete", "channel", "gatewayClass", "controllerName", "rootNamespace"]);
  const objects = root.node.findAll().filter((construct) => ApiObject.isApiObject(construct));
  const byPath = new Map(objects.map((object) => [object.node.path, object]));
  for (const object of objects) problems.get(object)?.splice(0);
  const rendered = objects.map((object) => ({ name: object.node.path, object: object.toJson() }));
  for (const finding of checkObjects(rendered, options)) {
    const { name, field, message, severity } = finding;
    const text = field === "" ? message : `${field}: ${message}`;
    if (severity === "error") problemsOf(byPath.get(name) ?? root).push(text);
    else if (!warned.has(`${name} ${text}`)) process.stderr.write(`warning: [${name}] ${text}\n`);
    warned.add(`${name} ${text}`);
  }
}

/** The list of errors that the construct's validation will return. The caller adds to it. */
function problemsOf(construct: IConstruct): string[] {
  const known = problems.get(construct);
  if (known !== undefined) return known;
  const own: string[] = [];
  problems.set(construct, own);
  construct.node.addValidation({ validate: () => own });
  return own;
}
