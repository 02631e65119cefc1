import { createPlugin, type PluginCluster } from "./exec-plugin.ts";
import { createIdentityToken } from "./identity-token.ts";
import { type ClusterEntry, readPem, type User } from "./kubeconfig-file.ts";
import { readToken } from "./service-account.ts";

/** What a client authenticates with; unused fields are empty. */
export type Identity = { readonly authorization: string; readonly cert: string; readonly key: string };

export const nobody: Identity = { authorization: "", cert: "", key: "" };

/**
 * Returns a function that looks up the credentials of a kubeconfig's user: from its fields and files, else from its
 * plugin or auth-provider.
 */
export function createIdentification(
  user: User,
  cluster: ClusterEntry,
  env: Readonly<Record<string, string | undefined>>,
): () => Promise<Identity> {
  const { exec, authProvider } = user;
  const askPlugin = exec && createPlugin(exec, () => describe(cluster), env);
  const askProvider = authProvider && createIdentityToken(authProvider);
  return async () => {
    const own = await readOwn(user);
    if (own.authorization + own.cert !== "") return own;
    if (askPlugin !== undefined) {
      const { token, certificate, key } = await askPlugin();
      return { authorization: bearer(token), cert: certificate, key };
    }
    return askProvider === undefined ? nobody : { ...nobody, authorization: bearer(await askProvider()) };
  };
}

const bearer = (token: string): string => (token === "" ? "" : `Bearer ${token}`);

async function readOwn({ certificate, key, token, tokenFile, username, password }: User): Promise<Identity> {
  const basic = username + password === "" ? "" : `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
  return {
    authorization: bearer(await newestToken(token, tokenFile)) || basic,
    cert: await readPem(certificate),
    key: await readPem(key),
  };
}

/** The token file is rotated while we run, so it wins; the inline token is used if the file cannot be read. */
async function newestToken(token: string, file: string): Promise<string> {
  if (file === "") return token;
  try {
    return await readToken(file);
  } catch (error) {
    if (token === "") throw error;
    return token;
  }
}

/** The cluster in the form that exec plugins expect. */
async function describe(cluster: ClusterEntry): Promise<PluginCluster> {
  const { server, serverName, skipsVerification, authority, proxyUrl, pluginConfig } = cluster;
  const ca = await readPem(authority);
  return {
    server,
    ...(serverName !== "" && { "tls-server-name": serverName }),
    ...(skipsVerification && { "insecure-skip-tls-verify": true }),
    ...(ca !== "" && { "certificate-authority-data": Buffer.from(ca).toString("base64") }),
    ...(proxyUrl !== "" && { "proxy-url": proxyUrl }),
    ...(pluginConfig !== undefined && { config: pluginConfig }),
  };
}
