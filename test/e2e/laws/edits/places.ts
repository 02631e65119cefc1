// The places where a request can wait. Each has a route of its name, with these filters before its guard.

/** A server of the test that can keep a request waiting. */
export type Holder = "auth" | "listener" | "processor" | "limits" | "provider" | "callee" | "backend";

type Traits = {
  readonly filters: readonly string[];
  /** The server that has the request while it waits. Without one, only Envoy has it. */
  readonly holder?: Holder;
  /** The client sends the second half of the body only after the edits. */
  readonly uploads?: true;
  /** The backend sends the headers and half of the body before it waits. */
  readonly streams?: true;
  /** Clients share their URLs, so that Envoy asks the backend only for the first. */
  readonly isShared?: true;
};

const traits = {
  auth: { filters: ["auth"], holder: "auth" },
  listener: { filters: [], holder: "listener" },
  processor: { filters: ["processor"], holder: "processor" },
  processed: { filters: ["processor"], holder: "backend" },
  quota: { filters: ["quota"], holder: "limits" },
  login: { filters: ["login"], holder: "provider" },
  script: { filters: [], holder: "callee" },
  plugin: { filters: [], holder: "callee" },
  upload: { filters: [], uploads: true },
  buffer: { filters: ["buffer"], uploads: true },
  delay: { filters: ["delay"] },
  backend: { filters: [], holder: "backend" },
  stream: { filters: [], holder: "backend", streams: true },
  websocket: { filters: [], holder: "backend" },
  cache: { filters: [], holder: "backend", isShared: true },
  "cache-body": { filters: [], holder: "backend", streams: true, isShared: true },
} as const satisfies Record<string, Traits>;

export type Place = keyof typeof traits;
export const places = Object.keys(traits) as readonly Place[];
export const traitsOf = (place: Place): Traits => traits[place];

/**
 * How a client meets the guard, and the second segment of its path. `plain` and `checked` need the header `x-pass`.
 * The guard of `checked` has an `except`, which `open` matches.
 */
export const doors = ["plain", "checked", "open"] as const;
export type Door = (typeof doors)[number];
