// Keeps generated types backward compatible: a field that a release required stays required in its TypeScript type,
// although the CRD now accepts another field `instead`. Objects with that field get a `variant` type.
import type { ApiModule, ApiType } from "./model.ts";

type ReleasedField = {
  readonly module: string;
  readonly type: string;
  readonly field: string;
  readonly instead: string;
  /** The name of the type for the objects that have the field `instead`. */
  readonly variant: string;
  /** Set if the type that constructs take was released with the field optional. */
  readonly isOptionalInput?: true;
};

const releasedAsRequired: readonly ReleasedField[] = [
  {
    module: "config/v1",
    type: "OIDC",
    field: "clientID",
    instead: "clientIDFrom",
    variant: "OIDCWithClientIDFrom",
    isOptionalInput: true,
  },
  {
    module: "config/v1",
    type: "ModuleOverride",
    field: "filterConfig",
    instead: "filterConfigText",
    variant: "ModuleOverrideWithText",
  },
  {
    module: "config/v1",
    type: "ErrorPages",
    field: "backendRef",
    instead: "bodyFrom",
    variant: "ErrorPagesWithBodyFrom",
  },
];

export const releasedFieldOf = (module: string, type: string): ReleasedField | undefined =>
  releasedAsRequired.find((each) => each.module === module && each.type === type);

export const withReleasedFields = (module: ApiModule): ApiModule => ({
  ...module,
  types: module.types.flatMap((type) => splitIntoVariants(module.name, type)),
});

function splitIntoVariants(module: string, type: ApiType): readonly ApiType[] {
  const { name, struct } = type;
  const row = releasedFieldOf(module, name);
  if (row === undefined || struct === undefined) return [type];
  const { field, instead, variant } = row;
  const caveat = `\n\nAn object that has \`${instead}\` lacks this field at run time. Its type is \`${variant}\`.`;
  const kept = struct.fields.map((each) =>
    each.name === field ? { ...each, optional: false, doc: each.doc.trimEnd() + caveat } : each,
  );
  const others = struct.fields
    .filter((each) => each.name !== field)
    .map((each) => (each.name === instead ? { ...each, optional: false } : each));
  return [
    { ...type, struct: { ...struct, fields: kept } },
    {
      name: variant,
      doc: `An \`${name}\` with \`${instead}\` in place of \`${field}\`.`,
      struct: { ...struct, fields: others },
    },
  ];
}
