import type { translateOnce } from "../../check/index.ts";

/** A cluster's objects, with their stored statuses, as this release translates them. */
export type TranslatedCluster = ReturnType<typeof translateOnce>;

/** One way in which an upgrade would change the requests of an object. */
export type RequestChange = { readonly kind: string; readonly key: string; readonly what: string };
