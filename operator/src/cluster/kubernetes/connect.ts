import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import type { Logger } from "../../core/lib/index.ts";
import { apiFailure, isSuccess } from "./api-failure.ts";
import { type ApiServer, ApiUnreachableError } from "./api-server.ts";
import { ClusterError } from "./cluster-error.ts";
import { createCredentialSource, type CredentialSource } from "./credentials.ts";
import { createHttpApiServer } from "./http-api-server.ts";
import { inClusterServer, readNamespace, readServiceAccount, serviceAccountFolder } from "./service-account.ts";

export type ConnectOptions = {
  /**
   * A kubeconfig file. Default: the files of `KUBECONFIG`, the pod's service account, or `~/.kube/config`, in this
   * order.
   */
  readonly kubeconfig?: string;
  /** The kubeconfig context to use. By default it is the current one. */
  readonly context?: string;
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly logger: Logger;
  /** The folder of the pod's service account. */
  readonly serviceAccountFolder?: string;
};

export type ClusterConnection = {
  readonly api: ApiServer;
  /** The credentials for connections that `api` does not make, such as port forwarding. */
  readonly credentials: CredentialSource;
  /** `POD_NAMESPACE`, the pod's namespace, or that of the context. */
  readonly namespace?: string;
};

/**
 * Finds the cluster's API server without connecting to it; `checkApiServer` does that. Throws `ClusterError` if there
 * is none.
 */
export async function connectToCluster(options: ConnectOptions): Promise<ClusterConnection> {
  const { env, logger } = options;
  const folder = options.serviceAccountFolder ?? serviceAccountFolder;
  const files = explicitKubeconfigFiles(options);
  const inCluster = files === undefined && options.context === undefined ? inClusterServer(env, folder) : undefined;
  if (inCluster !== undefined) {
    const credentials = createCredentialSource(() => readServiceAccount(folder));
    const api = createHttpApiServer({ server: inCluster, credentials, logger });
    return toConnection(api, credentials, env["POD_NAMESPACE"] || (await readNamespace(folder)));
  }
  const kubeconfigs = files ?? defaultKubeconfigFiles(env);
  // client-node is imported only here, because a pod has no use for it.
  const { readKubeconfig } = await import("./kubeconfig.ts");
  const { server, namespace, access } = await readKubeconfig(kubeconfigs, options.context, env);
  const credentials = createCredentialSource(access);
  const api = createHttpApiServer({ server, credentials, logger });
  return toConnection(api, credentials, env["POD_NAMESPACE"] || namespace);
}

const toConnection = (
  api: ApiServer,
  credentials: CredentialSource,
  namespace: string | undefined,
): ClusterConnection => ({
  api,
  credentials,
  ...(namespace !== undefined && { namespace }),
});

function explicitKubeconfigFiles({ kubeconfig, env }: ConnectOptions): readonly string[] | undefined {
  if (kubeconfig !== undefined) return [kubeconfig];
  const named = (env["KUBECONFIG"] ?? "").split(delimiter).filter((file) => file !== "");
  return named.length === 0 ? undefined : named;
}

function defaultKubeconfigFiles(env: ConnectOptions["env"]): readonly string[] {
  const file = join(env["HOME"] || homedir(), ".kube", "config");
  if (existsSync(file)) return [file];
  throw new ClusterError(`no cluster: this is not a pod, KUBECONFIG is not set, and ${file} does not exist`);
}

export type ApiServerCheck =
  | { readonly kind: "reachable" /** `v1.37.2` */; readonly version: string }
  | { readonly kind: "refused" | "unreachable"; readonly message: string };

/** Asks the server for its version, to find out whether it is reachable and accepts our credentials. */
export async function checkApiServer(api: ApiServer): Promise<ApiServerCheck> {
  try {
    const response = await api.request({ method: "GET", path: "/version", timeoutMs: 10_000 });
    if (isSuccess(response)) return { kind: "reachable", version: versionOf(response.body) };
    return {
      kind: "refused",
      message: `the API server at ${api.address} answered ${apiFailure(response)}${hintForStatus(response.status)}`,
    };
  } catch (error) {
    if (error instanceof ApiUnreachableError) return { kind: "unreachable", message: error.message };
    throw error;
  }
}

function versionOf(body: unknown): string {
  const { gitVersion } = (typeof body === "object" && body !== null ? body : {}) as { readonly gitVersion?: unknown };
  return typeof gitVersion === "string" ? gitVersion : "unknown";
}

function hintForStatus(status: number): string {
  if (status === 401) return " (the token or client certificate is invalid or has expired)";
  if (status === 403) return " (the user or service account lacks the permission to do this)";
  return "";
}
