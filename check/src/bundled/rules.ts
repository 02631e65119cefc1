// A literal `require` makes the bundler include Envoy's validation rules, yet loads them only on the first call.
declare const require: (name: string) => unknown;

export const bundledRules = (): unknown => require("../../../operator/src/xds/validate/rules.ts");
