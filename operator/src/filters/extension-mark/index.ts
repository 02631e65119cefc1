// A Gateway runs a Service's TrafficExtension only for the requests that their route has marked:
// gatewayapi/extensions/of-services.ts
import { type Filter, formatFilterState } from "../kit/index.ts";

/** The key in filter state that a request has if any extension of its Service runs for it. */
export const anyMarkKey = "gatewright.route.extended";

/** The key in filter state for one TrafficExtension, by the key of that object. */
export const markKeyOf = (extension: string): string => `${anyMarkKey}.${extension}`;

export const extensionMark: Filter<{ readonly key: string; readonly isGuard: boolean }> = {
  name: "extensionMark",
  traits: { isInstant: true },
  traitsFor: ({ isGuard }) => ({ isInstant: true, ...(isGuard && { isGuard }) }),
  build: ({ config: { key } }) => ({
    filters: [formatFilterState({ [anyMarkKey]: "true", [markKeyOf(key)]: "true" })],
  }),
  replays: {},
};
