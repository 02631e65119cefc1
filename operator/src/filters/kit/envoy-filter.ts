import { type DescMessage, fromBinary, type JsonObject, type MessageShape } from "@bufbuild/protobuf";
import type { HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import { packAny } from "../../core/proto/index.ts";
import type { FilterReplay } from "../../core/replay/index.ts";
import type { MessageCheck } from "./checks.ts";
import type { Placement, Prepared } from "./prepared.ts";
import { authorsPath, type StatedForm, type TypedForm } from "./typed-form.ts";

/** A filter whose configuration we know how to check. */
export type KnownFilter = Placement & {
  readonly name: string;
  /** The only message type that an HTTPFilter may use. Envoy ignores another type, or rejects the route table. */
  readonly perRoute: DescMessage;
  /** Converts the per-route `config` to the filter's own configuration. The filter must not change the request's host. */
  readonly prepare: (config: Uint8Array) => Prepared;
  /** Older releases had a chain entry for this filter, which reads its per-route configuration too. */
  readonly isInOldChains: boolean;
  /** It makes responses depend on the header `Origin`, without telling caches. */
  readonly variesByOrigin?: true;
  /** For the documentation. */
  readonly does: string;
  /** Why it may be named by default, or why an administrator has to allow it. */
  readonly reason: string;
  /** The checks in Envoy's code beyond its field rules, and our own restrictions. */
  readonly checks: readonly MessageCheck[];
  /** Messages that may be packed into the configuration. */
  readonly nested: readonly string[];
  /** Its typed form, if it has one. */
  readonly form?: { readonly field: string; readonly read: (spec: HTTPFilterSpec) => StatedForm | undefined };
  /** What `explain` says of its own configuration. */
  readonly replay: FilterReplay;
  /** Replaces the passwords and keys in its own configuration by placeholders that Envoy still accepts. */
  readonly redact?: (config: JsonObject) => JsonObject;
};

type Definition<Desc extends DescMessage, Field extends keyof HTTPFilterSpec> = Pick<
  KnownFilter,
  "name" | "does" | "reason" | "replay"
> &
  Partial<Omit<KnownFilter, "perRoute" | "prepare" | "form">> & {
    readonly perRoute: Desc;
    /** It may change `config`, which is also the filter's own configuration unless it returns another. */
    readonly prepare?: (config: MessageShape<Desc>) => Partial<Prepared>;
    readonly form?: TypedForm<Field>;
  };

/** Defines a filter that an HTTPFilter can configure with a message of Envoy's API. */
export function envoyFilter<Desc extends DescMessage, Field extends keyof HTTPFilterSpec>({
  prepare,
  form,
  ...rest
}: Definition<Desc, Field>): KnownFilter {
  const { name: filter, perRoute } = rest;
  return {
    isInOldChains: false,
    checks: [],
    nested: [],
    ...rest,
    prepare: (bytes) => {
      const config = fromBinary(perRoute, bytes);
      const prepared = prepare?.(config);
      return { ...prepared, typedConfig: prepared?.typedConfig ?? packAny<DescMessage>(perRoute, config) };
    },
    ...(form && { form: { field: form.field, read: (spec) => readForm(filter, form, spec) } }),
  };
}

function readForm<Field extends keyof HTTPFilterSpec>(
  filter: string,
  form: TypedForm<Field>,
  whole: HTTPFilterSpec,
): StatedForm | undefined {
  const { field, config, problem, places, names } = form;
  const spec = whole[field];
  if (spec === undefined || spec === null) return undefined;
  return {
    field,
    filter,
    problem: problem?.(spec),
    specOf: (values) => ({ filter, typedConfig: config(spec, values) }),
    authorsPath: (path) => authorsPath(path, field, places, names?.(spec)),
  };
}

/** A reason to keep a filter off the default allow-list. */
export const unfinished = "is work in progress in Envoy";

/** The libraries that a compressor or decompressor may have. */
export const compressionLibraries = (direction: "compressor" | "decompressor"): readonly string[] =>
  ["Brotli", "Gzip", "Zstd"].map(
    (name) => `envoy.extensions.compression.${name.toLowerCase()}.${direction}.v3.${name}`,
  );
