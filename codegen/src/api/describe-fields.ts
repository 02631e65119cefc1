// What `kubectl explain` says about the fields of our own CRDs.
import { gatewayApiFieldDocs } from "./borrowed-fields.ts";

/** A type that `kubectl explain` shows as a mere string or object, and the paragraph that says how to write it. */
export type Unit = { readonly name: "duration" | "size"; readonly paragraph: string };

const duration: Unit = { name: "duration", paragraph: "A duration, such as `500ms`, `10s` or `1h30m`." };
const size: Unit = { name: "size", paragraph: "A size in bytes, such as `1048576`, `512Ki` or `8Mi`." };

/** The unit of a field, by the pattern of its schema. Quantities that are not sizes, such as CPUs, have none. */
export function unitOf(field: string, pattern: unknown): Unit | undefined {
  if (typeof pattern !== "string") return undefined;
  if (pattern.includes("(h|m|s|ms)")) return duration;
  return pattern.includes("[KMGTPE]i") && /size[^.]*$/i.test(field) ? size : undefined;
}

/** Adds units to the descriptions of a CRD, and replaces those that come from the Gateway API. */
export const describeFields = (definition: unknown): unknown =>
  mapMembers(definition, (name, value) =>
    name === "openAPIV3Schema" ? withDescriptions(value, "") : describeFields(value),
  );

function withDescriptions(schema: unknown, path: string): unknown {
  const { description, ...others } = membersOf(
    mapMembers(schema, (keyword, value) => {
      if (keyword === "items") return withDescriptions(value, `${path}[]`);
      return keyword === "properties"
        ? mapMembers(value, (name, field) => withDescriptions(field, `${path}.${name}`))
        : value;
    }),
  );
  const [, own = description] = [...gatewayApiFieldDocs].find(([pattern]) => pattern.test(path)) ?? [];
  const paragraphs = [own, unitOf(path, others["pattern"])?.paragraph].filter(Boolean);
  return paragraphs.length === 0 ? others : { ...others, description: paragraphs.join("\n\n") };
}

const membersOf = (value: unknown): Readonly<Record<string, unknown>> =>
  Object.fromEntries(Object.entries(value ?? {}));

function mapMembers(value: unknown, map: (name: string, member: unknown) => unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const members = Object.entries(value).map(([name, member]) => [name, map(name, member)] as const);
  return Array.isArray(value) ? members.map(([, member]) => member) : Object.fromEntries(members);
}
