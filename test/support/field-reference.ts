import { unitOf } from "../../codegen/src/api/describe-fields.ts";
import { isFields, textOf } from "../../operator/src/core/lib/index.ts";
import { isTypedForm } from "../docs/filter-pages.ts";

/** Sections of the overview, by kind. */
type Tables = Readonly<Record<string, string>>;

/**
 * An overview of these kinds, and a page for each with every field that a person writes, by their paths below
 * docs/reference. The fields of HTTPFilter's typed forms come separately, for the pages of the filters. All are made
 * from the CustomResourceDefinitions.
 */
export function fieldReference(intro: string, definitions: readonly unknown[], tables: Tables) {
  const listed = new Map<string, string>();
  const kinds = definitions.map((definition) => describeKind(definition, tables, listed));
  const overview = `${[intro, ...kinds.map(({ section }) => section)].join("\n\n")}\n`;
  return {
    pages: new Map([["fields.md", overview], ...kinds.map(({ file, page }) => [file, page] as const)]),
    forms: new Map(kinds.flatMap(({ forms }) => forms)),
  };
}

function describeKind(definition: unknown, tables: Tables, listed: Map<string, string>) {
  const spec = at(definition, "spec");
  const kind = textOf(at(at(spec, "names"), "kind"));
  const versions = at(spec, "versions");
  const version = Array.isArray(versions) ? versions.find((each) => at(each, "storage") === true) : undefined;
  const schema = at(at(version, "schema"), "openAPIV3Schema");
  const description = textOf(at(schema, "description")).split("\n\n")[0];
  const file = `fields/${kind.toLowerCase()}.md`;
  const section = [
    `## ${kind}`,
    wrap(`\`${textOf(at(spec, "group"))}/${textOf(at(version, "name"))}\`. ${description}`, ""),
    `See [all fields of ${kind}](${file}).`,
    ...(kind in tables ? [tables[kind]] : []),
  ].join("\n\n");
  const fields = at(at(schema, "properties"), "spec");
  const isForm = (name: string) => kind === "HTTPFilter" && isTypedForm(name);
  const own = itemsOf(fields, [kind], listed, (name) => !isForm(name));
  const forms = Object.keys(at(fields, "properties") ?? {})
    .filter(isForm)
    .map((form) => [form, itemsOf(fields, [kind], listed, (name) => name === form).join("\n")] as const);
  const page = [
    `# Fields of ${kind}`,
    `These are the fields of \`spec\`. The [overview](../fields.md#${kind.toLowerCase()}) describes the kind, and explains the types.`,
    ...(forms.length > 0 ? ["Each [typed filter](../filters/README.md) has its fields on its own page."] : []),
    own.join("\n"),
  ].join("\n\n");
  return { file, section, forms, page: `${page}\n` };
}

/** Kubernetes documents these types. */
const ofKubernetes = new Map([
  ..."affinity tolerations topologySpreadConstraints resources securityContext"
    .split(" ")
    .map((name) => [name, "a Pod"] as const),
  ["behavior", "a HorizontalPodAutoscaler"],
]);

const isPartOfPod = (path: readonly string[], name: string): boolean =>
  path.at(-1) === "volumes"
    ? name !== "name"
    : name === "env" && /^(?:initContainers|sidecars)$/.test(path.at(-1) ?? "");

/** An item for each field, with those of its fields below it. `listed` has the first place of each set of fields. */
function itemsOf(
  schema: unknown,
  path: readonly string[],
  listed: Map<string, string>,
  isWanted = (_name: string) => true,
): readonly string[] {
  const properties = at(schema, "properties");
  if (!isFields(properties)) return [];
  const required = at(schema, "required");
  const indent = "  ".repeat(path.length - 1);
  return Object.entries(properties).flatMap(([name, field]) => {
    if (!isWanted(name) || /^\w+ is retired,/.test(textOf(at(field, "description")))) return [];
    const within = at(field, "type") === "array" ? at(field, "items") : field;
    const fields = JSON.stringify(at(within, "properties"));
    const reference = name.endsWith("From") ? referenceOf(within) : undefined;
    const earlier = isPartOfPod(path, name) ? "a Pod" : (ofKubernetes.get(name) ?? listed.get(fields));
    const listsFields = earlier === undefined && reference === undefined;
    if (fields !== undefined && listsFields) listed.set(fields, linkTo([...path, name]));
    const facts = [
      reference ?? typeOf(name, field),
      defaultOf(field),
      Array.isArray(required) && required.includes(name) ? "required" : "",
      earlier === undefined ? "" : `fields as in ${earlier}`,
    ].filter(Boolean);
    const item = `${indent}- \`${name}\` (${facts.join("; ")})${describe(name, field)}`;
    return [wrap(item, `${indent}  `), ...(listsFields ? itemsOf(within, [...path, name], listed) : [])];
  });
}

function linkTo([kind = "", ...path]: readonly string[]): string {
  const [first = ""] = path;
  const page =
    kind === "HTTPFilter" && isTypedForm(first) ? `filters/${first}.md#fields` : `fields/${kind.toLowerCase()}.md`;
  return `[\`${path.join(".")}\`](../${page})`;
}

/** What is special about a reference to a Secret or ConfigMap. The overview describes the fields of them all. */
function referenceOf(schema: unknown): string | undefined {
  const properties = at(schema, "properties");
  if (!/^(key,)?(kind,)?name,namespace$/.test(Object.keys(properties ?? {}).join())) return undefined;
  const [key, kind] = [at(properties, "key"), at(properties, "kind")];
  const kinds = kind === undefined ? "Secret" : optionsOf(kind).replaceAll("`", "");
  const entry =
    key === undefined
      ? ""
      : at(key, "default") === undefined
        ? " with `key`"
        : `, default key \`${format(at(key, "default"))}\``;
  return `${kinds} [reference](../fields.md#references)${entry}`;
}

/** The type of a field with its limits, such as "list of ≤16 objects". */
function typeOf(name: string, schema: unknown): string {
  const [type, unit] = [textOf(at(schema, "type")), unitOf(name, at(schema, "pattern"))];
  if (unit !== undefined) return unit.name;
  if (at(schema, "enum") !== undefined) return optionsOf(schema);
  if (at(schema, "x-kubernetes-int-or-string") === true)
    return textOf(at(schema, "pattern")).endsWith("%$") ? "integer or percentage" : "quantity";
  if (type === "array") return `list of ${upTo(schema, "maxItems")}${pluralOf(at(schema, "items"))}`;
  const members = at(schema, "additionalProperties");
  if (members !== undefined) return `map of ${upTo(schema, "maxProperties")}${pluralOf(members)}`;
  if (at(schema, "maxLength") !== undefined) return `string ≤${format(at(schema, "maxLength"))}`;
  if (type === "object" && at(schema, "properties") === undefined) return "any object";
  return `${type}${rangeOf(schema)}`;
}

const pluralOf = (schema: unknown): string =>
  at(schema, "enum") === undefined
    ? `${textOf(at(schema, "type"))}s${rangeOf(schema)}`
    : `values: ${optionsOf(schema)}`;

const optionsOf = (schema: unknown): string =>
  [at(schema, "enum")]
    .flat()
    .map((option) => `\`${format(option)}\``)
    .join(", ")
    .replace(/, (?=`[^`]*`$)/, " or ");

const upTo = (schema: unknown, limit: string): string =>
  at(schema, limit) === undefined ? "" : `≤${format(at(schema, limit))} `;

function rangeOf(schema: unknown): string {
  const [least, most] = [at(schema, "minimum"), at(schema, "maximum")];
  if (least === undefined) return most === undefined ? "" : ` ≤${format(most)}`;
  return most === undefined ? ` ≥${format(least)}` : ` ${format(least)}–${format(most)}`;
}

const defaultOf = (schema: unknown): string =>
  at(schema, "default") === undefined ? "" : `default \`${format(at(schema, "default"))}\``;

const format = (value: unknown): string => (typeof value === "string" && value !== "" ? value : JSON.stringify(value));

/** Descriptions begin with the field's name in Go. One that only repeats the name is left out, and so is the unit. */
function describe(name: string, schema: unknown): string {
  const unit = unitOf(name, at(schema, "pattern"))?.paragraph ?? "";
  const text = textOf(at(schema, "description")).replace(unit, "").trim();
  const rest = text.replace(new RegExp(`^${name}\\b,? *`, "i"), "");
  const repeatsName = new RegExp(
    `^is (its|the) ${name}( of the (objects?|header|policy|provider|variable|port|route))?\\.$`,
    "i",
  );
  if (text === "" || repeatsName.test(rest)) return "";
  return rest === text ? `: ${text}` : rest.replace(/^(?:is|are) |^/, (verb) => (verb === "" ? " " : ": "));
}

/** Breaks lines before 160 characters, but not where Markdown would start a block. */
export function wrap(text: string, indent: string): string {
  const [first = "", ...words] = text
    .split(/(?<=\S)\s+(?![-+*>#]|\d+[.)])/)
    .map((word) => word.replaceAll(/\s*\n\s*/g, " "));
  const lines = [first];
  for (const word of words) {
    const last = lines.pop();
    lines.push(...(`${last} ${word}`.length > 160 ? [`${last}`, indent + word] : [`${last} ${word}`]));
  }
  return lines.join("\n");
}

const at = (value: unknown, name: string): unknown => (isFields(value) ? value[name] : undefined);
