import assert from "node:assert/strict";
import type { RejectedConfig } from "../../gatewayapi/index.ts";
import { type Listener, listenerKey } from "../../core/ir/index.ts";
import { type Clock, createGraph } from "../../core/lib/index.ts";
import { createListenerAckHandler } from "./listener-acks.ts";

const proxy = "infra/gw";
const origin = { kind: "MeshConfig", namespace: "root", name: "mesh" };
const listener = (name: string, path?: string): Listener => ({
  proxy,
  name,
  port: 80,
  bind: { address: "127.0.0.1", port: 80 },
  filterChains: [],
  ...(path !== undefined && { accessLog: { path, origin } }),
});

/** A TCP and a UDP listener on the same port, and one that logs to a file. */
function open() {
  const graph = createGraph();
  const rejected = graph.source<RejectedConfig>("refused");
  const quarantine = graph.source<RejectedConfig>("quarantine");
  const listeners = new Map([
    ["http-80", { key: listenerKey(proxy, 80), listener: listener("http-80") }],
    ["udp-80", { key: listenerKey(proxy, 80, "udp"), listener: listener("udp-80") }],
    ["http-81", { key: listenerKey(proxy, 81), listener: listener("http-81", "/nope/log") }],
  ]);
  const retried: string[] = [];
  const due: { readonly delayMs: number; readonly action: () => void }[] = [];
  const clock: Clock = {
    after: (delayMs, action) => {
      const one = { delayMs, action };
      due.push(one);
      return () => due.splice(due.indexOf(one), due.includes(one) ? 1 : 0);
    },
  };
  const answers = createListenerAckHandler({
    rejected,
    quarantine,
    find: (_, name) => listeners.get(name),
    contentOf: () => "7",
    retry: (_, type, name) => retried.push(`${type} ${name}`),
    clock,
  });
  const handle = (kind: "accepted" | "refused", name: string, message = "") =>
    answers.handle({ kind, proxy, type: "listener", resources: [{ name, version: "1" }], message });
  return { rejected, quarantine, retried, due, handle, close: answers.close, retryAll: answers.retryAll };
}

describe("createListenerAckHandler()", () => {
  it("marks only the rejected listener of a port, until Envoy accepts it", () => {
    const { rejected, handle } = open();
    assert.equal(handle("refused", "udp-80", "no"), true);
    assert.deepEqual(rejected.get(listenerKey(proxy, 80, "udp")), { message: "no", content: "7" });
    assert.equal(rejected.get(listenerKey(proxy, 80)), undefined);
    assert.equal(handle("accepted", "http-80"), false);
    assert.equal(handle("accepted", "udp-80"), true);
    assert.equal(rejected.get(listenerKey(proxy, 80, "udp")), undefined);
  });

  it("quarantines the MeshConfig of an access log that cannot be opened, and for no other reason", () => {
    const { quarantine, handle } = open();
    handle("refused", "http-81", "something else");
    assert.equal(quarantine.get("MeshConfig root/mesh"), undefined);
    handle("refused", "http-81", "unable to open file '/nope/log': No such file or directory");
    assert.equal(quarantine.get("MeshConfig root/mesh")?.content, "7");
  });

  it("sends a rejected listener once more when asked to", () => {
    const { retried, handle, retryAll } = open();
    handle("refused", "http-80", "script load error");
    retryAll("another/proxy");
    assert.deepEqual(retried, []);
    retryAll(proxy);
    retryAll(proxy);
    assert.deepEqual(retried, ["listener http-80"]);
  });

  it("retries a port that is in use with increasing delays", () => {
    const { retried, due, handle } = open();
    const delays: number[] = [];
    for (let i = 0; i < 8; i++) {
      handle("refused", "http-80", "cannot bind '127.0.0.1:80': Address already in use");
      const next = due.pop() ?? assert.fail("no retry is scheduled");
      delays.push(next.delayMs);
      next.action();
    }
    assert.deepEqual(delays, [1_000, 2_000, 4_000, 8_000, 16_000, 30_000, 30_000, 30_000]);
    assert.deepEqual([...new Set(retried)], ["listener http-80"]);
    handle("accepted", "http-80");
    handle("refused", "http-80", "cannot bind '127.0.0.1:80': Address already in use");
    assert.equal(due.pop()?.delayMs, 1_000);
  });

  it("does not retry invalid listeners, nor anything after the end", () => {
    const { due, handle, close } = open();
    handle("refused", "http-80", "bad content");
    assert.equal(due.length, 0);
    handle("refused", "http-80", "cannot bind '127.0.0.1:80'");
    close();
    assert.equal(due.length, 0);
  });
});
