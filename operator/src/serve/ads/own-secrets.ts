import type { DesiredAction } from "./view.ts";

/** An admitted xDS client, as its certificate proves it. `proxy` is the key of its configuration. */
export type SecretsClient = {
  readonly proxy: string;
  /** The name of the Kubernetes node, if the client's certificate proves one: see `Authorization`. */
  readonly node: string | undefined;
  /** To be called when the secret that `get` returns for this name has changed. */
  readonly onChange: (name: string) => void;
};

/** SDS secrets that are made for a single Envoy, such as its mesh certificate. No other client can get them. */
export type PerClientSecrets = {
  /** The client's own secret of this name. Undefined if the name is that of an ordinary, shared secret. */
  readonly get: (name: string) => DesiredAction | undefined;
  readonly close: () => void;
};
