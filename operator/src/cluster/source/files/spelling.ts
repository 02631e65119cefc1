import { formatPath, type Schema } from "@gatewright/crd-types/schema";
import { type Fields, isFields } from "../../../core/lib/index.ts";
import type { Violation } from "../checks/index.ts";

/**
 * Converts field names to camelCase. Istio's kinds are defined in protobuf, and examples spell their fields
 * `filter_name`. Free-form configuration is left as it is.
 */
export function withCamelCase(
  object: Fields,
  root: Schema,
): { readonly object: Fields; readonly violations: readonly Violation[] } {
  const violations: Violation[] = [];

  function respellValue(value: unknown, schema: Schema | undefined, path: Violation["path"]): unknown {
    if (schema === undefined) return value;
    if (Array.isArray(value)) return value.map((item, index) => respellValue(item, schema.items, [...path, index]));
    return isFields(value) ? respell(value, schema, path) : value;
  }

  const respell = (fields: Fields, { properties = {} }: Schema, parent: Violation["path"]): Fields =>
    Object.fromEntries(
      Object.entries(fields).map(([written, value]) => {
        const name = written.replaceAll(/_([a-z])/g, (_, letter: string) => letter.toUpperCase());
        if (!Object.hasOwn(properties, name)) return [written, value];
        const path = [...parent, written];
        if (name !== written)
          violations.push(
            Object.hasOwn(fields, name)
              ? { path, message: `${formatPath(path)}: is also set as ${name}` }
              : {
                  path,
                  message: `${formatPath(path)}: write ${name}; a cluster rejects this spelling`,
                  isWarning: true,
                },
          );
        return [name, respellValue(value, properties[name], path)];
      }),
    );

  return { object: respell(object, root, []), violations };
}
