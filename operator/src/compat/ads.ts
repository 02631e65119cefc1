// Keeps the xDS server's deprecated exports working for programs that were written against earlier releases.
import {
  type ResourceSuffix,
  appendAdaptation,
  type EnvoyLocation,
  topologyAdaptation,
  type XdsResource,
} from "../core/lib/index.ts";
import * as ads from "../serve/ads/index.ts";

export {
  /** @deprecated */ type AdsClient,
  /** @deprecated */ type AdsCounters,
  /** @deprecated */ type XdsAck as Answer,
  /** @deprecated */ type Authorization,
  /** @deprecated */ type AuthorizeRequest,
  /** @deprecated */ type GrpcCall as Call,
  /** @deprecated */ type CallHandlers,
  /** @deprecated */ type ConnectionEvent,
  /** @deprecated */ createGrpcServer,
  /** @deprecated */ createLogService,
  /** @deprecated */ fieldsAt,
  /** @deprecated */ frameMessage,
  /** @deprecated */ createJwksMethods as keyMethods,
  /** @deprecated */ jwksMethodPath as keysMethod,
  /** @deprecated */ type LogService,
  /** @deprecated */ methodPaths,
  /** @deprecated */ type ClientNode as Node,
  /** @deprecated */ type PerClientSecrets as OwnSecrets,
  /** @deprecated */ type GrpcPeer as Peer,
  /** @deprecated */ type StreamPolicy as Policy,
  /** @deprecated */ type PolicyStream,
  /** @deprecated */ type XdsProtocol as Protocol,
  /** @deprecated */ type Relay,
  /** @deprecated */ type RelayClient,
  /** @deprecated */ type Relayed,
  /** @deprecated */ removeStaleSocket,
  /** @deprecated */ type XdsResource as Resource,
  /** @deprecated */ type ResourceChange,
  /** @deprecated */ type ResourceType,
  /** @deprecated */ resourceTypes,
  /** @deprecated */ type SecretsClient,
  /** @deprecated */ grpcStatus as status,
  /** @deprecated */ substitutedSuffix,
  /** @deprecated */ stringFieldAt as textAt,
  /** @deprecated */ type TlsCredentials,
  /** @deprecated */ type TypeCounters,
  /** @deprecated */ unframeMessage,
} from "../serve/ads/index.ts";
export {
  /** @deprecated */ awaitedFiles,
  /** @deprecated */ type Verdict,
} from "./lib.ts";

type Tailor = (listener: XdsResource) => XdsResource;

/** @deprecated */
export type AdsServerOptions = ads.AdsServerOptions & {
  readonly tailorOf?: (nodeCluster: string) => Tailor | undefined;
};

/** @deprecated */
export type AdsServer = ads.AdsServer & {
  readonly tailor: (proxy: string, nodeId: string, tailor: Tailor | undefined) => void;
  readonly amend: (proxy: string, nodeId: string, amendments: readonly ResourceSuffix[]) => void;
  readonly locate: (nodeId: string, location: EnvoyLocation | undefined) => void;
};

/** @deprecated Creates the xDS server with the released forms of `adapt`. */
export function createAdsServer({ tailorOf, ...options }: AdsServerOptions): AdsServer {
  const ofListeners = (apply: Tailor | undefined) => (apply ? [{ type: "listener", apply } as const] : []);
  const server = ads.createAdsServer({ adaptationsOf: (cluster) => ofListeners(tailorOf?.(cluster)), ...options });
  return {
    ...server,
    tailor: (proxy, nodeId, tailor) =>
      server.adapt(
        nodeId,
        `tailor ${proxy}`,
        ofListeners(tailor).map((each) => ({ ...each, proxy })),
      ),
    amend: (proxy, nodeId, amendments) =>
      server.adapt(
        nodeId,
        `amend ${proxy}`,
        amendments.map((each) => appendAdaptation(proxy, each)),
      ),
    locate: (nodeId, location) => server.adapt(nodeId, "location", location ? [topologyAdaptation(location)] : []),
  };
}

type Encoded = { readonly body: Uint8Array };

const contains = ({ body }: Encoded, mark: string): boolean => Buffer.from(body).includes(mark);

/** @deprecated Read `Resource.facts`. */
export const hasNetworkModule = (encoded: Encoded): boolean => contains(encoded, ".DynamicModuleNetworkFilter");

/** @deprecated Read `Resource.isSentAlone`. */
export const hasCode = (encoded: Encoded): boolean =>
  [".dynamic_modules.v3.DynamicModule", ".lua.v3.Lua", ".wasm.v3.Wasm"].some((mark) => contains(encoded, mark));

/** @deprecated Read `Resource.facts`. */
export const hasGuard = (listener: Encoded, name = ""): boolean => contains(listener, `guard ${name}`);

/** @deprecated The delivery marks such listeners by itself. */
export const withStaleGuard = (listener: Uint8Array, name: string): Buffer =>
  Buffer.from(Buffer.from(listener).toString("latin1").replaceAll(`guard ${name}`, `stale ${name}`), "latin1");
