import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { StatefulSessionSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/stateful_session/v3/stateful_session_pb";
import { CookieBasedSessionStateSchema } from "@gatewright/crd-types/proto/envoy/extensions/http/stateful_session/cookie/v3/cookie_pb";
import { HeaderBasedSessionStateSchema } from "@gatewright/crd-types/proto/envoy/extensions/http/stateful_session/header/v3/header_pb";
import type { SessionPersistence } from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { replayNoEffect } from "../../core/replay/index.ts";
import { buildScript, type FilterDefinition, luaFiles, type NamedFilter } from "../kit/index.ts";

/**
 * Envoy's filter for session persistence. If the endpoint is gone, the session moves to another one.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/stateful_session_filter
 */
const buildSession = (session: SessionPersistence): NamedFilter => ({
  name: "envoy.filters.http.stateful_session",
  typedConfig: packAny(StatefulSessionSchema, {
    sessionState: {
      name: `envoy.http.stateful_session.${session.carrier}`,
      typedConfig: sessionStateConfigOf(session),
    },
  }),
});

function sessionStateConfigOf(session: SessionPersistence) {
  const { name } = session;
  if (session.carrier === "header") return packAny(HeaderBasedSessionStateSchema, { name });
  const { path, lifetimeSeconds, isSecure, sameSite } = session;
  const ttl = lifetimeSeconds !== undefined && { ttl: durationFromMs(lifetimeSeconds * 1000) };
  // Browsers drop cookies with these prefixes unless they are `Secure`:
  // https://developer.mozilla.org/docs/Web/HTTP/Guides/Cookies#cookie_prefixes
  const needsSecure = /^__(?:secure|host|http)-/i.test(name);
  const attributes = [
    ...(isSecure || needsSecure ? [{ name: "Secure" }] : []),
    ...(sameSite === undefined ? [] : [{ name: "SameSite", value: sameSite }]),
  ];
  return packAny(CookieBasedSessionStateSchema, { cookie: { name, path, attributes, ...ttl } });
}

/** The metadata from which the clusters for upgrades take the endpoint of a session. HTTPFilters cannot write to its namespace. */
export const sessionEndpointMetadata = { namespace: "gatewright.route.session", key: "endpoints" } as const;

const endpointSource = luaFiles("session/endpoint.lua");

/**
 * A script that records a session's endpoint in metadata. Envoy's own filter for sessions works neither in a composite
 * cluster nor for a second attempt.
 */
export const buildSessionEndpointLua = ({ carrier, name }: SessionPersistence): NamedFilter =>
  buildScript("session_endpoint", endpointSource, { carrier, name, ...sessionEndpointMetadata });

export const sessionPersistence: FilterDefinition<SessionPersistence> = {
  name: "sessionPersistence",
  traits: { isInstant: true },
  build: ({ config }) => ({ filters: [buildSession(config)] }),
  replays: { stateful_session: () => ({ text: "keeps a session on its endpoint" }), session_endpoint: replayNoEffect },
};
