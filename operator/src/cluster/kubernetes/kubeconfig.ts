import { ClusterError } from "./cluster-error.ts";
import type { Access, TlsSettings } from "./credentials.ts";
import {
  type ClusterEntry,
  type Impersonation,
  isGiven,
  readKubeconfigFile,
  readPem,
  type User,
} from "./kubeconfig-file.ts";
import { createIdentification, type Identity, nobody } from "./client-identity.ts";
import { createProxyAgents } from "./proxy-agents.ts";
import { proxyFor } from "./proxy.ts";

export type KubeconfigSettings = {
  readonly server: string;
  readonly namespace?: string;
  /** Runs plugins and reads files as the context says. With `renew`, reads the kubeconfig again first. */
  readonly access: (renew: boolean) => Promise<Access>;
};

type Env = Readonly<Record<string, string | undefined>>;

/** The settings that a context refers to. */
type Chosen = { readonly namespace: string; readonly cluster: ClusterEntry; readonly user: User | undefined };

/** Reads kubeconfigs and merges them as `kubectl` does: the first file wins. */
export async function readKubeconfig(
  files: readonly string[],
  context: string | undefined,
  env: Env,
): Promise<KubeconfigSettings> {
  const first = await choose(files, context);
  const agentFor = createProxyAgents();
  let describe = createAccess(first, env);
  return {
    // Messages show this address, so it must not contain a password.
    server: first.cluster.server.replace(/\/\/[^/@]*@/, "//"),
    ...(first.namespace !== "" && { namespace: first.namespace }),
    access: async (renew) => {
      if (renew) describe = createAccess(await choose(files, context), env);
      const { proxy, ...access } = await describe();
      if (proxy === undefined) return access;
      return { ...access, agent: await agentFor(proxy, first.cluster.server, access.tls) };
    },
  };
}

async function choose(files: readonly string[], asked: string | undefined): Promise<Chosen> {
  const all = (await Promise.all(files.map(readKubeconfigFile))).filter((config) => config !== undefined);
  const from = files.join(", ");
  if (all.length === 0)
    throw new ClusterError(`no kubeconfig: ${from} ${files.length === 1 ? "does" : "do"} not exist`);
  const refuse = (message: string) => new ClusterError(`kubeconfig ${from}${message}`);
  const contexts = firstOfEach(all.map((config) => config.contexts));
  const known = contexts.size === 0 ? "it has none" : `it has ${[...contexts.keys()].join(", ")}`;
  const name = asked ?? all.map(({ currentContext }) => currentContext).find((current) => current !== "");
  if (!name) throw refuse(` has no current context, and none was requested: ${known}`);
  const context = contexts.get(name);
  if (context === undefined) throw refuse(` has no context "${name}": ${known}`);
  const cluster = firstOfEach(all.map((config) => config.clusters)).get(context.cluster);
  if (cluster === undefined) throw refuse(`: context "${name}" names a cluster "${context.cluster}", which is missing`);
  if (!/^https?:\/\//.test(cluster.server) || !URL.canParse(cluster.server))
    throw refuse(
      `: the server of cluster "${context.cluster}" is not an http(s) address: ${withoutPassword(cluster.server)}`,
    );
  if (cluster.proxyUrl !== "" && !/^(https?|socks5h?):\/\//.test(cluster.proxyUrl))
    throw refuse(`: the proxy-url of cluster "${context.cluster}" must begin with http://, https:// or socks5://`);
  const user = firstOfEach(all.map((config) => config.users)).get(context.user);
  if (context.user !== "" && user === undefined)
    throw refuse(`: context "${name}" names a user "${context.user}", which is missing`);
  const fault = user === undefined ? undefined : faultOf(user);
  if (fault !== undefined) throw refuse(`: user "${context.user}" ${fault}`);
  return { namespace: context.namespace, cluster, user };
}

/** Merges maps; the first one wins. */
const firstOfEach = <T>(maps: readonly ReadonlyMap<string, T>[]): ReadonlyMap<string, T> =>
  new Map(maps.toReversed().flatMap((map) => [...map]));

const withoutPassword = (address: string): string => address.replace(/\/\/[^/@]*@/, "//…@");

/** Contradictions that kubectl rejects, too. */
function faultOf({
  token,
  username,
  password,
  certificate,
  key,
  authProvider,
  exec,
  impersonation,
}: User): string | undefined {
  const { user, uid, groups, extra } = impersonation;
  if (token !== "" && username + password !== "") return "has a token and a password: only one is allowed";
  if (isGiven(certificate) && !isGiven(key)) return "has a client certificate without its key";
  if (exec !== undefined && authProvider !== undefined) return "has both exec and auth-provider";
  if (exec?.command === "") return "has a plugin without a command";
  if (user === "" && uid + groups.join("") + Object.keys(extra).join("") !== "")
    return "impersonates (as-…) a uid, groups or extra fields, but has no user name (as)";
  return undefined;
}

type DescribeAccess = () => Promise<Access & { readonly proxy: string | undefined }>;

/** Caches credentials of plugins until they expire. */
function createAccess({ cluster, user }: Chosen, env: Env): DescribeAccess {
  const server = new URL(cluster.server);
  const proxy = cluster.proxyUrl || proxyFor(server, env);
  const headers = user === undefined ? {} : impersonate(user.impersonation);
  // Like kubectl, send no credentials without TLS, and run no plugin.
  if (server.protocol === "http:") return async () => await Promise.resolve({ headers, tls: {}, proxy });
  const identify = user === undefined ? () => nobody : createIdentification(user, cluster, env);
  return async () => {
    const [ca, identity] = await Promise.all([readPem(cluster.authority), identify()]);
    const { authorization } = identity;
    return {
      headers: { ...headers, ...(authorization !== "" && { authorization }) },
      tls: tlsOf(cluster, ca, identity),
      proxy,
    };
  };
}

const tlsOf = ({ serverName, skipsVerification }: ClusterEntry, ca: string, { cert, key }: Identity): TlsSettings => ({
  ...(ca !== "" && { ca }),
  ...(cert !== "" && { cert, key }),
  ...(serverName !== "" && { servername: serverName }),
  ...(skipsVerification && { rejectUnauthorized: false }),
});

function impersonate({ user, uid, groups, extra }: Impersonation): Access["headers"] {
  const more = Object.entries(extra).map(([name, values]) => [
    `impersonate-extra-${encodeURIComponent(name)}`,
    values.map(onWire),
  ]);
  return {
    ...(user !== "" && { "impersonate-user": onWire(user) }),
    ...(uid !== "" && { "impersonate-uid": onWire(uid) }),
    ...(groups.length > 0 && { "impersonate-group": groups.map(onWire) }),
    ...Object.fromEntries(more),
  };
}

/** Node writes one byte for each character of a header; API servers read UTF-8. */
const onWire = (text: string): string => Buffer.from(text).toString("latin1");
