import assert from "node:assert/strict";
import { isServed } from "./kubectl.ts";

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
