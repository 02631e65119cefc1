// A TrafficExtension (Lua, wasm or a dynamic module) has a fixed position in the listener's filter chain, which all
// routes share. To run it for only some requests, these two filters set a flag in filter state that Envoy tests at that
// position.
import type { Origin, RequestFilter } from "../../core/ir/index.ts";
import { buildSetFilterState, extensionGateName, type FilterDefinition } from "../kit/index.ts";

/** The key in filter state that a request has if any extension of its Service runs for it. */
export const anyServiceExtensionFlag = "gatewright.route.extended";

/** The key in filter state for one TrafficExtension, by the key of that object. */
export const serviceExtensionFlagOf = (extension: string): string => `${anyServiceExtensionFlag}.${extension}`;

/**
 * A Gateway runs a Service's extension only for the requests that have passed this filter:
 * gatewayapi/extensions/of-services.ts
 */
export const extensionMark: FilterDefinition<{ readonly key: string; readonly isGuard: boolean }> = {
  name: "extensionMark",
  traits: { isInstant: true },
  traitsFor: ({ isGuard }) => ({ isInstant: true, ...(isGuard && { isGuard }) }),
  build: ({ config: { key } }) => ({
    filters: [buildSetFilterState({ [anyServiceExtensionFlag]: "true", [serviceExtensionFlagOf(key)]: "true" })],
  }),
  replays: {},
};

/**
 * Carries the exceptions of a listener's extension: a request that skips this filter also skips the extension.
 * `isFirst` is set for the phase AUTHN, which precedes the listener's filters.
 */
export const extensionGate: FilterDefinition<{ readonly isGuard: boolean; readonly isFirst: boolean }> = {
  name: extensionGateName,
  traits: { isInstant: true },
  traitsFor: ({ isGuard }) => ({ isInstant: true, ...(isGuard && { isGuard, runsCode: true }) }),
  build: () => ({ filters: [] }),
  replays: {},
};

/** Represents an extension in the analysis of which clients can pass. */
export const guardExtensionStub = (origin: Origin, except: RequestFilter["except"]): RequestFilter => ({
  filter: extensionGateName,
  config: { isGuard: true, isFirst: false },
  origin,
  ...(except && { except }),
});
