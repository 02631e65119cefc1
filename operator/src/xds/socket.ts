// Envoy's messages for the addresses and options of sockets.
import type {
  AddressSchema,
  SocketAddress_Protocol,
} from "@gatewright/crd-types/proto/envoy/config/core/v3/address_pb";
import type { Binding } from "../core/ir/index.ts";
import type { Init } from "../core/proto/index.ts";

export const socketAddress = ({ address, port, ipv4Compat }: Binding, protocol?: SocketAddress_Protocol) =>
  ({
    address: {
      case: "socketAddress",
      value: {
        address,
        portSpecifier: { case: "portValue", value: port },
        ...(protocol !== undefined && { protocol }),
        ...(ipv4Compat && { ipv4Compat }),
      },
    },
  }) as const;

export const unixAddress = (path: string) => ({ address: { case: "pipe", value: { path } } }) as const;

/** The `endpoints` of a cluster that has only this address. */
export const onlyEndpointAt = (address: Init<typeof AddressSchema>) => [
  { lbEndpoints: [{ hostIdentifier: { case: "endpoint", value: { address } } as const }] },
];

/** The numbers are those of Linux. */
export const socketOption = (description: string, level: bigint, name: bigint, value: number) =>
  ({ description, level, name, value: { case: "intValue", value: BigInt(value) } }) as const;
