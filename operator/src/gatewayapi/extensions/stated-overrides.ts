import { moduleConfigOf, parseExtensionName, sizeProblem } from "../../core/ir/index.ts";
import type { Graph } from "../../core/lib/index.ts";
import { objectKey } from "../../core/store/index.ts";
import type { RouteSettings } from "../../modules/index.ts";
import type { Inputs } from "../inputs.ts";
import { type Grants, overrideGrantProblem } from "../refs/index.ts";
import { parsePatch } from "./patch.ts";

type Stated = { readonly target: string; readonly settings: RouteSettings };

/**
 * Returns a function that gives the overrides of a TrafficExtension by its key, whether or not a route uses them or
 * they have passed a trial.
 */
export function createStatedOverrides(
  graph: Graph,
  { store: { objects } }: Inputs,
  grants: Grants,
): (key: string) => readonly RouteSettings[] {
  function reader(kind: "HTTPFilter" | "EnvoyFilter", statedIn: (key: string, namespace: string) => readonly Stated[]) {
    const stated = graph.join<readonly Stated[]>(`overrides of ${kind}s`, {
      keysOf: [objects[kind]],
      compute: (key) => {
        const [namespace = ""] = key.split("/");
        const own = statedIn(key, namespace).filter(
          ({ target }) => overrideGrantProblem(target, { kind, namespace }, grants) === undefined,
        );
        return own.length > 0 ? own : undefined;
      },
    });
    const byTarget = graph.index(`${kind}s by overridden extension`, stated, (own) => own.map(({ target }) => target));
    return (key: string) =>
      [...(byTarget.get(key) ?? [])]
        .toSorted()
        .flatMap((each) => stated.get(each) ?? [])
        .flatMap(({ target, settings }) => (target === key ? [settings] : []));
  }

  const ofRules = reader("HTTPFilter", (key, own) => {
    const { moduleOverride } = objects.HTTPFilter.get(key)?.spec ?? {};
    if (moduleOverride === undefined) return [];
    const { namespace = own, name } = moduleOverride;
    const config = moduleConfigOf(moduleOverride).text;
    return sizeProblem(config, "") ? [] : [{ target: objectKey(namespace, name), settings: { config } }];
  });
  const ofPatches = reader("EnvoyFilter", (key) =>
    (objects.EnvoyFilter.get(key)?.spec.configPatches ?? [])
      .map(parsePatch)
      .flatMap((entries) => ("reason" in entries ? [] : entries))
      .flatMap(({ extension, problem, ...settings }) =>
        problem ? [] : [{ target: parseExtensionName(extension) ?? "", settings }],
      ),
  );
  return (key) => [...ofRules(key), ...ofPatches(key)];
}
