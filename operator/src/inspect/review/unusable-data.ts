// Renderers mask the data of Secrets, and other tools fill them in later. Masked data would make a listener or a guard
// invalid, and so hide its routes from a review. The review therefore treats such data as encrypted.
import { fieldsOf, remembering } from "../../core/lib/index.ts";
import { type Ref, referencesOf } from "../overview/index.ts";
import { nameOf } from "./assumptions.ts";
import { createTranslator, type ReviewOptions, type Source, type Version } from "./versions.ts";

const isData = ({ kind }: Pick<Ref, "kind">): boolean => kind === "Secret" || kind === "ConfigMap";

/** The references of invalid HTTPFilters to Secrets and ConfigMaps, each with the problems of its filter. */
export const dataOfInvalidFilters = ({ changes, configuration: { filters } }: Version) =>
  changes.flatMap((change) => {
    const view = change.kind === "HTTPFilter" ? filters.get(change.key) : undefined;
    if (view?.kind !== "invalid") return [];
    return referencesOf(change, change.object)
      .filter(({ to }) => isData(to))
      .map((use) => ({ ...use, problems: view.problems }));
  });

function unusableIn(version: Version): readonly string[] {
  const { statuses } = version.configuration;
  const blamed = [...statuses.keys()]
    .flatMap((name) => statuses.get(name)?.problems ?? [])
    .flatMap(({ subject }) => (subject?.trouble === "invalid" ? subject : []));
  const rejected = dataOfInvalidFilters(version).flatMap(({ from, to, problems }) =>
    problems.some(({ field, subject }) => field?.startsWith(from.field ?? "") && subject?.trouble !== "not-granted")
      ? to
      : [],
  );
  const broken = new Set([...blamed, ...rejected].map(nameOf));
  return [...(version.manifests?.written ?? [])].flatMap(([name, each]) =>
    isData(each) && !each.unknownData && (broken.has(name) || !version.objects.has(name)) ? name : [],
  );
}

/**
 * The Secrets and ConfigMaps whose data are unusable in every version. If one version can use them, the other's data
 * are a real change.
 */
function unusableData(versions: readonly Version[]): ReadonlySet<string> {
  const sides = versions.map((version) => ({ version, unusable: new Set(unusableIn(version)) }));
  const names = new Set(sides.flatMap(({ unusable }) => [...unusable]));
  for (const { version, unusable } of names.size > 0 ? sides : [])
    for (const { to } of version.changes.flatMap((change) => referencesOf(change, change.object)))
      if (version.objects.has(nameOf(to)) && !unusable.has(nameOf(to))) names.delete(nameOf(to));
  return names;
}

/** The source as it would be read if the data of these objects were encrypted. */
function withoutData(source: Source, names: ReadonlySet<string>): Source {
  const { manifests, changes } = source;
  if (manifests === undefined) return source;
  const hidden = new Set([...names].map((name) => manifests.written.get(name)));
  const hide = (each: (typeof manifests.objects)[number]) => {
    const { data, binaryData, stringData } = each.value;
    const unknownData = { ...fieldsOf(data), ...fieldsOf(binaryData), ...fieldsOf(stringData) };
    return hidden.has(each) ? { ...each, unknownData } : each;
  };
  const written = new Map([...manifests.written].map(([name, each]) => [name, hide(each)]));
  return {
    ...source,
    changes: changes.filter((change) => !written.get(nameOf(change))?.unknownData || !names.has(nameOf(change))),
    manifests: { ...manifests, objects: manifests.objects.map(hide), written },
  };
}

/** Like `createTranslator`, but unusable data get stand-ins too. Only then is a source translated twice. */
export function createLenientTranslator(
  sources: readonly Source[],
  options: ReviewOptions,
): (source: Source) => Version {
  const asWritten = remembering(createTranslator(sources, options));
  const unusable = unusableData(sources.map((source) => asWritten(source)));
  if (unusable.size === 0) return asWritten;
  const hide = (source: Source) => withoutData(source, unusable);
  const translate = createTranslator(sources.map(hide), options);
  return (source) => translate(hide(source));
}
