// Valid configurations of every filter, changed at random: Go's validators and the real Envoy judge them as we do.
import assert from "node:assert/strict";
import { fromBinary, fromJson, isMessage, toBinary } from "@bufbuild/protobuf";
import { isReflectMessage, reflect, type ReflectMessage } from "@bufbuild/protobuf/reflect";
import { AnySchema, anyPack } from "@bufbuild/protobuf/wkt";
import { checkExtension } from "../../operator/src/xds/extension/index.ts";
import { goodCases } from "../../operator/src/xds/extension/testing/cases.ts";
import { messageToJson, protoRegistry, typeNameOf } from "../../operator/src/core/proto/index.ts";
import { refusedByEnvoy } from "../support/envoy-validate.ts";
import { listenerWithFilter } from "../support/filter-listener.ts";
import { fuzzSettings } from "../support/fuzz.ts";
import { compare, messageOf } from "./compare.ts";
import { type Case, caseOf, type Choose, distinct, edges, pseudoRandom } from "./corpus.ts";
import { crashesEnvoy } from "./crashes.ts";
import { knownFilters } from "../../operator/src/filters/index.ts";

const { numRuns, seed } = fuzzSettings(100);
const random = pseudoRandom(seed);
const index = (length: number) => Math.floor(random() * length);
const pick = <T>(items: readonly T[]) => items[index(items.length)];
const choose: Choose = { optional: () => index(4) === 0, edge: () => index(10) === 0, index };

/** Sets one field, at any depth, to a value at the border of its rules. */
function mutate(message: ReflectMessage, intoPacked: boolean): void {
  const { message: value } = message;
  if (isMessage(value, AnySchema)) {
    if (!intoPacked) return;
    const desc = messageOf(typeNameOf(value.typeUrl));
    const packed = fromBinary(desc, value.value);
    mutate(reflect(desc, packed), true);
    value.value = toBinary(desc, packed);
    return;
  }
  const child = pick(childrenOf(message));
  if (child !== undefined && index(3) > 0) return mutate(child, intoPacked);
  const field = pick(message.fields);
  if (field !== undefined) pick(edges(field, choose, 1))?.(message);
}

const childrenOf = (message: ReflectMessage): readonly ReflectMessage[] =>
  message.fields
    .filter((field) => message.isSet(field) && !/^google\.protobuf\.(?!Any)/.test(field.message?.typeName ?? ""))
    .flatMap((field): unknown[] =>
      field.fieldKind === "list" || field.fieldKind === "map" ? [...message.get(field).values()] : [message.get(field)],
    )
    .filter((value) => isReflectMessage(value));

function variantsOf(name: string, intoPacked: boolean): readonly Case[] {
  const valid = goodCases
    .filter(({ filter }) => filter === name)
    .map(({ typedConfig }) =>
      fromJson(AnySchema, JSON.parse(JSON.stringify(typedConfig)), { registry: protoRegistry() }),
    );
  return distinct(
    Array.from({ length: numRuns }, () => {
      const start = pick(valid);
      assert.ok(start !== undefined, name);
      const desc = messageOf(typeNameOf(start.typeUrl));
      const message = reflect(desc, fromBinary(desc, start.value));
      for (let left = index(3); left >= 0; left--) mutate(message, intoPacked);
      return caseOf(message, name);
    }),
  );
}

/** Undefined if JSON cannot express it, as a duration out of range. */
function jsonOf({ typeName, bytes }: Case): unknown {
  const desc = messageOf(typeName);
  try {
    return messageToJson(AnySchema, anyPack(desc, fromBinary(desc, bytes)));
  } catch {
    return undefined;
  }
}

describe("generated configurations of HTTPFilters", function () {
  this.timeout(3_600_000);

  it("get the verdict of Go's ValidateAll()", async () => {
    // Go does not validate packed messages, which Envoy and we do. `oracle.test.ts` compares those by themselves.
    await compare([...knownFilters.keys()].flatMap((name) => variantsOf(name, false)));
  });

  for (const filter of knownFilters.keys())
    it(`neither are rejected by Envoy nor crash it if we admit them: ${filter}`, async () => {
      const admitted = variantsOf(filter, true)
        .map(jsonOf)
        .flatMap((typedConfig) => {
          const verdict = checkExtension({ filter, typedConfig }, [filter]);
          return verdict.kind === "valid"
            ? [[JSON.stringify(typedConfig), listenerWithFilter(filter, verdict.config)] as const]
            : [];
        });
      assert.ok(admitted.length > 0);
      for (let from = 0; from < admitted.length; from += 250) {
        const batch = new Map(admitted.slice(from, from + 250));
        assert.deepEqual([...(await refusedByEnvoy(batch, 3))], []);
        assert.equal(await crashesEnvoy(batch), undefined);
      }
    });
});
