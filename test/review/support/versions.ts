import { check } from "../../../operator/src/inspect/check/index.ts";
import {
  type Allowed,
  diff,
  exposure,
  fromInputs,
  translateVersion,
  translateVersions,
  type Version,
} from "../../../operator/src/inspect/review/index.ts";

export const options = {
  controllerName: "gatewright.dev/gateway-controller",
  gatewayClass: "gatewright",
  rootNamespace: "gatewright-system",
  isComplete: false,
};

const sourceOf = (name: string, text: string) => fromInputs([{ name, bytes: Buffer.from(text) }]);

export const versionsOf = (before: string, after: string, isComplete = false): readonly [Version, Version] =>
  translateVersions([sourceOf("old.yaml", before), sourceOf("new.yaml", after)], { ...options, isComplete });

export const diffOf = (before: string, after: string, maxClasses = 100) => diff(versionsOf(before, after), maxClasses);

export const exposureOf = (text: string, allowed?: readonly Allowed[], maxLines = 1_000) =>
  exposure(translateVersion(sourceOf("all.yaml", text), options), maxLines, allowed);

export const findingsOf = (text: string) =>
  check([{ name: "all.yaml", bytes: Buffer.from(text) }], { ...options, channel: "experimental", nowMs: 0 }).findings;
