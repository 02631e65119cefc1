import { readFile } from "node:fs/promises";
import { dirname, resolve } from "node:path";
import { decode } from "@gatewright/crd-types/text";
import { messageOf } from "../../core/lib/index.ts";
import { ClusterError } from "./cluster-error.ts";
import type { Spot } from "../../core/text/index.ts";
import { readText } from "./read-text.ts";
import { Misfit, Section } from "./section.ts";

/** The content of a kubeconfig, with absolute file paths; missing fields are empty. */
export type Kubeconfig = {
  readonly currentContext: string;
  readonly contexts: ReadonlyMap<string, Context>;
  readonly clusters: ReadonlyMap<string, ClusterEntry>;
  readonly users: ReadonlyMap<string, User>;
};

export type Context = { readonly cluster: string; readonly user: string; readonly namespace: string };

/** Inline `data` wins over a `file`. */
export type PemSource = { readonly file: string; readonly data: string };

export const isGiven = ({ file, data }: PemSource): boolean => file !== "" || data !== "";

/** Removes indentation, which OpenSSL does not accept. */
export const readPem = async ({ file, data }: PemSource): Promise<string> =>
  (data !== "" || file === "" ? data : await readText(file)).replaceAll(/^[ \t]+/gm, "");

export type ClusterEntry = {
  readonly server: string;
  readonly serverName: string;
  readonly skipsVerification: boolean;
  readonly authority: PemSource;
  readonly proxyUrl: string;
  /** Extra settings of this cluster for exec plugins. */
  readonly pluginConfig: unknown;
};

export type User = {
  readonly certificate: PemSource;
  readonly key: PemSource;
  readonly token: string;
  readonly tokenFile: string;
  readonly username: string;
  readonly password: string;
  readonly impersonation: Impersonation;
  readonly authProvider: { readonly name: string; readonly config: Readonly<Record<string, string>> } | undefined;
  readonly exec: ExecPlugin | undefined;
};

export type Impersonation = {
  readonly user: string;
  readonly uid: string;
  readonly groups: readonly string[];
  readonly extra: Readonly<Record<string, readonly string[]>>;
};

export type ExecPlugin = {
  readonly command: string;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  readonly apiVersion: string;
  readonly installHint: string;
  readonly providesClusterInfo: boolean;
  readonly interactiveMode: string;
};

/** Reads a kubeconfig; undefined if the file does not exist. */
export async function readKubeconfigFile(file: string): Promise<Kubeconfig | undefined> {
  let bytes: Buffer;
  try {
    bytes = await readFile(file);
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return undefined;
    throw new ClusterError(`kubeconfig ${file} cannot be read: ${messageOf(error)}`);
  }
  return await parseKubeconfig(bytes, file);
}

/** Parses a kubeconfig as kubectl does. Errors never quote its content, which may be secret. */
export async function parseKubeconfig(bytes: Uint8Array, file: string): Promise<Kubeconfig> {
  // Loaded lazily: the operator in a pod needs no kubeconfig.
  const { readYaml } = await import("../../core/text/index.ts");
  const text = decode(bytes);
  const refuse = (message: string, line?: number) =>
    new ClusterError(`kubeconfig ${file} is not valid: ${line === undefined ? "" : `line ${line}: `}${message}`);
  if (typeof text !== "string") throw refuse(text.message, text.line);
  const lineAt = (offset: number) => text.slice(0, offset).split("\n").length;
  const read = readYaml(text, { isTraced: true });
  if (read.kind === "problem") throw refuse(withoutQuotes(read.message), lineAt(read.offset));
  try {
    return readConfig(read.value, dirname(resolve(file)));
  } catch (error) {
    throw error instanceof Misfit ? refuse(error.message, lineAt(offsetOf(read.spot, error.path))) : error;
  }
}

/**
 * Removes what the parser quotes: an alias, tag or key that it does not understand may be a secret without its quotes.
 */
const withoutQuotes = (message: string): string => message.replace(/\s*(?:["&]|!<|: ).*$/s, "");

function offsetOf(root: Spot | undefined, path: Misfit["path"]): number {
  let spot = root;
  let offset = 0;
  for (const part of path) {
    spot = typeof part === "number" ? spot?.items?.[part] : spot?.fields?.get(part);
    offset = spot?.offset ?? offset;
  }
  return offset;
}

/** https://kubernetes.io/docs/reference/config-api/kubeconfig.v1/ */
function readConfig(value: unknown, folder: string): Kubeconfig {
  const config = new Section(value);
  if (!["", "Config"].includes(config.text("kind"))) throw new Misfit(["kind"], "must be Config");
  if (!["", "v1"].includes(config.text("apiVersion"))) throw new Misfit(["apiVersion"], "must be v1");
  return {
    currentContext: config.text("current-context"),
    contexts: config.named("contexts", "context", readContext),
    clusters: config.named("clusters", "cluster", (cluster) => readCluster(cluster, folder)),
    users: config.named("users", "user", (user) => readUser(user, folder)),
  };
}

const readContext = (context: Section): Context => ({
  cluster: context.text("cluster"),
  user: context.text("user"),
  namespace: context.text("namespace"),
});

/** Like kubectl, takes `host:port` for plain HTTP, as `kubectl proxy` serves it. With settings for TLS it stays an error. */
function readServer(cluster: Section): string {
  const server = cluster.text("server");
  const hasTls =
    cluster.text("certificate-authority") + cluster.text("certificate-authority-data") !== "" ||
    cluster.flag("insecure-skip-tls-verify");
  return !hasTls && /^[\w.:[\]-]+\/?$/.test(server) ? `http://${server}` : server;
}

const readCluster = (cluster: Section, folder: string): ClusterEntry => ({
  server: readServer(cluster),
  serverName: cluster.text("tls-server-name"),
  skipsVerification: cluster.flag("insecure-skip-tls-verify"),
  authority: {
    file: cluster.file("certificate-authority", folder),
    data: cluster.base64("certificate-authority-data"),
  },
  proxyUrl: cluster.text("proxy-url"),
  pluginConfig: cluster
    .sections("extensions")
    .find((extension) => extension.text("name") === "client.authentication.k8s.io/exec")
    ?.raw("extension"),
});

const readUser = (user: Section, folder: string): User => ({
  certificate: { file: user.file("client-certificate", folder), data: user.base64("client-certificate-data") },
  key: { file: user.file("client-key", folder), data: user.base64("client-key-data") },
  token: user.text("token"),
  tokenFile: user.file("tokenFile", folder),
  username: user.text("username"),
  password: user.text("password"),
  impersonation: {
    user: user.text("as"),
    uid: user.text("as-uid"),
    groups: user.texts("as-groups"),
    extra: user.section("as-user-extra", (extra) => extra.each((name) => extra.texts(name))) ?? {},
  },
  authProvider: user.section("auth-provider", (provider) => ({
    name: provider.text("name"),
    config: provider.section("config", (config) => config.each((name) => config.text(name))) ?? {},
  })),
  exec: user.section("exec", (exec) => readExec(exec, folder)),
});

const readExec = (exec: Section, folder: string): ExecPlugin => ({
  // A command without a slash is searched on the PATH.
  command: exec.text("command").includes("/") ? exec.file("command", folder) : exec.text("command"),
  args: exec.texts("args"),
  env: Object.fromEntries(exec.sections("env").map((variable) => [variable.text("name"), variable.text("value")])),
  apiVersion: exec.text("apiVersion"),
  installHint: exec.text("installHint"),
  providesClusterInfo: exec.flag("provideClusterInfo"),
  interactiveMode: exec.text("interactiveMode"),
});
