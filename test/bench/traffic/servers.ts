// The servers that filters and tracing call, each behind a Service.
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { startCollector } from "../../support/collector.ts";
import { makeSigningKey } from "../../support/key-provider.ts";
import { startRateLimitService } from "../../support/rate-limit-service.ts";
import { namespace } from "../cluster/objects.ts";
import { hostAddress } from "../cluster/own-network.ts";
import type { Session } from "../cluster/session.ts";
import { clientId, clientSecret, collector, type Dialect, identityProvider, issuer } from "./dialects/dialect.ts";
import { grpcService, httpService } from "./objects.ts";
import { applied } from "./serve.ts";

/** Gives each caller the token of a new user, as the returned function does. One document serves for keys and tokens. */
export async function serveIdentityProvider(started: AsyncDisposableStack, session: Session): Promise<() => string> {
  const key = makeSigningKey("one", "RS256");
  const exp = Math.round(Date.now() / 1000) + 3600;
  let users = 0;
  const newToken = () => key.tokenOf({ iss: issuer, aud: clientId, sub: `user-${users++}`, exp });
  const body = () =>
    JSON.stringify({ keys: [key.jwk], access_token: "access", id_token: newToken(), expires_in: 3600 });
  const server = createServer((_, response) => response.end(body())).listen(0, hostAddress);
  started.defer(() => server.close().closeAllConnections());
  await once(server, "listening");
  const secret = { metadata: { ...clientSecret, namespace }, stringData: { "client-secret": "secret" } };
  const objects = httpService(identityProvider.name, (server.address() as AddressInfo).port);
  started.use(await applied(session, [{ apiVersion: "v1", kind: "Secret", ...secret }, ...objects]));
  return newToken;
}

export async function serveRateLimits(started: AsyncDisposableStack, session: Session, dialect: Dialect) {
  const { service, environment } = await dialect.rateLimitService(session);
  const { port, close } = await startRateLimitService({ ...environment, GRPC_HOST: hostAddress });
  started.defer(close);
  started.use(await applied(session, grpcService(service.name, port, { ...service, port: 8081 })));
}

/** Returns a function that counts the traces so far. */
export async function serveCollector(started: AsyncDisposableStack, session: Session): Promise<() => number> {
  const { port, spans, close } = await startCollector(undefined, { address: hostAddress });
  started.defer(close);
  const place = { namespace: session.side.parameters?.().metadata.namespace ?? namespace };
  started.use(await applied(session, grpcService(collector.name, port, place)));
  return () => new Set(spans.map(({ traceId }) => traceId)).size;
}
