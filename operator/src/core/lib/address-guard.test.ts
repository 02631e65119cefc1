import assert from "node:assert/strict";
import { createAddressGuard } from "./address-guard.ts";

describe("createAddressGuard()", () => {
  const refused = {
    "an address of this machine": [
      "127.0.0.1",
      "127.255.255.255",
      "0.0.0.0",
      "::",
      "::1",
      "::ffff:127.0.0.1",
      "::ffff:7f00:1",
    ],
    "a link-local address": [
      "169.254.169.254",
      "169.254.0.1",
      "fe80::1",
      "febf::1",
      "::ffff:169.254.169.254",
      "64:ff9b::a9fe:a9fe",
      "2002:a9fe:a9fe::1",
    ],
    "a metadata service": ["100.100.100.200", "192.0.0.192", "168.63.129.16", "fd00:ec2::254", "fd00:0ec2:0::254"],
    "a multicast or reserved address": ["224.0.0.1", "255.255.255.255", "ff02::1"],
    "no IP address": ["", "localhost", "1.2.3", "[::1]"],
  };
  for (const [what, addresses] of Object.entries(refused))
    it(`refuses ${what}`, () => {
      const guard = createAddressGuard();
      for (const address of addresses) assert.equal(guard(address), what, address);
    });

  it("allows registries inside and outside the cluster", () => {
    const guard = createAddressGuard();
    for (const address of [
      "10.0.0.1",
      "172.16.3.4",
      "192.168.1.1",
      "140.82.121.33",
      "fd00::1",
      "2606:50c0::1",
      "64:ff9b::8c52:7921",
    ])
      assert.equal(guard(address), undefined, address);
  });

  it("applies the administrator's rules, and gives allow rules precedence", () => {
    const guard = createAddressGuard({ allowed: ["127.0.0.1", "10.1.0.0/16"], refused: ["10.0.0.0/8", "fd00::/8"] });
    assert.equal(guard("127.0.0.1"), undefined);
    assert.equal(guard("10.1.2.3"), undefined);
    assert.equal(guard("127.0.0.2"), "an address of this machine");
    for (const address of ["10.2.0.1", "::ffff:10.2.0.1", "fd12::1"])
      assert.equal(guard(address), "an address that the administrator has blocked", address);
  });

  it("accepts only addresses and CIDRs as rules", () => {
    for (const rule of ["", "localhost", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/8/8", "::/129", "10.0.0.0/-1"])
      assert.throws(() => createAddressGuard({ allowed: [rule] }), RangeError, rule);
  });
});
