// Collects the targets of filters, and writes the HTTPFilters with their ReferenceGrants.
import { type Fields, fieldOf, isFields, textOf } from "../../../core/lib/index.ts";
import { createManifest, joinObjectName } from "../convert/output.ts";
import { chunked } from "../convert/scope.ts";
import { waive } from "../convert/waivers.ts";
import { ImportError } from "../import-error.ts";
import { namespacedName } from "../input/objects.ts";
import { denyChoice } from "../report/notes.ts";
import { acknowledgementsFor } from "./acknowledgements.ts";
import {
  describeObject,
  type EnvoyGatewayConversion,
  failClosedFilter,
  findAdmissionError,
  metadataFor,
  outputFileFor,
  type PolicyFilter,
} from "./conversion.ts";
import { undefinedIfEmpty, withoutUndefined } from "./field.ts";
import { forwardingDeclarationOf } from "./forwarded-credentials.ts";
import type { PolicyTargetRef } from "./policies.ts";

const maxTargets = 16;

type KindReference = { readonly kind: string; readonly name: string; readonly namespace: string };

/**
 * Returns the references of a spec, and a copy of the spec in which references within `namespace` omit their namespace.
 */
function localizeReferences(spec: Fields, namespace: string) {
  const references: KindReference[] = [];
  const visit = (value: unknown, name: string): unknown => {
    if (Array.isArray(value)) return value.map((item) => visit(item, name));
    if (!isFields(value) || name === "typedConfig") return value;
    const { namespace: refNamespace, ...rest } = value;
    if (typeof refNamespace !== "string")
      return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, visit(item, key)]));
    const kind = textOf(value["kind"]) || (name === "backendRef" ? "Service" : "Secret");
    references.push({ kind, name: textOf(value["name"]), namespace: refNamespace });
    return refNamespace === namespace ? rest : value;
  };
  return { spec: withoutUndefined(Object(visit(spec, ""))), references };
}

/** Writes a filter into a namespace, and returns a rule's reference to it. `placement` has its targets and exceptions. */
export function writeFilter(
  conversion: EnvoyGatewayConversion,
  filter: PolicyFilter,
  namespace: string,
  placement: Fields = {},
) {
  const { output, notes, needs } = conversion;
  const { field } = filter;
  const { source } = field;
  const { references } = localizeReferences(filter.spec, namespace);
  // A grant for a Secret lets every HTTPFilter of the namespace read it.
  const isSecretGrantDenied = references.some(
    (to) =>
      to.kind === "Secret" &&
      namespace !== source.namespace &&
      namespace !== to.namespace &&
      notes.ask(
        { ...field.subject, topic: `${field.topic}/${namespace}` },
        `routes of the namespace ${namespace} need their own copy of the filter, so that namespace could read Secret ${namespacedName(to)}`,
        { ...denyChoice, grant: "write a ReferenceGrant" },
        "blocked",
      ) !== "grant",
  );
  const { purpose, spec: whole } = isSecretGrantDenied ? failClosedFilter(field) : filter;
  const localSpec = localizeReferences(whole, namespace);
  const except = undefinedIfEmpty([fieldOf(localSpec.spec, "except") ?? [], placement["except"] ?? []].flat());
  const forwarding = forwardingDeclarationOf(conversion, { ...placement, ...localSpec.spec }, namespace);
  if (forwarding?.spec)
    notes.waive(field.subject, `other namespaces get the credential only because the filter has ${forwarding.text}`);
  const spec = withoutUndefined({ ...placement, ...localSpec.spec, ...forwarding?.spec, except });
  const metadata = metadataFor(source, joinObjectName(source.name, purpose), namespace);
  // Omitting a guard would leave its targets unprotected.
  const rejection = findAdmissionError(createManifest("HTTPFilter", metadata, spec));
  if (rejection !== undefined)
    throw new ImportError(`${describeObject(source)} cannot be imported: ${rejection.message}`);
  for (const to of localSpec.references)
    if (to.kind !== "ServiceImport") output.refer({ kind: "HTTPFilter", namespace }, to.kind, to);
  if ("filter" in spec) needs.push(["filters", textOf(spec["filter"])]);
  if ("lua" in spec) needs.push(["luaNamespaces", namespace]);
  const reference = output.addFilter(outputFileFor(source, namespace), metadata, spec);
  const key = namespacedName({ namespace, name: reference.extensionRef.name });
  for (const name of [...acknowledgementsFor(conversion, spec), ...(forwarding?.names ?? [])])
    waive(conversion, { kind: "HTTPFilter", key, name }, field.subject);
  return reference;
}

export type FilterWriter = ReturnType<typeof createFilterWriter>;

export function createFilterWriter(conversion: EnvoyGatewayConversion) {
  type Entry = { filter: PolicyFilter; namespace: string; except: readonly Fields[]; targets: Map<string, Fields> };
  const entries = new Map<string, Entry>();

  function add(filter: PolicyFilter, namespace: string, target: Fields, except: readonly Fields[]): void {
    const id = JSON.stringify([describeObject(filter.field.source), filter.purpose, filter.key, namespace, except]);
    const entry = entries.get(id) ?? { filter, namespace, except, targets: new Map() };
    entries.set(id, entry);
    entry.targets.set(JSON.stringify(target), target);
  }

  return {
    attach(
      filter: PolicyFilter,
      { kind, namespace, name, sectionName }: PolicyTargetRef,
      except: readonly Fields[] = [],
    ): void {
      add(filter, namespace, { kind, name, sectionName }, except);
    },
    select: (filter: PolicyFilter, namespace: string, selector: Fields): void => add(filter, namespace, selector, []),
    write(): void {
      for (const { filter, namespace, except, targets } of entries.values())
        for (const targetBatch of chunked([...targets.values()], maxTargets)) {
          const targetRefs = undefinedIfEmpty(targetBatch.filter((target) => "name" in target));
          const targetSelectors = undefinedIfEmpty(targetBatch.filter((target) => !("name" in target)));
          writeFilter(conversion, filter, namespace, { targetRefs, targetSelectors, except });
        }
    },
  };
}
