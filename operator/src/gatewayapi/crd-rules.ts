// Loaded on first use by merge-settings.ts, since it brings the CEL library.
export { ruleProblems } from "@gatewright/crd-types/rules";
