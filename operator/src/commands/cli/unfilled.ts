// What `explain`, `translate` and `analyze` need to know of placeholders such as `${DOMAIN}` that got no value.
import {
  filled,
  formatPlaceholder,
  hasLateData,
  isOfGatewayApi,
  lookupIn,
  usesIn,
  type Values,
} from "@gatewright/crd-types/internal";
import { fieldAt, type Fields, fieldsOf, textOf } from "../../core/lib/index.ts";
import { indexMadeUpPorts, objectsInDocument, withPlaceholders, withValues } from "../../inspect/check/index.ts";
import { placeholdersThatMayDecide } from "../../inspect/review/index.ts";

export type Unfilled = {
  /** The placeholders whose values could change what happens to a request for this host. */
  readonly decidingFor: (host: string) => readonly string[];
  /** Puts the placeholders back into what is printed. */
  readonly restore: <Report>(report: Report) => Report;
  /** Whether a problem is only about a port that was made up. */
  readonly isAboutSample: (message: string) => boolean;
  /** Tells the user what was assumed. */
  readonly note: string;
};

/** `documents` are the manifests as they are written. Undefined if no placeholder of theirs matters. */
export function unfilledIn(documents: readonly unknown[], values: Values, samples: Values): Unfilled | undefined {
  const objects = documents.flatMap((each) => [...objectsInDocument(each)].map(({ value }) => fieldsOf(value)));
  const ofRouting = objects.filter((each) => isOfGatewayApi(each) || each["kind"] === "Service");
  const routing = ofRouting.filter((object) => usesIn({ name: "", object }).length > 0);
  const references = JSON.stringify(ofRouting);
  const isNamed = (object: Fields) =>
    references.includes(`"name":${JSON.stringify(textOf(fieldAt(object, "metadata", "name")))}`);
  const data = objects.filter((each) => hasLateData(each) && isNamed(each));
  const namesAfter = (fill: (object: Fields) => Fields, host?: string) =>
    [
      ...routing.flatMap((each) => placeholdersThatMayDecide(fill(each), host?.toLowerCase())),
      ...data.flatMap((each) => usesIn({ name: "", object: fill(each) }).map(({ name }) => name)),
      // Text in lower case is more likely meant for another program.
    ].filter((name) => Object.hasOwn(samples, name) || /^[A-Z]/.test(name));
  const withDefaults = (object: Fields) => withValues(object, values);
  const open = new Set(namesAfter(withDefaults));
  const names = new Set([...Object.keys(samples), ...namesAfter((object) => filled(object, lookupIn(values)))]);
  if (names.size === 0) return undefined;
  const restore: Unfilled["restore"] = (report) => withPlaceholders(report, samples);
  const described = [...names].map((name) => {
    const sample = lookupIn(samples)(name);
    if (sample === undefined) return formatPlaceholder(name) + (open.has(name) ? "" : " (its default is used)");
    return formatPlaceholder(name) + (restore(sample) === sample ? ` (${sample} is used)` : "");
  });
  return {
    restore,
    decidingFor: (host) => namesAfter(withDefaults, host),
    isAboutSample: indexMadeUpPorts(routing.map(withDefaults), samples),
    note: `no value for ${described.join(", ")}; give the real values with --values`,
  };
}
