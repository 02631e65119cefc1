import assert from "node:assert/strict";
import type { HostNetwork } from "./host.ts";
import { requestedAddressKey } from "../core/ir/index.ts";
import { type AddressPlan, type GatewaySocketNeeds, planPlacements, socketKey, toPlacement } from "./placement.ts";

const linux: HostNetwork = {
  wholeLoopback: true,
  firstFreePort: 1024,
  hasAddress: (address) => address.startsWith("127.") || address === "192.0.2.7" || address === "0.0.0.0",
  mainAddress: "192.0.2.7",
};
const mac: HostNetwork = { ...linux, wholeLoopback: false };

const want = (key: string, ports: number[], requested: GatewaySocketNeeds["requested"] = []): GatewaySocketNeeds => ({
  key,
  ports,
  requested,
});

function plan(
  wants: readonly GatewaySocketNeeds[],
  {
    previous = new Map(),
    host = linux,
    bindAddress = "127.0.0.1",
    busy = [],
  }: {
    previous?: ReadonlyMap<string, AddressPlan>;
    host?: HostNetwork;
    bindAddress?: string;
    busy?: readonly [string, number][];
  } = {},
): ReadonlyMap<string, AddressPlan> {
  const taken = new Map(busy.map(([address, port]) => [socketKey(address, port), `port ${port} is taken`]));
  return planPlacements({ wants, previous, host, bindAddress, busy: taken });
}

/** The assigned sockets in short form: `address port->bound …`. */
function show(spots: ReadonlyMap<string, AddressPlan>, key: string): string {
  const spot = spots.get(key);
  if (spot === undefined) return "none";
  if (spot.kind === "unplaced") return spot.reason;
  const ports = [...spot.ports]
    .toSorted(([left], [right]) => left - right)
    .map(([stated, at]) => `${stated}->${at.kind === "bound" ? at.port : "unavailable"}`);
  return [spot.address, ...ports].join(" ");
}

describe("planPlacements()", () => {
  it("assigns the same address to Gateways with different ports", () => {
    const spots = plan([want("a/one", [8080, 8443]), want("a/two", [9090])]);
    assert.equal(show(spots, "a/one"), "127.0.0.1 8080->8080 8443->8443");
    assert.equal(show(spots, "a/two"), "127.0.0.1 9090->9090");
  });

  it("assigns the next loopback address to a Gateway that needs the same port", () => {
    const spots = plan([want("b/two", [8080]), want("a/one", [8080]), want("c/three", [8080, 9090])]);
    assert.equal(show(spots, "a/one"), "127.0.0.1 8080->8080");
    assert.equal(show(spots, "b/two"), "127.0.0.2 8080->8080");
    assert.equal(show(spots, "c/three"), "127.0.0.3 8080->8080 9090->9090");
  });

  it("assigns the next port if the host has only one loopback address", () => {
    const spots = plan([want("a/one", [8080]), want("b/two", [8080])], { host: mac });
    assert.equal(show(spots, "b/two"), "127.0.0.1 8080->8081");
  });

  it("shifts ports that the user may not bind", () => {
    assert.equal(show(plan([want("a/one", [80, 443])]), "a/one"), "127.0.0.1 80->10080 443->10443");
    assert.equal(
      show(plan([want("a/one", [80])], { host: { ...linux, firstFreePort: 0 } }), "a/one"),
      "127.0.0.1 80->80",
    );
  });

  it("keeps a listener's port free of shifted ones", () => {
    assert.equal(show(plan([want("a/one", [80, 10080])]), "a/one"), "127.0.0.1 80->10081 10080->10080");
  });

  it("does not move existing Gateways for a new one, even if that sorts first", () => {
    const previous = plan([want("b/two", [8080])]);
    const spots = plan([want("a/one", [8080]), want("b/two", [8080])], { previous });
    assert.equal(show(spots, "b/two"), "127.0.0.1 8080->8080");
    assert.equal(show(spots, "a/one"), "127.0.0.2 8080->8080");
  });

  it("does not move a Gateway back when the one before it is deleted", () => {
    const previous = plan([want("a/one", [8080]), want("b/two", [8080])]);
    assert.equal(show(plan([want("b/two", [8080])], { previous }), "b/two"), "127.0.0.2 8080->8080");
  });

  it("keeps the address of a Gateway that adds a port, and shifts that port if it is in use", () => {
    const previous = plan([want("a/one", [8080]), want("b/two", [9090])]);
    const spots = plan([want("a/one", [8080]), want("b/two", [9090, 8080])], { previous });
    assert.equal(show(spots, "a/one"), "127.0.0.1 8080->8080");
    assert.equal(show(spots, "b/two"), "127.0.0.1 8080->8081 9090->9090");
  });

  it("omits a port that another process uses, and binds it when it is free", () => {
    const wants = [want("a/one", [8080, 9090]), want("b/two", [7070])];
    const spots = plan(wants, { busy: [["127.0.0.1", 8080]] });
    assert.equal(show(spots, "a/one"), "127.0.0.1 8080->unavailable 9090->9090");
    assert.equal(show(spots, "b/two"), "127.0.0.1 7070->7070");
    assert.equal(show(plan(wants, { previous: spots }), "a/one"), "127.0.0.1 8080->8080 9090->9090");
  });

  it("uses the address in spec.addresses if the host has it", () => {
    const asked = [{ type: "IPAddress", value: "192.0.2.7" }];
    assert.equal(show(plan([want("a/one", [8080], asked)]), "a/one"), "192.0.2.7 8080->8080");
    const foreign = plan([want("a/one", [8080], [{ value: "198.51.100.1" }]), want("b/two", [8080])]);
    assert.equal(show(foreign, "a/one"), "198.51.100.1 is not an address of this host");
    assert.equal(show(foreign, "b/two"), "127.0.0.1 8080->8080");
  });

  it("cannot assign cluster addresses, but assigns another one that is requested as well", () => {
    const inside = { routability: "Cluster" };
    assert.equal(
      show(plan([want("a/one", [8080], [inside])]), "a/one"),
      "an address of routability Cluster cannot be assigned: there is no cluster",
    );
    assert.equal(
      show(plan([want("a/one", [8080], [{ routability: "example.com/wan" }])]), "a/one"),
      "an address of routability example.com/wan cannot be assigned: this routability is not supported",
    );
    const both = plan([want("a/one", [8080], [{ ...inside, value: "192.0.2.7" }, {}])]);
    assert.equal(show(both, "a/one"), "127.0.0.1 8080->8080");
  });

  it("never shifts a port of a Gateway that requested its address", () => {
    const asked = [{ type: "IPAddress", value: "192.0.2.7" }];
    const spots = plan([want("a/one", [8080], asked), want("b/two", [8080], asked)]);
    assert.equal(show(spots, "b/two"), "192.0.2.7 8080->unavailable");
  });

  it("knows that a socket on all addresses occupies the port of each", () => {
    const spots = plan([want("a/one", [8080]), want("b/two", [8080])], { bindAddress: "0.0.0.0" });
    assert.equal(show(spots, "a/one"), "0.0.0.0 8080->8080");
    assert.equal(show(spots, "b/two"), "0.0.0.0 8080->8081");
    const mixed = plan([want("a/one", [8080], [{ value: "0.0.0.0" }]), want("b/two", [8080])]);
    assert.equal(show(mixed, "b/two"), "127.0.0.1 8080->8081");
  });
});

describe("placementOf()", () => {
  it("returns where to bind, and which ports are unavailable", () => {
    const [spot] = plan([want("a/one", [80, 8080])], { busy: [["127.0.0.1", 8080]] }).values();
    assert(spot !== undefined);
    const placement = toPlacement(spot, linux);
    assert.deepEqual(placement.addresses, [{ type: "IPAddress", value: "127.0.0.1" }]);
    assert.deepEqual(placement.bind(80), { address: "127.0.0.1", port: 10080 });
    assert.deepEqual([...(placement.unavailablePorts ?? [])], [[8080, "port 8080 is taken"]]);
  });

  it("says for each requested address why it may be unavailable", () => {
    const asked = [
      { routability: "Cluster" },
      { value: "198.51.100.1" },
      { value: "192.0.2.7" },
      { value: "127.0.0.1" },
    ];
    for (const entries of [asked, asked.slice(0, 1)]) {
      const [spot] = plan([want("a/one", [8080], entries)]).values();
      assert(spot !== undefined);
      const { unusableAddresses } = toPlacement(spot, linux);
      const why = entries.map((entry) => unusableAddresses?.get(requestedAddressKey(entry)));
      const words = [
        "there is no cluster",
        "it is not an address of this host",
        "a Gateway can have only one address in standalone mode",
        "a Gateway can have only one address in standalone mode",
      ];
      assert.deepEqual(why, words.slice(0, entries.length));
    }
  });

  it("returns a reachable address for sockets that are bound to all addresses", () => {
    const [spot] = plan([want("a/one", [8080])], { bindAddress: "0.0.0.0" }).values();
    assert(spot !== undefined);
    assert.deepEqual(toPlacement(spot, linux).addresses, [{ type: "IPAddress", value: "192.0.2.7" }]);
  });
});
