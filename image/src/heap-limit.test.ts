import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { needProgram } from "../../test/support/needs.ts";
import { environment } from "./places.ts";

describe("Node in the image's environment", () => {
  it("lets its heap take most of a memory limit", function () {
    if (process.platform !== "linux") return this.skip();
    // Node takes the lowest of this limit and those of its cgroup.
    const command = [`--data=${2 ** 30}`, process.execPath, "--print", "v8.getHeapStatistics().heap_size_limit"];
    const share =
      Number(execFileSync(needProgram("prlimit"), command, { env: environment, encoding: "utf8" })) / 2 ** 30;
    assert.ok(share > 0.8 && share < 0.85, `the heap may take ${share} of the limit`);
  });
});
