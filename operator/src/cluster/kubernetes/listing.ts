// Reads a Kubernetes list page by page, with `limit` and `continue`.
import { isFields } from "../../core/lib/index.ts";
import type { ApiRequest, ApiResponse } from "./api-server.ts";
import { isRawObject, keyOfRaw, type RawObject, resourceVersionOf } from "./raw-object.ts";

/** The size that a page should have. Parsing it blocks the event loop for a few milliseconds. */
const targetPageBytes = 500_000;
const maxPageSize = 500;
const minPageSize = 10;
/**
 * The number of objects on the first page. It is small, since their size is not known yet: a ConfigMap can have a
 * megabyte.
 */
const firstPageSize = 50;

/** Adapts the number of objects on a page to their size. */
export type PageSize = { readonly limit: () => number; readonly note: (bytes: number, objects: number) => void };

export function createPageSize(): PageSize {
  let limit = firstPageSize;
  return {
    limit: () => limit,
    note: (bytes, objects) => {
      if (objects > 0)
        limit = Math.max(minPageSize, Math.min(maxPageSize, Math.floor((targetPageBytes * objects) / bytes)));
    },
  };
}

export type PagedList = {
  /** The query for the next page. A page that failed can be requested again. */
  readonly query: () => NonNullable<ApiRequest["query"]>;
  /** Processes a page; undefined if the response is not a list. */
  readonly read: (response: ApiResponse) => ListPage | undefined;
  /** Keys of all objects so far. */
  readonly seen: ReadonlySet<string>;
  /** The resourceVersion that all pages have; known after the first page. */
  readonly resourceVersion: () => string | undefined;
  readonly isWhole: boolean;
};

export type ListPage = { readonly objects: readonly RawObject[]; readonly isLast: boolean };

/**
 * Tracks one list of a kind through its pages. With `isUnpaged`, it reads everything at once, since a continue token
 * can expire.
 */
export function createPagedList(pageSize: PageSize, isUnpaged: boolean): PagedList {
  const seen = new Set<string>();
  let resourceVersion: string | undefined;
  let continueToken: string | undefined;
  return {
    query: () => (isUnpaged ? {} : { limit: pageSize.limit(), continue: continueToken }),
    read: ({ body, bytes = 0 }) => {
      const version = resourceVersionOf(body);
      if (version === undefined || !isFields(body)) return undefined;
      // Go writes an empty list as null.
      const items: unknown = body["items"] ?? [];
      if (!Array.isArray(items)) return undefined;
      const objects = items.filter(isRawObject);
      for (const object of objects) seen.add(keyOfRaw(object));
      pageSize.note(bytes, items.length);
      resourceVersion ??= version;
      continueToken = continueTokenOf(body);
      return { objects, isLast: continueToken === undefined };
    },
    seen,
    resourceVersion: () => resourceVersion,
    isWhole: isUnpaged,
  };
}

function continueTokenOf({ metadata }: Readonly<Record<string, unknown>>): string | undefined {
  const token = isFields(metadata) ? metadata["continue"] : undefined;
  return typeof token === "string" && token !== "" ? token : undefined;
}
