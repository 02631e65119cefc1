import { once } from "node:events";
import { get, type IncomingMessage } from "node:http";
import { createServer } from "node:https";
import { TLSSocket } from "node:tls";
import { isProxyCertificate, isReplicaCertificate, type OperatorIdentity } from "../../../cluster/identity/index.ts";
import { apiFailure, type ApiServer, isSuccess, resourcePath } from "../../../cluster/kubernetes/index.ts";
import { parseRouteTableKey } from "../../../core/ir/index.ts";
import { awaitResponse, type Logger, messageOf, trustAnchorsOf } from "../../../core/lib/index.ts";
import { controllerAnnotation } from "../../../core/kubernetes-facts/index.ts";
import { objectKey, type Store } from "../../../core/store/index.ts";
import type { Translation } from "../../../gatewayapi/index.ts";
import type { AdsClient, LogService } from "../../../serve/ads/index.ts";
import type { Reconciler } from "../../../serve/reconcile/index.ts";
import { createDashboard } from "../dashboard.ts";
import { HttpError, maxHeaderSize, sameOriginListener, sendJson } from "../http.ts";
import type { ModelOptions } from "../model/model.ts";
import { createReplicaReporter, type ReportOptions } from "../model/report.ts";
import { createRecentRequests, type RecentRequests } from "../model/requests.ts";
import { authorityConfigMap as name, operatorServerName } from "./contract.ts";
import { fetchReplicaReports, type ReplicaOptions, replicaReportPath } from "./replicas.ts";
import { readOkBody } from "./responses.ts";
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
  const reportEnvoys = createReplicaReporter({
    cuts: requests.cuts,
    ...options,
    scrape: (client, path) => scrape(client, options.envoyMetricsPort, path),
  });
  const report = async () => ({ ...(await reportEnvoys()), requests: await reconciler.read(requests.items) });
  const { handle } = await createDashboard({
    ...options,
    authenticate: createAuthenticator(api),
    reports: () => Promise.all([report(), ...fetchReplicaReports(reconciler.store, options)]),
    reportIntervalMs: 2_000,
  });
  const tlsContextOptions = () => {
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
      ...tlsContextOptions(),
      requestCert: true,
      rejectUnauthorized: false,
      handshakeTimeout: 10_000,
      headersTimeout: 10_000,
      maxHeaderSize,
    },
    sameOriginListener([operatorServerName(namespace)], logger, async (request, response, url) => {
      if (url.pathname !== replicaReportPath) return handle(request, response, url);
      if (!isFromReplica(request)) throw new HttpError(403, "only for replicas of the operator");
      sendJson(response, await report());
    }),
  );
  server.maxConnections = 256;
  const stopReloading = identity.credentials.onChange(() => server.setSecureContext(tlsContextOptions()));
  let caPublishTimer: NodeJS.Timeout | undefined;
  return {
    listen: async () => {
      await once(server.listen(options.port), "listening");
      caPublishTimer = setInterval(() => void publishCaBundle(reconciler.store, options), 10_000).unref();
      await publishCaBundle(reconciler.store, options);
      logger.info({ port: options.port }, "serving the dashboard");
    },
    close: () => {
      clearInterval(caPublishTimer);
      stopReloading();
      server.close();
      server.closeAllConnections();
    },
  };
}

const isFromReplica = ({ socket }: IncomingMessage): boolean =>
  socket instanceof TLSSocket && socket.authorized && isReplicaCertificate(socket.getPeerCertificate().subjectaltname);

/**
 * Sends a GET request to an Envoy's metrics port, at the IP address that its authenticated xDS connection comes from.
 */
function scrape({ address }: AdsClient, port: number, path: string): Promise<string | undefined> {
  const host = address.slice(0, address.lastIndexOf(":")).replace(/^::ffff:/, "");
  return awaitResponse(get({ host, port, path, signal: AbortSignal.timeout(5_000) }))
    .then(readOkBody)
    .catch(() => undefined);
}

type AuthorityOptions = {
  readonly api: ApiServer;
  readonly namespace: string;
  readonly controllerName: string;
  readonly identity: OperatorIdentity;
  readonly logger: Logger;
};

/**
 * Writes the CA certificates to a ConfigMap, unless it already has them. The dashboard's clients need them to verify
 * the operator, and have no right to read the CA's Secret.
 */
async function publishCaBundle({ objects }: Store, options: AuthorityOptions): Promise<void> {
  const { api, namespace, controllerName, identity, logger } = options;
  const bundle = identity.bundle();
  if (objects.ConfigMap.get(objectKey(namespace, name))?.data?.["ca.crt"] === bundle) return;
  const labels = { "app.kubernetes.io/managed-by": "gatewright" };
  const metadata = { name, namespace, labels, annotations: { [controllerAnnotation]: controllerName } };
  const failure = await api
    .request({
      method: "PATCH",
      path: resourcePath({ group: "", version: "v1", plural: "configmaps", namespace, name }),
      query: { fieldManager: "gatewright", force: true },
      contentType: "application/apply-patch+yaml",
      body: { apiVersion: "v1", kind: "ConfigMap", metadata, data: { "ca.crt": bundle } },
    })
    .then((response) => (isSuccess(response) ? undefined : apiFailure(response)), messageOf);
  if (failure !== undefined) logger.warn({ configMap: name, failure }, "the dashboard's CA cannot be published");
}

/**
 * Keeps the requests that Envoys log to this replica. An Envoy can log only for the Gateway that its certificate names.
 */
export function receiveRequests(
  logs: Pick<LogService, "onRecords"> | undefined,
  translation: Translation,
): RecentRequests {
  const requests = createRecentRequests(translation);
  logs?.onRecords((records, { certificate }) => {
    for (const record of records)
      if (isProxyCertificate(parseRouteTableKey(record["table"] ?? "").proxy, certificate?.subjectaltname))
        requests.add(record);
  });
  return requests;
}
