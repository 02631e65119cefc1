// Merges kubeconfigs and selects a context with @kubernetes/client-node. Loading that takes 0.3 s and 90 MB, so an
// operator in a pod never does. The files beside this one correct it where it differs from kubectl, and
// as-kubectl.test.ts compares the two. It prints secrets in parse errors, fails if two files define one name, ignores
// `HTTPS_PROXY`, `tokenFile` and most of impersonation, sends tokens over plain HTTP, gives plugins no
// `KUBERNETES_EXEC_INFO`, and refreshes an OIDC token without the client secret.
import { KubeConfig } from "@kubernetes/client-node/dist/config.js";
import type { Cluster, Context } from "@kubernetes/client-node/dist/config_types.js";
import { ClusterError } from "./cluster-error.ts";
import type { RequestCredentials } from "./credentials.ts";
import { createKubeconfigCredentials, type SelectedContext } from "./kubeconfig-access.ts";
import { type Kubeconfig, readKubeconfigFile } from "./kubeconfig-file.ts";

export type KubeconfigSettings = {
  readonly server: string;
  readonly namespace?: string;
  /** Runs plugins and reads files as the context says. With `renew`, reads the kubeconfig again first. */
  readonly access: (renew: boolean) => Promise<RequestCredentials>;
};

/** Reads kubeconfigs and merges them as `kubectl` does: the first file wins. */
export async function readKubeconfig(
  files: readonly string[],
  context: string | undefined,
  env: Readonly<Record<string, string | undefined>>,
): Promise<KubeconfigSettings> {
  const first = await selectContext(files, context);
  let access = createKubeconfigCredentials(first, env);
  return {
    // Messages show this address, so it must not contain a password.
    server: first.cluster.server.replace(/\/\/[^/@]*@/, "//"),
    ...(first.namespace && { namespace: first.namespace }),
    access: async (renew) => {
      if (renew) access = createKubeconfigCredentials(await selectContext(files, context), env);
      return await access();
    },
  };
}

async function selectContext(files: readonly string[], requestedContext: string | undefined) {
  const all = (await Promise.all(files.map(readKubeconfigFile))).filter((each) => each !== undefined);
  const from = files.join(", ");
  if (all.length === 0)
    throw new ClusterError(`no kubeconfig: ${from} ${files.length === 1 ? "does" : "do"} not exist`);
  const kubeconfigError = (message: string) => new ClusterError(`kubeconfig ${from}${message}`);
  // We merge by joining the lists: client-node uses the first entry with a name, so the first file wins. Its own merge
  // function would reject a repeated name.
  const merged = {
    contexts: all.flatMap(({ contexts = [] }) => contexts),
    clusters: all.flatMap(({ clusters = [] }) => clusters),
    users: all.flatMap(({ users = [] }) => users),
  };
  const config = new KubeConfig();
  // As for kubectl, an incomplete entry matters only if it is used.
  config.loadFromString(JSON.stringify(merged), { onInvalidEntry: "filter" });

  const name = requestedContext ?? all.map((each) => each["current-context"]).find(Boolean);
  const context = findContext(config, merged.contexts, name);
  if (typeof context === "string") throw kubeconfigError(context);

  const clusterFields = merged.clusters.find((each) => each.name === context.cluster)?.cluster;
  if (clusterFields !== undefined && !clusterFields.server)
    throw kubeconfigError(`: cluster "${context.cluster}" has no server`);
  const found = config.getCluster(context.cluster);
  if (found === null)
    throw kubeconfigError(`: context "${name}" names a cluster "${context.cluster}", which is missing`);
  const cluster = { ...found, server: serverOf(found), extensions: clusterFields?.extensions ?? [] };
  const clusterFault = clusterProblem(cluster);
  if (clusterFault !== undefined) throw kubeconfigError(`: ${clusterFault}`);

  const account = context.user ? config.getUser(context.user) : { name: "" };
  if (account === null) throw kubeconfigError(`: context "${name}" names a user "${context.user}", which is missing`);
  const user = { ...account, ...merged.users.find((each) => each.name === account.name)?.user };
  const userFault = userProblem(user);
  if (userFault !== undefined) throw kubeconfigError(`: user "${context.user}" ${userFault}`);
  return { namespace: context.namespace, cluster, user };
}

/** The context, or why there is none. */
function findContext(
  config: KubeConfig,
  declaredContexts: Required<Kubeconfig>["contexts"],
  name = "",
): Context | string {
  const names = new Set(declaredContexts.map((each) => each.name));
  const known = names.size === 0 ? "it has none" : `it has ${[...names].join(", ")}`;
  if (name === "") return ` has no current context, and none was requested: ${known}`;
  if (!names.has(name)) return ` has no context "${name}": ${known}`;
  const isComplete = declaredContexts.find((each) => each.name === name)?.context?.cluster;
  return (isComplete && config.getContextObject(name)) || `: context "${name}" names no cluster`;
}

/**
 * The URL of the API server. Like kubectl, it reads a bare `host:port` as plain HTTP, which `kubectl proxy` serves.
 * With settings for TLS, that form is an error.
 */
const serverOf = ({ server, caFile, caData, skipTLSVerify }: Cluster): string =>
  !(caFile || caData || skipTLSVerify) && /^[\w.:[\]-]+$/.test(server) ? `http://${server}` : server;

function clusterProblem({ name, server, proxyUrl }: Cluster): string | undefined {
  if (!/^https?:\/\//.test(server) || !URL.canParse(server))
    return `the server of cluster "${name}" is not an http(s) address: ${server.replace(/\/\/[^/@]*@/, "//…@")}`;
  if (proxyUrl && !/^(https?|socks5h?):\/\//.test(proxyUrl))
    return `the proxy-url of cluster "${name}" must begin with http://, https:// or socks5://`;
  return undefined;
}

/** Finds contradictions in a user's entry, which kubectl rejects too. */
function userProblem(user: SelectedContext["user"]): string | undefined {
  const { "as-uid": uid, "as-groups": groups = [], "as-user-extra": extra = {} } = user;
  if (user.token && (user.username || user.password)) return "has a token and a password: only one is allowed";
  if ((user.certFile || user.certData) && !(user.keyFile || user.keyData))
    return "has a client certificate without its key";
  if (user.exec && user.authProvider) return "has both exec and auth-provider";
  if (user.exec && !user.exec.command) return "has a plugin without a command";
  if (!user.as && [uid, ...groups, ...Object.keys(extra)].some(Boolean))
    return "impersonates a uid, groups or extra fields (as-…), but has no user name (as)";
  return undefined;
}
