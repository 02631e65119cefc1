import assert from "node:assert/strict";
import { makeResource } from "./testing/content.ts";
import {
  drop,
  graceMs,
  ScriptedProxy,
  ScriptedStream,
  set,
  stepTimeoutMs,
  versionOfContent,
} from "./testing/scripted.ts";

// In these tests the test plays the client. stream.property.test.ts covers clients that do anything in any order.

/** A client that has cluster `a`, listener `l` and route table `t`, and has answered every response. */
function settled(client = new ScriptedStream()): ScriptedStream {
  client.publish(set("cluster", "a"), set("endpoint", "a"), set("listener", "l"), set("route", "t"));
  client.ask("cluster");
  client.ask("endpoint", { subscribe: ["a"] });
  for (const type of ["cluster", "endpoint"] as const) client.ack(type);
  client.ask("listener");
  client.ask("route", { subscribe: ["t"] });
  for (const type of ["listener", "route"] as const) client.ack(type);
  assert.deepEqual(client.take(), ["cluster a", "endpoint a", "listener l", "route t"]);
  return client;
}

describe("subscriptions", () => {
  for (const [how, subscribe] of [
    ["without names", []],
    ["by *", ["*"]],
  ] as const)
    it(`sends everything to a client that subscribes ${how}`, () => {
      const client = new ScriptedStream();
      client.publish(set("cluster", "a"), set("cluster", "b"));
      client.ask("cluster", { subscribe: [...subscribe] });
      assert.deepEqual(client.take(), ["cluster a b"]);
      client.ack("cluster");
      client.publish(set("cluster", "c"));
      assert.deepEqual(client.take(), ["cluster c"]);
    });

  it("sends nothing to a client that names no resource of a type that needs names", () => {
    const client = new ScriptedStream();
    client.publish(set("endpoint", "a"));
    client.ask("endpoint");
    assert.deepEqual(client.take(), []);
  });

  it("answers a wildcard subscription once even if there is nothing", () => {
    const client = new ScriptedStream();
    client.publish();
    client.ask("cluster");
    assert.deepEqual(client.take(), ["cluster"]);
    client.ack("cluster");
    client.ask("listener");
    client.ack("listener");
    assert.deepEqual(client.take(), ["listener"]);
  });

  it("waits for the first publication", () => {
    const client = new ScriptedStream();
    client.ask("cluster");
    assert.deepEqual(client.take(), []);
    assert.match(client.reasons.join(), /nothing has been published/);
    client.publish(set("cluster", "a"));
    assert.deepEqual(client.take(), ["cluster a"]);
  });

  it("limits the requests that it keeps before the first publication", () => {
    const client = new ScriptedStream();
    const outcomes = new Set(Array.from({ length: 1001 }, () => client.ask("cluster")));
    assert.deepEqual([...outcomes], ["taken", "too many"]);
  });

  it("reports a missing resource as removed, and sends it once it exists", () => {
    const client = new ScriptedStream();
    client.publish();
    client.ask("endpoint", { subscribe: ["nobody"] });
    assert.deepEqual(client.take(), ["endpoint -nobody"]);
    client.ack("endpoint");
    assert.deepEqual(client.take(), []);
    client.publish(set("endpoint", "nobody"));
    assert.deepEqual(client.take(), ["endpoint nobody"]);
  });

  it("sends a resource again to a client that subscribes again, since that has dropped it", () => {
    const client = settled();
    client.ask("endpoint", { subscribe: ["a"] });
    assert.deepEqual(client.take(), ["endpoint a"]);
    client.ask("endpoint", { subscribe: ["a"] });
    assert.deepEqual(client.take(), [], "the last response is not answered");
    client.ack("endpoint");
    assert.deepEqual(client.take(), ["endpoint a"]);
    client.ack("endpoint");
    client.ask("cluster", { subscribe: ["*"] });
    assert.deepEqual(client.take(), ["cluster a", "endpoint a"]);
  });

  it("sends no version to a client that has the one to which it yields, also after a reconnect", () => {
    const large = makeResource("extension", "e", { edition: 2 });
    const small = { ...makeResource("extension", "e"), yieldsTo: large.version };
    const client = new ScriptedStream();
    const sentAfter = (resource: typeof large) => {
      client.publish({ type: "extension", name: "e", resource });
      const sent = client.take();
      if (sent.length > 0) client.ack("extension");
      return sent;
    };
    client.publish();
    client.ask("cluster");
    client.ack("cluster");
    client.ask("extension", { subscribe: ["e"] });
    client.ack("extension");
    client.take();
    assert.deepEqual([small, large, small].map(sentAfter), [["extension e"], ["extension e"], []]);
    assert.ok(client.stream.isCurrent);
    const again = new ScriptedStream(client.proxy);
    again.ask("cluster");
    again.ack("cluster");
    again.ask("extension", { subscribe: ["e"], has: { e: large.version } });
    assert.deepEqual(again.take(), ["cluster"]);
  });

  it("stops sending after an unsubscribe", () => {
    const client = settled();
    client.ask("endpoint", { unsubscribe: ["a"] });
    client.publish(set("endpoint", "a", { edition: 2 }));
    assert.deepEqual(client.take(), []);
    client.ask("cluster", { unsubscribe: ["*"] });
    client.publish(set("cluster", "b"));
    assert.deepEqual(client.take(), []);
  });

  it("sends a resource again if its name is unsubscribed but a wildcard still covers it", () => {
    const client = settled();
    client.ask("cluster", { subscribe: ["a", "absent"] });
    assert.deepEqual(client.take(), ["cluster a -absent", "endpoint a"]);
    client.ack("cluster");
    client.ack("endpoint");
    client.ask("cluster", { unsubscribe: ["a"] });
    assert.deepEqual(client.take(), ["cluster a", "endpoint a"]);
  });
});

describe("a client that reconnects", () => {
  it("is sent nothing if it is up to date", () => {
    const client = new ScriptedStream();
    client.publish(set("cluster", "a"), set("endpoint", "a"), set("listener", "l"), set("route", "t"));
    client.ask("cluster", { has: { a: versionOfContent("cluster", "a") } });
    client.ask("endpoint", { subscribe: ["a"], has: { a: versionOfContent("endpoint", "a") } });
    client.ask("listener", { has: { l: versionOfContent("listener", "l") } });
    client.ask("route", { subscribe: ["t"], has: { t: versionOfContent("route", "t") } });
    assert.deepEqual(client.take(), []);
    assert.match(client.reasons.join(), /Envoy is up to date/);
    client.publish(set("endpoint", "a", { edition: 2 }));
    assert.deepEqual(client.take(), ["endpoint a"]);
  });

  it("is also sent nothing if the first publication falls between two of its requests", () => {
    const client = new ScriptedStream();
    client.ask("cluster", { has: { a: versionOfContent("cluster", "a") } });
    // The stream has not had its turn yet when the next request arrives.
    const { publications, snapshot } = client.proxy;
    publications.add(snapshot.apply([set("cluster", "a"), set("endpoint", "a")]));
    client.ask("endpoint", { subscribe: ["a"], has: { a: versionOfContent("endpoint", "a") } });
    assert.deepEqual(client.take(), []);
  });

  it("is sent what differs, clusters and endpoints first; removed clusters come last", () => {
    const client = new ScriptedStream();
    client.publish(set("cluster", "a"), set("endpoint", "a"), set("listener", "l"), set("route", "t"));
    client.ask("cluster", { has: { a: "old", gone: "v" } });
    client.ask("endpoint", { subscribe: ["a", "gone"], has: { a: versionOfContent("endpoint", "a"), gone: "v" } });
    client.ask("listener", { has: { l: "old", m: "v" } });
    client.ask("route", { subscribe: ["t"], has: { t: "old" } });
    assert.deepEqual(client.take(), ["cluster a", "endpoint a"], "endpoints are sent again for a changed cluster");
    client.ack("cluster");
    assert.deepEqual(client.take(), []);
    client.ack("endpoint");
    assert.deepEqual(client.take(), ["listener l -m"]);
    client.ack("listener");
    assert.deepEqual(client.take(), ["route t"]);
    client.ack("route");
    assert.deepEqual(client.take(), []);
    client.proxy.clock.advance(graceMs);
    assert.deepEqual(client.take(), ["cluster -gone"]);
  });

  it("is sent endpoints if it subscribes to them before clusters, since some clusters wait for them", () => {
    const client = new ScriptedStream();
    client.publish(set("cluster", "a"), set("endpoint", "a"), set("route", "t"));
    client.ask("endpoint", { subscribe: ["a"], has: { a: versionOfContent("endpoint", "a") } });
    client.ask("route", { subscribe: ["t"], has: { t: "old" } });
    assert.deepEqual(client.take(), ["endpoint a"]);
    client.ask("cluster", { has: { a: "old" } });
    client.ack("endpoint");
    client.ack("cluster");
    assert.deepEqual(client.take(), ["cluster a", "endpoint a"]);
    client.ack("endpoint");
    assert.deepEqual(client.take(), ["route t"]);
  });

  it("does not wait for clusters to which it has not subscribed", () => {
    const client = new ScriptedStream();
    client.publish(set("cluster", "a"), set("listener", "l"));
    client.ask("listener");
    assert.deepEqual(client.take(), ["listener l"]);
  });
});

describe("responses", () => {
  it("are sent one at a time, each with the latest content", () => {
    const client = settled();
    client.publish(set("endpoint", "a", { edition: 2 }));
    client.publish(set("endpoint", "a", { edition: 3 }));
    client.publish(set("endpoint", "a", { edition: 4 }));
    assert.deepEqual(client.take(), ["endpoint a"]);
    assert.match(client.reasons.join(), /has not answered the last response/);
    client.ack("endpoint");
    assert.deepEqual(client.take(), ["endpoint a"]);
    client.ack("endpoint");
    assert.deepEqual(client.take(), []);
  });

  it("are not sent if the client already has the content by then", () => {
    const client = settled();
    client.publish(set("endpoint", "a", { edition: 2 }));
    client.publish(set("endpoint", "a"));
    client.publish(set("endpoint", "a", { edition: 2 }));
    client.take();
    client.ack("endpoint");
    assert.deepEqual(client.take(), []);
  });

  it("are answered by their own nonce only", () => {
    const client = settled();
    client.publish(set("endpoint", "a", { edition: 2 }));
    client.publish(set("endpoint", "a", { edition: 3 }));
    client.take();
    client.ack("endpoint", "made up");
    assert.deepEqual(client.take(), []);
    client.ack("endpoint");
    assert.deepEqual(client.take(), ["endpoint a"]);
  });

  it("are not sent for a publication without changes", () => {
    const client = settled();
    client.publish(set("cluster", "a"), set("route", "t"), drop("route", "no such"));
    assert.deepEqual(client.take(), []);
  });

  it("are not sent for unsupported types", () => {
    const client = settled();
    assert.equal(
      client.stream.receive({
        typeUrl: "type.googleapis.com/envoy.service.runtime.v3.Runtime",
        subscribe: ["x"],
        unsubscribe: [],
        initialVersions: new Map(),
        nonce: "",
        error: undefined,
      }),
      "ignored",
    );
  });
});

describe("make before break", () => {
  const move = [
    set("cluster", "b"),
    set("endpoint", "b"),
    set("listener", "l", { edition: 2 }),
    set("route", "t", { edition: 2 }),
    drop("cluster", "a"),
    drop("endpoint", "a"),
  ];

  it("sends clusters, endpoints, listeners and routes in order, and removes clusters after a grace period", () => {
    const client = settled();
    client.publish(...move);
    assert.deepEqual(client.take(), ["cluster b"]);
    client.ack("cluster");
    assert.deepEqual(client.take(), [], "the endpoints have not arrived yet");
    client.ask("endpoint", { subscribe: ["b"] });
    assert.deepEqual(client.take(), ["endpoint b"]);
    client.ack("endpoint");
    assert.deepEqual(client.take(), ["listener l"]);
    client.ack("listener");
    assert.deepEqual(client.take(), ["route t"]);
    client.proxy.clock.advance(graceMs);
    assert.deepEqual(client.take(), [], "the routes are not answered yet");
    client.ack("route");
    client.proxy.clock.advance(graceMs - 1);
    assert.deepEqual(client.take(), []);
    client.proxy.clock.advance(1);
    assert.deepEqual(client.take(), ["cluster -a"]);
  });

  it("keeps a cluster for a grace period of its own", () => {
    const client = settled();
    client.publish({ type: "cluster", name: "p", resource: { ...makeResource("cluster", "p"), graceMs: 3 * graceMs } });
    client.ack("cluster");
    client.ask("endpoint", { subscribe: ["p"] });
    client.ack("endpoint");
    client.take();
    client.publish(drop("cluster", "p"), drop("cluster", "a"), drop("endpoint", "a"));
    client.proxy.clock.advance(graceMs);
    assert.deepEqual(client.take(), ["cluster -a"]);
    client.ack("cluster");
    client.proxy.clock.advance(2 * graceMs);
    assert.deepEqual(client.take(), ["cluster -p"]);
  });

  it("keeps a cluster that is needed again within the grace period", () => {
    const client = settled();
    client.publish(drop("cluster", "a"), drop("endpoint", "a"), set("route", "t", { edition: 2 }));
    client.ack("route");
    client.publish(set("cluster", "a"), set("endpoint", "a"), set("route", "t"));
    client.ack("route");
    assert.deepEqual(client.take(), ["route t", "route t"]);
    client.proxy.clock.advance(10 * graceMs);
    assert.deepEqual(client.take(), []);
  });

  it("removes clusters right after the current rollout if their grace period has ended", () => {
    const client = settled();
    client.publish(drop("cluster", "a"), drop("endpoint", "a"), set("route", "t", { edition: 2 }));
    client.ack("route");
    client.publish(set("listener", "l", { edition: 2 }), set("route", "t", { edition: 3 }));
    client.take();
    client.proxy.clock.advance(graceMs);
    assert.deepEqual(client.take(), []);
    client.ack("listener");
    assert.deepEqual(client.take(), ["route t"]);
    client.ack("route");
    assert.deepEqual(client.take(), ["cluster -a"]);
  });

  it("keeps the endpoints of a cluster as long as the cluster", () => {
    const client = settled();
    client.publish(drop("cluster", "a"), drop("endpoint", "a"), set("route", "t", { edition: 2 }));
    client.take();
    client.ask("endpoint", { subscribe: ["a"] });
    assert.deepEqual(client.take(), ["endpoint a"]);
  });

  it("merges changes that arrive during a rollout, and does not starve", () => {
    const client = settled();
    client.publish(...move);
    client.ack("cluster");
    client.ask("endpoint", { subscribe: ["b"] });
    client.ack("endpoint");
    client.take();
    for (let edition = 3; edition < 10; edition++) {
      // Every publication has a new cluster on which the new routes depend.
      client.publish(set("cluster", `c${edition}`), set("route", "t", { edition }));
    }
    client.ack("cluster");
    client.ack("listener");
    assert.deepEqual(client.take(), ["cluster c3", "cluster c4 c5 c6 c7 c8 c9", "route t"]);
    client.ack("route");
    assert.deepEqual(client.take(), [], "the newest routes wait for their clusters");
    client.ack("cluster");
    assert.deepEqual(client.take(), ["route t"]);
  });

  it("sends endpoints without waiting for the rollout", () => {
    const client = settled();
    client.publish(set("cluster", "b"), set("route", "t", { edition: 2 }));
    client.publish(set("endpoint", "a", { edition: 2 }));
    assert.deepEqual(client.take(), ["cluster b", "endpoint a"]);
  });

  it("sends endpoints again after a changed cluster, since Envoy does not subscribe to them again", () => {
    const client = settled();
    client.publish(set("cluster", "a", { edition: 2 }), set("route", "t", { edition: 2 }));
    assert.deepEqual(client.take(), ["cluster a", "endpoint a"]);
    client.ack("cluster");
    assert.deepEqual(client.take(), []);
    client.ack("endpoint");
    assert.deepEqual(client.take(), ["route t"]);
  });

  it("sends secrets at once and extensions with listeners", () => {
    const client = settled();
    client.publish(set("secret", "s"), set("extension", "e"));
    client.ask("secret", { subscribe: ["s"] });
    client.ask("extension", { subscribe: ["e"] });
    for (const type of ["secret", "extension"] as const) client.ack(type);
    client.take();
    client.publish(set("cluster", "b"), set("secret", "s", { edition: 2 }), set("extension", "e", { edition: 2 }));
    assert.deepEqual(client.take(), ["cluster b", "secret s"]);
    client.ack("secret");
    client.ack("cluster");
    assert.deepEqual(client.take(), ["extension e"]);
  });

  it("removes listeners first, and keeps what their draining connections use", () => {
    const client = settled();
    client.publish(drop("listener", "l"), drop("route", "t"), drop("cluster", "a"), drop("endpoint", "a"));
    assert.deepEqual(client.take(), ["listener -l"]);
    client.ack("listener");
    assert.deepEqual(client.take(), []);
    client.proxy.clock.advance(graceMs);
    assert.deepEqual(client.take(), ["cluster -a"]);
  });

  it("restores a draining route table before the listener that uses it again", () => {
    const client = settled();
    const resource = { ...makeResource("route", "t", { edition: 1 }), isDraining: true } as const;
    client.publish({ type: "route", name: "t", resource });
    client.ack("route");
    client.take();
    client.publish(set("listener", "l", { edition: 2 }), set("route", "t"));
    assert.deepEqual(client.take(), ["route t", "listener l"]);
  });

  it("sends a new route table before the listener that switches to it", () => {
    const client = settled();
    client.publish(set("listener", "l", { route: "u" }), set("route", "u"), drop("route", "t"));
    assert.deepEqual(client.take(), ["listener l"]);
    client.ask("route", { subscribe: ["u"] });
    assert.deepEqual(client.take(), ["route u"], "before the listener is answered");
  });

  it("continues after a timeout if a client does not answer", () => {
    const client = settled();
    client.publish(set("cluster", "b"), set("route", "t", { edition: 2 }), drop("cluster", "a"), drop("endpoint", "a"));
    client.proxy.clock.advance(stepTimeoutMs - 1);
    assert.deepEqual(client.take(), ["cluster b"]);
    client.proxy.clock.advance(1);
    assert.deepEqual(client.take(), ["route t"]);
    assert.match(client.reasons.join(), /has not answered in time/);
  });

  it("removes no cluster before the client has answered the routes, however long that takes", () => {
    const client = settled();
    client.publish(set("route", "t", { edition: 2 }), drop("cluster", "a"), drop("endpoint", "a"));
    client.proxy.clock.advance(20 * stepTimeoutMs);
    assert.deepEqual(client.take(), ["route t"]);
    client.ack("route");
    client.proxy.clock.advance(graceMs);
    assert.deepEqual(client.take(), ["cluster -a"]);
  });
});

describe("rejected content", () => {
  it("is not sent again until it changes", () => {
    const client = settled();
    client.publish(set("route", "t", { bad: true }));
    client.nack("route");
    assert.deepEqual(client.take(), ["route t"]);
    assert.deepEqual(client.rejected, ["route t"]);
    client.publish(set("cluster", "b"));
    client.ack("cluster");
    client.proxy.clock.advance(10 * graceMs);
    assert.deepEqual(client.take(), ["cluster b"]);
    client.publish(set("route", "t", { edition: 3 }));
    assert.deepEqual(client.take(), ["route t"]);
  });

  it("does not hold up the other resources of its response", () => {
    const client = settled();
    client.publish(set("cluster", "b"), set("cluster", "c"), set("cluster", "d"), set("route", "t", { edition: 2 }));
    client.nack("cluster", "Error adding/updating cluster(s) c: no");
    assert.deepEqual(client.take(), ["cluster b c d", "cluster b d"]);
    client.ack("cluster");
    assert.deepEqual(client.take(), ["cluster c"]);
    client.nack("cluster", "Error adding/updating cluster(s) c: no");
    assert.deepEqual(client.take(), ["route t"], "nor other types");
    assert.deepEqual(client.rejected, ["cluster c"]);
  });

  it("leaves unknown what the client applied with it, so that a change back is sent", () => {
    const client = settled();
    client.publish(set("cluster", "a", { edition: 2 }), set("cluster", "bad", { bad: true }));
    client.publish(set("cluster", "a"));
    client.nack("cluster", "Error adding/updating cluster(s) bad: no");
    client.nack("cluster", "Error adding/updating cluster(s) bad: no");
    assert.deepEqual(client.take(), ["cluster a bad", "endpoint a", "cluster bad", "cluster a"]);
    assert.deepEqual(client.rejected, ["cluster bad"]);
  });

  it("is replaced by newer content during the search", () => {
    const client = settled();
    client.publish(set("cluster", "b", { bad: true }), set("cluster", "c"));
    client.nack("cluster");
    client.publish(set("cluster", "b"));
    assert.deepEqual(client.take(), ["cluster b c", "cluster b"]);
    client.ack("cluster");
    assert.deepEqual(client.take(), ["cluster c"], "newer content follows the search");
    client.ack("cluster");
    assert.deepEqual(client.take(), ["cluster b"]);
    client.ack("cluster");
    assert.deepEqual(client.take(), []);
    assert.deepEqual(client.rejected, []);
  });

  it("is not sent after a reconnect; a new client gets the last accepted version", () => {
    const client = settled();
    client.publish(set("route", "t", { bad: true }));
    client.nack("route");
    client.take();

    const again = new ScriptedStream(client.proxy);
    again.ask("route", { subscribe: ["t"], has: { t: versionOfContent("route", "t") } });
    assert.deepEqual(again.take(), []);

    const anew = new ScriptedStream(client.proxy);
    anew.ask("route", { subscribe: ["t"] });
    assert.deepEqual(anew.take(), ["route t"]);
    anew.ack("route");
    assert.deepEqual(anew.take(), []);
  });

  it("does not leave a new client waiting", () => {
    const client = settled();
    client.publish(
      set("endpoint", "e", { bad: true }),
      set("endpoint", "fine"),
      set("route", "r", { bad: true }),
      set("route", "fine"),
    );
    client.ask("endpoint", { subscribe: ["e"] });
    client.nack("endpoint");
    client.ask("route", { subscribe: ["r"] });
    client.nack("route");
    assert.deepEqual(client.rejected, ["endpoint e", "route r"]);

    const anew = new ScriptedStream(client.proxy);
    anew.ask("endpoint", { subscribe: ["e", "fine"] });
    assert.deepEqual(anew.take(), ["endpoint fine -e"], "the removal ends Envoy's waiting");
    anew.ack("endpoint");
    anew.ask("route", { subscribe: ["r", "fine"] });
    assert.deepEqual(anew.take(), ["route fine"]);
    anew.ack("route");
    assert.deepEqual(anew.take(), ["route r"], "Envoy waits until it gets a table, even one that it rejects");
    anew.nack("route");
    anew.publish(set("route", "fine", { edition: 2 }));
    assert.deepEqual(anew.take(), ["route fine"]);
    assert.deepEqual(anew.rejected, []);
  });

  it("is not replaced by an older listener, whose route table may be gone", () => {
    const client = settled();
    client.publish(set("listener", "l", { bad: true, route: "u" }));
    client.nack("listener");
    const anew = new ScriptedStream(client.proxy);
    anew.ask("listener");
    assert.deepEqual(anew.take(), ["listener l"], "a new client tries the rejected listener once");
    anew.nack("listener");
    assert.deepEqual(anew.take(), [], "the route table of the old listener may be gone");
  });

  it("is not sent to the other clients of the proxy", () => {
    const proxy = new ScriptedProxy();
    proxy.publish(set("route", "t"));
    const [first, second] = [new ScriptedStream(proxy), new ScriptedStream(proxy)];
    for (const client of [first, second]) {
      client.ask("route", { subscribe: ["t"] });
      client.take();
    }
    first.ack("route");
    proxy.publish(set("route", "t", { bad: true }));
    first.nack("route");
    second.ack("route");
    assert.deepEqual(second.take(), []);
  });

  it("does not set back another client that accepted it", () => {
    const proxy = new ScriptedProxy();
    proxy.publish(set("route", "t"));
    const [first, second] = [new ScriptedStream(proxy), new ScriptedStream(proxy)];
    for (const client of [first, second]) {
      client.ask("route", { subscribe: ["t"] });
      client.ack("route");
    }
    proxy.publish(set("route", "t", { edition: 2 }));
    second.ack("route");
    first.nack("route");
    for (const client of [first, second]) assert.deepEqual(client.take(), ["route t", "route t"]);
    proxy.publish(set("route", "t"));
    assert.deepEqual(first.take(), [], "it already has this version");
    assert.deepEqual(second.take(), ["route t"]);
  });

  it("keeps the clusters that the old content needs", () => {
    const client = settled();
    client.publish(set("route", "t", { bad: true }), drop("cluster", "a"), drop("endpoint", "a"));
    client.nack("route");
    client.proxy.clock.advance(10 * graceMs);
    assert.deepEqual(client.take(), ["route t"]);
    client.publish(set("route", "t", { edition: 2 }));
    client.ack("route");
    client.proxy.clock.advance(2 * graceMs);
    assert.deepEqual(client.take(), ["route t", "cluster -a"]);
  });

  it("does not repeat a removal that was rejected", () => {
    const client = settled();
    client.publish(drop("listener", "l"));
    for (let turn = 0; turn < 5; turn++) client.nack("listener");
    assert.deepEqual(client.take(), ["listener -l"]);
  });

  it("is sent again on request", () => {
    const client = settled();
    client.publish(set("listener", "l", { edition: 2 }));
    client.nack("listener", "cannot bind: address in use");
    client.proxy.retry("listener", "l");
    assert.deepEqual(client.take(), ["listener l", "listener l"]);
  });
});

describe("VHDS", () => {
  const table = set("route", "t/80", { vhds: true });
  const host = (name: string) => set("virtualHost", name);

  function withTable(...hosts: string[]): ScriptedStream {
    const client = new ScriptedStream();
    client.publish(table, ...hosts.map(host));
    client.ask("cluster");
    client.ack("cluster");
    client.ask("listener");
    client.ack("listener");
    client.ask("route", { subscribe: ["t/80"] });
    client.take();
    client.ask("virtualHost");
    return client;
  }

  it("sends virtual hosts after the client has accepted their table", () => {
    const client = withTable("t/80/a", "t/80/b", "other/c");
    assert.deepEqual(client.take(), []);
    client.ack("route");
    assert.deepEqual(client.take(), ["virtualHost t/80/a t/80/b"]);
  });

  it("sends the virtual hosts of another table without a subscription, since Envoy subscribes once", () => {
    const client = withTable("t/80/a");
    client.ack("route");
    client.ack("virtualHost");
    client.publish(set("route", "u", { vhds: true }), host("u/x"));
    client.ask("route", { subscribe: ["u"] });
    client.take();
    client.ack("route");
    assert.deepEqual(client.take(), ["virtualHost u/x"]);
  });

  it("sends a removal for a table without virtual hosts, since the listener waits for a response", () => {
    const client = withTable();
    client.ack("route");
    assert.deepEqual(client.take(), ["virtualHost -t/80/"]);
    client.ack("virtualHost");
    client.publish(host("t/80/a"));
    assert.deepEqual(client.take(), ["virtualHost t/80/a"]);
  });

  it("sends changed virtual hosts one by one", () => {
    const client = withTable("t/80/a", "t/80/b");
    client.ack("route");
    client.ack("virtualHost");
    client.take();
    client.publish(set("virtualHost", "t/80/a", { edition: 2 }), drop("virtualHost", "t/80/b"), host("t/80/c"));
    assert.deepEqual(client.take(), ["virtualHost t/80/a t/80/c -t/80/b"]);
  });

  it("removes virtual hosts when the client drops their table", () => {
    const client = withTable("t/80/a");
    client.ack("route");
    client.ack("virtualHost");
    client.take();
    client.ask("route", { unsubscribe: ["t/80"] });
    assert.deepEqual(client.take(), ["virtualHost -t/80/a"]);
    client.ack("virtualHost");
    client.ask("route", { subscribe: ["t/80"] });
    client.ack("route");
    assert.deepEqual(client.take(), ["route t/80", "virtualHost t/80/a"]);
  });

  it("keeps virtual hosts for draining connections when their table is removed", () => {
    const client = withTable("t/80/a");
    client.ack("route");
    client.ack("virtualHost");
    client.take();
    client.publish(drop("route", "t/80"), drop("virtualHost", "t/80/a"));
    client.proxy.clock.advance(10 * graceMs);
    assert.deepEqual(client.take(), []);
    client.ask("route", { unsubscribe: ["t/80"] });
    assert.deepEqual(client.take(), ["virtualHost -t/80/a"]);
  });

  it("does not send virtual hosts again to a client that reconnects with them", () => {
    const client = withTable("t/80/a", "t/80/b");
    const again = new ScriptedStream(client.proxy);
    again.ask("route", { subscribe: ["t/80"], has: { "t/80": versionOfContent("route", "t/80", { vhds: true }) } });
    again.ask("virtualHost", { has: { "t/80/a": versionOfContent("virtualHost", "t/80/a"), "t/80/b": "old" } });
    assert.deepEqual(again.take(), ["virtualHost t/80/b"]);
  });

  it("removes virtual hosts that the client claims of a table that it does not have", () => {
    const client = withTable("t/80/a");
    const again = new ScriptedStream(client.proxy);
    again.ask("route", { subscribe: ["t/80"] });
    again.ask("virtualHost", { has: { "t/80/a": versionOfContent("virtualHost", "t/80/a"), "gone/x": "v" } });
    assert.deepEqual(again.take(), ["route t/80"]);
    again.ack("route");
    assert.deepEqual(again.take(), ["virtualHost t/80/a -gone/x"], "it is sent what the new table has");
  });

  it("works whichever type the client subscribes to first after a reconnect", () => {
    const client = withTable("t/80/a");
    const again = new ScriptedStream(client.proxy);
    again.ask("virtualHost", { has: { "t/80/a": versionOfContent("virtualHost", "t/80/a"), "gone/x": "v" } });
    assert.deepEqual(again.take(), []);
    again.ask("route", { subscribe: ["t/80"], has: { "t/80": versionOfContent("route", "t/80", { vhds: true }) } });
    assert.deepEqual(again.take(), ["virtualHost -gone/x"]);
  });

  it("sends virtual hosts after their clusters and their table's new content", () => {
    const client = withTable("t/80/a");
    client.ack("route");
    client.ack("virtualHost");
    client.take();
    client.publish(
      set("cluster", "b"),
      set("route", "t/80", { vhds: true, edition: 2 }),
      set("virtualHost", "t/80/a", { clusters: ["b"] }),
    );
    assert.deepEqual(client.take(), ["cluster b"]);
    client.ack("cluster");
    assert.deepEqual(client.take(), ["route t/80"]);
    client.ack("route");
    assert.deepEqual(client.take(), ["virtualHost t/80/a"]);
  });
});

describe("a closed stream", () => {
  it("sends nothing more and stops its timers", () => {
    const client = settled();
    client.publish(set("route", "t", { edition: 2 }), drop("cluster", "a"), drop("endpoint", "a"));
    client.stream.close();
    client.take();
    client.publish(set("endpoint", "a", { edition: 2 }));
    assert.equal(client.proxy.clock.waiting(), 0);
    assert.deepEqual(client.take(), []);
  });
});

describe("a client that has acknowledged every response", () => {
  const edit = (edition: number) => set("route", "t", { name: "t", edition });

  function assertCurrentAfterAck(client: ScriptedStream): void {
    assert.deepEqual([client.take(), client.stream.isCurrent], [["route t"], false]);
    client.ack("route");
    assert.equal(client.stream.isCurrent, true);
  }

  it("is not current while a change waits for the stream's turn", () => {
    const client = settled();
    client.proxy.publications.add(client.proxy.snapshot.apply([edit(1)]));
    assert.deepEqual([client.take(), client.stream.isCurrent], [[], false]);
    client.proxy.run();
    assertCurrentAfterAck(client);
  });

  it("is not current while a change waits for the pause between rollouts to end", () => {
    const proxy = new ScriptedProxy();
    let nowMs = 0;
    const clock = Object.assign(proxy.clock, { now: () => nowMs });
    const client = settled(new ScriptedStream(proxy));
    client.publish(edit(1));
    nowMs += 40;
    assertCurrentAfterAck(client);
    client.publish(edit(2));
    assert.deepEqual([client.take(), client.stream.isCurrent], [[], false]);
    nowMs += 40;
    clock.advance(40);
    assertCurrentAfterAck(client);
  });

  it("is not current while the policy holds a change back", () => {
    let isHolding = false;
    const policy = {
      holds: () => isHolding,
      isHolding: () => isHolding,
      postpones: () => false,
      answered: () => undefined,
      close: () => undefined,
    };
    const client = settled(new ScriptedStream(new ScriptedProxy(), () => policy));
    isHolding = true;
    client.publish(edit(1));
    assert.deepEqual([client.take(), client.stream.isCurrent], [[], false]);
    isHolding = false;
    client.proxy.run();
    assertCurrentAfterAck(client);
  });
});
