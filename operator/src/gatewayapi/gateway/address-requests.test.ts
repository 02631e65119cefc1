import assert from "node:assert/strict";
import type { Gateway, GatewaySpecAddress } from "@gatewright/crd-types/gateway/v1";
import { addressRequest, requestedAddresses, unsupportedAddressProblem } from "./address-requests.ts";

const spec = (...addresses: readonly GatewaySpecAddress[]): Gateway["spec"] => ({
  gatewayClassName: "gatewright",
  listeners: [],
  addresses,
});

describe("unsupportedAddressProblem()", () => {
  it("accepts supported types with any routability", () => {
    const addresses = [{ value: "192.0.2.1" }, { type: "Hostname", value: "a.io" }, { routability: "example.com/wan" }];
    assert.equal(unsupportedAddressProblem(spec(...addresses)), undefined);
    assert.equal(unsupportedAddressProblem({ gatewayClassName: "gatewright", listeners: [] }), undefined);
  });

  it("refuses other types, and names each", () => {
    const problem = unsupportedAddressProblem(
      spec({ type: "example.com/pool", value: "blue" }, { type: "NamedAddress" }),
    );
    assert.equal(problem?.reason, "UnsupportedAddress");
    assert.equal(
      problem?.message,
      "type example.com/pool of blue is not supported; type NamedAddress is not supported",
    );
  });
});

describe("addressRequest()", () => {
  it("supports cluster-internal addresses and the conformance sentinel", () => {
    const any = { kind: "supported", type: "IPAddress", value: "", routability: "" };
    assert.deepEqual(addressRequest({}), any);
    assert.deepEqual(addressRequest({ routability: "" }), any);
    assert.deepEqual(addressRequest({ routability: "Cluster" }), { ...any, routability: "Cluster" });
    const sentinel = "testing.x-k8s.io/sentinel";
    assert.deepEqual(addressRequest({ routability: sentinel }), { ...any, reported: sentinel });
  });

  for (const entry of [
    { routability: "testing.x-k8s.io/other" },
    { routability: "example.com/wan" },
    { type: "Hostname", routability: "Cluster" },
  ])
    it(`does not support ${JSON.stringify(entry)}`, () => assert.equal(addressRequest(entry).kind, "unsupported"));
});

describe("requestedAddresses()", () => {
  it("distinguishes no requests from only unsupported ones", () => {
    assert.equal(requestedAddresses(spec()), undefined);
    assert.deepEqual(requestedAddresses(spec({ routability: "example.com/wan" })), []);
    assert.deepEqual(requestedAddresses(spec({ routability: "Cluster" }, { routability: "example.com/wan" })), [
      { type: "IPAddress", value: "", routability: "Cluster" },
    ]);
  });
});
