// The types of a list-watch, our informer: it lists the objects of one Kubernetes kind, and then watches them.
import type { Clock, Logger } from "../../core/lib/index.ts";
import type { ApiServer } from "./api-server.ts";
import type { CatchUp } from "./catch-up.ts";
import type { MarkerObject } from "./marker.ts";
import type { RawObject } from "./raw-object.ts";
import type { ReadFailure } from "./read-failure.ts";

/** An object exists in this form, or was deleted. */
export type ObjectEvent =
  | { readonly kind: "present"; readonly key: string; readonly object: RawObject }
  | { readonly kind: "gone"; readonly key: string };

export type ListWatchOptions = {
  readonly api: ApiServer;
  /** The path of the list, for example `/apis/apps/v1/deployments`. */
  readonly path: string;
  /** The kind, for logs: `HTTPRoute`. */
  readonly name: string;
  /** `labelSelector`, `fieldSelector`. */
  readonly selectors?: Readonly<Record<string, string>>;
  /** Request only apiVersion, kind and metadata of each object. */
  readonly metadataOnly?: boolean;
  /** Reads pages and events. Default: `JSON.parse`. */
  readonly parse?: (text: string) => unknown;
  readonly logger: Logger;
  /** Do not warn if the kind cannot be read, because nothing depends on it. */
  readonly isOptional?: boolean;
  /** Gets the changes in order, and owns the objects. Not called after `close`. Only a list merges changes. */
  readonly onEvents: (events: readonly ObjectEvent[], origin?: "watch") => void;
  /** Called when `isListed` or `trouble` of the state has changed. */
  readonly onState?: () => void;
  /** Called when `catchUp` finds that the API server has gone back to an earlier state. */
  readonly onRewind?: () => void;
  /** With it, `catchUp` costs the same for any number of objects. */
  readonly marker?: MarkerObject | undefined;
  readonly clock?: Clock;
  /** A source of random numbers in [0, 1). */
  readonly random?: () => number;
  /** A watch that receives nothing for this time is given up. Default: about a minute. */
  readonly silenceMs?: number;
};

export type ListWatchState = {
  /** Whether a complete list was read. */
  readonly isListed: boolean;
  /** The resourceVersion of the last complete list. */
  readonly listedVersion?: string;
  /** The newest resourceVersion that any list or event has had. Only a restore of etcd lowers it. */
  readonly newestVersion?: string | undefined;
  /** Set from when the watch cannot continue until a new list is complete. */
  readonly isListingAgain?: true;
  readonly objects: number;
  /** How many lists were started. More than one means that a watch could not continue. */
  readonly lists: number;
  /** Watches started. */
  readonly watches: number;
  /** When the last object or bookmark arrived, in milliseconds since 1970. */
  readonly lastSign?: number;
  readonly trouble?: ReadFailure;
};

export type ListWatch = {
  readonly state: () => ListWatchState;
  /** Keys of all known objects. */
  readonly keys: () => Iterable<string>;
  /**
   * Makes the next list report an object, even if it is unchanged or absent. Call it for each object that you know from
   * a response: if a restore of etcd undoes a write that the watch has missed, the list would otherwise find no
   * difference.
   */
  readonly doubt: (key: string) => void;
  /** Continues with another path for the same objects: another version of the API. */
  readonly moveTo: (path: string) => void;
  /** Ends the backoff between two attempts. */
  readonly retry: () => void;
  readonly catchUp: CatchUp["run"];
  /** Lists again at once, unless a page of a list has arrived within this time. */
  readonly refresh: (withinMs: number) => void;
  readonly close: () => void;
};
