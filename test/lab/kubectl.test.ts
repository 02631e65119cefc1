import assert from "node:assert/strict";
import { isServed, withoutSchemas } from "./kubectl.ts";

describe("isServed()", () => {
  for (const [line, expected] of Object.entries({
    "--namespace=shop get pods": true,
    "apply --server-side --filename=-": true,
    "exec web -- rm -f /tmp/end": true,
    "apply --filename=examples/canary": false,
    "apply -f examples/canary": false,
    "create secret generic keys --from-file=keys": false,
    "port-forward web 8080": false,
  }))
    it(`is ${expected} for ${line}`, () => assert.equal(isServed(line.split(" ")), expected));
});

describe("withoutSchemas()", () => {
  for (const [line, kind, skips] of [
    ["apply --server-side", "Pod", true],
    ["apply --server-side --validate=strict", "Pod", false],
    ["apply", "Pod", false],
    ["apply", "List", true],
    ["create", "TokenReview", true],
    ["create", "ListenerSet", false],
    ["delete", "List", false],
  ] as const)
    it(`${skips ? "skips" : "leaves"} kubectl's validation for ${line} with a ${kind}`, () => {
      const args = withoutSchemas(line.split(" "), JSON.stringify({ kind }));
      assert.equal(args.includes("--validate=false"), skips);
    });
});
