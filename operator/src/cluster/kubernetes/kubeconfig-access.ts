// Turns a kubeconfig's cluster and user into headers, TLS settings and a proxy agent, with @kubernetes/client-node.
// Corrects that library where it departs from kubectl.
import { readFile } from "node:fs/promises";
import { Agent } from "node:http";
import type { RequestOptions } from "node:https";
import { decodeLeniently } from "@gatewright/crd-types/text";
import { KubeConfig } from "@kubernetes/client-node/dist/config.js";
import type { Cluster, User } from "@kubernetes/client-node/dist/config_types.js";
import { deepEqual, proxyFor } from "../../core/lib/index.ts";
import type { RequestCredentials, TlsSettings } from "./credentials.ts";
import { createExecPlugin } from "./exec-plugin.ts";
import { createOidcTokenSource } from "./identity-token.ts";
import type { ClusterFields, UserFields } from "./kubeconfig-file.ts";
import { readToken } from "./service-account.ts";

type KubeconfigEnv = Readonly<Record<string, string | undefined>>;

/**
 * The cluster and user that a kubeconfig's context refers to: as client-node reads them, plus the fields that
 * client-node drops.
 */
export type SelectedContext = {
  readonly cluster: Cluster & Pick<ClusterFields, "extensions">;
  readonly user: User & UserFields;
};

/** How long an idle connection is kept: less than the idle timeouts of proxies. */
const idleMs = 30_000;

/**
 * Returns a function that gives the current credentials. Each call reads the certificate and token files again; a
 * plugin runs again only when its credentials have expired.
 */
export function createKubeconfigCredentials(
  { cluster, user }: SelectedContext,
  env: KubeconfigEnv,
): () => Promise<RequestCredentials> {
  const server = new URL(cluster.server);
  const isPlainHttp = server.protocol === "http:";
  const proxyUrl = cluster.proxyUrl || proxyFor(server, env);
  const authenticate = createAuthentication(user, env);
  let last: RequestCredentials | undefined;
  return async () => {
    const config = new KubeConfig();
    const { caFile, caData, ...rest } = cluster;
    const current = { ...rest, caData: isPlainHttp ? "" : await readPem(caFile, caData) };
    // Like kubectl, send no credentials without TLS, and run no plugin. client-node allows HTTP only with `skipTLSVerify`.
    const staticUser = isPlainHttp ? { name: user.name } : await readStaticUser(user);
    config.loadFromClusterAndUser(
      { ...current, skipTLSVerify: isPlainHttp || cluster.skipTLSVerify, ...(proxyUrl && { proxyUrl }) },
      staticUser,
    );
    config.addAuthenticator({
      // A user's own credentials win over those of plugins.
      isAuthProvider: () => !isPlainHttp && !(staticUser.token || staticUser.username || staticUser.certData),
      applyAuthentication: (_, request: RequestOptions) => authenticate(request, current),
    });
    const request: RequestOptions = { timeout: idleMs };
    await config.applyToHTTPSOptions(request);
    const tls = isPlainHttp ? {} : tlsOf(request);
    // Connections through a proxy are kept while the TLS settings stay the same.
    const agent = last !== undefined && deepEqual(last.tls, tls) ? last.agent : request.agent;
    last = {
      headers: { ...impersonationHeaders(user), ...authorizationOf(request) },
      tls,
      ...(proxyUrl && agent instanceof Agent && { agent: Object.assign(agent, { keepAlive: true }) }),
    };
    return last;
  };
}

/** The kubeconfig's user without its plugins, and with the content of its files read in. */
async function readStaticUser({
  name,
  certFile,
  certData,
  keyFile,
  keyData,
  username,
  password,
  ...user
}: SelectedContext["user"]): Promise<User> {
  return {
    name,
    certData: await readPem(certFile, certData),
    keyData: await readPem(keyFile, keyData),
    token: await newestToken(user),
    ...(username && { username, password: password ?? "" }),
  };
}

/**
 * Reads a certificate or key of a kubeconfig. Inline data wins over a file. The result is in base64, in UTF-8, and
 * without indentation, which OpenSSL does not accept.
 */
async function readPem(file: string | undefined, data: string | undefined): Promise<string> {
  const text = decodeLeniently(data || !file ? Buffer.from(data ?? "", "base64") : await readFile(file));
  return Buffer.from(text.replaceAll(/^[ \t]+/gm, "")).toString("base64");
}

/**
 * The user's current token. The token file is rotated while we run, so it takes precedence; the inline token is used if
 * the file cannot be read.
 */
async function newestToken({ token = "", tokenFile }: UserFields): Promise<string> {
  try {
    return tokenFile ? await readToken(tokenFile) : token;
  } catch (error) {
    if (token === "") throw error;
    return token;
  }
}

function createAuthentication({ exec, "auth-provider": provider }: UserFields, env: KubeconfigEnv) {
  const applyPlugin = exec && createExecPlugin(exec, env);
  const applyAuthProvider = provider && createOidcTokenSource(provider);
  return async (request: RequestOptions, cluster: SelectedContext["cluster"]): Promise<void> => {
    await applyPlugin?.(request, toExecCluster(cluster));
    if (applyAuthProvider) request.headers = { Authorization: `Bearer ${await applyAuthProvider()}` };
  };
}

/** The cluster in the form that exec plugins expect. */
const toExecCluster = ({
  server,
  tlsServerName,
  skipTLSVerify,
  caData,
  proxyUrl,
  extensions,
}: SelectedContext["cluster"]) => ({
  server,
  "tls-server-name": tlsServerName || undefined,
  "insecure-skip-tls-verify": skipTLSVerify || undefined,
  "certificate-authority-data": caData || undefined,
  "proxy-url": proxyUrl || undefined,
  config: extensions?.find(({ name }) => name === "client.authentication.k8s.io/exec")?.extension,
});

const tlsOf = ({ ca, cert, key, servername, rejectUnauthorized }: RequestOptions): TlsSettings => ({
  ...(isPem(ca) && { ca: ca.toString() }),
  ...(isPem(cert) && isPem(key) && { cert: cert.toString(), key: key.toString() }),
  ...(servername && { servername }),
  ...(rejectUnauthorized === false && { rejectUnauthorized }),
});

const isPem = (value: unknown): value is string | Buffer => typeof value === "string" || Buffer.isBuffer(value);

function authorizationOf({ headers = {}, auth }: RequestOptions): RequestCredentials["headers"] {
  const bearer: unknown = Reflect.get(headers, "Authorization");
  if (typeof bearer === "string") return { authorization: bearer };
  return auth ? { authorization: `Basic ${Buffer.from(auth).toString("base64")}` } : {};
}

/** The headers for impersonation. We build them ourselves, because client-node sends only the user's name. */
function impersonationHeaders({
  as,
  "as-uid": uid,
  "as-groups": groups = [],
  "as-user-extra": extra = {},
}: UserFields) {
  const extraHeaders = Object.entries(extra).map(
    ([name, values]) => [`impersonate-extra-${encodeURIComponent(name)}`, values.map(encodeHeaderValue)] as const,
  );
  return {
    ...(as && { "impersonate-user": encodeHeaderValue(as) }),
    ...(uid && { "impersonate-uid": encodeHeaderValue(uid) }),
    ...(groups.length > 0 && { "impersonate-group": groups.map(encodeHeaderValue) }),
    ...Object.fromEntries(extraHeaders),
  };
}

/** Encodes a header's value as UTF-8, which API servers read. Node writes one byte for each character. */
const encodeHeaderValue = (text: string): string => Buffer.from(text).toString("latin1");
