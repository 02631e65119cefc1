import { isIPv4 } from "node:net";
import type { EndpointSlice } from "@gatewright/crd-types/discovery/v1";
import type { Table } from "../../core/lib/index.ts";
import { objectKey } from "../../core/store/index.ts";
import { formatBackendName } from "../backend-objects.ts";
import type { EndpointsSource } from "./backend.ts";
import { sliceLabelsByKind } from "./kinds/list.ts";

/** The names of the backends that a slice belongs to. */
export const backendsOfSlice = ({ metadata: { namespace = "", labels = {} } }: EndpointSlice): readonly string[] =>
  sliceLabelsByKind.flatMap(([kind, label]) => {
    const name = labels[label];
    return name === undefined ? [] : [formatBackendName({ kind, key: objectKey(namespace, name) })];
  });

export const valuesBySortedKeys = <V>(keys: ReadonlySet<string> | undefined, table: Table<V>): readonly V[] =>
  [...(keys ?? [])].toSorted().flatMap((key) => table.get(key) ?? []);

/**
 * The backend's EndpointSlices. For a backend that is reached at its own IP, it returns a synthetic slice with that
 * address instead.
 */
export function slicesOrSyntheticSlice(
  slices: readonly EndpointSlice[],
  { imported, portName, protocol }: EndpointsSource,
): readonly EndpointSlice[] {
  if (imported === undefined || (slices.length > 0 && !imported.isOnly)) return slices;
  const { address, port } = imported;
  return [
    {
      apiVersion: "discovery.k8s.io/v1",
      kind: "EndpointSlice",
      metadata: {},
      addressType: isIPv4(address) ? "IPv4" : "IPv6",
      ports: [{ name: portName, port, protocol }],
      endpoints: [{ addresses: [address] }],
    },
  ];
}
