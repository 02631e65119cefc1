import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { Ajv } from "ajv";
import { runCli } from "../../../operator/src/commands/cli/index.ts";
import type { RequestExplanation } from "../../../operator/src/inspect/explain/index.ts";
import { captureIo } from "../../support/capture-io.ts";

export const shopFile = relative(".", fileURLToPath(new URL("../shop.yaml", import.meta.url)));
export const shop = readFileSync(shopFile, "utf8");

const validate = new Ajv().compile(
  JSON.parse(readFileSync(new URL("../../../docs/explain.schema.json", import.meta.url), "utf8")),
);

export const assertSchema = (output: unknown): void => assert.ok(validate(output), JSON.stringify(validate.errors));

/** Runs `gatewright explain`. `text` is the output without line breaks. */
export async function run(args: readonly string[], stdin = "") {
  const io = captureIo(stdin, {});
  const code = await runCli(["explain", ...args], io);
  return { code, out: io.written(), text: io.written().replaceAll(/\s+/g, " "), err: io.complaints() };
}

/** The output must satisfy the schema. */
export async function runJson<T = RequestExplanation>(args: readonly string[], stdin = ""): Promise<T> {
  const { out, err } = await run([...args, "-o", "json"], stdin);
  assert.equal(err, "");
  const output: T = JSON.parse(out);
  assertSchema(output);
  return output;
}
