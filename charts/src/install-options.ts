import { type Schema, unknownFields, validate } from "@gatewright/crd-types/schema";
import { parseAllDocuments, type Tags } from "yaml";
import { parentValues, requiredValues, valuesOf } from "./helm/values.ts";
import type { OperatorOptions } from "./operator-options.ts";

/** What is installed beside the operator. */
export type Extras = {
  readonly guard: boolean;
  /** Whether HTTPFilters and MeshConfigs are checked before they are stored. */
  readonly webhook: boolean;
  readonly userRoles: boolean;
  readonly networkPolicy: boolean;
  /** The service that `globalRateLimit` needs. */
  readonly rateLimit?: boolean;
  readonly serviceMonitor: boolean;
  readonly alerts: boolean;
  readonly monitoringLabels: Readonly<Record<string, string>>;
};

export type InstallOptions = {
  readonly operator: Omit<OperatorOptions, "namespace">;
  readonly extras: Extras;
  /** Set if the CRDs of the Gateway API are to be left out. */
  readonly withoutSharedCrds?: true;
};

const definitions = Object.entries(valuesOf(""));
const schema: Schema = {
  type: "object",
  required: requiredValues,
  properties: Object.fromEntries(definitions.map(([name, value]) => [name, value.schema])),
};
const defaults = Object.fromEntries(definitions.map(([name, value]) => [name, value.default]));

/**
 * Options that parse YAML as Helm does: `yes` and `off` are booleans, dates are text, and the last of two equal keys
 * counts.
 */
const asHelm = {
  version: "1.1",
  uniqueKeys: false,
  customTags: (tags: Tags) => tags.filter((tag) => typeof tag === "string" || !tag.tag.endsWith(":timestamp")),
} as const;

const isMapping = (value: unknown): value is object =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Merges values as Helm does: mappings are merged, and null removes a key. */
function merged(under: object, over: object): Readonly<Record<string, unknown>> {
  const values = new Map<string, unknown>(Object.entries(under));
  for (const [name, value] of Object.entries(over)) {
    const before = values.get(name);
    if (value === null) values.delete(name);
    else values.set(name, isMapping(value) ? merged(isMapping(before) ? before : {}, value) : value);
  }
  return Object.fromEntries(values);
}

/**
 * Reads the chart's values from `text`, a file as for Helm's `--values`. `given` overrides the file, and the file
 * overrides the defaults. If the values are wrong, the result is a sentence that says why.
 */
export function readValues(text: string, given: object = {}): InstallOptions | string {
  let documents: readonly unknown[];
  try {
    documents = parseAllDocuments(text, asHelm).map((document) => {
      if (document.errors[0] !== undefined) throw document.errors[0];
      return document.toJS() ?? {};
    });
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
  if (!documents.every(isMapping)) return "it must be a mapping of values";
  const all = Object.entries({ ...documents.reduce(merged, defaults), ...given });
  const values = Object.fromEntries(all.filter(([name]) => !Object.hasOwn(parentValues, name)));
  if (values["image"] === "") return "image is missing: set it, or pass --image";
  const [problem] = [...unknownFields(schema, values), ...validate(schema, values)];
  if (problem !== undefined) return problem.message;
  // An empty string means unset.
  const stated = Object.fromEntries(Object.entries(values).filter(([, value]) => value !== ""));
  if (!isComplete(stated)) return "image is missing";
  const {
    guard,
    webhook,
    userRoles,
    networkPolicy,
    rateLimit = false,
    serviceMonitor,
    alerts,
    monitoringLabels,
    sharedCrds,
    ...operator
  } = stated;
  // The values already include the default resources. If the user has removed them with null, `{}` keeps the cdk8s
  // charts from applying the defaults again.
  return {
    operator: { resources: {}, meshResources: {}, ...operator },
    extras: { guard, webhook, userRoles, networkPolicy, rateLimit, serviceMonitor, alerts, monitoringLabels },
    ...(sharedCrds === false && { withoutSharedCrds: true }),
  };
}

type Values = Extras & InstallOptions["operator"] & { readonly sharedCrds?: boolean };

/** Whether the values include the image, which has no default. The schema has already validated those that are set. */
const isComplete = (values: object): values is Values => "image" in values;
