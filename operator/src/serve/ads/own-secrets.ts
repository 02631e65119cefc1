import type { DesiredAction } from "./view.ts";

/** An admitted client, as its certificate proves it. */
export type SecretsClient = {
  readonly proxy: string;
  /** The name of the Kubernetes node, if the client's certificate proves one: see `Authorization`. */
  readonly node: string | undefined;
  /** To be called when the secret that `get` returns for this name has changed. */
  readonly onChange: (name: string) => void;
};

/**
 * Secrets that are made for a single client. They are not among the resources that a proxy's clients share, so no other
 * client can get them.
 */
export type OwnSecrets = {
  /** The client's own secret of this name. Undefined if the name is that of an ordinary, shared secret. */
  readonly get: (name: string) => DesiredAction | undefined;
  readonly close: () => void;
};
