import { create } from "@bufbuild/protobuf";
import { AnySchema } from "@bufbuild/protobuf/wkt";
import { xdsResourceTypes, type XdsTables } from "../../operator/src/xds/index.ts";
import { validateMessage } from "../../operator/src/xds/validate/index.ts";

const byVersion = new Map<string, readonly string[]>();

/** The field rules of Envoy's API that the resources break. The operator does not validate what it generates: tests do. */
export const brokenRules = (tables: XdsTables): readonly string[] =>
  xdsResourceTypes.flatMap((type) =>
    [...tables[type].keys()].flatMap((key) => {
      const resource = tables[type].get(key);
      if (resource === undefined) return [];
      const { version, typeUrl, body } = resource;
      if (!byVersion.has(version)) {
        const result = validateMessage(AnySchema, create(AnySchema, { typeUrl, value: body }));
        const violations = result.kind === "valid" ? [] : result.violations;
        byVersion.set(
          version,
          violations.map(({ path, message }) => `${type} ${path}: ${message}`),
        );
      }
      return byVersion.get(version) ?? [];
    }),
  );
