import assert from "node:assert/strict";
import { create } from "@bufbuild/protobuf";
import { PrincipalSchema } from "@gatewright/crd-types/proto/envoy/config/rbac/v3/rbac_pb";
import { addIpv4MappedRange } from "./paths.ts";

describe("an IPv4 range of rbac", () => {
  for (const kind of ["remoteIp", "sourceIp", "directRemoteIp"] as const)
    it(`means the same in the notation of IPv6, as ${kind}`, () => {
      const covered = (addressPrefix: string, prefixLen: number) => {
        const principal = create(PrincipalSchema, { identifier: { case: kind, value: { addressPrefix, prefixLen } } });
        addIpv4MappedRange(principal);
        return principal;
      };
      assert.deepEqual(covered("::ffff:192.0.2.0", 120), covered("192.0.2.0", 24));
    });
});
