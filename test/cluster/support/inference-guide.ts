import assert from "node:assert/strict";
import { symlink } from "node:fs/promises";
import path from "node:path";
import { prepareInference } from "../../conformance/inference.ts";
import { blocksIn, type Reader, root } from "../../examples/reader.ts";
import type { Lab } from "../../lab/index.ts";

/** The lab has no internet, so the CRD and the picker's image come from the Go module of the version that the guide names. */
export async function followInferenceGuide(lab: Lab, reader: Reader): Promise<void> {
  const [, create, forward, requests] = await blocksIn("docs/guides/inference.md");
  assert.ok(create && forward && requests);
  await prepareInference(lab, "gatewright", (line) => void process.stderr.write(`${line}\n`));
  await symlink(path.join(root, "docs"), path.join(reader.folder, "docs"));
  await reader.follow(create, forward);
  // The reader runs each command in a shell of its own.
  const command = requests.text.trim().replaceAll("\n$ ", "; ");
  const pod = await lab.kubectl(["get", "pods", "-l", "app=model", "--output=jsonpath={.items[0].metadata.name}"]);
  await reader.follow({ ...requests, text: `${command} | tr -d ' ,'\n${`"pod":"${pod}"\n`.repeat(4)}` });
}
