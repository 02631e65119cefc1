import assert from "node:assert/strict";
import { Scripted, set } from "./testing/scripted.ts";

const missing = (file: string): string =>
  `Error adding/updating: Remote module not cached; background fetch in progress. SHA256: ${file}`;
const [first, second] = ["1".repeat(64), "2".repeat(64)];

/** A filter whose content names the file that it needs. */
const filter = (name: string, file: string) => set("extension", name, { name: file });

function subscribed(...names: string[]): Scripted {
  const client = new Scripted();
  client.publish(...names.map((name, at) => filter(name, at === 0 ? first : second)), set("listener", "l"));
  client.ask("extension", { subscribe: names });
  assert.deepEqual(client.take(), [`extension ${names.join(" ")}`]);
  return client;
}

describe("Filters whose code Envoy downloads", () => {
  it("are sent again after a pause, which grows, until it has the code", () => {
    const client = subscribed("a");
    const pausesMs = [50, 100, 200, 400, 800, 1_600, 3_200, 5_000, 5_000];
    for (const pauseMs of pausesMs) {
      client.nack("extension", missing(first));
      assert.deepEqual(client.take(), []);
      client.ground.clock.advance(pauseMs - 1);
      assert.deepEqual(client.take(), []);
      client.ground.clock.advance(1);
      assert.deepEqual(client.take(), ["extension a"]);
    }
    client.ack("extension");
    client.ground.clock.advance(60_000);
    assert.deepEqual([client.take(), client.refused], [[], []]);
  });

  it("hold up nothing else, not even the rest of their response", () => {
    const client = subscribed("a", "b");
    client.nack("extension", missing(first));
    assert.deepEqual(client.take(), ["extension b"]);
    client.ack("extension");
    client.ask("listener");
    assert.deepEqual(client.take(), ["listener l"]);
    client.ack("listener");
    client.publish(set("listener", "l", { edition: 2 }));
    assert.deepEqual(client.take(), ["listener l"]);
  });

  it("are sent at once when they need another file", () => {
    const client = subscribed("a");
    client.nack("extension", missing(first));
    client.publish(filter("a", second));
    assert.deepEqual(client.take(), ["extension a"]);
    client.ack("extension");
    client.ground.clock.advance(60_000);
    assert.deepEqual(client.take(), []);
  });

  it("leave no timer behind when the client is gone", () => {
    const client = subscribed("a");
    client.nack("extension", missing(first));
    client.stream.close();
    assert.equal(client.ground.clock.waiting(), 0);
  });

  it("are rejected like any other for another reason", () => {
    const client = subscribed("a");
    client.nack("extension", missing(second));
    client.ground.clock.advance(60_000);
    assert.deepEqual([client.take(), client.refused], [[], ["extension a"]]);
  });
});
