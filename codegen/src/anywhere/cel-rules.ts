// Exists so that the build bundles the CEL library. A global installation puts crd-types where it cannot find its
// optional peer, @bufbuild/cel.
export { uncheckedRules } from "@gatewright/crd-types/rules";
