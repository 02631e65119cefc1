// Writes the cdk8s app of `gatewright to-typescript`: a chart for each namespace, each object after its references.
import { Findings } from "@gatewright/constructs/assertions";
import { productOf } from "@gatewright/constructs/internal";
import { findKindInGroup, groupOf } from "@gatewright/crd-types";
import { App, Chart } from "cdk8s";
import { fieldsOf, textOf } from "../../core/lib/index.ts";
import { CallExpression, type Code, identifiersIn, printCode, Variable } from "./code.ts";
import { writeConstruct } from "./construct.ts";
import type { LinkedTarget, ReferenceTarget } from "./link.ts";
import type { PreparedManifest } from "./manifest.ts";
import { createNameAllocator } from "./names.ts";

export type ManifestSource = { readonly manifest: PreparedManifest; readonly file: string };

export type WrittenApp<S> = {
  readonly text: string;
  /** The objects that cdk8s cannot synthesize, and that the text lacks. */
  readonly failed: readonly S[];
};

/** A statement `const NAME = CODE;`. It has no variable if nothing uses the name. */
type AppStatement = { readonly name?: string; readonly code: Code; readonly comment?: string };

/** A longer chain of references is cut, so that the stack is bounded. The reference at the cut stays text. */
const maxDepth = 16;

export function writeApp<S extends ManifestSource>(
  sources: readonly S[],
  { hasErrors }: { readonly hasErrors: boolean },
): WrittenApp<S> {
  const root = new App();
  const app = new Variable("app", root);
  const names = createNameAllocator();
  const statements: AppStatement[] = [];
  const charts = new Map<string | undefined, Variable>();
  /** The entry is undefined while the object is being written, so a cycle of references ends there. */
  const targets = new Map<S, LinkedTarget | undefined>();
  const failed: S[] = [];
  const byName = Map.groupBy(
    [
      ...sources.map((source) => ({ source, ...identityOf(source) })),
      ...sources.flatMap((source) => generatedObjectsOf(source)),
    ],
    targetKey,
  );
  const hasCrds = sources.some((source) => identityOf(source).kind === "CustomResourceDefinition");

  function chartOf(namespace: string | undefined): Variable {
    const known = charts.get(namespace);
    if (known !== undefined) return known;
    const main = hasCrds && namespace !== undefined ? chartOf(undefined) : undefined;
    const id = names.id("app", namespace ?? "main");
    const props = namespace === undefined ? [] : [{ namespace }];
    const chart = new Variable(names.variable(namespace ?? "main", "Chart"), new Chart(root, id, ...props));
    charts.set(namespace, chart);
    statements.push({
      name: chart.name,
      code: new CallExpression("new Chart", [app, id, ...props], () => chart.value),
    });
    // cdk8s then numbers the files, so that kubectl applies the CRDs before their objects.
    if (main !== undefined)
      statements.push({ code: new CallExpression(`${chart.name}.addDependency`, [main], () => undefined) });
    return chart;
  }

  function writeObject(source: S, depth: number): LinkedTarget | undefined {
    if (targets.has(source) || depth > maxDepth) return targets.get(source);
    targets.set(source, undefined);
    const { kind, name, namespace } = identityOf(source);
    const find = (reference: ReferenceTarget) => {
      const named = (byName.get(targetKey(reference)) ?? []).filter(({ group }) => isInGroup(group, reference));
      const target = named.find((each) => each.source.file === source.file) ?? named[0];
      return target && writeObject(target.source, depth + 1);
    };
    const written = writeConstruct(source.manifest, {
      chartOf,
      idIn: (chart) => names.id(chart.name, name, kind),
      find,
    });
    if (written === undefined) return void failed.push(source);
    const variable = new Variable(names.variable(name, kind, namespace), written.construct);
    statements.push({ name: variable.name, code: written.code });
    for (const patch of written.patches)
      statements.push({ code: new CallExpression(`${variable.name}.addJsonPatch`, [patch], () => undefined) });
    targets.set(source, { variable, isReferable: written.isTyped || generatedObjectsOf(source).length > 0 });
    return targets.get(source);
  }

  const rank = (source: S) => ["Namespace", "CustomResourceDefinition"].indexOf(identityOf(source).kind);
  for (const source of sources.toSorted((left, right) => rank(right) - rank(left))) writeObject(source, 0);
  const variables = [...targets.values()].flatMap((target) => target?.variable ?? []);
  const acknowledgements = hasErrors && failed.length === 0 ? acknowledgementsIn(root, variables) : [];
  return { text: printApp([...statements, ...acknowledgements]), failed };
}

/** Lets an app with errors synthesize. The checks stay on for all other objects and rules. */
function acknowledgementsIn(root: App, variables: readonly Variable[]): readonly AppStatement[] {
  const errors = Findings.of(root).filter(({ severity }) => severity === "error");
  const byConstruct = Map.groupBy(errors, ({ construct }): unknown => construct);
  const comment = "The manifests had errors, which would stop the synthesis. Mend each, and remove its line.";
  return variables
    .filter(({ value }) => byConstruct.has(value))
    .map((variable, index) => {
      const rules = new Set(byConstruct.get(variable.value)?.map(({ rule }) => rule));
      return {
        code: new CallExpression("gw.acknowledge", [variable, ...rules], () => undefined),
        ...(index === 0 && { comment }),
      };
    });
}

function identityOf({ manifest: { whole } }: ManifestSource): ReferenceTarget & { readonly group: string } {
  const { name, namespace } = fieldsOf(whole["metadata"]);
  const [group, kind] = [groupOf(textOf(whole["apiVersion"])), textOf(whole["kind"])];
  return { group, kind, name: textOf(name), namespace: textOf(namespace) || undefined };
}

/** The object that a controller creates for this one, such as the Secret of a cert-manager Certificate. */
function generatedObjectsOf<S extends ManifestSource>(source: S) {
  const { apiVersion, spec } = source.manifest.whole;
  const { kind, name, namespace } = identityOf(source);
  const metadata = { name, ...(namespace !== undefined && { namespace }) };
  const product = productOf({ apiVersion: textOf(apiVersion), kind, metadata, spec: fieldsOf(spec) });
  return product === undefined ? [] : [{ ...product, namespace, source }];
}

const isClusterWide = (kind: string): boolean => /^(?:Cluster.+|Namespace|.+Class)$/.test(kind);

const targetKey = ({ kind, name, namespace = "default" }: ReferenceTarget): string =>
  JSON.stringify([kind, isClusterWide(kind) ? "" : namespace, name]);

/** A reference without a group means the core kind, never a kind of the same name such as Knative's Service. */
function isInGroup(found: string, { group, kind }: ReferenceTarget): boolean {
  const expectedGroup = group ?? (findKindInGroup("", kind) === undefined ? undefined : "");
  return expectedGroup === undefined || expectedGroup === found;
}

function printApp(statements: readonly AppStatement[]): string {
  const used = identifiersIn(statements.map(({ code }) => code));
  const body = statements.map(({ name, code, comment }) => {
    const head = name !== undefined && used.has(name) ? `const ${name} = ` : "";
    const above = comment === undefined ? "" : `\n// ${comment}\n`;
    return `${above}${name === undefined ? "" : "\n"}${head}${printCode(code, head.length)};`;
  });
  const cdk8sImports = ["ApiObject", "App", "Chart", "JsonPatch"].filter((name) => name === "App" || used.has(name));
  return [
    ...(used.has("gw") ? ['import * as gw from "@gatewright/constructs";'] : []),
    `import { ${cdk8sImports.join(", ")} } from "cdk8s";`,
    "",
    "export const app = new App();",
    ...body,
    "",
    "app.synth();",
    "",
  ].join("\n");
}
