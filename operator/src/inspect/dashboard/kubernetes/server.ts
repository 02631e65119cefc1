import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { createServer } from "node:https";
import { TLSSocket } from "node:tls";
import { trustAnchorsOf } from "../../../core/lib/index.ts";
import type { AdsClient, LogService } from "../../../serve/ads/index.ts";
import { isReplica } from "../../../cluster/identity/index.ts";
import type { Reconciler } from "../../../serve/reconcile/index.ts";
import { createDashboard } from "../dashboard.ts";
import { checkedListener, HttpError, maxHeaderSize, sendJson } from "../http.ts";
import type { ModelOptions } from "../model/model.ts";
import { createReporting, type ReportOptions } from "../model/report.ts";
import { type AuthorityOptions, publishAuthority } from "./authority.ts";
import { serverNameOf } from "./contract.ts";
import { askReplicas, type ReplicaOptions, reportPath } from "./replicas.ts";
import { receiveRequests } from "./requests.ts";
import { readBody, responseTo } from "./responses.ts";
import { createAuthenticator } from "./reviews.ts";

export type DashboardServerOptions = AuthorityOptions &
  ReplicaOptions &
  Pick<ModelOptions, "behind"> &
  Omit<ReportOptions, "scrape"> & {
    readonly reconciler: Reconciler;
    readonly version: string;
    /** Where the pods of Envoys serve their metrics. */
    readonly envoyMetricsPort: number;
    /** Where Envoys log failed and slow requests. */
    readonly logs?: Pick<LogService, "onRecords">;
  };

export type DashboardServer = { readonly listen: () => Promise<void>; readonly close: () => void };

/** The operator's port for the dashboard: TLS, with bearer tokens for users and client certificates for replicas. */
export async function createDashboardServer(options: DashboardServerOptions): Promise<DashboardServer> {
  const { api, namespace, identity, reconciler, logger } = options;
  const requests = receiveRequests(options.logs, reconciler.translation);
  const measure = createReporting({
    cuts: requests.cuts,
    ...options,
    scrape: (client, path) => scrape(client, options.envoyMetricsPort, path),
  });
  const report = async () => ({ ...(await measure()), requests: await reconciler.read(requests.items) });
  const { handle } = await createDashboard({
    ...options,
    authenticate: createAuthenticator(api),
    reports: () => Promise.all([report(), ...askReplicas(reconciler.store, options)]),
    reportIntervalMs: 2_000,
  });
  const context = () => {
    const { certificate, privateKey, authorities } = identity.credentials.material();
    return {
      cert: certificate,
      key: privateKey.reveal(),
      ca: trustAnchorsOf(authorities),
      minVersion: "TLSv1.3",
    } as const;
  };
  const server = createServer(
    // The handshake does not require a client certificate, since users have none. `isFromReplica` checks it for the one
    // path that needs it.
    {
      ...context(),
      requestCert: true,
      rejectUnauthorized: false,
      handshakeTimeout: 10_000,
      headersTimeout: 10_000,
      maxHeaderSize,
    },
    checkedListener([serverNameOf(namespace)], logger, async (request, response, url) => {
      if (url.pathname !== reportPath) return handle(request, response, url);
      if (!isFromReplica(request)) throw new HttpError(403, "only for replicas of the operator");
      sendJson(response, await report());
    }),
  );
  server.maxConnections = 256;
  const stopReloading = identity.credentials.onChange(() => server.setSecureContext(context()));
  let publishing: NodeJS.Timeout | undefined;
  return {
    listen: async () => {
      await once(server.listen(options.port), "listening");
      publishing = setInterval(() => void publishAuthority(reconciler.store, options), 10_000).unref();
      await publishAuthority(reconciler.store, options);
      logger.info({ port: options.port }, "serving the dashboard");
    },
    close: () => {
      clearInterval(publishing);
      stopReloading();
      server.close();
      server.closeAllConnections();
    },
  };
}

const isFromReplica = ({ socket }: IncomingMessage): boolean =>
  socket instanceof TLSSocket && socket.authorized && isReplica(socket.getPeerCertificate().subjectaltname);

/**
 * Sends a GET request to an Envoy's metrics port, at the IP address that its authenticated xDS connection comes from.
 */
function scrape({ address }: AdsClient, port: number, path: string): Promise<string | undefined> {
  const host = address.slice(0, address.lastIndexOf(":")).replace(/^::ffff:/, "");
  return responseTo(get({ host, port, path, signal: AbortSignal.timeout(5_000) }))
    .then(readBody)
    .catch(() => undefined);
}
