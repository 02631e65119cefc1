import assert from "node:assert/strict";
import {
  moduleDownloadPendingError,
  type ResourceChange,
  type ResourceType,
  type XdsResource,
} from "../../core/envoy-facts/index.ts";
import { ScriptedProxy, ScriptedStream, set } from "../ads/testing/index.ts";
import { createModuleOrderPolicy } from "./module-order.ts";

const missing = `Error adding/updating: Remote ${moduleDownloadPendingError("1".repeat(64))}`;

function withFacts(
  type: ResourceType,
  name: string,
  facts: NonNullable<XdsResource["facts"]>,
  edition = 0,
): ResourceChange {
  const { resource } = set(type, name, { name: JSON.stringify(facts), edition });
  return {
    type,
    name,
    resource: resource && { ...resource, facts, ...(type === "extension" && { isSentAlone: true }) },
  };
}

const filter = (name: string, ...modules: string[]) => withFacts("extension", name, { modules });
const table = (...modules: string[]) => withFacts("route", "r", { modules });

function subscribed(...names: string[]): ScriptedStream {
  const client = new ScriptedStream(new ScriptedProxy(), createModuleOrderPolicy);
  client.publish(...names.map((name) => filter(name, "m@1")), set("listener", "l"), table());
  client.ask("extension", { subscribe: names });
  assert.deepEqual(client.take(), ["extension a"]);
  return client;
}

/** Accepts responses until there are none, and returns them in order. */
function acceptAll(client: ScriptedStream): readonly string[] {
  const sent = client.take();
  for (const response of sent)
    client.ack((["extension", "listener"] as const).find((type) => response.startsWith(type)) ?? "route");
  return sent.length === 0 ? [] : [...sent, ...acceptAll(client)];
}

describe("A filter that is rejected for a download", () => {
  it("is sent again after a pause, which grows, until Envoy has the code", () => {
    const client = subscribed("a");
    const pausesMs = [50, 100, 200, 400, 800, 1_600, 3_200, 5_000, 5_000];
    for (const pauseMs of pausesMs) {
      client.nack("extension", missing);
      assert.deepEqual(client.take(), []);
      client.proxy.clock.advance(pauseMs - 1);
      assert.deepEqual(client.take(), []);
      client.proxy.clock.advance(1);
      assert.deepEqual(client.take(), ["extension a"]);
    }
    client.ack("extension");
    client.proxy.clock.advance(60_000);
    assert.deepEqual([client.take(), client.rejected], [[], []]);
  });

  it("holds up no other filter and no listener", () => {
    const client = subscribed("a", "b");
    client.nack("extension", missing);
    client.ask("listener");
    assert.deepEqual(acceptAll(client), ["extension b", "listener l"]);
    client.publish(set("listener", "l", { edition: 2 }));
    assert.deepEqual(client.take(), ["listener l"]);
  });

  it("is sent at once when it changes", () => {
    const client = subscribed("a");
    client.nack("extension", missing);
    client.publish(filter("a", "two"));
    assert.deepEqual(acceptAll(client), ["extension a"]);
    client.proxy.clock.advance(60_000);
    assert.deepEqual(client.take(), []);
  });

  it("leaves no timer behind when the client is gone", () => {
    const client = subscribed("a");
    client.nack("extension", missing);
    client.stream.close();
    assert.equal(client.proxy.clock.waiting(), 0);
  });

  it("is rejected like any other for another reason", () => {
    const client = subscribed("a");
    client.nack("extension", "no");
    client.proxy.clock.advance(60_000);
    assert.deepEqual([client.take(), client.rejected], [[], ["extension a"]]);
  });
});

describe("The order of modules and routes", () => {
  function serving(): ScriptedStream {
    const client = subscribed("a");
    client.ask("route", { subscribe: ["r"] });
    client.ask("listener");
    assert.deepEqual(client.take(), [], "listeners and routes follow the filters");
    client.ack("extension");
    assert.deepEqual(acceptAll(client), ["listener l", "route r"]);
    return client;
  }

  it("puts a new build after the routes that configure it", () => {
    const client = serving();
    client.publish(filter("a", "m@2"), table("m@1", "m@2"));
    assert.deepEqual(acceptAll(client), ["route r", "extension a"]);
  });

  it("keeps a new build back while those routes are rejected, for three seconds", () => {
    for (const isRepaired of [true, false]) {
      const client = serving();
      client.publish(filter("a", "m@2"), table("m@1", "m@2"));
      assert.deepEqual(client.take(), ["route r"]);
      client.nack("route");
      assert.deepEqual(client.take(), []);
      if (isRepaired) client.publish(table("m@2"));
      else client.proxy.clock.advance(3_000);
      assert.deepEqual(acceptAll(client), [...(isRepaired ? ["route r"] : []), "extension a"]);
    }
  });

  it("puts a new module before the routes that configure it", () => {
    const client = serving();
    client.publish(filter("a", "m@1", "new@1"), table("new@1"));
    assert.deepEqual(acceptAll(client), ["extension a", "route r"]);
  });

  it("puts a new build after its routes when the client reconnects", () => {
    const client = new ScriptedStream(new ScriptedProxy(), createModuleOrderPolicy);
    client.publish(filter("a", "m@2"), table("m@2"));
    client.ask("extension", { subscribe: ["a"], has: { a: "old" } });
    client.ask("route", { subscribe: ["r"], has: { r: "old" } });
    assert.deepEqual(acceptAll(client), ["route r", "extension a"]);
  });

  it("puts other changes of filters before the routes", () => {
    const client = serving();
    client.publish(filter("a", "m@2"), table("other"));
    assert.deepEqual(acceptAll(client), ["extension a", "route r"]);
  });

  it("puts a listener after its network guard", () => {
    const client = serving();
    client.publish(filter("a", "m@2"), withFacts("listener", "l", { guards: ["a"] }));
    assert.deepEqual(client.take(), ["extension a"]);
    client.ack("extension");
    assert.deepEqual(client.take(), ["listener l"]);
  });
});
