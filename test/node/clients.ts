// Commands for the cluster and its node. They work only in the network of namespace.ts.
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { LabError, mustRun } from "../lab/index.ts";
import { poll } from "../support/wait.ts";
import { networks, ports, program, runFile } from "./places.ts";
import { step } from "./progress.ts";

export const kubeconfigFile = runFile("admin.conf");

export const kubectl = (args: readonly string[], input = ""): Promise<string> =>
  mustRun([program("kubectl"), `--kubeconfig=${kubeconfigFile}`, `--cache-dir=${runFile("cache")}`, ...args], {
    input,
  });

export const helm = (...args: readonly string[]): Promise<string> =>
  mustRun([program("helm"), `--kubeconfig=${kubeconfigFile}`, ...args]);

export const apply = (namespace: string, ...items: readonly object[]): Promise<string> =>
  kubectl(
    ["apply", "--server-side", "--force-conflicts", "--validate=false", `--namespace=${namespace}`, "--filename=-"],
    JSON.stringify({ apiVersion: "v1", kind: "List", items }),
  );

export async function get<T>(namespace: string, ...args: readonly string[]): Promise<T> {
  const found: T = JSON.parse(await kubectl(["get", `--namespace=${namespace}`, "--output=json", ...args]));
  return found;
}

/** Runs a script as root on the node, and returns its output. Throws if a command fails. */
export async function guest(script: string): Promise<string> {
  const socket = connect(ports.shell, networks.IPv4.node);
  socket.end(`(set -e\n${script}\n) </dev/null; echo "exit code $?"\n`);
  const [, output = "", code] = /^(.*)exit code (\d+)\n$/s.exec(await text(socket)) ?? [];
  if (code !== "0") throw new LabError(`on the node, ${script.split("\n")[0]} has failed: ${output}`);
  return output.trim();
}

/** Polls gently, since the emulator needs the CPU, until the result is neither undefined nor false. */
export const waitFor = <T>(what: string, ask: () => Promise<T | undefined | false>, minutes = 10): Promise<T> =>
  step(`waiting for ${what}`, () =>
    poll(
      what,
      async () => {
        await sleep(1_500);
        const answer = await ask();
        return answer === false ? undefined : answer;
      },
      minutes * 60_000,
    ),
  );

/** Faster than `apply` for thousands of objects. */
export const create = (namespace: string, items: readonly object[]): Promise<string> =>
  kubectl(
    ["create", "--validate=false", `--namespace=${namespace}`, "--filename=-"],
    JSON.stringify({ apiVersion: "v1", kind: "List", items }),
  );
