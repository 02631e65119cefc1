import type { Desired } from "./view.ts";

/** An admitted client, as its certificate proves it. */
export type SecretsClient = {
  readonly proxy: string;
  /** As in `Authorization`. */
  readonly node: string | undefined;
  /** Call it when the answer for a name has changed. */
  readonly onChange: (name: string) => void;
};

/** Secrets that are made for one client. They are in no snapshot, so no other client can get them. */
export type OwnSecrets = {
  /** Undefined: the name is that of a published secret. */
  readonly get: (name: string) => Desired | undefined;
  readonly close: () => void;
};
