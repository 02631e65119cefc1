// Validates messages of Envoy's API by the protoc-gen-validate rules of their fields.
//
// In the product, protovalidate checks only the configuration that users write, and is loaded for the first HTTPFilter.
// Applied to every resource, it took 38 % of the start of `check`. An interpreter of our own would need code for each
// kind of rule, and generated validators would slow each start. Tests validate what we generate: add each new field
// whose value reaches Envoy to test/feature/envoy-rules.yaml. The reference for verdicts is `ValidateAll()` of
// go-control-plane (test/oracle). If a bug still yields an invalid resource, the quarantine finds its object.
import { type DescMessage, isMessage, type Message, type MessageShape } from "@bufbuild/protobuf";
import { isReflectMessage, reflect, type ReflectMessage } from "@bufbuild/protobuf/reflect";
import { type Any, AnySchema, type Duration, DurationSchema } from "@bufbuild/protobuf/wkt";
import { loadOnUse } from "../../core/lib/index.ts";
import { unpackAny } from "../../core/proto/index.ts";
import type * as Rules from "./rules.ts";
import { createViolation, type Segment, type Violation } from "./violation.ts";

export type MessageValidation =
  { readonly kind: "valid" } | { readonly kind: "invalid"; readonly violations: readonly Violation[] };

type MessagePath = readonly Segment[];

/** Only configurations with HTTPFilters pay for loading protovalidate. */
const rules = loadOnUse<typeof Rules>("rules", import.meta.url);

/**
 * Validates a message of Envoy's API, and every message packed into it, and reports all violations. Takes messages of
 * generated schemas and of the registry alike.
 */
export function validateMessage<Desc extends DescMessage>(
  schema: Desc,
  message: MessageShape<Desc>,
): MessageValidation {
  const violations = violationsAt([], schema, message);
  return violations.length === 0 ? { kind: "valid" } : { kind: "invalid", violations };
}

const violationsAt = (location: MessagePath, desc: DescMessage, message: Message): readonly Violation[] => [
  ...rules().brokenRules(desc, message, location),
  ...anyAndDurationViolations(reflect(desc, message), location),
];

/** Checks what protovalidate does not: the content of an Any, and the range of a duration. */
function* anyAndDurationViolations(node: ReflectMessage, location: MessagePath): Generator<Violation> {
  if (isMessage(node.message, AnySchema)) yield* violationsInAny(node.message, location);
  if (isMessage(node.message, DurationSchema) && !isInRange(node.message))
    yield createViolation(location, "duration.range", "is not a valid duration");
  for (const field of node.fields) {
    if (field.message === undefined || !node.isSet(field) || !rules().isEntered(field)) continue;
    const at: MessagePath = [...location, { kind: "field", name: field.name }];
    if (field.fieldKind === "message") yield* anyAndDurationViolations(node.get(field), at);
    else
      for (const [key, item] of node.get(field).entries()) {
        const step: Segment =
          field.fieldKind === "list" ? { kind: "index", index: Number(key) } : { kind: "key", key: String(key) };
        if (isReflectMessage(item)) yield* anyAndDurationViolations(item, [...at, step]);
      }
  }
}

/**
 * Validates the content of an Any. An unknown type passes: whether Envoy needs to know it depends on the field, and
 * metadata may hold anything.
 */
function violationsInAny(any: Any, location: MessagePath): readonly Violation[] {
  const unpacked = unpackAny(any);
  if (unpacked.kind === "unknown-type") return [];
  return unpacked.kind === "message"
    ? violationsAt(location, unpacked.desc, unpacked.message)
    : [createViolation(location, "any.value", `is no ${unpacked.typeName}: ${unpacked.message}`)];
}

/** The longest duration that protobuf allows, some 10,000 years. */
const maxSeconds = 315_576_000_000n;

/** Whether a duration is within protobuf's range. Envoy rejects others wherever it reads one, with rules or without. */
function isInRange({ seconds, nanos }: Duration): boolean {
  const hasOneSign = seconds === 0n || nanos === 0 || seconds > 0n === nanos > 0;
  return hasOneSign && seconds <= maxSeconds && seconds >= -maxSeconds && Math.abs(nanos) <= 999_999_999;
}
