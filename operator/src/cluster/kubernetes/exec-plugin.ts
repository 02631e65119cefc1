// Runs a kubeconfig's `exec` credential plugin, as kubectl does, to get a token or a client certificate.
import { type ChildProcess, spawn } from "node:child_process";
import type { RequestOptions } from "node:https";
import { Readable } from "node:stream";
import { isatty } from "node:tty";
import { ExecAuth } from "@kubernetes/client-node/dist/exec_auth.js";
import { fieldsOf, messageOf } from "../../core/lib/index.ts";
import type { ExecFields } from "./kubeconfig-file.ts";

type PluginEnv = Readonly<Record<string, string | undefined>>;

const apiVersions = ["client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1"];
const maxOutputBytes = 2 ** 24;
/** The maximum length of a plugin's error output in messages. */
const maxStderrLength = 500;

/**
 * Returns a function that adds a plugin's credentials to a request. client-node runs the plugin, and again when they have expired.
 * `cluster` has the form of the ExecCredential API.
 * https://kubernetes.io/docs/reference/access-authn-authz/authentication/#client-go-credential-plugins
 */
export function createExecPlugin(
  exec: ExecFields,
  env: PluginEnv,
): (request: RequestOptions, cluster: object) => Promise<void> {
  const { command = "", apiVersion = "", interactiveMode, installHint = "" } = exec;
  const auth = new ExecAuth();
  return async (request, cluster) => {
    if (!apiVersions.includes(apiVersion))
      throw new Error(
        `the plugin ${command} has the apiVersion ${JSON.stringify(apiVersion)}: ${apiVersions.join(" and ")} are supported`,
      );
    const interactive = interactiveMode !== "Never" && isatty(0) && isatty(2);
    if (interactiveMode === "Always" && !interactive)
      throw new Error(`the plugin ${command} needs a terminal, but there is none`);
    let child: ChildProcess | undefined;
    // We start the plugin ourselves, by replacing a private function of client-node. Its own function would tell the
    // plugin nothing about the cluster, and would hide the plugin's prompts and links for signing in.
    auth["execFn"] = () =>
      (child = spawnPlugin(exec, env, { interactive, ...(exec.provideClusterInfo && { cluster }) }));
    const error: unknown = await auth.applyAuthentication({ name: "user", exec }, request).catch((why: unknown) => why);
    const hasFailed = child !== undefined && child.exitCode !== 0;
    const outputError = hasFailed ? undefined : outputProblem(auth["tokenCache"]["user"], apiVersion);
    if (!hasFailed && outputError === undefined) return;
    // Clears client-node's cache, so that the next request runs the plugin again.
    auth.setPolicy();
    if (!hasFailed) throw new Error(`invalid output of the plugin ${command}: ${outputError}`);
    const words = [`the plugin ${command} ${describePluginFailure(child, error)}`, installHint.trim()];
    throw new Error(words.filter((text) => text !== "").join(": "));
  };
}

function spawnPlugin(
  { command = "", args = [], env: pluginEnv = [], apiVersion }: ExecFields,
  env: PluginEnv,
  spec: { interactive: boolean },
) {
  const info = JSON.stringify({ apiVersion, kind: "ExecCredential", spec });
  const variables = Object.fromEntries(pluginEnv.map(({ name = "", value = "" }) => [name, value]));
  const child = spawn(command, args, {
    env: { ...env, ...variables, KUBERNETES_EXEC_INFO: info },
    stdio: [spec.interactive ? "inherit" : "ignore", "pipe", isatty(2) ? "inherit" : "pipe"],
  });
  for (const pipe of [child.stdout, child.stderr]) {
    let length = 0;
    pipe?.on("data", (chunk: string) => (length += chunk.length) > maxOutputBytes && pipe.destroy());
  }
  return Object.assign(child, { stderr: child.stderr ?? Readable.from([]) });
}

/** client-node throws Node's error if the plugin did not start, and otherwise one with the plugin's stderr. */
function describePluginFailure(child: ChildProcess | undefined, error: unknown): string {
  const { code } = fieldsOf(error);
  if (typeof code === "string") return `${code === "ENOENT" ? "was not found" : "failed"} (${code})`;
  const stderr = messageOf(error).trim().slice(0, maxStderrLength);
  return `failed (${child?.exitCode ?? child?.signalCode})${stderr && `: ${stderr}`}`;
}

/**
 * Says what is wrong with a plugin's output, if anything. We check it ourselves, because client-node accepts any JSON,
 * and its error for other output would quote secrets.
 */
function outputProblem(output: unknown, apiVersion: string): string | undefined {
  if (output === undefined || output === null) return "it is not JSON";
  if (fieldsOf(output)["apiVersion"] !== apiVersion) return `its apiVersion is not ${apiVersion}`;
  const { token, clientCertificateData: certificate, clientKeyData: key } = fieldsOf(fieldsOf(output)["status"]);
  if ([token, certificate, key].some((value) => typeof (value ?? "") !== "string"))
    return "its credentials are not text";
  if (!certificate !== !key) return "it has a certificate or a key, not both";
  return token || key ? undefined : "it has neither a token nor a certificate";
}
