import assert from "node:assert/strict";
import { ScriptedProxy, ScriptedStream, set, stepTimeoutMs } from "./testing/scripted.ts";

const sent = (client: ScriptedStream, name: string): number =>
  client.take().filter((response) => response.split(" ").slice(1).includes(name)).length;

/**
 * Rejects every response with the bad cluster and accepts the others, until none is left. Returns how often the bad one
 * was sent.
 */
function answer(client: ScriptedStream, bad: string): number {
  let times = 0;
  for (;;) {
    const responses = client.take();
    if (responses.length === 0) return times;
    for (const response of responses) {
      const isBad = response.split(" ").slice(1).includes(bad);
      if (isBad) times++;
      if (isBad) client.nack("cluster", "no name is given");
      else client.ack("cluster");
    }
  }
}

const clusters = Array.from({ length: 32 }, (_, index) => `c${index}`);

function open(count: number): { readonly proxy: ScriptedProxy; readonly clients: readonly ScriptedStream[] } {
  const proxy = new ScriptedProxy();
  proxy.publish(...clusters.map((name) => set("cluster", name)));
  const clients = Array.from({ length: count }, () => new ScriptedStream(proxy));
  for (const client of clients) client.ask("cluster");
  return { proxy, clients };
}

describe("several clients that reject the same response", () => {
  it("get the bad resource once each, except the one that searches for it", () => {
    const { clients } = open(10);
    for (const client of clients) {
      assert.equal(client.take().length, 1);
      client.nack("cluster", "no name is given");
    }
    const [searcher, ...others] = clients;
    for (const other of others) assert.deepEqual(other.take(), [], "it waits");
    assert.ok(searcher);
    answer(searcher, "c7");
    assert.deepEqual(searcher.rejected, ["cluster c7"]);
    for (const other of others) {
      const [all, ...more] = other.take();
      assert.deepEqual(more, []);
      assert.equal(all?.split(" ").length, clusters.length, "all but the bad cluster, at once");
      other.ack("cluster");
      assert.deepEqual(other.take(), []);
      assert.deepEqual(other.rejected, []);
    }
  });

  it("do not wait for a client that never answers", () => {
    const { proxy, clients } = open(2);
    const [silent, other] = clients;
    assert.ok(silent && other);
    for (const client of clients) client.nack("cluster", "no name is given");
    for (const client of clients) client.take();
    proxy.clock.advance(stepTimeoutMs);
    assert.equal(sent(other, "c7"), 1);
    other.nack("cluster", "no name is given");
    answer(other, "c7");
    assert.deepEqual(other.rejected, ["cluster c7"]);
  });

  it("do not wait for a client that has disconnected", () => {
    const { clients } = open(2);
    const [gone, other] = clients;
    assert.ok(gone && other);
    for (const client of clients) client.nack("cluster", "no name is given");
    for (const client of clients) client.take();
    gone.stream.close();
    answer(other, "c7");
    assert.deepEqual(other.rejected, ["cluster c7"]);
  });

  it("get newer content after the search", () => {
    const { proxy, clients } = open(2);
    const [searcher, other] = clients;
    assert.ok(searcher && other);
    for (const client of clients) client.nack("cluster", "no name is given");
    assert.deepEqual(other.take().slice(1), []);
    proxy.publish(set("cluster", "c7", { edition: 2 }), set("cluster", "new"));
    answer(searcher, "c7");
    const responses = other.take();
    assert.equal(responses.length, 1);
    assert.ok(responses[0]?.split(" ").includes("new"));
    assert.deepEqual(other.rejected, []);
  });
});
