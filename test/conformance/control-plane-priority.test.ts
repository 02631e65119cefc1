import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { getPriority } from "node:os";
import { controlPlaneNice, prioritizeControlPlane } from "./control-plane-priority.ts";

describe("the priority of the control plane", () => {
  it("is raised for all its threads and sessions and for no other component, or the run says why not", async function () {
    if (process.platform !== "linux") this.skip();
    const start = async () => {
      const child = spawn(process.execPath, ["-e", "console.log(); process.stdin.resume()"], { detached: true });
      await once(child.stdout, "data");
      return child;
    };
    const [server, node] = [await start(), await start()];
    try {
      const before = getPriority(node.pid);
      const lab = {
        status: async () => ({ kind: "up", components: { "kube-apiserver": server.pid, node: node.pid } }),
      };
      const lines: string[] = [];
      await prioritizeControlPlane(lab as never, (line) => lines.push(line));
      assert.equal(getPriority(node.pid), before);
      if (lines.length > 0) return assert.match(lines.join(), /gets no priority.*(EACCES|EPERM)/);
      const threads = readdirSync(`/proc/${server.pid}/task`);
      assert.ok(threads.length > 1);
      for (const thread of threads) assert.equal(getPriority(Number(thread)), controlPlaneNice);
      const session = `/proc/${server.pid}/autogroup`;
      if (existsSync(session)) assert.match(readFileSync(session, "utf8"), new RegExp(`nice ${controlPlaneNice}`));
    } finally {
      for (const child of [server, node]) child.kill();
    }
  });
});
