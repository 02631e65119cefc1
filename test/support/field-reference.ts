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
  const listed: Listed = new Map();
  const kinds = definitions.map((definition) => describeKind(definition, tables, listed));
  const overview = `${[intro, ...kinds.map(({ section }) => section)].join("\n\n")}\n`;
  return {
    pages: new Map([["fields.md", overview], ...kinds.map(({ file, page }) => [file, page] as const)]),
    forms: new Map(kinds.flatMap(({ forms }) => forms)),
  };
}

function describeKind(definition: unknown, tables: Tables, listed: Listed) {
  const spec = at(definition, "spec");
  const kind = textOf(at(at(spec, "names"), "kind"));
  const versions = at(spec, "versions");
  const version = Array.isArray(versions) ? versions.find((each) => at(each, "storage") === true) : undefined;
  const schema = at(at(version, "schema"), "openAPIV3Schema");
  const description = textOf(at(schema, "description")).split(/(?<=\.)\s/)[0];
  const file = `fields/${kind.toLowerCase()}.md`;
  const section = [
    `## ${kind}`,
    wrap(
      `[All fields](${file}), in \`${textOf(at(spec, "group"))}/${textOf(at(version, "name"))}\`. ${description}`,
      "",
    ),
    ...(kind in tables ? [tables[kind]] : []),
  ].join("\n\n");
  const fields = at(at(schema, "properties"), "spec");
  const isForm = (name: string) => kind === "HTTPFilter" && isTypedForm(name);
  const own = itemsOf(fields, [kind], listed, { isWanted: (name) => !isForm(name) });
  const forms = Object.keys(at(fields, "properties") ?? {})
    .filter(isForm)
    .map((form) => [form, itemsOfForm(form, fields, listed).join("\n")] as const);
  const page = [
    `# Fields of ${kind}`,
    `These are the fields of \`spec\`. The [overview](../fields.md#${kind.toLowerCase()}) describes the kind, and explains the types.`,
    ...(forms.length > 0 ? ["Each [typed filter](../filters/README.md) has its fields on its own page."] : []),
    own.join("\n"),
  ].join("\n\n");
  return { file, section, forms, page: `${page}\n` };
}

/** The page of a typed form already says what the form does, so its list begins with the form's own fields. */
function itemsOfForm(form: string, spec: unknown, listed: Listed): readonly string[] {
  const items = itemsOf(at(at(spec, "properties"), form), ["HTTPFilter", form], listed);
  return items.length > 0 ? items : itemsOf(spec, ["HTTPFilter"], listed, { isWanted: (name) => name === form });
}

/** Kubernetes documents these types. */
const ofKubernetes = new Map([
  ..."topologySpreadConstraints resources securityContext volumeMounts"
    .split(" ")
    .map((name) => [name, "a Pod"] as const),
  ["behavior", "a HorizontalPodAutoscaler"],
  ["matchExpressions", "a label selector"],
]);

const isPartOfPod = (path: readonly string[], name: string): boolean =>
  /^(?:volumes\.(?!name)|(?:initContainers|sidecars)\.(?:args|command|env)$|scheduling\.(?!topology))/.test(
    `${path.at(-1)}.${name}`,
  );

/** The first place of each set of fields, and of each field with a long description. */
type Listed = Map<string, string>;

/** An item for each field, with those of its fields below it. Fields that stand elsewhere share a last item. */
function itemsOf(
  schema: unknown,
  path: readonly string[],
  listed: Listed,
  { indent = "", isWanted = (_name: string): boolean => true } = {},
): readonly string[] {
  const properties = at(schema, "properties");
  const required = [at(schema, "required")].flat();
  const fields = Object.entries(isFields(properties) ? properties : {})
    .filter(([name, field]) => isWanted(name) && !/^\w+ is retired,/.test(textOf(at(field, "description"))))
    .map(([name, field]) => ({ name, field, isRequired: required.includes(name) }));
  const placeOf = (field: Field) => (isPartOfPod(path, field.name) ? "a Pod" : listed.get(JSON.stringify(field)));
  // One or two fields are not worth a detour for the reader.
  const byPlace = Map.groupBy(fields, (field) =>
    !field.isRequired && fields.filter((other) => placeOf(other) === placeOf(field)).length > 2
      ? placeOf(field)
      : undefined,
  );
  const own = (byPlace.get(undefined) ?? []).flatMap((each) => {
    const isNew = placeOf(each) === undefined && path.length > 1;
    if (isNew && describe(each.name, each.field).length > 50) listed.set(JSON.stringify(each), linkTo(path));
    return itemOf(each, path, listed, indent);
  });
  const repeated = [...byPlace].flatMap(([place, same]) =>
    place === undefined
      ? []
      : wrap(`${indent}- ${same.map(({ name }) => `\`${name}\``).join(", ")}: as in ${place}.`, `${indent}  `),
  );
  return [...own, ...repeated];
}

type Field = { readonly name: string; readonly field: unknown; readonly isRequired: boolean };

function itemOf({ name, field, isRequired }: Field, path: readonly string[], listed: Listed, indent: string) {
  const within = at(field, "type") === "array" ? at(field, "items") : field;
  const fields = JSON.stringify(at(within, "properties"));
  const reference = name.endsWith("From") ? referenceOf(within) : serverOf(field);
  const earlier = ofKubernetes.get(name) ?? listed.get(fields);
  const listsFields = fields !== undefined && earlier === undefined && reference === undefined;
  if (listsFields) listed.set(fields, linkTo([...path, name]));
  const facts = inBrackets([
    reference ?? typeOf(name, field),
    defaultOf(field),
    isRequired ? "required" : "",
    earlier === undefined ? "" : `as in ${earlier}`,
  ]);
  const item = `${indent}- \`${name}\`${facts}${describe(name, field)}`;
  const below = listsFields ? itemsOf(within, [...path, name], listed, { indent: `${indent}  ` }) : [];
  return [wrap(item, `${indent}  `), ...below];
}

/** An object is plain from the fields below it, or from the link to them. */
function inBrackets(facts: readonly string[]): string {
  const shown = facts.filter((fact) => fact !== "" && fact !== "object");
  return shown.length === 0 ? "" : ` (${shown.join("; ")})`;
}

/** The overview describes the fields of a reference to a server. */
function serverOf(schema: unknown): string | undefined {
  const item = at(schema, "items");
  if (Object.keys(at(item ?? schema, "properties") ?? {}).join() !== "group,kind,name,namespace,port") return undefined;
  return `[${item === undefined ? "server" : `list of ${upTo(schema, "maxItems")}servers`}](../fields.md#references)`;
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

/** The overview states these once. */
const usualLengths = new Map(Object.entries({ name: 253, sectionName: 253, group: 253, namespace: 63, kind: 63 }));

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
  if (at(schema, "maxLength") === usualLengths.get(name) && usualLengths.has(name)) return "";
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

/** Sentences for `kubectl explain`, which has no overview. */
const saidInOverview =
  / (?:Only a class can set (?:it|them)|Default: (?:false|none)|Note that .* opposite default.*|An HTTPFilter's .* is unrelated)\.(?= |$)/g;

/** Descriptions begin with the field's name in Go. One that only repeats the name is left out, and so is the unit. */
function describe(name: string, schema: unknown): string {
  const unit = unitOf(name, at(schema, "pattern"))?.paragraph ?? "";
  const text = textOf(at(schema, "description"))
    .replace(unit, "")
    .replaceAll(/\s+/g, " ")
    .replaceAll(saidInOverview, "")
    .trim();
  const rest = text.replace(new RegExp(`^${name}\\b,? *`, "i"), "");
  const repeatsName = new RegExp(
    `^is (its|the) (\\w+'s )?${name}( of the (\\w+|object's kind|span's attribute))?\\.$`,
    "i",
  );
  if (text === "" || repeatsName.test(rest)) return "";
  return rest === text
    ? `: ${text}`
    : rest.replace(/^(?:is|are|says?(?= (?:whether|how|what|which|who|when|where) )) |^/, (verb) =>
        verb === "" ? " " : ": ",
      );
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
