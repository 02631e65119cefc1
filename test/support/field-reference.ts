import { isFields, textOf } from "../../operator/src/core/lib/index.ts";

/** A page with every field that a person writes in objects of these kinds, made from their CustomResourceDefinitions. */
export function fieldReference(intro: string, definitions: readonly unknown[]): string {
  return `${[intro, ...definitions.map(kindSection)].join("\n\n")}\n`;
}

function kindSection(definition: unknown): string {
  const spec = at(definition, "spec");
  const kind = textOf(at(at(spec, "names"), "kind"));
  const versions = at(spec, "versions");
  const version = Array.isArray(versions) ? versions.find((each) => at(each, "storage") === true) : undefined;
  const schema = at(at(version, "schema"), "openAPIV3Schema");
  const rows = rowsOf(at(at(schema, "properties"), "spec"), "");
  return [
    `## ${kind}`,
    `\`${textOf(at(spec, "group"))}/${textOf(at(version, "name"))}\``,
    textOf(at(schema, "description")),
    ["| field of `spec` | value | what it does |", "|---|---|---|", ...rows].join("\n"),
  ].join("\n\n");
}

/** A row for each field, then those of the fields within it. */
function rowsOf(schema: unknown, path: string): readonly string[] {
  const properties = at(schema, "properties");
  if (!isFields(properties)) return [];
  const required = at(schema, "required");
  return Object.entries(properties).flatMap(([name, field]) => {
    const place = path === "" ? name : `${path}.${name}`;
    const isRequired = Array.isArray(required) && required.includes(name);
    const value = [typeOf(field), ...limitsOf(field), ...(isRequired ? ["required"] : [])].join("; ");
    const row = `| \`${place}\` | ${cell(value)} | ${cell(describe(name, field))} |`;
    const within = at(field, "type") === "array" ? at(field, "items") : field;
    return [row, ...rowsOf(within, at(field, "type") === "array" ? `${place}[]` : place)];
  });
}

function typeOf(schema: unknown): string {
  const options = at(schema, "enum");
  if (Array.isArray(options)) return options.map((option) => `\`${String(option)}\``).join(" or ");
  if (at(schema, "x-kubernetes-int-or-string") === true) return "quantity";
  const type = textOf(at(schema, "type"));
  if (type === "array") return `list of ${typeOf(at(schema, "items"))}`;
  const members = at(schema, "additionalProperties");
  return members === undefined ? type : `map of ${typeOf(members)}`;
}

const limits: Readonly<Record<string, (value: string) => string>> = {
  default: (value) => `default \`${value}\``,
  minimum: (value) => `at least ${value}`,
  maximum: (value) => `at most ${value}`,
  maxLength: (value) => `up to ${value} characters`,
  maxItems: (value) => `up to ${value} entries`,
  maxProperties: (value) => `up to ${value} members`,
};

const limitsOf = (schema: unknown): readonly string[] =>
  Object.entries(limits).flatMap(([keyword, format]) => {
    const value = at(schema, keyword);
    return value === undefined ? [] : format(typeof value === "string" && value !== "" ? value : JSON.stringify(value));
  });

/** Descriptions begin with the field's name in Go. */
function describe(name: string, schema: unknown): string {
  const text = textOf(at(schema, "description"));
  const first = /^\w+/.exec(text)?.[0] ?? "";
  return first.toLowerCase() === name.toLowerCase() ? `\`${name}\`${text.slice(first.length)}` : text;
}

const cell = (text: string): string => text.replaceAll("|", "\\|").replaceAll(/\n\n/g, "<br>").replaceAll("\n", " ");

const at = (value: unknown, name: string): unknown => (isFields(value) ? value[name] : undefined);
