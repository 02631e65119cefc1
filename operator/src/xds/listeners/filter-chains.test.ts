import assert from "node:assert/strict";
import { fromBinary } from "@bufbuild/protobuf";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import { createIrSources } from "../../../../test/support/ir-fragment.ts";
import { type FilterChain, type Listener, resourceUseKey, routeTableName } from "../../core/ir/index.ts";
import { createGraph } from "../../core/lib/index.ts";
import { createFilterChains } from "./filter-chains.ts";
import { createXdsTables } from "../tables.ts";

const proxy = "infra/gw";
const table = `${proxy}|80`;

const chain = (name: string, serverName = `${name}.example.com`): FilterChain => ({
  name,
  serverNames: [serverName],
  passthrough: true,
  http: { routeTable: table },
});

const listener = (filterChains: readonly FilterChain[], accessLog?: Listener["accessLog"]): Listener => ({
  proxy,
  name: "tls-443",
  port: 443,
  bind: { address: "127.0.0.1", port: 10_443 },
  filterChains,
  ...(accessLog && { accessLog }),
});

/** Counts how often a chain is built: each asks for the name of its route table. */
function open(filterChains: readonly FilterChain[]) {
  let builds = 0;
  const graph = createGraph();
  const { ir, apply } = createIrSources(graph);
  const tables = createXdsTables(graph, ir);
  createFilterChains(graph, ir.listeners, {
    routeTableName: () => {
      builds++;
      return undefined;
    },
    scopedRoutes: () => undefined,
    hasSecret: () => true,
  });
  const set = (next: Listener) => {
    builds = 0;
    apply({ listeners: [next] });
    graph.settle();
    return builds;
  };
  apply({ routeTables: [{ proxy, discovery: "inline", name: routeTableName(table, "inline") }] });
  set(listener(filterChains));
  const served = () => {
    const resource = tables.listener.get(resourceUseKey(proxy, "tls-443"));
    return resource && fromBinary(ListenerSchema, resource.body).filterChains.map(({ name }) => name);
  };
  return { set, served, problems: () => [...tables.problems.keys()].map((key) => tables.problems.get(key)) };
}

describe("createFilterChains()", () => {
  const names = Array.from({ length: 300 }, (_, index) => `c${String(index).padStart(3, "0")}`);
  const all = names.map((name) => chain(name));

  it("builds the chain that changed, however many a listener has", () => {
    const { set, served } = open(all);
    const one = open(all.slice(0, 1)).set(listener([chain("c000", "other.example.com")]));
    assert.ok(one > 0);
    assert.equal(set(listener(all.with(150, chain("c150", "other.example.com")))), one);
    assert.deepEqual(served(), names);
    assert.equal(set(listener(all.toSpliced(150, 1))), 0);
    assert.deepEqual(served(), names.toSpliced(150, 1));
  });

  it("rebuilds all chains when settings inherited from the listener change", () => {
    const { set } = open(all);
    assert.ok(set(listener(all, { path: "stdout" })) >= all.length);
  });

  it("omits the second of two chains with the same match, until the first is removed", () => {
    const rivals = [chain("a", "same.example.com"), chain("b", "SAME.example.com"), chain("c")];
    const { set, served, problems } = open(rivals);
    assert.deepEqual(served(), ["a", "c"]);
    assert.match(JSON.stringify(problems()), /another filter chain takes TLS for same\.example\.com already/);
    set(listener(rivals.slice(1)));
    assert.deepEqual(served(), ["b", "c"]);
  });
});
