// Detects which optional fields, such as experimental ones, the cluster's installed CRDs lack.
import { type KindName, kinds } from "@gatewright/crd-types";
import { type ApiServer, isSuccess, resourcePath } from "../kubernetes/index.ts";
import { isFields, listOf } from "../../core/lib/index.ts";
import { type OptionalField, type OptionalFieldPath, optionalFields } from "../../core/store/index.ts";

/** CRDs are large, so they are read again only after a change. */
export type FieldDetector = {
  /** Reads changed CRDs. Resolves to whether the result has changed. Rejects if a request fails. */
  readonly look: (signal: AbortSignal) => Promise<boolean>;
  /** Marks the CRDs as changed, so that they are read again. */
  readonly doubt: () => void;
  readonly absent: () => ReadonlySet<OptionalField>;
};

type Presence = "there" | "absent" | "unknown";

const isOptionalField = (name: string): name is OptionalField => name in optionalFields;

/**
 * A field counts as absent until its CRD has been read, and also if we may not read the CRD. That is the safe side,
 * because the API server drops the values of unknown fields.
 */
export function createFieldDetector(api: ApiServer, ofKinds: readonly KindName[]): FieldDetector {
  const names = Object.keys(optionalFields)
    .filter(isOptionalField)
    .filter((name) => ofKinds.includes(optionalFields[name].kind));
  let absent: ReadonlySet<OptionalField> = new Set(names);
  let invalidations = 1;
  let invalidationsAtLastRead = 0;

  async function readFieldPresence(kind: KindName, signal: AbortSignal): Promise<(name: OptionalField) => Presence> {
    const { group, plural, version } = kinds[kind];
    const definitions = resourcePath({
      group: "apiextensions.k8s.io",
      version: "v1",
      plural: "customresourcedefinitions",
    });
    const response = await api.request({ method: "GET", path: `${definitions}/${plural}.${group}`, signal });
    if (isSuccess(response))
      return (name) => (hasField(response.body, version, optionalFields[name]) ? "there" : "absent");
    const presence = response.status === 403 || response.status === 404 ? "absent" : "unknown";
    return () => presence;
  }

  return {
    look: async (signal) => {
      if (invalidationsAtLastRead === invalidations) return false;
      const invalidationsAtStart = invalidations;
      const found = new Map<OptionalField, Presence>();
      for (const [kind, ofKind] of Map.groupBy(names, (name) => optionalFields[name].kind)) {
        const presenceOf = await readFieldPresence(kind, signal);
        for (const name of ofKind) found.set(name, presenceOf(name));
      }
      // If the server does not respond, the last result stays.
      const next = names.filter(
        (name) => found.get(name) === "absent" || (found.get(name) === "unknown" && absent.has(name)),
      );
      if (![...found.values()].includes("unknown")) invalidationsAtLastRead = invalidationsAtStart;
      const hasChanged = next.length !== absent.size || next.some((name) => !absent.has(name));
      absent = new Set(next);
      return hasChanged;
    },
    doubt: () => {
      invalidations++;
    },
    absent: () => absent,
  };
}

/** `path` has only field names, and no steps for the items of lists. */
function hasField(definition: unknown, version: string, { path, value }: OptionalFieldPath): boolean {
  const versions = valueAt(definition, ["spec", "versions"]);
  const found: unknown = Array.isArray(versions)
    ? versions.find((each: unknown) => isFields(each) && each["name"] === version)
    : undefined;
  const steps = path.flatMap((step) => ["properties", step]);
  let schema = valueAt(found, ["schema", "openAPIV3Schema"]);
  for (const step of steps) {
    if (step === "properties" && isFields(schema) && "items" in schema) schema = schema["items"];
    schema = valueAt(schema, [step]);
  }
  return value === undefined ? schema !== undefined : listOf(valueAt(schema, ["enum"])).includes(value);
}

const valueAt = (value: unknown, path: readonly string[]): unknown =>
  path.reduce<unknown>((each, step) => (isFields(each) ? each[step] : undefined), value);
