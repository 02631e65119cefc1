import assert from "node:assert/strict";
import { createLogger } from "../core/lib/index.ts";
import { openLogFile } from "./run.ts";

describe("openLogFile()", () => {
  it("says once that the disk is full", async function () {
    // Only Linux has /dev/full.
    if (process.platform !== "linux") this.skip();
    const logged: string[] = [];
    const logger = createLogger({ level: "info", format: "json", write: (line) => void logged.push(line) });
    const file = await openLogFile("/dev/full", logger);
    for (const line of ["one\n", "two\n"]) file.append(Buffer.from(line));
    await file.close();
    assert.equal(logged.length, 1);
    assert.match(logged.join(), /--access-log \/dev\/full: it cannot be written: ENOSPC/);
  });
});
