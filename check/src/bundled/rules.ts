// A literal `require` makes the bundler include the rules of Envoy and of CRDs, yet loads them only on the first call.
declare const require: (name: string) => unknown;

export const bundledModules = {
  rules: (): unknown => require("../../../operator/src/xds/validate/rules.ts"),
  "crd-rules": (): unknown => require("../../../operator/src/gatewayapi/crd-rules.ts"),
};
