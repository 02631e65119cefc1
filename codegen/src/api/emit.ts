// Collects the files that `npm run generate` writes from the Go API types: TypeScript types, CRDs and constructs.
import { describeFields } from "./describe-fields.ts";
import { constructExamples, overlayExamples } from "./construct-examples.ts";
import { emitConstructs } from "./emit-constructs.ts";
import { emitCrd, withImportableProperties } from "./emit-crds.ts";
import { emitFeatures } from "./emit-features.ts";
import { emitFilterForms } from "./emit-filter-forms.ts";
import { emitKinds } from "./emit-kinds.ts";
import { emitModule } from "./emit-module.ts";
import { emitSchemas } from "./emit-schemas.ts";
import { emitShapes } from "./emit-inputs.ts";
import type { ApiModel, CustomResourceDefinition } from "./model.ts";
import { printSource, type SourceStatement } from "./source.ts";

/**
 * All files of `crd-types/src/generated/api` by path. `overlay` is a second model of those Gateway API kinds to which
 * we add unreleased fields (codegen/overlay.md).
 */
export const emitApi = (model: ApiModel, overlay?: ApiModel): ReadonlyMap<string, string> => {
  const files = new Map<string, readonly SourceStatement[]>();
  for (const module of model.modules) files.set(`${module.name}.ts`, emitModule(module));
  for (const module of overlay?.modules ?? []) {
    // A module that both models have is written only once. The overlay adds no constants, so they are not repeated.
    if (!files.has(`${module.name}.ts`)) files.set(`${module.name}.ts`, emitModule({ ...module, constants: [] }));
  }
  files.set("kinds.ts", emitKinds(model.kinds));
  files.set("gateway/features.ts", emitFeatures(model.features, model.featureConstants));
  files.set("schemas.ts", emitSchemas(model.schemas, overlay?.schemas));
  return new Map([...files].map(([file, statements]) => [file, printSource(statements)]));
};

/** All files of `crd-types/src/generated/crds` by path. */
export const emitCrds = (model: ApiModel): ReadonlyMap<string, string> =>
  new Map(
    model.crds.map((crd) => {
      // The Gateway API's CRDs must stay as they are released.
      const definition = ["standard", "experimental"].includes(crd.folder)
        ? crd.definition
        : describeFields(crd.definition);
      return [`${crd.folder}/${crd.file}`, emitCrd({ ...crd, definition: withImportableProperties(definition) })];
    }),
  );

/**
 * The Gateway API CRDs with our unreleased fields, by path in the folder `name`. These fields are experimental, so only
 * the CRDs of the experimental channel are written.
 */
export const emitOverlayCrds = (overlay: ApiModel, name: string): ReadonlyMap<string, string> =>
  new Map(
    overlay.crds
      .filter(({ folder }) => folder === "experimental")
      .map((crd) => [`${name}/${crd.file}`, emitCrd({ ...crd, definition: withOverlayAnnotation(crd, name) })]),
  );

/** Adds an annotation that distinguishes the CRD from the released one. */
const withOverlayAnnotation = ({ definition }: CustomResourceDefinition, name: string): unknown => {
  const { metadata, ...others } = fieldsOf(definition);
  const { annotations, ...named } = fieldsOf(metadata);
  return {
    ...others,
    metadata: { ...named, annotations: { ...fieldsOf(annotations), "gatewright.dev/overlay": name } },
  };
};

const fieldsOf = (value: unknown): Readonly<Record<string, unknown>> => Object.fromEntries(Object.entries(value ?? {}));

/** All files of `constructs/src/generated` by path. Those of the overlay are in the folder `name`. */
export const emitConstructsOf = (model: ApiModel, overlay: ApiModel, name: string): ReadonlyMap<string, string> =>
  new Map([
    ...emitConstructs(model, "..", constructExamples),
    ["shapes.ts", printSource(emitShapes(model))],
    ["filter-forms.ts", printSource(emitFilterForms(model))],
    ...[...emitConstructs(overlay, "../..", overlayExamples)].map(([file, text]) => [`${name}/${file}`, text] as const),
  ]);
