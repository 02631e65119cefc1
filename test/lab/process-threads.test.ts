import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { needProgram } from "../support/needs.ts";
import { identify, parseStat } from "./process-identity.ts";
import { poll } from "../support/wait.ts";

const script = `import ctypes, threading, time
threading.Thread(target=time.sleep, args=[120]).start()
ctypes.CDLL(None).pthread_exit(None)`;

(process.platform === "linux" ? describe : describe.skip)("a process whose first thread has ended", () => {
  it("counts as alive until its other threads have ended", async function () {
    this.timeout(90_000);
    const child = spawn(needProgram("python3"), ["-c", script], { stdio: "ignore" });
    const pid = child.pid ?? 0;
    try {
      await poll(
        "the end of its first thread",
        async () => parseStat(await readFile(`/proc/${pid}/stat`, "utf8")).state === "Z" || undefined,
      );
      assert.notEqual(await identify(pid), undefined);
    } finally {
      child.kill("SIGKILL");
      await once(child, "exit");
    }
    assert.equal(await identify(pid), undefined);
  });
});
