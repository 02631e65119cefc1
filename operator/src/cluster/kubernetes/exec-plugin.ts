// Runs a kubeconfig's `exec` credential plugin, as kubectl does, to get a token or a client certificate. client-node
// would hide the plugin's prompts and links for signing in, tell it nothing about the cluster, and quote its output.
import { spawn } from "node:child_process";
import { once } from "node:events";
import type { RequestOptions } from "node:https";
import { isatty } from "node:tty";
import { fieldOf, parseJson, readUpTo, textOf } from "../../core/lib/index.ts";
import type { ExecFields } from "./kubeconfig-file.ts";

type PluginEnv = Readonly<Record<string, string | undefined>>;
type PluginCredentials = { readonly options: RequestOptions; readonly expiresAtMs: number };

const apiVersions = ["client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1"];
const maxOutputBytes = 2 ** 24;
/** The maximum length of a plugin's error output in messages. */
const maxStderrLength = 500;

/**
 * Returns a function that adds a plugin's credentials to a request. The plugin runs again when they have expired.
 * `cluster` has the form of the ExecCredential API.
 * https://kubernetes.io/docs/reference/access-authn-authz/authentication/#client-go-credential-plugins
 */
export function createExecPlugin(
  exec: ExecFields,
  env: PluginEnv,
): (request: RequestOptions, cluster: object) => Promise<void> {
  let last: PluginCredentials | undefined;
  return async (request, cluster) => {
    if (last === undefined || last.expiresAtMs <= Date.now()) last = parseOutput(await run(exec, env, cluster), exec);
    Object.assign(request, last.options);
  };
}

async function run(exec: ExecFields, env: PluginEnv, cluster: object): Promise<string> {
  const { command = "", args = [], env: pluginEnv = [], apiVersion = "", interactiveMode, installHint = "" } = exec;
  const pluginError = (...parts: readonly string[]) =>
    new Error(`the plugin ${command} ${parts.filter((part) => part !== "").join(": ")}`);
  if (!apiVersions.includes(apiVersion))
    throw pluginError(`has the apiVersion ${JSON.stringify(apiVersion)}`, `${apiVersions.join(" and ")} are supported`);
  const interactive = interactiveMode !== "Never" && isatty(0) && isatty(2);
  if (interactiveMode === "Always" && !interactive) throw pluginError("needs a terminal, but there is none");
  const spec = { interactive, ...(exec.provideClusterInfo && { cluster }) };
  const variables = Object.fromEntries(pluginEnv.map(({ name = "", value = "" }) => [name, value]));
  async function runToEnd() {
    const child = spawn(command, args, {
      env: { ...env, ...variables, KUBERNETES_EXEC_INFO: JSON.stringify({ apiVersion, kind: "ExecCredential", spec }) },
      stdio: [interactive ? "inherit" : "ignore", "pipe", isatty(2) ? "inherit" : "pipe"],
    });
    const read = async (pipe: typeof child.stdout) => (pipe ? (await readUpTo(pipe, maxOutputBytes)).toString() : "");
    const [output, stderr] = await Promise.all([read(child.stdout), read(child.stderr), once(child, "close")]);
    return { status: child.exitCode ?? child.signalCode, output, stderr };
  }
  // Node's own message can quote an argument or a variable.
  const { status, output, stderr } = await runToEnd().catch((error: unknown) => {
    const code = textOf(fieldOf(error, "code"));
    throw pluginError(`${code === "ENOENT" ? "was not found" : "failed"} (${code})`, installHint.trim());
  });
  if (status === 0) return output;
  throw pluginError(`failed (${status})`, stderr.trim().slice(0, maxStderrLength), installHint.trim());
}

/** Errors never quote the output, which has secrets. */
function parseOutput(text: string, { command, apiVersion }: ExecFields): PluginCredentials {
  const invalidError = (why: string) => new Error(`invalid output of the plugin ${command}: ${why}`);
  const output = parseJson(text);
  if (output === undefined) throw invalidError("it is not JSON");
  if (fieldOf(output, "apiVersion") !== apiVersion) throw invalidError(`its apiVersion is not ${apiVersion}`);
  const [token, cert, key, expiry] = ["token", "clientCertificateData", "clientKeyData", "expirationTimestamp"].map(
    (name) => textOf(fieldOf(fieldOf(output, "status"), name)),
  );
  if (!cert !== !key) throw invalidError("it has a certificate or a key, not both");
  if (!token && !key) throw invalidError("it has neither a token nor a certificate");
  return {
    options: { ...(token && { headers: { Authorization: `Bearer ${token}` } }), ...(key && { cert, key }) },
    expiresAtMs: expiry ? Date.parse(expiry) || 0 : Number.POSITIVE_INFINITY,
  };
}
