// Collects gaps, the input whose effect is unknown: docs/reference/commands/diff.md#what-was-not-seen
import { deepEqual, fieldsOf, listOf } from "../../../core/lib/index.ts";
import type { ObjectFieldRef } from "../../overview/index.ts";
import { mapPair, omit, type Pair } from "../../request-classes/index.ts";
import { kindAndKey } from "../assumptions.ts";
import { skippedObjectGaps, unreadableInputGaps } from "../gaps.ts";
import type { ReviewGap } from "../results.ts";
import { distinct, formatFirstFew } from "../reported-outcome.ts";
import type { ReviewVersion } from "../versions.ts";
import { editedCustomResources, editedGenerators, renderedWithoutValues, unrenderedIn } from "./generators.ts";
import { decidingPlaceholders, editedPlaceholders } from "./placeholders.ts";
import { editsForOtherTools, filtersWithoutValues } from "./other-tools.ts";
import { editedTransients, transientIn } from "./transient.ts";

export { generatorsIn, unrenderedAmong } from "./generators.ts";

export type Unseen = { readonly gaps: readonly ReviewGap[]; readonly notes: readonly string[] };

/** The two versions of a file are in different folders, so the end of its path names it. */
const accepts = (entry: string, { name, object }: ReviewGap): boolean =>
  name === entry || (object === undefined && name?.endsWith(`/${entry}`) === true);

const namesOf = (gaps: readonly ReviewGap[]): readonly string[] => distinct(gaps.flatMap(({ name }) => name ?? []));

const noteOn = (title: string, names: readonly string[]): readonly string[] =>
  names.length === 0 ? [] : [`${title}: ${formatFirstFew(names, 3)}.`];

function withoutAccepted(all: readonly ReviewGap[], { accepted }: ReviewVersion): Unseen {
  const { gaps = [], taken = [] } = Object.groupBy(all, (gap) =>
    accepted.some((entry) => accepts(entry, gap)) ? "taken" : "gaps",
  );
  return { gaps, notes: noteOn("Not seen, but accepted", namesOf(taken)) };
}

/** The notes that say how to resolve these gaps. `values` and `accept` are the caller's names for those options. */
export function adviceForGaps(gaps: readonly ReviewGap[], values: string, accept: string): readonly string[] {
  const names = namesOf(gaps);
  return [
    ...noteOn(
      `Give values to these with ${values}`,
      names.filter((name) => /^[${]\{/.test(name)),
    ),
    ...noteOn(`If you know that these cannot change the answer, list them with ${accept}`, names),
  ];
}

/** Where the rendered manifests may differ from what a GitOps tool applies. */
const uncertainOutput = (version: ReviewVersion): readonly ReviewGap[] => [
  ...unrenderedIn(version),
  ...renderedWithoutValues(version),
  ...transientIn(version),
  ...filtersWithoutValues(version),
];

/** The parts of the input that may expose more than this version shows. */
export const unseenIn = (version: ReviewVersion): Unseen =>
  withoutAccepted(
    [...skippedObjectGaps(version), ...uncertainOutput(version), ...decidingPlaceholders([version])],
    version,
  );

/** The fields by which an object affects others, as when a route takes their requests. Timeouts do not. */
function routingFields({ objects }: ReviewVersion, ref: ObjectFieldRef): unknown {
  const { metadata, spec, ...rest } = fieldsOf(objects.get(kindAndKey(ref))?.object);
  return [
    omit(fieldsOf(metadata)["labels"], "helm.sh/chart app.kubernetes.io/version"),
    omit(spec, "rules"),
    listOf(fieldsOf(spec)["rules"]).map((rule) => omit(rule, "timeouts retry")),
    omit(rest, "status"),
  ];
}

/**
 * What may change more requests than the comparison shows: edits whose effect is unknown, and unknown objects that an
 * edit may affect. `shown` names the routes that have a changed class of requests.
 */
export function unseenBetween(
  versions: Pair<ReviewVersion>,
  changed: readonly ObjectFieldRef[],
  shown: ReadonlySet<string>,
): Unseen {
  const [before, after] = versions;
  const unread = [...skippedObjectGaps(after, before), ...skippedObjectGaps(before, after)];
  const edited = [
    ...unread,
    ...editedGenerators(versions),
    ...editsForOtherTools(versions, unread),
    ...editedTransients(versions),
    ...editedPlaceholders(versions),
  ];
  const isSettled = (ref: ObjectFieldRef) =>
    deepEqual(...mapPair(versions, (version) => routingFields(version, ref))) &&
    (shown.has(kindAndKey(ref)) ||
      deepEqual(...mapPair(versions, ({ objects }) => fieldsOf(objects.get(kindAndKey(ref))?.object)["spec"])));
  const reaching = changed.filter((ref) => !/^(Pod|XTelemetryPolicy)$/.test(ref.kind) && !isSettled(ref));
  const named = new Set(edited.map(({ name, object }) => name ?? object));
  const unchanged = [
    ...unreadableInputGaps(after),
    ...uncertainOutput(after),
    ...decidingPlaceholders(versions),
  ].filter(({ name }) => !named.has(name));
  const cause = `, so the edit of ${formatFirstFew(reaching.map(kindAndKey), 1)} may do more than is shown`;
  const [affected, idle] = reaching.length > 0 ? [unchanged, []] : [[], withoutAccepted(unchanged, after).gaps];
  const { gaps, notes } = withoutAccepted(
    [...edited, ...affected.map((gap) => ({ ...gap, text: gap.text + cause }))],
    after,
  );
  const custom = editedCustomResources(versions).filter((name) => !named.has(name));
  return {
    gaps,
    notes: [
      ...notes,
      ...noteOn("Not seen, and not affected by the edits", namesOf(idle)),
      ...noteOn("Changed, of other projects' kinds, and assumed to generate no route or guard", custom),
    ],
  };
}
