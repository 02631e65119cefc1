// The core of `gatewright check`: reads manifests, translates them offline as the operator would, and collects the
// errors and warnings. A stub is a made-up object that replaces one that the files lack.
import { type Change, storedKinds } from "../../core/store/index.ts";
import { describeBug, unknownAcknowledgements } from "../../gatewayapi/index.ts";
import type { PlaceholderValues } from "./as-applied.ts";
import { findEnvoyRejections, type Validate } from "./envoy-validation.ts";
import { assumeMissingParents } from "./assumed.ts";
import {
  type Finding,
  formatIdentity,
  isUnacknowledged,
  noObject,
  type ObjectIdentity,
  sortAndDeduplicate,
} from "./finding.ts";
import type { WrittenObject } from "./documents.ts";
import { reportAndStubReferences } from "./missing-references.ts";
import { reportDanglingReferences } from "./dangling-references.ts";
import { checkForeignPolicies } from "./foreign-policies.ts";
import { withEachCauseOnce } from "./causes.ts";
import { secretGeneratedBy, secretsIssuedFor } from "./generated-secrets.ts";
import { type Input, readInputs, type ReadOptions } from "./read.ts";
import { createFindingReporter } from "./reporter.ts";
import { createFindingCollector } from "./collector.ts";
import { memoryProblem } from "../../cluster/source/index.ts";
import { type Channel, createClusterKinds } from "./cluster-kinds.ts";
import { type Translated, translateOnce } from "./translate.ts";

export type CheckOptions = {
  readonly channel: Channel;
  /** Whether the cluster's CRDs have the field `clusterTrustBundleRef`. If not, using it gives a warning. */
  readonly hasOverlay?: boolean;
  /** The minor version of Kubernetes. Default: the newest known. */
  readonly kubernetesMinor?: number;
  /** If true, the files are taken to be all that the cluster has, so a reference to any other object is an error. */
  readonly isComplete: boolean;
  readonly controllerName: string;
  /** The GatewayClass that is assumed to exist. */
  readonly gatewayClass: string;
  readonly rootNamespace: string;
  /** The current time, for warnings about the validity of certificates. */
  readonly nowMs: number;
  /** The objects that the cluster is known to have although the files lack them, each as `kind key`. */
  readonly existing?: ReadonlySet<string>;
  /** The values of placeholders. With them, defaults are filled in too. */
  readonly values?: PlaceholderValues["values"];
  /** Made-up values for the other placeholders. */
  readonly samples?: PlaceholderValues["samples"];
};

export type CheckResult = {
  /** Sorted, without duplicates. */
  readonly findings: readonly Finding[];
  readonly objects: readonly (WrittenObject & ObjectIdentity)[];
  readonly files: number;
  /** The number of objects of unknown kinds. */
  readonly passedOver: number;
  /** The number of files in folders that are not manifests, if any. `files` does not count them. */
  readonly skipped?: number;
};

/** Validates the objects in these files as a cluster, the operator and Envoy would. Bad input never throws. */
export const check = (inputs: readonly Input[], options: CheckOptions): CheckResult =>
  runChecks(inputs, options).result();

/** Does what `check` does, and lets a real Envoy validate the configuration of each Gateway. */
export async function checkWithEnvoy(
  inputs: readonly Input[],
  options: CheckOptions,
  validate: Validate,
): Promise<CheckResult> {
  const { result, rendered: translationRun } = runChecks(inputs, options);
  if (translationRun !== undefined)
    for (const rejections of await findEnvoyRejections(translationRun, validate))
      translationRun.reporter.report(rejections);
  return result();
}

/**
 * Translates the objects in these files, so that requests can be followed through them. Stubs take the place of missing
 * objects, and modules are assumed to load. Throws if the files are too large, or if a step fails.
 */
export const translateInputs = (inputs: readonly Input[], options: CheckOptions & ReadOptions) =>
  translationOf(runChecks(inputs, options, true));

export function translationOf({ result, rendered: translationRun, written }: CheckRun) {
  if (translationRun === undefined)
    throw new RangeError(result().findings.find(({ rule }) => rule === "file")?.message);
  const { findings, objects } = result();
  const crash = findings.find(({ rule }) => rule === "internal");
  if (crash !== undefined)
    throw new Error(`${crash.file}:${crash.line}: ${crash.kind} ${crash.name}: ${crash.message}`);
  const translated: Translated = translationRun.translated;
  return { translated, objects, fileOf: (kind: string, key: string) => written.get(`${kind} ${key}`)?.document.file };
}

export type CheckRun = ReturnType<typeof runChecks>;

export function runChecks(inputs: readonly Input[], options: CheckOptions & ReadOptions, assumesModules = false) {
  const { controllerName, gatewayClass, rootNamespace, nowMs, isComplete } = options;
  const clusterKinds = {
    ...createClusterKinds(options.channel, options.kubernetesMinor),
    hasOverlay: options.hasOverlay === true,
  };
  const collector = createFindingCollector();
  const { objects, changes, written, faultless, passedOver, skipped, foreign } = readInputs(
    inputs,
    clusterKinds,
    collector,
    options,
  );
  const objectsByIdentity = new Map(
    objects.map((each) => [`${each.document.file} ${formatIdentity(each)}`, each.value]),
  );
  const result = (): CheckResult => ({
    findings: withEachCauseOnce(
      sortAndDeduplicate(
        collector
          .findings()
          .filter((each) => isUnacknowledged(each, objectsByIdentity.get(`${each.file} ${formatIdentity(each)}`))),
      ),
      { inputs, objects, isComplete },
    ),
    objects,
    files: inputs.length - skipped,
    passedOver,
    ...(skipped > 0 && { skipped }),
  });
  const limitExceeded = memoryProblem(changes);
  if (limitExceeded !== undefined) {
    const [first, ...others] = inputs.map(({ name }) => name);
    const file = others.length === 0 && first !== undefined ? first : `${inputs.length} files`;
    collector.add({ ...unlocatedError, file, rule: "file", message: limitExceeded });
    return { result, written, faultless };
  }
  const mayHaveMeshConfig = !isComplete && !hasClassMeshConfig(changes, controllerName);
  const reporter = createFindingReporter({
    collector,
    written,
    isComplete,
    mayAllowMore: mayHaveMeshConfig,
    existing: new Set([
      ...(options.existing ?? []),
      ...objects.flatMap((each) => secretGeneratedBy(each) ?? secretsIssuedFor(each)),
    ]),
  });
  for (const [name, { kind, value }] of written)
    for (const problem of unknownAcknowledgements(value))
      reporter.reportProblem(kind, name.slice(kind.length + 1), problem);
  const isWritten = (kind: string, key: string) =>
    written.has(`${kind} ${key}`) || (kind === "GatewayClass" && key === gatewayClass);
  const assumedClass = written.has(`GatewayClass ${gatewayClass}`)
    ? []
    : [createGatewayClass(gatewayClass, controllerName)];
  const presentObjects = [...assumedClass, ...changes.map((change) => withoutForeignParameters(change, isWritten))];
  const assumed = assumeMissingParents(presentObjects, {
    controllerName,
    className: gatewayClass,
    isWritten,
    mayHaveMesh: mayHaveMeshConfig,
  });
  const allObjects = [...presentObjects, ...assumed.changes];
  const translate = (some: readonly Change[]) =>
    translateOnce(some, {
      controllerName,
      rootNamespace,
      nowMs,
      absent: clusterKinds.absent,
      assumesModules,
      onBug: (bug) => {
        const finding = { rule: "internal", message: describeBug(bug) } as const;
        const object = bug.objects.find(({ kind, key }) => written.has(`${kind} ${key}`));
        if (object === undefined) collector.add({ ...unlocatedError, ...finding });
        else reporter.report({ ...object, field: "", ...finding });
      },
    });
  const translated = translate(allObjects);
  const conditions = { reporter, assumed: assumed.names, isWritten, isComplete };
  const stubs = reportAndStubReferences(translated, conditions, controllerName);
  const translationRun = { changes: [...allObjects, ...stubs], translated, translate, reporter };
  for (const finding of checkForeignPolicies({ foreign, objects }, translated, assumed.names)) collector.add(finding);
  reportDanglingReferences(presentObjects, { reporter, controllerName, isComplete });
  return { result, written, faultless, rendered: translationRun };
}

/** A Gateway of an unknown class whose parameters are no MeshConfig belongs to another controller, which reads them. */
function withoutForeignParameters(change: Change, isWritten: (kind: string, key: string) => boolean): Change {
  const { key, object } = change;
  if (object?.kind !== "Gateway" || isWritten("GatewayClass", object.spec.gatewayClassName)) return change;
  const { infrastructure, ...spec } = object.spec;
  const isForeign = (infrastructure?.parametersRef?.kind ?? "MeshConfig") !== "MeshConfig";
  return isForeign ? { kind: object.kind, key, object: { ...object, spec } } : change;
}

/**
 * Whether the files have a MeshConfig that a GatewayClass or XMesh of ours refers to. Only such a MeshConfig can allow
 * more than the defaults do, such as further filters; that of a single Gateway cannot.
 */
function hasClassMeshConfig(changes: readonly Change[], controllerName: string): boolean {
  const configs = new Set(changes.flatMap(({ kind, key }) => (kind === "MeshConfig" ? [key] : [])));
  return changes.some(({ kind, object }) => {
    if ((kind !== "GatewayClass" && kind !== "XMesh") || object?.spec.controllerName !== controllerName) return false;
    const { namespace, name } = object.spec.parametersRef ?? {};
    return configs.has(`${namespace}/${name}`);
  });
}

function createGatewayClass(name: string, controllerName: string): Change {
  const apiVersion = `${storedKinds.GatewayClass.group}/v1`;
  const object = {
    apiVersion,
    kind: "GatewayClass",
    metadata: { name, generation: 1 },
    spec: { controllerName },
  } as const;
  return { kind: "GatewayClass", key: name, object: { ...object, apiVersion: "gateway.networking.k8s.io/v1" } };
}

const unlocatedError = { ...noObject, severity: "error", file: "", line: 1, column: 1, field: "" } as const;
