// `diff` and `exposure` fill placeholders such as `${HOST}` with sample values. This file finds those for which another
// value could give another verdict. A field counts as deciding unless it is listed here.
import { entriesIn, filled, formatPlaceholder, placeholdersIn, usesIn } from "@gatewright/crd-types/internal";
import { deepEqual, type Fields, fieldOf, textOf } from "../../../core/lib/index.ts";
import { isTranslated } from "../../check/index.ts";
import { findReferences } from "../../overview/index.ts";
import { mapPair, type Pair } from "../../request-classes/index.ts";
import { hasFailedCondition } from "../gaps.ts";
import type { ReviewGap } from "../results.ts";
import { distinct } from "../reported-outcome.ts";
import type { ReviewVersion } from "../versions.ts";
import { differingObjects, gapForObject, type InputObject, inputObjects, objectTitle } from "./entry.ts";

const unfilledContentOf = ({ unsampled, value }: InputObject): Fields => unsampled ?? value;
const placeholderUsesOf = (each: InputObject) => usesIn({ name: "", object: unfilledContentOf(each) });
const translatedObjectsIn = (version: ReviewVersion) => inputObjects(version).filter(isTranslated);

/** The fields that decide neither which rule takes a request, nor whether it passes a guard. */
const irrelevantFields = new RegExp(
  `(^|\\.)(${`annotations status data binaryData addresses infrastructure timeouts retry sessionPersistence cors
    responseHeaderModifier requestRedirect urlRewrite\\.hostname certificateRefs \\w+From issuer audiences clientID cookieDomain
    scopes realm url \\w+(URI|URL|Endpoint|Timeout) timeout requests per burst inlineCode body telemetry proxy
    requestHeaderModifier\\.\\w+\\[\\d+\\]\\.value`.replaceAll(/\s+/g, "|")})($|[.[])`,
);
const hostnameField = /\.hostname(s\[\d+\])?$/;
const nameField = /(^metadata|Refs?(\[\d+\])?)\.(name|namespace)$/;

/** The literal prefix and suffix of a name, and the part from its first placeholder on. */
function splitAtPlaceholders(name: string) {
  const literals = filled(name, () => "\0").split("\0");
  const [start = "", end = ""] = [literals[0], literals.at(-1)];
  return { start, end, rest: name.slice(start.length) };
}

/** Whether the placeholders' values decide if two names are equal, or if one is a wildcard for the other. */
function mayOverlap(one: string, other: string): boolean {
  const [left, right] = mapPair([one, other], splitAtPlaceholders);
  if (left.rest === right.rest) return false;
  const isCovered = (wide: string, { end }: typeof left) => wide.startsWith("*") && end.endsWith(wide.slice(1));
  if (isCovered(one, right) || isCovered(other, left)) return false;
  // If two names have the same prefix, including placeholders, only the rest can tell them apart.
  const [shared = ""] = /^[^/]*\//.exec(one) ?? [];
  if (shared !== "" && other.startsWith(shared))
    return mayOverlap(one.slice(shared.length), other.slice(shared.length));
  const starts = mapPair([left, right], ({ start }) => (start.startsWith("*") ? "" : start));
  const ends = mapPair([left, right], ({ end }) => end.replace(/^\*/, ""));
  return (
    (starts[0].startsWith(starts[1]) || starts[1].startsWith(starts[0])) &&
    (ends[0].endsWith(ends[1]) || ends[1].endsWith(ends[0]))
  );
}

/** A hostname, or the key of an object of the kind `of`. */
type TemplatedName = { readonly of: string; readonly text: string; readonly isOfRoute?: boolean };

function templatedNamesIn(written: InputObject): readonly TemplatedName[] {
  const { kind, namespace } = written;
  const content = unfilledContentOf(written);
  const metadataField = (field: string) => textOf(fieldOf(content["metadata"], field));
  const own = {
    kind,
    key: [namespace && (metadataField("namespace") || namespace), metadataField("name")].filter(Boolean).join("/"),
  };
  const references = findReferences(own, content).filter(({ from }) => !irrelevantFields.test(from.field ?? ""));
  const matching = /^(Gateway|ListenerSet|HTTPFilter|\w+Route)$/.test(kind) && content["spec"];
  const hosts = entriesIn(matching, "spec").filter(
    ({ field }) => hostnameField.test(field) && !irrelevantFields.test(field),
  );
  return [
    ...[own, ...references.map(({ to }) => to)].map((ref) => ({ of: ref.kind, text: ref.key })),
    ...hosts.map(({ value }) => ({ of: "host", text: textOf(value), isOfRoute: kind.endsWith("Route") })),
  ];
}

/** The placeholders in names that may turn out to equal another name of the input, or to be a wildcard for one. */
function ambiguousPlaceholders(objects: readonly InputObject[], isComparison: boolean): ReadonlySet<string> {
  const names = [...new Map(objects.flatMap(templatedNamesIn).map((name) => [JSON.stringify(name), name])).values()];
  const found = new Set<string>();
  for (const alike of Map.groupBy(names, ({ of }) => of).values())
    for (const { text, isOfRoute } of alike) {
      const unreported = placeholdersIn(text).filter((name) => !found.has(name));
      // Routes that share a host can take requests from each other, but that exposes no more requests.
      const mayCollideWith = (other: TemplatedName) =>
        (isComparison || !isOfRoute || !other.isOfRoute) && mayOverlap(text, other.text);
      if (unreported.length > 0 && alike.some(mayCollideWith)) for (const name of unreported) found.add(name);
    }
  return found;
}

/**
 * The placeholders of a manifest that may decide which rule takes a request, or whether it passes a guard. Without
 * `host`, that is any request.
 */
export function placeholdersThatMayDecide(manifest: unknown, host?: string): readonly string[] {
  const uses = usesIn({ name: "", object: manifest }).filter(({ field }) => !irrelevantFields.test(field));
  const textAt = (at: string) => textOf(entriesIn(manifest).find(({ field }) => field === at)?.value).toLowerCase();
  return uses
    .filter(({ field }) => host === undefined || !hostnameField.test(field) || mayOverlap(textAt(field), host))
    .map(({ name }) => name);
}

const isInvalid = ({ objects, manifests }: ReviewVersion, title: string): boolean =>
  manifests?.written.has(title) === true && !objects.has(title);

/** The objects that fail in part, and those that they refer to. A sample may be the cause. */
const failingObjectNames = (version: ReviewVersion): ReadonlySet<string> =>
  new Set(
    version.changes
      .filter((change) => hasFailedCondition(version, change))
      .flatMap((change) => [change, ...findReferences(change, change.object).map(({ to }) => to)])
      .map(({ kind, key }) => `${kind} ${key}`),
  );

/**
 * Returns a gap for each placeholder on whose value the exposure of one version, or the comparison of two, may depend.
 */
export function decidingPlaceholderGaps(versions: readonly ReviewVersion[]): readonly ReviewGap[] {
  const objects = versions.flatMap(translatedObjectsIn).filter(({ kind }) => kind !== "Secret" && kind !== "ConfigMap");
  const uses = objects.flatMap((written) => placeholderUsesOf(written).map((use) => ({ ...use, written })));
  if (uses.length === 0) return [];
  const isComparison = versions.length > 1;
  const ambiguous = ambiguousPlaceholders(objects, isComparison);
  const failing = new Set(versions.flatMap((version) => [...failingObjectNames(version)]));
  const specsOf = (kinds: RegExp) =>
    JSON.stringify(objects.map(({ kind, value }) => kinds.test(kind) && value["spec"]));
  const [filterSpecsJson, listenerSpecsJson] = [specsOf(/Filter|Extension/), specsOf(/^(Gateway|ListenerSet)$/)];
  const hasExpressions = specsOf(/Route$/).includes('"RegularExpression"');

  function mayDecideVerdict({ name, field, written }: (typeof uses)[number]): boolean {
    const { kind } = written;
    if (versions.some((version) => isInvalid(version, objectTitle(written)))) return true;
    if (irrelevantFields.test(field)) return false;
    const label = /^metadata\.labels\.(.*)/.exec(field)?.[1];
    if (label !== undefined)
      return placeholdersIn(label).length > 0 || (filterSpecsJson + listenerSpecsJson).includes(`"${label}"`);
    if (hostnameField.test(field)) return ambiguous.has(name);
    if (failing.has(objectTitle(written))) return true;
    if (field === "metadata.namespace" && listenerSpecsJson.includes('"Selector"')) return true;
    if (nameField.test(field)) return ambiguous.has(name);
    if (/^(Service(Policy)?|EndpointSlice|Pod|BackendTLSPolicy|X\w+)$/.test(kind))
      return /selector|target|mtls/i.test(field);
    // A guard may target a single port of a Service.
    if (/\.backendRefs?(\[\d+\])?\.port$/.test(field)) return filterSpecsJson.includes('"sectionName"');
    // A regex may match nothing with a sample, or take all requests from a rule that has one.
    if (hasExpressions && field.includes(".matches[")) return true;
    // A rule has the same line in the report whichever requests it takes, unless a filter treats them differently.
    const isOfRule = /\.(matches\[|weight$|urlRewrite\.)/.test(field);
    return isComparison || !isOfRule || /"(except|publicPaths|permissions|typedConfig|match)"/.test(filterSpecsJson);
  }

  return [...Map.groupBy(uses.filter(mayDecideVerdict), ({ name }) => name).values()].flatMap(([first]) => {
    if (first === undefined) return [];
    const name = formatPlaceholder(first.name);
    return {
      ...gapForObject(first.written, `the answer may depend on ${name}, which has no value`, name),
      field: first.field,
    };
  });
}

/** Returns gaps for the edits that samples and made-up values hide. */
export function editedPlaceholderGaps(versions: Pair<ReviewVersion>): readonly ReviewGap[] {
  const sampled = (version: ReviewVersion) => translatedObjectsIn(version).filter(({ unsampled }) => unsampled);
  const hasSameSamples = (each: InputObject) =>
    deepEqual(...mapPair(versions, ({ manifests }) => manifests?.written.get(objectTitle(each))?.value["spec"]));
  const ofFields = differingObjects(versions, sampled, (each) => unfilledContentOf(each)["spec"])
    .filter((each) => hasSameSamples(each) && placeholderUsesOf(each).some(({ field }) => field.startsWith("spec")))
    .map((each) => gapForObject(each, "it differs in a value that is filled in later"));
  const used = distinct(versions.flatMap(translatedObjectsIn).flatMap(({ variables = [] }) => variables));
  const ofVariables = used.flatMap((name) =>
    differingObjects(
      versions,
      (version) => inputObjects(version).filter(({ unknownData = {} }) => Object.hasOwn(unknownData, name)),
      ({ unknownData }) => unknownData?.[name],
    )
      .filter((each) => versions.every(({ manifests }) => manifests?.written.has(objectTitle(each))))
      .map((each) => gapForObject(each, `the encrypted value of ${formatPlaceholder(name)} differs`)),
  );
  return [...ofFields, ...ofVariables];
}
