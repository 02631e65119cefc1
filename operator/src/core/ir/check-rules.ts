import { warningRules } from "./warning-rules.ts";

/** The lint rules of `gatewright check`, by id. CamelCase ids are reasons of status conditions, and are not listed. */
export const checkRules = {
  file: "The file cannot be read: it is too large, not UTF-8, or does not exist.",
  yaml: "The text is not valid YAML or JSON for kubectl.",
  "not-an-object": "A document is not a Kubernetes object.",
  "not-rendered":
    "A Helm template or a patch has objects that Gatewright reads. They can be checked only once they are rendered.",
  "duplicate-object": "The files contain the object more than once.",
  "unknown-kind": "The API group has no such kind.",
  "unserved-version": "This version of the kind is not served by the chosen channel or release of Kubernetes.",
  metadata: "The API server rejects the name, namespace, labels or annotations.",
  "unknown-field": "The schema has no such field; kubectl rejects it.",
  overlay: "Only CRDs with Gatewright's overlay have the field.",
  schema: "The value violates the schema of the kind.",
  cel: "The object violates a CEL rule of the schema (x-kubernetes-validations).",
  "cel-not-judged": "A CEL rule of a CustomResourceDefinition cannot be evaluated without a cluster.",
  crd: "The CustomResourceDefinition is invalid, so its objects are not checked.",
  builtin: "The object violates a rule that Kubernetes has for its own kinds beyond their schemas.",
  envoy: "Envoy would reject the configuration.",
  "not-among-files": "A referenced object is not in the files; the cluster may have it.",
  "no-effect": "The object is valid but has no effect.",
  "lost-guard": "Another implementation's guard has no effect here, and nothing in the files replaces it.",
  "plain-http": "A module or a key set seems to come over plain HTTP from a server that is not in insecureHosts.",
  overlap: "Several listeners match the same hosts.",
  ...warningRules,
  "server-refuses": "The cluster rejects an object that this check accepts.",
  "server-accepts": "The cluster accepts an object that this check rejects.",
  "server-not-asked": "The cluster cannot answer: the namespace or kind does not exist, or you lack rights.",
  internal: "A bug in Gatewright.",
} as const;

/** A key of `checkRules`, or the reason of a condition that translation sets, such as `BackendNotFound`. */
export type RuleId = keyof typeof checkRules | Capitalize<string>;

const descriptions: ReadonlyMap<string, string> = new Map(Object.entries(checkRules));

export const describeRule = (id: RuleId): string =>
  descriptions.get(id) ?? `The reason in the condition of the object's status: ${id}.`;

/**
 * The rule of a finding for a condition's reason. The Gateway API writes reasons in CamelCase; any other text gets
 * `no-effect`.
 */
export const ruleOfReason = (reason: string): RuleId => (isReason(reason) ? reason : "no-effect");

const isReason = (text: string): text is Capitalize<string> => /^[A-Z]/.test(text);
