// Runs protovalidate on a message of Envoy's API. validate.ts loads this file on first use. It imports no module with
// state, since in a bundle it may get its own copy of such a module.
import type { DescMessage, Message } from "@bufbuild/protobuf";
import { createValidator, type Violation as LibraryViolation } from "@bufbuild/protovalidate";
import { addProtovalidateRules, headerNameRules } from "./annotate.ts";
import { createViolation, type Segment, type Violation } from "./violation.ts";

export { isEntered } from "./annotate.ts";

const validator = createValidator();

/** The rules that a message at `location` breaks, without those of packed messages. */
export function brokenRules(desc: DescMessage, message: Message, location: readonly Segment[]): readonly Violation[] {
  addProtovalidateRules(desc);
  const result = validator.validate(desc, message);
  if (result.kind === "error") throw result.error;
  return (result.violations ?? []).map((violation) => toViolation(violation, location));
}

function toViolation({ field: path, ruleId, message }: LibraryViolation, location: readonly Segment[]): Violation {
  const segments = [...location, ...path.flatMap(segmentOf)];
  const last = path.at(-1);
  // Nobody writes the name of a oneof, so the violation points at the message that lacks one of its members.
  if (last?.kind === "oneof")
    return createViolation(
      segments,
      "oneof.required",
      `needs one of: ${last.fields.map(({ name }) => name).join(", ")}`,
    );
  const name = ruleId === "message.oneof" ? /^one of (\w+) must be set$/.exec(message)?.[1] : undefined;
  if (name !== undefined)
    return createViolation([...segments, { kind: "field", name }], "required", "value is required");
  const header = Object.values(headerNameRules).find(({ pattern }) => message.includes(pattern));
  return createViolation(segments, header?.rule ?? ruleId, header?.message ?? message);
}

function segmentOf(step: LibraryViolation["field"][number]): readonly Segment[] {
  if (step.kind === "field") return [{ kind: "field", name: step.name }];
  if (step.kind === "list_sub") return [{ kind: "index", index: step.index }];
  return step.kind === "map_sub" ? [{ kind: "key", key: String(step.key) }] : [];
}
