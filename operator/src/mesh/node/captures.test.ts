import assert from "node:assert/strict";
import { readCaptures } from "./captures.ts";

const address = (ip: string, port = 80) => ({ socket_address: { address: ip, port_value: port } });

const listener = (more: object) => ({
  active_state: {
    listener: {
      address: address("10.96.0.10"),
      additional_addresses: [{ address: address("fd00:96::10") }],
      metadata: { filter_metadata: { "gatewright.node": { failureMode: "open" } } },
      filter_chains: [{ name: "everyone" }],
      ...more,
    },
  },
});

const pod = (name: string, value: string) => ({ action: { name, typed_config: { value } } });

describe("readCaptures()", () => {
  it("captures a Service's addresses for all pods where one filter chain takes them", () => {
    const common = {
      port: 80,
      others: { name: "everyone", isHttp: false },
      pods: undefined,
      isFiltered: false,
      isClosed: false,
    };
    assert.deepEqual(readCaptures({ configs: [listener({})] }), [
      { address: "10.96.0.10", ...common },
      { address: "fd00:96::10", ...common },
    ]);
  });

  it("captures them for some pods alone where others are passed on, each in its IP family", () => {
    const map = { "10.1.0.7": pod("a", "clients of blog"), "fd00:1::8": pod("b", "passed on") };
    const consumed = listener({
      filter_chains: [{ name: "clients of blog" }, { name: "passed on" }],
      filter_chain_matcher: { matcher_tree: { exact_match_map: { map } } },
    });
    assert.deepEqual(
      readCaptures({ configs: [consumed] }).map(({ others, pods }) => [others, pods]),
      [
        [undefined, [{ address: "10.1.0.7", id: "a", chain: { name: "clients of blog", isHttp: false } }]],
        [undefined, [{ address: "fd00:1::8", id: "b", chain: undefined }]],
      ],
    );
  });

  it("reports whether connections are refused without Envoy", () => {
    const metadata = { filter_metadata: { "gatewright.node": { failureMode: "closed" } } };
    assert.deepEqual(
      readCaptures({ configs: [listener({ metadata })] }).map(({ isClosed }) => isClosed),
      [true, true],
    );
  });

  it("captures nothing for listeners that are warming up, that are not ours, or that it cannot read", () => {
    const { listener: ours } = listener({}).active_state;
    const configs = [{ warming_state: { listener: ours } }, listener({ metadata: {} }), {}, null];
    assert.deepEqual(readCaptures({ configs }), []);
    for (const dump of [undefined, null, [], { configs: 1 }]) assert.deepEqual(readCaptures(dump), []);
  });
});
