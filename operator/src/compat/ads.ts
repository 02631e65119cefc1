import { type Amendment, appending, type EnvoyLocation, preferring, type Resource } from "../core/lib/index.ts";
import * as ads from "../serve/ads/index.ts";

export {
  /** @deprecated */ type AdsClient,
  /** @deprecated */ type AdsCounters,
  /** @deprecated */ type Answer,
  /** @deprecated */ type Authorization,
  /** @deprecated */ type AuthorizeRequest,
  /** @deprecated */ type Call,
  /** @deprecated */ type CallHandlers,
  /** @deprecated */ type ConnectionEvent,
  /** @deprecated */ createGrpcServer,
  /** @deprecated */ createLogService,
  /** @deprecated */ fieldsAt,
  /** @deprecated */ frameMessage,
  /** @deprecated */ keyMethods,
  /** @deprecated */ keysMethod,
  /** @deprecated */ type LogService,
  /** @deprecated */ methodPaths,
  /** @deprecated */ type Node,
  /** @deprecated */ type OwnSecrets,
  /** @deprecated */ type Peer,
  /** @deprecated */ type Policy,
  /** @deprecated */ type PolicyStream,
  /** @deprecated */ type Protocol,
  /** @deprecated */ type Relay,
  /** @deprecated */ type RelayClient,
  /** @deprecated */ type Relayed,
  /** @deprecated */ removeStaleSocket,
  /** @deprecated */ type Resource,
  /** @deprecated */ type ResourceChange,
  /** @deprecated */ type ResourceType,
  /** @deprecated */ resourceTypes,
  /** @deprecated */ type SecretsClient,
  /** @deprecated */ status,
  /** @deprecated */ substitutedSuffix,
  /** @deprecated */ textAt,
  /** @deprecated */ type TlsCredentials,
  /** @deprecated */ type TypeCounters,
  /** @deprecated */ unframeMessage,
} from "../serve/ads/index.ts";
export {
  /** @deprecated */ awaitedFiles,
  /** @deprecated */ type Verdict,
} from "./lib.ts";

type Tailor = (listener: Resource) => Resource;

/** @deprecated */
export type AdsServerOptions = ads.AdsServerOptions & {
  readonly tailorOf?: (nodeCluster: string) => Tailor | undefined;
};

/** @deprecated */
export type AdsServer = ads.AdsServer & {
  readonly tailor: (proxy: string, nodeId: string, tailor: Tailor | undefined) => void;
  readonly amend: (proxy: string, nodeId: string, amendments: readonly Amendment[]) => void;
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
        amendments.map((each) => appending(proxy, each)),
      ),
    locate: (nodeId, location) => server.adapt(nodeId, "location", location ? [preferring(location)] : []),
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
