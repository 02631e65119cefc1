// This re-export makes the build bundle the CEL library, @bufbuild/cel. It is an optional peer dependency of crd-types,
// which would not find it after `npm install --global`.
export { uncheckedRules } from "@gatewright/crd-types/rules";
