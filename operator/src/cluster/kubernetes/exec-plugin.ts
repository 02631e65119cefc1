import { type ChildProcess, spawn } from "node:child_process";
import type { Readable } from "node:stream";
import { isatty } from "node:tty";
import type { ExecPlugin } from "./kubeconfig-file.ts";
import { Misfit, Section } from "./section.ts";

/** A token, a client certificate with its key, or both. */
export type PluginCredential = { readonly token: string; readonly certificate: string; readonly key: string };

/** The cluster in the form of the ExecCredential API. */
export type PluginCluster = Readonly<Record<string, unknown>>;

const apiVersions = ["client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1"];
const maxOutputLength = 2 ** 24;
/** The maximum length of a plugin's error output in messages. */
const maxComplaint = 500;

/**
 * Returns a function that runs an exec plugin for credentials, and again when they have expired.
 * https://kubernetes.io/docs/reference/access-authn-authz/authentication/#client-go-credential-plugins
 */
export function createPlugin(
  plugin: ExecPlugin,
  describeCluster: () => Promise<PluginCluster>,
  env: Readonly<Record<string, string | undefined>>,
): () => Promise<PluginCredential> {
  let last: PluginCredential | undefined;
  let expiry = Number.POSITIVE_INFINITY;
  return async () => {
    if (last !== undefined && Date.now() < expiry) return last;
    const cluster = plugin.providesClusterInfo ? await describeCluster() : undefined;
    const { credential, expiresAt } = readCredential(plugin, await run(plugin, cluster, env));
    last = credential;
    expiry = expiresAt;
    return credential;
  };
}

async function run(
  { command, args, env: own, apiVersion, installHint, interactiveMode }: ExecPlugin,
  cluster: PluginCluster | undefined,
  env: Readonly<Record<string, string | undefined>>,
): Promise<string> {
  if (!apiVersions.includes(apiVersion))
    throw new Error(
      `the plugin ${command} has the apiVersion ${JSON.stringify(apiVersion)}: ${apiVersions.join(" and ")} are supported`,
    );
  const interactive = interactiveMode !== "Never" && isatty(0) && isatty(2);
  if (interactiveMode === "Always" && !interactive)
    throw new Error(`the plugin ${command} needs a terminal, but there is none`);
  const spec = { interactive, ...(cluster && { cluster }) };
  const info = JSON.stringify({ apiVersion, kind: "ExecCredential", spec });
  // Plugins print links for signing in, and ask for passwords.
  const child = spawn(command, args, {
    env: { ...env, ...own, KUBERNETES_EXEC_INFO: info },
    stdio: [interactive ? "inherit" : "ignore", "pipe", isatty(2) ? "inherit" : "pipe"],
  });
  const [output, complaints, failure] = await Promise.all([
    readAll(child.stdout),
    readAll(child.stderr),
    failureOf(child),
  ]);
  if (failure === undefined) return output;
  const words = [complaints.trim().slice(0, maxComplaint), installHint.trim()].filter((text) => text !== "");
  throw new Error([`the plugin ${command} ${failure}`, ...words].join(": "));
}

/** Node's own message would repeat the arguments, which may contain secrets. */
const failureOf = (child: ChildProcess): Promise<string | undefined> =>
  new Promise((done) => {
    child.on("error", ({ code }: NodeJS.ErrnoException) =>
      done(`${code === "ENOENT" ? "was not found" : "failed"} (${code})`),
    );
    child.on("close", (code, signal) => done(code === 0 ? undefined : `failed (${code ?? signal})`));
  });

/** Closes a pipe that does not end. */
async function readAll(pipe: Readable | null): Promise<string> {
  let text = "";
  for await (const chunk of pipe?.setEncoding("utf8") ?? []) {
    text += String(chunk);
    if (text.length > maxOutputLength) break;
  }
  return text;
}

function readCredential(
  { command, apiVersion }: ExecPlugin,
  output: string,
): { readonly credential: PluginCredential; readonly expiresAt: number } {
  const refuse = (why: string) => new Error(`invalid output of the plugin ${command}: ${why}`);
  const answer = readAnswer(output);
  if (typeof answer === "string") throw refuse(answer);
  if (answer.apiVersion !== apiVersion) throw refuse(`its apiVersion is not ${apiVersion}`);
  const { token, certificate, key, expiry } = answer;
  if ((certificate === "") !== (key === "")) throw refuse("it has a certificate or a key, not both");
  if (token + key === "") throw refuse("it has neither a token nor a certificate");
  const expiresAt = Date.parse(expiry);
  return {
    credential: { token, certificate, key },
    expiresAt: Number.isNaN(expiresAt) ? Number.POSITIVE_INFINITY : expiresAt,
  };
}

function readAnswer(output: string) {
  try {
    const answer = new Section(JSON.parse(output));
    const status = new Section(answer.raw("status"), ["status"]);
    return {
      apiVersion: answer.text("apiVersion"),
      token: status.text("token"),
      certificate: status.text("clientCertificateData"),
      key: status.text("clientKeyData"),
      expiry: status.text("expirationTimestamp"),
    };
  } catch (error) {
    // The error of `JSON.parse` would quote the output, which may contain secrets.
    return error instanceof Misfit ? error.message : "it is not JSON";
  }
}
