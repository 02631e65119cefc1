import assert from "node:assert/strict";
import { type DescMessage, fromBinary } from "@bufbuild/protobuf";
import { protoRegistry } from "../../operator/src/core/proto/index.ts";
import { validateMessage } from "../../operator/src/xds/validate/index.ts";
import type { Case } from "./corpus.ts";
import { judge } from "./judge.ts";

/** Fails unless our verdict on each message equals that of `ValidateAll()`. */
export async function compare(cases: readonly Case[]) {
  const verdicts = await judge(cases);
  assert.equal(verdicts.length, cases.length);
  const counts = { valid: 0, invalid: 0 };
  cases.forEach(({ typeName, bytes, tries }, index) => {
    const verdict = verdicts[index] ?? "";
    const [expected] = verdict.split(" ", 1);
    const desc = messageOf(typeName);
    const message = fromBinary(desc, bytes);
    const result = validateMessage(desc, message);
    if (result.kind !== expected) {
      assert.fail(
        [`${typeName}, ${tries}`, Buffer.from(bytes).toString("base64"), verdict, JSON.stringify(result)].join("\n"),
      );
    }
    counts[result.kind]++;
  });
  assert.ok(Math.min(counts.valid, counts.invalid) > cases.length / 10, `one-sided: ${JSON.stringify(counts)}`);
}

export function messageOf(typeName: string): DescMessage {
  const desc = protoRegistry().getMessage(typeName);
  assert.ok(desc !== undefined, typeName);
  return desc;
}
