// Rewrites an encoded xDS response so that it names only the modules and GeoIP databases that one Envoy can load. This
// file also builds the NACK that we send for that Envoy while a module is missing.
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import {
  DeltaDiscoveryRequestSchema,
  type DeltaDiscoveryResponse,
  DeltaDiscoveryResponseSchema,
} from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import { frameMessage, grpcStatus, substitutedSuffix, unframeMessage } from "../ads/index.ts";
import { type DatabaseKind, moduleDownloadPendingError } from "../../core/envoy-facts/index.ts";
import { messageOf } from "../../core/lib/index.ts";
import { mayHavePlaceholders } from "./geoip.ts";
import type { ModuleReference } from "./reference.ts";
import type { ModuleResolution } from "./resolution.ts";
import { mayHaveModules, typeUrls } from "./response.ts";
import { type EnvoyFiles, type ResolveModule, rewriteResource } from "./rewrite.ts";

export type ModuleLookup = { readonly reference: ModuleReference; readonly resolution: ModuleResolution };

/** `path` is undefined if Envoy lacks the database. */
type DatabaseLookup = { readonly kind: DatabaseKind; readonly path: string | undefined };

export type RelayRejection = {
  readonly kind: "pending" | "invalid";
  readonly typeUrl: string;
  readonly nonce: string;
  readonly message: string;
};

/** What a response becomes, and the lookups that this depends on. */
export type Conversion = {
  readonly lookups: readonly ModuleLookup[];
  readonly databases: readonly DatabaseLookup[];
} & (
  | {
      readonly kind: "converted";
      readonly framed: Buffer;
      /**
       * Set if a module is not available yet, or is no longer wanted. In `framed`, routes then lack their configuration
       * for it, and its filter denies all traffic.
       */
      readonly pending?: RelayRejection;
    }
  | RelayRejection
);

/** Whether Envoy gets something other than the file that the resource names. */
export const isSubstituted = ({ reference, resolution }: ModuleLookup): boolean =>
  resolution.kind !== "ready" || resolution.sha256 !== reference.sha256;

/** Throws if the bytes are not a response. */
export function convertResponse(framed: Buffer, { resolve, pathOf }: EnvoyFiles): Conversion {
  const lookups: ModuleLookup[] = [];
  const databases: DatabaseLookup[] = [];
  const response = decodeResponse(framed);
  const { typeUrl, nonce, resources } = response;
  const resolveAndRecord: ResolveModule = (reference) => {
    const resolution = resolve(reference);
    lookups.push({ reference, resolution });
    return resolution;
  };
  const locateDatabase = (kind: DatabaseKind) => {
    const path = pathOf?.(kind);
    databases.push({ kind, path });
    return path;
  };
  let isChanged = false;
  try {
    for (const entry of resources) {
      if (entry.resource === undefined) continue;
      // Only routes have GeoIP placeholders. An ECDS filter may have the code of users.
      const hasPlaceholders =
        pathOf !== undefined && typeUrl !== typeUrls.extension && mayHavePlaceholders(entry.resource.value);
      if (!hasPlaceholders && !mayHaveModules(entry.resource)) continue;
      const [modulesBefore, databasesBefore] = [lookups.length, databases.length];
      if (
        rewriteResource(entry.resource, {
          resolve: resolveAndRecord,
          pathOf: hasPlaceholders ? locateDatabase : undefined,
        }) === "changed"
      )
        isChanged = true;
      const lacksDatabase = databases.slice(databasesBefore).some(({ path }) => path === undefined);
      // Add a suffix to the version of a resource with a substitute. When Envoy reconnects and states that version, the
      // server sends the resource again.
      if (lacksDatabase || lookups.slice(modulesBefore).some(isSubstituted)) entry.version += substitutedSuffix;
    }
  } catch (error) {
    return {
      kind: "invalid",
      typeUrl,
      nonce,
      lookups,
      databases,
      message: `the resource cannot be converted: ${messageOf(error)}`,
    };
  }
  // Use Envoy's own error text for a missing download, which makes the server send the resources again later.
  const message = lookups
    .filter(
      ({ resolution }) =>
        resolution.kind === "pending" || (resolution.kind === "obsolete" && typeUrl === typeUrls.extension),
    )
    .map(({ reference }) => moduleDownloadPendingError(reference.sha256))
    .join("; ");
  const pending = message === "" ? undefined : ({ kind: "pending", typeUrl, nonce, message } as const);
  return {
    kind: "converted",
    lookups,
    databases,
    ...(pending && { pending }),
    framed: isChanged ? frameMessage(toBinary(DeltaDiscoveryResponseSchema, response)) : framed,
  };
}

export const decodeResponse = (framed: Buffer): DeltaDiscoveryResponse =>
  fromBinary(DeltaDiscoveryResponseSchema, unframeMessage(framed));

export function encodeNack({ typeUrl, nonce, message }: RelayRejection): Buffer {
  const nack = { typeUrl, responseNonce: nonce, errorDetail: { code: grpcStatus.internal, message } };
  return Buffer.from(toBinary(DeltaDiscoveryRequestSchema, create(DeltaDiscoveryRequestSchema, nack)));
}
