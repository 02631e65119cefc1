// The CEL environment for the validation rules of CRDs: those of the API server's extensions that our kinds use.
import { type CelEnv, celEnv, celFunc, celMethod, CelScalar, listType } from "@bufbuild/cel";
import { strings } from "@bufbuild/cel/ext";
import { isRequestUri } from "../schema/formats.ts";
import { matcherOf } from "../schema/pattern.ts";
import { addressFunctions } from "./addresses.ts";
import { quantityFunctions } from "./quantities.ts";
import { labelViolations, labelValueViolations, qualifiedNameViolations, subdomainViolations } from "../names.ts";

const { BOOL, DYN, STRING } = CelScalar;
const texts = listType(STRING);

/** Rules that need others are skipped. https://kubernetes.io/docs/reference/using-api/cel/#kubernetes-cel-libraries */
const formats = {
  dns1123Label: labelViolations,
  dns1123Subdomain: subdomainViolations,
  qualifiedName: qualifiedNameViolations,
  labelValue: labelValueViolations,
} as const;

const isFormat = (name: unknown): name is keyof typeof formats => typeof name === "string" && name in formats;

const functions = [
  ...addressFunctions,
  ...quantityFunctions,
  celFunc("isURL", [STRING], BOOL, isRequestUri),
  ...Object.keys(formats).map((name) => celFunc(`format.${name}`, [], STRING, () => name)),
  celMethod("validate", STRING, [STRING], texts, function validate(text) {
    if (!isFormat(this)) throw new Error(`no such format: ${this}`);
    return formats[this](text);
  }),
  // `hasValue` is a method of the optional list that a format's `validate` returns.
  celMethod("hasValue", listType(DYN), [], BOOL, function hasValue() {
    return this.size > 0;
  }),
];

export const environment: CelEnv = celEnv({ funcs: [...strings, ...functions], re2: { compile: matcherOf } });
