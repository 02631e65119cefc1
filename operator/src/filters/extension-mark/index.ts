// A TrafficExtension runs in a stage, which knows no hosts or routes. These two filters stand for it among the filters of
// a request, and tell the stage by a mark whether to run it.
import type { Origin, RequestFilter } from "../../core/ir/index.ts";
import { extensionGateName, type Filter, formatFilterState } from "../kit/index.ts";

/** The key in filter state that a request has if any extension of its Service runs for it. */
export const anyMarkKey = "gatewright.route.extended";

/** The key in filter state for one TrafficExtension, by the key of that object. */
export const markKeyOf = (extension: string): string => `${anyMarkKey}.${extension}`;

/** A Gateway runs a Service's extension only for the requests that have passed this: gatewayapi/extensions/of-services.ts */
export const extensionMark: Filter<{ readonly key: string; readonly isGuard: boolean }> = {
  name: "extensionMark",
  traits: { isInstant: true },
  traitsFor: ({ isGuard }) => ({ isInstant: true, ...(isGuard && { isGuard }) }),
  build: ({ config: { key } }) => ({
    filters: [formatFilterState({ [anyMarkKey]: "true", [markKeyOf(key)]: "true" })],
  }),
  replays: {},
};

/**
 * Has the exceptions of a listener's extension, which does not run for the requests that skip this. `isFirst` is set for
 * the phase AUTHN, which precedes the listener's filters.
 */
export const extensionGate: Filter<{ readonly isGuard: boolean; readonly isFirst: boolean }> = {
  name: extensionGateName,
  traits: { isInstant: true },
  traitsFor: ({ isGuard }) => ({ isInstant: true, ...(isGuard && { isGuard, runsCode: true }) }),
  build: () => ({ filters: [] }),
  replays: {},
};

/** Stands for an extension where we judge who gets through it. */
export const guardingGate = (origin: Origin, except: RequestFilter["except"]): RequestFilter => ({
  filter: extensionGateName,
  config: { isGuard: true, isFirst: false },
  origin,
  ...(except && { except }),
});
