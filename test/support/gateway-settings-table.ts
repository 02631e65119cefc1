// Finds out which fields of a MeshConfig a Gateway may set, by asking the code that decides it.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { Path } from "@gatewright/crd-types/schema";
import { fieldsNeedingHostAccess } from "../../operator/src/gatewayapi/gateway/host-access.ts";
import { deploymentOf } from "../../operator/src/gatewayapi/gateway/parameters.ts";
import { classOnlyFieldsOf } from "../../operator/src/gatewayapi/mesh-config.ts";
import { leavesOf, schemaAt, valuesOf } from "./fields.ts";

/** MeshConfigs that each set only one field, to each of its sample values. */
const configsWith = (path: Path): readonly MeshConfig[] =>
  [...valuesOf(schemaAt("MeshConfig", path)), ...(path.at(-1) === "format" ? ["%ENVIRONMENT(HOME)%"] : [])].map(
    (value) =>
      path.reduceRight((inner, step) => (typeof step === "number" ? [inner] : { [step]: inner }), value) as MeshConfig,
  );

const listOf = (fields: Iterable<string>): string =>
  [...new Set(fields)]
    .toSorted()
    .map((field) => field.replace(/^spec\.(\S+)/, "`$1`"))
    .join(", ");

/** The manual leaves out retired fields. */
const retiredField = "spec.gatewayOverrides";

/** A table of Markdown. */
export function gatewaySettingsTable(): string {
  const configs = leavesOf(schemaAt("MeshConfig", ["spec"]), ["spec"]).flatMap(configsWith);
  const ofClass = new Set(configs.flatMap(classOnlyFieldsOf));
  const all = Object.keys(schemaAt("MeshConfig", ["spec"]).properties ?? {}).map((name) => `spec.${name}`);
  const ungranted = (proxy: object) =>
    configs.flatMap((config) =>
      fieldsNeedingHostAccess(deploymentOf(config), "shop", { spec: { proxy } } as MeshConfig),
    );
  const always = ungranted({});
  const withRights = ungranted({ volumes: [] }).filter((field) => !always.includes(field));
  return `| a Gateway's own MeshConfig | fields |
|---|---|
| can set | ${listOf(all.filter((field) => !ofClass.has(field)))}, except for their fields in the rows below |
| needs \`hostAccess\` of the class to use the ports or the network of nodes | ${listOf(always)} |
| needs \`hostAccess\` too, if its Envoys use these, or get volumes, containers or \`serviceAccount\` from the class | ${listOf(withRights)} |
| cannot set | ${listOf([...ofClass].filter((field) => field !== retiredField))} |`;
}
