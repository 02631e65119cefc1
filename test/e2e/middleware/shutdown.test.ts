// A server of middleware that gets SIGTERM, behind a real Envoy.
import assert from "node:assert/strict";
import { once } from "node:events";
import { connect } from "node:http2";
import { buffer } from "node:stream/consumers";
import { processorFieldsFor } from "@gatewright/crd-types/internal";
import { poll } from "../../support/wait.ts";
import { rules, typedFilter } from "../support/filters.ts";
import { httpRoute, service } from "../support/manifests.ts";
import { processorOf, ruleWith, startMiddlewareGateway } from "../support/middleware-gateway.ts";
import { startReplica } from "../support/start-replica.ts";

/** The status that gRPC's health check returns, or undefined if the server takes no connection. */
async function healthOf(port: number): Promise<string | undefined> {
  const session = connect(`http://127.0.0.1:${port}`);
  try {
    await once(session, "connect");
    const call = session.request({ ":method": "POST", ":path": "/grpc.health.v1.Health/Check" });
    return ["UNKNOWN", "SERVING", "NOT_SERVING"][(await buffer(call.end(Buffer.alloc(5)))).at(-1) ?? 0];
  } catch {
    return undefined;
  } finally {
    session.on("error", () => undefined).destroy();
  }
}

describe("a server of middleware after SIGTERM", function () {
  this.timeout(120_000);
  const closers: (() => Promise<void>)[] = [];
  after(() => Promise.all(closers.map((close) => close())));

  async function start(shutdownDelayMs: number) {
    const replica = await startReplica({ shutdownDelayMs });
    closers.push(replica.close);
    const gateway = await startMiddlewareGateway({}, [
      service("a", [replica]),
      typedFilter("a", processorOf("a", processorFieldsFor({}))),
      httpRoute("a", "a", rules(ruleWith("a"))),
    ]);
    closers.push(gateway.close);
    assert.equal(await healthOf(replica.port), "SERVING");
    return { replica, gateway };
  }

  it("fails its health check, but takes requests during the delay", async () => {
    const { replica, gateway } = await start(600_000);
    replica.terminate();
    await poll("the failed check", async () => (await healthOf(replica.port)) === "NOT_SERVING" || undefined);
    assert.equal((await gateway.ask("a")).backend?.headers["x-tenant"], "shop");
  });

  it("then waits for a request that the backend still works on, and exits", async () => {
    const { replica, gateway } = await start(0);
    const held = gateway.held();
    const answer = gateway.ask("a", { path: "/held", method: "POST", body: "order", timeoutMs: 120_000 });
    const [, response] = await held;
    replica.terminate();
    await poll("the closed port", async () => (await healthOf(replica.port)) === undefined || undefined);
    response.end("done");
    assert.partialDeepStrictEqual(await answer, { status: 200, body: "done" });
    assert.equal((await replica.exited)[0], 0);
  });
});
