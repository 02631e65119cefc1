// The cookie names, keys and paths that keep the sessions of one HTTPFilter apart from those of all others.
import { createHmac, hash } from "node:crypto";
import type { RequestFilter } from "../../core/ir/index.ts";
import { Sensitive } from "../../core/lib/index.ts";
import type { OidcLogin } from "./form.ts";

type LoginFilter = RequestFilter<OidcLogin>;

export const oidcFilterKey = ({ origin }: LoginFilter): string => `${origin?.namespace}/${origin?.name}`;

/**
 * The values to which an OIDC filter's sessions are bound. If the provider, client or cookie domain changes, earlier
 * sessions become invalid.
 */
const sessionBindingOf = (filter: LoginFilter): string =>
  JSON.stringify([oidcFilterKey(filter), filter.config.issuer, filter.config.clientId, filter.config.cookieDomain]);

export const oidcCookiePrefix = (filter: LoginFilter): string =>
  `oidc-${hash("sha256", sessionBindingOf(filter)).slice(0, 10)}-`;

/**
 * Encodes a client's ID or secret for Envoy. Envoy itself encodes only some characters of a URL or form, and none for
 * Basic authentication, but it leaves `%` alone. https://www.rfc-editor.org/rfc/rfc6749#section-2.3.1
 */
export const formEncoded = (text: string): string => encodeURIComponent(text.toWellFormed());

/**
 * The SDS secrets of an OIDC filter. Their names change with the provider and client, so that during an edit no
 * provider gets the secret of another.
 */
export function oidcSecretsOf(filter: LoginFilter) {
  const { clientSecret, rootKey } = filter.config;
  const prefix = `${oidcFilterKey(filter)}/${oidcCookiePrefix(filter)}`;
  const key = createHmac("sha256", rootKey.reveal()).update(sessionBindingOf(filter)).digest("base64");
  return {
    sessions: { name: `${prefix}sessions`, value: new Sensitive(key) },
    client: clientSecret && { name: `${prefix}client`, value: new Sensitive(formEncoded(clientSecret.reveal())) },
  };
}

export const oidcPathsOf = ({ origin, config }: LoginFilter) =>
  [
    { field: "spec.oidc.callbackPath", path: config.callbackPath ?? `/oauth2/${origin?.name}/callback`, isVital: true },
    { field: "spec.oidc.logoutPath", path: config.logoutPath ?? `/oauth2/${origin?.name}/logout` },
  ] as const;
