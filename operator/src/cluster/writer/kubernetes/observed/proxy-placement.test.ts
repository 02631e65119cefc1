import assert from "node:assert/strict";
import type { Service } from "@gatewright/crd-types/core/v1";
import { manifest } from "../../../../../../test/support/manifest.ts";
import { observedPlacement, type ProxyNetworkState } from "./proxy-placement.ts";

const service = (spec: Service["spec"], status: Service["status"] = {}): Service =>
  manifest("Service", {}, { ...(spec && { spec }), status });
const place = (services: readonly Service[], around: Partial<ProxyNetworkState> = {}) =>
  observedPlacement({ services, nodeAddresses: new Map(), readyPods: [], reservedPorts: new Map(), ...around });
const cluster = (value: string) => ({ type: "IPAddress", value, routability: "Cluster" }) as const;

describe("placementOf()", () => {
  it("returns the addresses of load balancers without duplicates, and internal ones as further addresses", () => {
    const ingress = [{ ip: "192.0.2.1" }, { ip: "2001:db8::7" }, { hostname: "lb.example.com" }];
    const placement = place([
      service({ type: "LoadBalancer", clusterIP: "198.51.100.1" }, { loadBalancer: { ingress } }),
      service(
        { type: "LoadBalancer", clusterIP: "198.51.100.2" },
        { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } },
      ),
      service({ type: "ClusterIP", clusterIP: "198.51.100.3" }),
    ]);
    assert.deepEqual(placement.addresses, [
      { type: "IPAddress", value: "192.0.2.1" },
      { type: "IPAddress", value: "2001:db8::7" },
      { type: "Hostname", value: "lb.example.com" },
    ]);
    // Services for internal addresses come first.
    assert.deepEqual(placement.furtherAddresses, ["198.51.100.3", "198.51.100.1", "198.51.100.2"].map(cluster));
    const waiting = place([service({ type: "LoadBalancer", clusterIP: "198.51.100.1" })]);
    assert.deepEqual(waiting.addresses, []);
  });

  it("returns the internal addresses of both IP families if there are no others", () => {
    const clusterIPs = ["198.51.100.1", "2001:db8::1"];
    const placement = place([service({ type: "ClusterIP", clusterIP: "198.51.100.1", clusterIPs })]);
    assert.deepEqual(placement.addresses, clusterIPs.map(cluster));
    assert.equal(placement.furtherAddresses, undefined);
    assert.deepEqual(place([service({ type: "ClusterIP", clusterIP: "None" })]).addresses, []);
  });

  describe("for a Service of type NodePort", () => {
    const nodeAddresses = new Map([
      ["a", ["192.0.2.1", "2001:db8::1"]],
      ["b", ["192.0.2.2", "2001:db8::2"]],
    ]);
    const values = (spec: Service["spec"]) =>
      place([service({ type: "NodePort", clusterIP: "198.51.100.1", ...spec })], {
        nodeAddresses,
        readyPods: [{ node: "b", hostPorts: [], hostNetwork: false }],
      }).addresses.map(({ value }) => value);

    it("returns the addresses of nodes in the IP families of the Service", () => {
      assert.deepEqual(values({ ipFamilies: ["IPv4"] }), ["192.0.2.1", "192.0.2.2"]);
      assert.deepEqual(values({ ipFamilies: ["IPv6"] }), ["2001:db8::1", "2001:db8::2"]);
      assert.equal(values({ ipFamilies: ["IPv4", "IPv6"] }).length, 4);
    });

    it("returns only nodes with a ready proxy if others do not accept traffic", () =>
      assert.deepEqual(values({ externalTrafficPolicy: "Local" }), ["192.0.2.2"]));

    it("returns the internal address as a further one", () => {
      const { furtherAddresses } = place([service({ type: "NodePort", clusterIP: "198.51.100.1" })], { nodeAddresses });
      assert.deepEqual(furtherAddresses, [cluster("198.51.100.1")]);
    });
  });

  it("binds ports before there is an address, for both IP families if a Service has IPv6", () => {
    assert.deepEqual(place([]).bind(80), { address: "0.0.0.0", port: 80 });
    assert.deepEqual(place([service({ ipFamilies: ["IPv4"] })]).bind(80), { address: "0.0.0.0", port: 80 });
    for (const ipFamilies of [["IPv6"], ["IPv4", "IPv6"]] as const)
      assert.deepEqual(place([service({ ipFamilies })]).bind(443), { address: "::", port: 443, ipv4Compat: true });
  });
});
