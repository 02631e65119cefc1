// Collects gaps, the input whose effect is unknown: docs/reference/commands/diff.md#what-was-not-seen
import { deepEqual, fieldsOf, listOf } from "../../../core/lib/index.ts";
import type { ObjectFieldRef } from "../../overview/index.ts";
import { mapPair, omit, type Pair } from "../../request-classes/index.ts";
import { kindAndKey } from "../assumptions.ts";
import { skippedObjectGaps, unreadableInputGaps } from "../gaps.ts";
import type { ReviewGap } from "../results.ts";
import { distinct, formatFirstFew } from "../reported-outcome.ts";
import type { ReviewVersion } from "../versions.ts";
import {
  editedCustomResources,
  editedGeneratorGaps,
  missingValuesGaps,
  unrenderedGeneratorGaps,
} from "./generators.ts";
import { decidingPlaceholderGaps, editedPlaceholderGaps } from "./placeholders.ts";
import { filterWithoutValuesGaps, otherToolEditGaps } from "./other-tools.ts";
import { editedServerGaps } from "./server-pods.ts";
import { editedTransientGaps, transientObjectGaps } from "./transient.ts";

export { createUnbuiltTest } from "./unbuilt.ts";
export { generatorsIn, unrenderedAmong } from "./generators.ts";

export type GapReport = { readonly gaps: readonly ReviewGap[]; readonly notes: readonly string[] };

/** The two versions of a file are in different folders, so the end of its path names it. */
const acceptsGap = (entry: string, { name, object }: ReviewGap): boolean =>
  name === entry || (object === undefined && name?.endsWith(`/${entry}`) === true);

const namesOf = (gaps: readonly ReviewGap[]): readonly string[] => distinct(gaps.flatMap(({ name }) => name ?? []));

const formatNamesNote = (title: string, names: readonly string[]): readonly string[] =>
  names.length === 0 ? [] : [`${title}: ${formatFirstFew(names, 3)}.`];

function withoutAccepted(all: readonly ReviewGap[], { accepted }: ReviewVersion): GapReport {
  const { gaps = [], taken: acceptedGaps = [] } = Object.groupBy(all, (gap) =>
    accepted.some((entry) => acceptsGap(entry, gap)) ? "taken" : "gaps",
  );
  return { gaps, notes: formatNamesNote("Not seen, but accepted", namesOf(acceptedGaps)) };
}

/** The notes that say how to resolve these gaps. `values` and `accept` are the caller's names for those options. */
export function adviceForGaps(gaps: readonly ReviewGap[], values: string, accept: string): readonly string[] {
  const names = namesOf(gaps);
  return [
    ...formatNamesNote(
      `Give values to these with ${values}`,
      names.filter((name) => /^[${]\{/.test(name)),
    ),
    ...formatNamesNote(`If you know that these cannot change the answer, list them with ${accept}`, names),
  ];
}

/** Where the rendered manifests may differ from what a GitOps tool applies. */
const uncertainOutputGaps = (version: ReviewVersion): readonly ReviewGap[] => [
  ...unrenderedGeneratorGaps(version),
  ...missingValuesGaps(version),
  ...transientObjectGaps(version),
  ...filterWithoutValuesGaps(version),
];

/** The parts of the input that may expose more than this version shows. */
export const findExposureGaps = (version: ReviewVersion): GapReport =>
  withoutAccepted(
    [...skippedObjectGaps(version), ...uncertainOutputGaps(version), ...decidingPlaceholderGaps([version])],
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
export function findDiffGaps(
  versions: Pair<ReviewVersion>,
  changed: readonly ObjectFieldRef[],
  shown: ReadonlySet<string>,
): GapReport {
  const [before, after] = versions;
  const unread = [...skippedObjectGaps(after, before), ...skippedObjectGaps(before, after)];
  const editedGaps = [
    ...unread,
    ...editedGeneratorGaps(versions),
    ...otherToolEditGaps(versions, unread),
    ...editedServerGaps(versions),
    ...editedTransientGaps(versions),
    ...editedPlaceholderGaps(versions),
  ];
  const isEditFullyShown = (ref: ObjectFieldRef) =>
    deepEqual(...mapPair(versions, (version) => routingFields(version, ref))) &&
    (shown.has(kindAndKey(ref)) ||
      deepEqual(...mapPair(versions, ({ objects }) => fieldsOf(objects.get(kindAndKey(ref))?.object)["spec"])));
  const editsAffectingOthers = changed.filter(
    (ref) => !/^(Pod|XTelemetryPolicy)$/.test(ref.kind) && !isEditFullyShown(ref),
  );
  const reportedNames = new Set(editedGaps.map(({ name, object }) => name ?? object));
  const uneditedGaps = [
    ...unreadableInputGaps(after),
    ...uncertainOutputGaps(after),
    ...decidingPlaceholderGaps(versions),
  ].filter(({ name }) => !reportedNames.has(name));
  const cause = `, so the edit of ${formatFirstFew(editsAffectingOthers.map(kindAndKey), 1)} may do more than is shown`;
  const [affected, unaffectedGaps] =
    editsAffectingOthers.length > 0 ? [uneditedGaps, []] : [[], withoutAccepted(uneditedGaps, after).gaps];
  const { gaps, notes } = withoutAccepted(
    [...editedGaps, ...affected.map((gap) => ({ ...gap, text: gap.text + cause }))],
    after,
  );
  const custom = editedCustomResources(versions).filter((name) => !reportedNames.has(name));
  return {
    gaps,
    notes: [
      ...notes,
      ...formatNamesNote("Not seen, and not affected by the edits", namesOf(unaffectedGaps)),
      ...formatNamesNote("Changed, of other projects' kinds, and assumed to generate no route or guard", custom),
    ],
  };
}
