import { get, type IncomingMessage } from "node:http";
import { pipeline } from "node:stream/promises";
import { connect } from "node:tls";
import type { Explanation, Question } from "../../explain/index.ts";
import {
  apiFailure,
  type ClusterConnection,
  ClusterError,
  type ConnectOptions,
  connectToCluster,
  isSuccess,
  resourcePath,
  retryWhenBusy,
} from "../../../cluster/kubernetes/index.ts";
import { awaitResponse, fieldOf, listOf, messageOf, textOf, trustAnchorsOf } from "../../../core/lib/index.ts";
import { bearerToken, type DashboardHandler, HttpError } from "../http.ts";
import type { EnvoyItem } from "../items.ts";
import { authorityConfigMap, operatorServerName, tokenAudience, viewerAccount } from "./contract.ts";
import { forwardPort, type PodPort } from "./port-forward.ts";
import { readOkBody } from "./responses.ts";

export type DashboardClientOptions = ConnectOptions & {
  /** The operator's namespace. */
  readonly namespace: string;
  /** Use the viewer ServiceAccount even if the kubeconfig has a token. */
  readonly asViewer?: boolean;
};

export type DashboardClient = {
  /** The user whose rights apply. */
  readonly user: string;
  /** The operator's version. */
  readonly version: string;
  readonly explain: (question: Question) => Promise<Explanation>;
  readonly envoys: () => Promise<readonly EnvoyItem[]>;
  /** Passes a browser's request on to the operator. The browser never gets the token. */
  readonly relay: DashboardHandler;
  readonly close: () => void;
};

/** Connects to a replica of the operator by port forwarding. This and the client's methods reject with `ClusterError`. */
export async function connectToDashboard(options: DashboardClientOptions): Promise<DashboardClient> {
  const { namespace } = options;
  const cluster = retryWhenBusy(await connectToCluster(options));
  const token = createTokenSource(cluster, options);
  const servername = operatorServerName(namespace);
  const closing = new AbortController();
  let target: Promise<OperatorEndpoint> | undefined;

  async function send(path: string, method = "GET"): Promise<IncomingMessage> {
    try {
      const { pod, ca } = await (target ??= findOperatorEndpoint(cluster, namespace));
      const headers = {
        host: servername,
        ...(path.startsWith("/api/") && { authorization: `Bearer ${await token()}` }),
      };
      const socket = await forwardPort(cluster, pod);
      const createConnection = () => connect({ socket, ca: trustAnchorsOf(ca), servername });
      const request = get({ method, path, headers, createConnection, signal: closing.signal });
      request.setTimeout(30_000, () => request.destroy(new Error(`pod ${pod.name} does not answer`)));
      return await awaitResponse(request.on("close", () => socket.destroy()));
    } catch (error) {
      // The target is looked up again, because the pod or the CA may have been replaced.
      target = undefined;
      throw error;
    }
  }

  async function getJson(path: string): Promise<string> {
    try {
      return await readOkBody(await send(path));
    } catch (error) {
      throw new ClusterError(messageOf(error), { cause: error });
    }
  }

  function close(): void {
    closing.abort();
    cluster.api.close();
  }

  const session: unknown = await getJson("/api/session").then(JSON.parse, (error: unknown) => {
    close();
    throw error;
  });
  return {
    user: textOf(fieldOf(session, "user")),
    version: textOf(fieldOf(session, "version")),
    explain: (question) =>
      getJson(`/api/explain?question=${encodeURIComponent(JSON.stringify(question))}`).then(JSON.parse),
    envoys: () => getJson("/api/envoys").then(JSON.parse),
    relay: async ({ method }, response, { pathname, search }) => {
      const reply = await send(pathname + search, method).catch((error: unknown) => {
        throw new HttpError(502, messageOf(error));
      });
      response.writeHead(reply.statusCode ?? 502, { "content-type": reply.headers["content-type"] ?? "text/plain" });
      // The page reconnects when either side hangs up.
      await pipeline(reply, response).catch(() => reply.destroy());
    },
    close,
  };
}

type OperatorEndpoint = { readonly pod: PodPort; readonly ca: string };

const coreApi = { group: "", version: "v1" } as const;
const fieldAt = (value: unknown, ...path: readonly string[]): unknown => path.reduce(fieldOf, value);

async function findOperatorEndpoint({ api }: ClusterConnection, namespace: string): Promise<OperatorEndpoint> {
  async function read(path: string, query = {}): Promise<unknown> {
    const response = await api.request({ method: "GET", path, query });
    if (isSuccess(response)) return response.body;
    const hint = response.status === 403 ? ` (the Role gatewright-dashboard-user in ${namespace} allows it)` : "";
    throw new ClusterError(`cannot find the dashboard: ${apiFailure(response)}${hint}`);
  }
  const labelSelector = "app.kubernetes.io/name=gatewright,app.kubernetes.io/component=operator";
  const pods = await read(resourcePath({ ...coreApi, plural: "pods", namespace }), { labelSelector });
  const ready = listOf(fieldAt(pods, "items")).filter(isReady);
  if (ready.length === 0) throw new ClusterError(`no operator is ready in namespace ${namespace}`);
  const pod = ready
    .map((each) => ({ namespace, name: textOf(fieldAt(each, "metadata", "name")), port: dashboardPortOf(each) }))
    .find(({ port }) => port > 0);
  if (pod === undefined)
    throw new ClusterError(
      `the dashboard of the operator in ${namespace} is off: install it with the value dashboard: true`,
    );
  const authority = await read(resourcePath({ ...coreApi, plural: "configmaps", namespace, name: authorityConfigMap }));
  const ca = textOf(fieldAt(authority, "data", "ca.crt"));
  if (ca === "") throw new ClusterError(`ConfigMap ${namespace}/${authorityConfigMap} has no ca.crt`);
  return { pod, ca };
}

const isReady = (pod: unknown): boolean =>
  fieldAt(pod, "metadata", "deletionTimestamp") === undefined &&
  listOf(fieldAt(pod, "status", "conditions")).some(
    (each) => fieldAt(each, "type") === "Ready" && fieldAt(each, "status") === "True",
  );

function dashboardPortOf(pod: unknown): number {
  const args = listOf(fieldAt(pod, "spec", "containers")).flatMap((container) =>
    listOf(fieldAt(container, "args")).map(textOf),
  );
  return Number(/--dashboard-port[= ](\d+)/.exec(args.join(" "))?.[1] ?? 0);
}

/** The lifetime of a token: the shortest that the API server allows. */
const tokenSeconds = 600;

/**
 * Returns a function that gets the token for the dashboard: the kubeconfig's bearer token if there is one, or else a
 * short-lived token of the viewer ServiceAccount. The latter is also used with `asViewer` and with impersonation.
 */
function createTokenSource({ api, credentials }: ClusterConnection, { namespace, asViewer }: DashboardClientOptions) {
  let issued = { token: "", renewAtMs: 0 };
  return async (): Promise<string> => {
    const { headers } = await credentials.current();
    const kubeconfigToken =
      asViewer === true || "impersonate-user" in headers ? "" : bearerToken(headers["authorization"]);
    if (kubeconfigToken !== "") return kubeconfigToken;
    if (Date.now() < issued.renewAtMs) return issued.token;
    const spec = { audiences: [tokenAudience], expirationSeconds: tokenSeconds };
    const response = await api.request({
      method: "POST",
      path: resourcePath({
        ...coreApi,
        plural: "serviceaccounts",
        namespace,
        name: viewerAccount,
        subresource: "token",
      }),
      body: { apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest", spec },
    });
    if (!isSuccess(response))
      throw new ClusterError(
        `the dashboard needs a token in the kubeconfig, or one of ServiceAccount ${namespace}/${viewerAccount}: ${apiFailure(response)}`,
      );
    issued = {
      token: textOf(fieldAt(response.body, "status", "token")),
      renewAtMs: Date.now() + (tokenSeconds * 1000) / 2,
    };
    return issued.token;
  };
}
