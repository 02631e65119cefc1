import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import type { ExtensionSpec } from "../../../core/ir/index.ts";
import type { ValueReader } from "../values.ts";
import { apiKeyAuth } from "./api-key-auth.ts";
import { basicAuth } from "./basic-auth.ts";
import { bodyLimit } from "./body-limit.ts";
import { compression } from "./compression.ts";
import { headerMutation } from "./header-mutation.ts";
import { headerToMetadata } from "./header-to-metadata.ts";
import { jwt } from "./jwt.ts";
import { localRateLimit } from "./local-rate-limit.ts";
import { rbac } from "./rbac.ts";
import { authorsPath, type FormProblem, type TypedForm } from "./typed-form.ts";

/** A typed form that an HTTPFilter has. */
export type StatedForm = {
  /** The field of the spec. */
  readonly field: string;
  /** The filter of Envoy that it configures. */
  readonly filter: string;
  readonly problem: FormProblem | undefined;
  readonly specOf: (values: ValueReader) => ExtensionSpec;
  /** Maps a path in Envoy's configuration to the field that the user wrote. */
  readonly authorsPath: (path: string) => string;
};

function stated<Spec>(field: string, spec: Spec | undefined, form: TypedForm<Spec>): readonly StatedForm[] {
  if (spec === undefined) return [];
  const { filter, config } = form;
  return [
    {
      field,
      filter,
      problem: form.problem?.(spec),
      specOf: (values) => ({ filter, typedConfig: config(spec, values) }),
      authorsPath: (path) => authorsPath(path, field, spec, form),
    },
  ];
}

/** At most one, unless the object bypassed schema validation. */
export const typedForms = (spec: HTTPFilterSpec): readonly StatedForm[] => [
  ...stated("apiKeyAuth", spec.apiKeyAuth, apiKeyAuth),
  ...stated("basicAuth", spec.basicAuth, basicAuth),
  ...stated("bodyLimit", spec.bodyLimit, bodyLimit),
  ...stated("compression", spec.compression, compression),
  ...stated("headerMutation", spec.headerMutation, headerMutation),
  ...stated("headerToMetadata", spec.headerToMetadata, headerToMetadata),
  ...stated("jwt", spec.jwt, jwt),
  ...stated("localRateLimit", spec.localRateLimit, localRateLimit),
  ...stated("rbac", spec.rbac, rbac),
];

export const typedFormFields: readonly string[] = [
  "apiKeyAuth",
  "basicAuth",
  "bodyLimit",
  "compression",
  "headerMutation",
  "headerToMetadata",
  "jwt",
  "localRateLimit",
  "rbac",
];
