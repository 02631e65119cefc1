import type { ClientNode } from "./request-decoding.ts";

/** Rewrites shared xDS responses for one Envoy, so that they name only the module files which it can load. */
export type Relay = {
  /** Sees each request of the client. */
  readonly observe: (request: Buffer) => void;
  readonly pass: (framed: Buffer) => Relayed | Promise<Relayed>;
  readonly close: () => void;
};

export type Relayed =
  | { readonly kind: "forward"; readonly framed: Buffer }
  /** The client gets nothing, and the server gets this NACK as if the client had sent it. */
  | { readonly kind: "reject"; readonly request: Buffer }
  /** The client gets nothing until it has reconnected. */
  | { readonly kind: "drop" };

export type RelayClient = {
  readonly proxy: string;
  readonly node: ClientNode;
  /** Sends a response of the relay's own. */
  readonly send: (framed: Buffer) => void;
  /** Ends the stream. Envoy keeps its configuration, reconnects, and gets the resources whose versions differ. */
  readonly reconnect: (reason: string) => void;
};
