// The IR of OIDC and JWT identity providers, whose JWKS and discovery documents the operator fetches for Envoy.
import type { UpstreamTls } from "./cluster.ts";

export const tenantPlaceholder = "{tenantid}";

/** What an identity provider publishes. The endpoints come from its discovery document. */
export type Provider = {
  /** A JSON Web Key Set with only the public keys that Envoy can use. */
  readonly keys: string;
  /** The URL from which the keys were fetched. The saved keys of an earlier release lack it. */
  readonly keysUrl?: string;
  readonly authorizationEndpoint?: string;
  readonly tokenEndpoint?: string;
  readonly endSessionEndpoint?: string;
  /** Set if the provider's token endpoint takes a client secret only by Basic authentication. */
  readonly needsBasicAuth?: true;
  /**
   * Set if each tenant has an issuer of its own. That issuer is this text, with the tenant's ID in place of
   * `tenantPlaceholder`.
   */
  readonly issuerOfTenants?: string;
};

/** What to fetch for a provider, and how. */
export type ProviderFetchSpec = {
  /** Providers with the same id share their fetches and their last known good keys. */
  readonly id: string;
  /** Set if the discovery document is needed. */
  readonly issuer?: string;
  readonly keysUrl?: string;
  /** CAs to trust besides the public ones, in PEM. */
  readonly authorities?: string;
  /** If set, all calls to the provider go to one of this backend's servers. */
  readonly backend?: {
    readonly service: string;
    readonly servers: readonly { readonly address: string; readonly port: number }[];
    readonly tls?: UpstreamTls;
  };
  readonly refreshMs: number;
  readonly maxAgeMs: number;
  /** The shortest pause between two fetches, also after a failure. It enforces the namespace's quota. */
  readonly minPauseMs?: number;
};

export type ProviderState = {
  /** What the provider has published. Undefined if it was never fetched, or too long ago. */
  readonly provider?: Provider;
  /** Why the last fetch failed. */
  readonly failure?: string;
  /** When the last fetch succeeded. Set only after a failure, so that a good refresh changes nothing. */
  readonly fetchedAtMs?: number;
};

/** The key of a provider's state. Providers with the same key share one state. */
export const providerStateKey = ({ id, maxAgeMs }: ProviderFetchSpec): string => `${id} ${maxAgeMs}`;
