// Makes Envoy's validation rules part of the bundle. Their modules run on the first call.
declare const require: (name: string) => unknown;

export const bundledRules = (): unknown => require("../../../operator/src/xds/validate/rules.ts");
