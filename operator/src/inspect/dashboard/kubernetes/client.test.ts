import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { startHttpServer } from "../../../../../test/support/http-server.ts";
import { temporaryFolder } from "../../../../../test/support/temporary-folder.ts";
import { silentLogger } from "../../../core/lib/index.ts";
import { connectToDashboard } from "./client.ts";

describe("connectToDashboard()", () => {
  it("looks for the operator again after 429", async () => {
    let requests = 0;
    const server = await startHttpServer((_, response) =>
      response.writeHead(++requests > 2 ? 200 : 429, { "retry-after": "0" }).end(),
    );
    const folder = temporaryFolder("dashboard-client");
    try {
      const kubeconfig = join(folder, "kubeconfig");
      const clusters = [{ name: "a", cluster: { server: `127.0.0.1:${server.port}` } }];
      await writeFile(kubeconfig, JSON.stringify({ clusters, contexts: [{ name: "a", context: { cluster: "a" } }] }));
      const options = { kubeconfig, context: "a", namespace: "empty", env: {}, logger: silentLogger };
      await assert.rejects(connectToDashboard(options), /no operator is ready in namespace empty/);
      assert.equal(requests, 3);
    } finally {
      server.close();
    }
  });
});
