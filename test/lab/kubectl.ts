// Calls of kubectl in the lab's `kubectl-server`, which runs kubectl's own code with a fraction of a new process's CPU.
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import type { CommandResult } from "./run-command.ts";

/**
 * About the time that kubectl takes to start on a busy machine. Faster calls would outrun Kubernetes' own controllers:
 * for example, a new pod is refused until its namespace has got a ServiceAccount. Unlike a start, the pause takes no CPU.
 */
const paceMs = 300;

const servedCommands = new Set(["apply", "create", "delete", "exec", "get", "logs", "patch", "rollout", "wait"]);

/** The server has only the common commands, and another working folder, so it reads no file but the input. */
export function isServed(args: readonly string[]): boolean {
  const command = args.find((arg) => !arg.startsWith("-")) ?? "";
  const own = args.slice(0, args.includes("--") ? args.indexOf("--") : undefined);
  return servedCommands.has(command) && !own.some((arg) => arg !== "--filename=-" && /^(-f|-k|--.*file)/.test(arg));
}

export async function callKubectl(socketPath: string, args: readonly string[], input = ""): Promise<CommandResult> {
  await sleep(paceMs);
  const sent = request({ socketPath, method: "POST", agent: false }).end(JSON.stringify({ args, input }));
  const [response] = (await once(sent, "response")) as [IncomingMessage];
  return (await json(response)) as CommandResult;
}

/**
 * kubectl reads the cluster's OpenAPI documents before it applies, which takes most of its CPU. A server-side apply
 * does not need them, because the API server rejects unknown fields in it anyway. For a List or a review, kubectl waits
 * at most 32 seconds for one document with all schemas, and a busy API server needs longer to merge our CRDs into it.
 */
export function withoutSchemas(args: readonly string[], input: string): readonly string[] {
  const readsAllSchemas = args.some((arg) => /^(apply|create)$/.test(arg)) && /"kind":"(List|\w+Review)"/.test(input);
  const isChosen = args.some((arg) => arg.startsWith("--validate"));
  return (args.includes("--server-side") || readsAllSchemas) && !isChosen ? [...args, "--validate=false"] : args;
}
