// Generates a cdk8s construct class for each Kubernetes kind, for `constructs/src/generated`.
import { type ClassDeclarationStructure, StructureKind } from "ts-morph";
import type { ConstructExamples } from "./construct-examples.ts";
import { emitInputs } from "./emit-inputs.ts";
import type { ApiKind, ApiModel } from "./model.ts";
import {
  constant,
  exportFrom,
  importFrom,
  importTypes,
  printSource,
  type SourceStatement,
  typeAlias,
} from "./source.ts";
import { docsOf, literal } from "./text.ts";

/** The files by name. `sourcesPath` is the relative path to the hand-written sources. */
export const emitConstructs = (
  model: ApiModel,
  sourcesPath = "..",
  examples: ConstructExamples = {},
): ReadonlyMap<string, string> => {
  const docs = new Map(model.modules.flatMap(({ types }) => types.map(({ name, doc }) => [name, doc])));
  const inputs = emitInputs(model, sourcesPath);
  const files = new Map(inputs.files);
  for (const kind of model.kinds) {
    const comment = { doc: docs.get(kind.kind) ?? "", example: examples[kind.kind] };
    const statements = emitConstruct(kind, comment, sourcesPath, inputs.has(kind.module, kind.kind));
    files.set(`${fileName(kind.kind)}.ts`, printSource(statements));
  }
  const exports = model.kinds
    .map(({ kind, module }) => ({ name: className(kind), hasInput: inputs.has(module, kind) }))
    .toSorted((left, right) => (left.name < right.name ? -1 : 1))
    .map(({ name, hasInput }) =>
      exportFrom(`./${fileName(name)}.ts`, {
        namedExports: [name, `type ${name}Props`, ...(hasInput ? [`type ${name}Input`] : [])],
      }),
    );
  files.set("index.ts", printSource(exports));
  return files;
};

/** The class name for a kind, spelled as by cdk8s: `HTTPRoute` becomes `HttpRoute`. */
export const className = (kind: string): string =>
  kind.replaceAll(/[A-Z]{2,}(?=[A-Z][a-z]|$)/g, (run) => run.charAt(0) + run.slice(1).toLowerCase());

const fileName = (kind: string): string =>
  className(kind)
    .replaceAll(/(?<=[a-z\d])(?=[A-Z])|(?<=[A-Z])(?=[A-Z][a-z])/g, "-")
    .toLowerCase();

const emitConstruct = (
  { kind, group, version, module }: ApiKind,
  comment: Pick<ConstructCode, "doc" | "example">,
  sourcesPath: string,
  hasInput: boolean,
): readonly SourceStatement[] => [
  // The kind's interface is imported as `Manifest`, because the construct's class may have the kind's name too.
  importTypes(`@gatewright/crd-types/${module}`, `${kind} as Manifest`),
  importTypes("constructs", "Construct"),
  importBase(`${sourcesPath}/`),
  ...(hasInput ? [importFrom(`./inputs/${module}.ts`, { namespaceImport: "inputs" })] : []),
  { ...constant("identity", emitIdentity(group === "" ? version : `${group}/${version}`, kind)), isExported: false },
  ...emitConstructClass({
    kind,
    ...comment,
    manifest: "Manifest",
    identity: "identity",
    statics: { apiVersion: "identity.apiVersion", kind: "identity.kind" },
    merged: "{ ...identity, ...props }",
    baseArguments: [literal(kind)],
    ...(hasInput && { input: `inputs.${kind}` }),
  }),
];

const importBase = (folder: string): SourceStatement =>
  importFrom(`${folder}kubernetes-object.ts`, { namedImports: ["KubernetesObject", "type ObjectProps"] });

export const emitIdentity = (apiVersion: string, kind: string): string =>
  `{ apiVersion: ${literal(apiVersion)}, kind: ${literal(kind)} } as const`;

type ConstructCode = {
  readonly kind: string;
  readonly doc: string;
  /** Code of our own, which is not escaped as `doc` is. */
  readonly example?: string | undefined;
  /** The interface of the kind's objects. */
  readonly manifest: string;
  /** The name of the value with apiVersion and kind. */
  readonly identity: string;
  readonly statics: Readonly<Record<string, string>>;
  /** The expression that the generated method `manifest` returns: `props` merged with apiVersion and kind. */
  readonly merged: string;
  /** Type arguments of the base class after the props. */
  readonly baseArguments?: readonly string[];
  /** The name of the kind's input type and of its shape, if the constructor takes more than the API's values. */
  readonly input?: string;
  /** The prefix of the imported names, if one of them could be the name of a kind. */
  readonly base?: string;
};

/** The name of a kind's class within its file. A class must not hide `Object`, which compiled CommonJS code uses. */
export const localClassName = (kind: string): string => className(kind).replace(/^Object$/, "ObjectConstruct");

/** The type of a construct's props, and its class. */
export function emitConstructClass(code: ConstructCode): readonly SourceStatement[] {
  const { kind, doc, example, manifest, identity, statics, merged, baseArguments = [], input, base = "" } = code;
  const name = className(kind);
  const props = { name: "props", type: `${name}Props` };
  const constructorProps = input === undefined ? props : { ...props, type: `${name}Input` };
  const construct: ClassDeclarationStructure = {
    kind: StructureKind.Class,
    isExported: localClassName(kind) === name,
    name: localClassName(kind),
    docs:
      example === undefined ? docsOf(doc) : [[...docsOf(doc), `@example\n\`\`\`ts\n${example}\n\`\`\``].join("\n\n")],
    extends: `${base}KubernetesObject<${[constructorProps.type, ...baseArguments].join(", ")}>`,
    properties: Object.entries(statics).map(([member, initializer]) => ({
      isStatic: true,
      isReadonly: true,
      name: member,
      initializer,
    })),
    ctors: [
      {
        parameters: [{ name: "scope", type: `${base}Construct` }, { name: "id", type: "string" }, constructorProps],
        statements: `super(scope, id, ${identity}, props${input === undefined ? "" : `, ${input}`});`,
      },
    ],
    methods: [
      {
        docs: ["Returns the manifest without creating a construct."],
        isStatic: true,
        name: "manifest",
        parameters: [props],
        returnType: `typeof ${identity} & ${props.type}`,
        statements: `return ${merged};`,
      },
    ],
  };
  const propsDoc = `The fields of a ${kind}. Without a name in \`metadata\`, the construct's path determines it.`;
  const inputDoc = `Like \`${props.type}\`, but references also take constructs, and durations and sizes cdk8s's types.`;
  return [
    typeAlias(props.type, `${base}ObjectProps<${manifest}>`, propsDoc),
    ...(input === undefined ? [] : [typeAlias(constructorProps.type, `${base}ObjectProps<${input}>`, inputDoc)]),
    construct,
    ...(construct.isExported ? [] : [`export { ${localClassName(kind)} as ${name} };`]),
  ];
}
