import { translateInputs } from "../../../operator/src/inspect/check/check.ts";
import { check } from "../../../operator/src/inspect/check/index.ts";
import type { Translated } from "../../../operator/src/inspect/check/translate.ts";
import {
  type AllowListEntry,
  computeExposure,
  diff,
  readSource,
  readSourcePair,
  type ReviewOptions,
  type ReviewVersion,
  translateVersion,
  translateVersions,
} from "../../../operator/src/inspect/review/index.ts";

export const options = {
  controllerName: "gatewright.dev/gateway-controller",
  gatewayClass: "gatewright",
  rootNamespace: "gatewright-system",
  isComplete: false,
};

const inputsOf = (name: string, text: string) => [{ name, bytes: Buffer.from(text) }];

export function versionsOf(
  before: string,
  after: string,
  isComplete = false,
  more: Partial<ReviewOptions> = {},
): readonly [ReviewVersion, ReviewVersion] {
  const settings = { ...options, isComplete, ...more };
  return translateVersions(
    readSourcePair([inputsOf("old.yaml", before), inputsOf("new.yaml", after)], settings),
    settings,
  );
}

export const diffOf = (before: string, after: string, maxClasses = 100) => diff(versionsOf(before, after), maxClasses);

export const exposureOf = (text: string, allowed?: readonly AllowListEntry[], maxLines = 1_000, isStrict = false) =>
  computeExposure(
    translateVersion(readSource(inputsOf("all.yaml", text), options), options),
    maxLines,
    allowed,
    isStrict,
  );

/** The tables of a translation in which missing objects are made up, and modules load. */
export const translatedOf = (text: string): Translated =>
  translateInputs(inputsOf("all.yaml", text), { ...options, channel: "experimental", nowMs: 0 }).translated;

export const findingsOf = (text: string) =>
  check([{ name: "all.yaml", bytes: Buffer.from(text) }], { ...options, channel: "experimental", nowMs: 0 }).findings;
