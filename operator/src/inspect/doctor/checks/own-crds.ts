// A check of `doctor`: Gatewright's CRDs in the cluster must have all fields of this release.
import { kinds } from "@gatewright/crd-types";
import type { Schema } from "@gatewright/crd-types/schema";
import { schemas } from "@gatewright/crd-types/schemas";
import { formatList } from "../../../gatewayapi/index.ts";
import { crdKind, crdNameOf, type DoctorCheck } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { error, problemsOrOk, warning } from "../result.ts";

type StoredCrd = {
  readonly spec: {
    readonly versions: readonly { readonly name: string; readonly schema?: { readonly openAPIV3Schema?: Schema } }[];
  };
};

const advice = "apply base.yaml of Gatewright's release; helm upgrade changes no CRD";

export const checkOwnCrds: DoctorCheck = async ({ reader, installation }) => {
  const isInstalled = (await installation()) !== undefined;
  const problems = await Promise.all(
    (["HTTPFilter", "MeshConfig", "ServicePolicy"] as const).map(async (kind) => {
      const crd = await reader.get<StoredCrd>(resourcePathOf(crdKind, undefined, crdNameOf(kinds[kind])));
      if (crd === undefined) return isInstalled ? [error(`the cluster lacks the CRD of ${kind}`, advice)] : [];
      const installedSchema = crd.spec.versions.find(({ name }) => name === kinds[kind].version)?.schema
        ?.openAPIV3Schema;
      const lacking = missingSchemaFields(schemas[kind], installedSchema ?? {}, []);
      return lacking.length === 0
        ? []
        : [warning(`the CRD of ${kind} is older than this command: it lacks ${formatList(lacking)}`, advice)];
    }),
  );
  return isInstalled
    ? problemsOrOk(problems.flat(), "Gatewright's CRDs have all fields of this release")
    : problems.flat();
};

function missingSchemaFields(
  expectedSchema: Schema,
  installedSchema: Schema,
  path: readonly string[],
): readonly string[] {
  if (expectedSchema.items) return missingSchemaFields(expectedSchema.items, installedSchema.items ?? {}, path);
  return Object.entries(expectedSchema.properties ?? {}).flatMap(([name, field]) => {
    const installedField = installedSchema.properties?.[name];
    if (installedField) return missingSchemaFields(field, installedField, [...path, name]);
    return installedSchema["x-kubernetes-preserve-unknown-fields"] ? [] : [...path, name].join(".");
  });
}
