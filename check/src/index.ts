// `gatewright check`, `explain`, `diff` and `exposure` for objects in memory. They are published as a bundle, so that users
// need not install the operator.
import { isDeepStrictEqual } from "node:util";
import {
  type CheckOptions,
  createSharedRuns,
  type Finding as FileFinding,
  translateInputs,
} from "../../operator/src/inspect/check/index.ts";
import { unrenderedAmong } from "../../operator/src/inspect/review/index.ts";
import type * as api from "./api.ts";
import { inputsOf } from "./inputs.ts";
import { outcomeOf } from "./outcome.ts";
import { withOutsideGateways } from "./outside-gateways.ts";
import { diffOf, exposureOf, reviewObjects } from "./review.ts";

export type {
  Allowed,
  Analysis,
  Change,
  ChangeKind,
  CheckObjects,
  CheckOptions,
  Configuration,
  Diff,
  Exposure,
  Finding,
  NamedObject,
  ObjectId,
  Outcome,
  Request,
  RequestClass,
  Treatment,
} from "./api.ts";

function optionsOf(options: api.CheckOptions): CheckOptions {
  // An object of a kind without namespaces has only its name as key.
  const existing = new Set(
    options.existing?.flatMap(({ kind, namespace, name }) => [`${kind} ${namespace}/${name}`, `${kind} ${name}`]),
  );
  return {
    channel: options.channel ?? "experimental",
    // Only the constructs from the overlay's own import path have its field, so a program that sets it means to.
    hasOverlay: true,
    isComplete: options.isComplete ?? false,
    controllerName: options.controllerName ?? "gatewright.dev/gateway-controller",
    gatewayClass: options.gatewayClass ?? "gatewright",
    rootNamespace: options.rootNamespace ?? "gatewright-system",
    nowMs: Date.now(),
    existing,
    values: options.values,
  };
}

const toFinding = ({ severity, file, field, rule, message, hint }: FileFinding): api.Finding => ({
  severity,
  name: file,
  field,
  rule,
  message,
  ...(hint !== undefined && { hint }),
});

export const analyzeObjects: typeof api.analyzeObjects = (given, stated = {}) => {
  const options = optionsOf(stated);
  const runs = createSharedRuns(inputsOf(given), options);
  const reviews = new Map<string, ReturnType<typeof reviewObjects>>();

  function configuration(): api.Configuration {
    const { objects, outside } = withOutsideGateways(given, options.gatewayClass);
    const {
      translated,
      fileOf,
      objects: read,
    } = isDeepStrictEqual(objects, given)
      ? runs.translate()
      : translateInputs(inputsOf(objects), { ...options, faultless: runs.earlierWork()?.faultless });
    const notes = [...outside].map(
      (key) =>
        `Gateway ${key} is not among the objects, and is assumed to serve HTTP on port 80 and HTTPS on port 443.`,
    );
    const place = (kind: string, key: string) => fileOf(kind, key) || undefined;
    const unrendered = unrenderedAmong(read).filter((name) => !stated.accept?.includes(name));
    return { request: (request) => outcomeOf(translated, request, place, notes), unrendered };
  }

  const exposure: api.Analysis["exposure"] = ({ allowed, accept = stated.accept, samples = stated.samples } = {}) => {
    const review = () =>
      reviewObjects(given, { ...options, accepted: accept && [...accept], samples, earlierWork: runs.earlierWork() });
    return exposureOf(() => reviews.getOrInsertComputed(JSON.stringify([accept, samples]), review), allowed);
  };

  return { findings: () => runs.check().findings.map(toFinding), configuration, exposure };
};

export const checkObjects: typeof api.checkObjects = (objects, options) => analyzeObjects(objects, options).findings();

export const translateObjects: typeof api.translateObjects = (objects, options) =>
  analyzeObjects(objects, options).configuration();

export const exposeObjects: typeof api.exposeObjects = (objects, options) =>
  analyzeObjects(objects, options).exposure(options);

export const diffObjects: typeof api.diffObjects = (before, after, options = {}) => {
  const { accept: accepted, samples, areSeparateClusters } = options;
  return diffOf(before, after, { ...optionsOf(options), accepted, samples, areSeparateClusters });
};
