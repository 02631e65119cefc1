// Runs `gatewright exposure` (what is served, and behind which authentication) and `gatewright diff` (which requests
// change) on objects in memory. A gap is an object whose effect cannot be determined.
import * as review from "../../operator/src/inspect/review/index.ts";
import type * as api from "./api.ts";
import { inputsOf } from "./inputs.ts";
import { madeUpSecret, withOutsideGateways } from "./outside-gateways.ts";

const withoutStubSecret = (version: review.ReviewVersion): review.ReviewVersion => ({
  ...version,
  assumed: new Set([...version.assumed].filter((name) => !name.endsWith(`/${madeUpSecret}`))),
});

const gapMessages = ({ gaps }: review.Diff | review.Exposure): readonly string[] =>
  gaps.map(({ object, text }) => (object === undefined ? text : `${object}: ${text}`));

const gapAdvice = ({ gaps }: review.Diff | review.Exposure) =>
  review.adviceForGaps(gaps, "the setting `values`", "the setting `accept`");

const stubGatewayNotes = (outside: Iterable<string>): readonly string[] =>
  [...outside].map(
    (key) => `Gateway ${key} is not among the objects, and is assumed to serve ports 80 and 443 without guards.`,
  );

/** Translates the objects for any number of allow-lists. */
export function reviewObjects(inputObjects: readonly api.NamedObject[], options: review.ReviewOptions) {
  const { objects, outside } = withOutsideGateways(inputObjects, options.gatewayClass);
  const version = withoutStubSecret(review.translateVersion(review.readSource(inputsOf(objects), options), options));
  return { version, outside };
}

export function exposureOf(
  reviewed: () => ReturnType<typeof reviewObjects>,
  allowed?: readonly api.Allowed[],
): api.Exposure {
  const list = review.parseAllowList(allowed);
  if (list.kind === "invalid") throw new TypeError(`the list of what may be open: ${list.message}`);
  const { version, outside } = reviewed();
  const found = review.computeExposure(version, Infinity, allowed && list.entries);
  const { lines, partlyGuarded, sharedHosts, notAllowed = [], notes } = found;
  const text = review.exposureAsText({
    ...found,
    notes: [...gapAdvice(found), ...stubGatewayNotes(outside), ...notes],
  });
  return { lines, partlyGuarded, sharedHosts, notAllowed, gaps: gapMessages(found), text };
}

/** The most groups of equally handled requests that a diff describes. */
const maxClasses = 1_000;

export function diffOf(
  before: readonly api.NamedObject[],
  after: readonly api.NamedObject[],
  options: review.ReviewOptions,
): api.Diff {
  const [earlier, later] = [
    withOutsideGateways(before, options.gatewayClass),
    withOutsideGateways(after, options.gatewayClass),
  ];
  // A Gateway that one side has is not outside: the other side lacks it.
  const { outside } = withOutsideGateways([...before, ...after], options.gatewayClass);
  const isAssumed = [...earlier.outside, ...later.outside].every((key) => outside.has(key));
  const sources = review.readSourcePair(
    [inputsOf(isAssumed ? earlier.objects : before), inputsOf(isAssumed ? later.objects : after)],
    options,
  );
  const [old, now] = review.translateVersions(sources, options);
  const found = review.diff([withoutStubSecret(old), withoutStubSecret(now)], maxClasses);
  return {
    kinds: review.changeKinds.filter((kind) => kind in found.counts),
    changes: found.changes.filter(({ isMinor }) => !isMinor),
    gaps: gapMessages(found),
    text: review.diffAsText({
      ...found,
      notes: [...gapAdvice(found), ...stubGatewayNotes(isAssumed ? outside : []), ...found.notes],
    }),
  };
}
