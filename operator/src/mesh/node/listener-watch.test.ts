import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { watchListeners } from "./listener-watch.ts";

/** Watches an admin interface that lists no listeners, and that drops all requests after the first report. */
async function watchUntilGone(end: (dropped: Promise<unknown>, silent: Promise<unknown>) => Promise<unknown>) {
  const folder = temporaryFolder("watch");
  const socketPath = join(folder, "admin.sock");
  const reports: unknown[] = [];
  const server = createServer((request, response) => {
    if (reports.length === 0) return void response.end("{}");
    request.socket.destroy();
    server.emit("dropped");
  });
  await once(server.listen(socketPath), "listening");
  const stop = watchListeners({ socketPath }, (captures) => {
    reports.push(captures);
    if (captures === undefined) server.emit("silent");
  });
  try {
    await end(once(server, "dropped"), once(server, "silent"));
    return reports;
  } finally {
    stop();
    server.close();
  }
}

describe("watchListeners()", function () {
  this.timeout(20_000);

  it("reports an Envoy that stops responding", async () => {
    assert.deepEqual(await watchUntilGone((_, silent) => silent), [[], undefined]);
  });

  it("leaves time for Envoy's exit to end the watch first", async () => {
    assert.deepEqual(await watchUntilGone((dropped) => dropped.then(() => sleep(200))), [[]]);
  });
});
