// Connects `npm run deploy` to a cluster: fixes kubectl's context, and reads the architectures of the nodes.
import { ImageError, messageOf } from "../image-error.ts";
import { type Architecture, architectures } from "../platform.ts";
import { report } from "../progress.ts";
import { mustRun } from "../run-command.ts";

/** npm runs scripts in the project's root. This is the user's folder, to which their paths are relative. */
export const userFolder = process.env["INIT_CWD"] ?? process.cwd();

export type Kubectl = (args: readonly string[], input?: string) => Promise<string>;

export type Connection = {
  readonly context: string;
  /** Runs kubectl with that context, even if the user switches to another during the build. */
  readonly kubectl: Kubectl;
  /** The processor architectures of the nodes. */
  readonly architectures: readonly Architecture[];
};

/** Says in one line if kubectl or the cluster is missing. `create` is a command that creates a cluster. */
export async function connectKubectl(requestedContext: string | undefined, create: string): Promise<Connection> {
  const current = ["kubectl", "config", "view", "--output=jsonpath={.current-context}"];
  const context = requestedContext ?? (await mustRun(current, userFolder)).trim();
  if (context === "")
    throw new ImageError(`kubectl has no current context: choose one with --context, or run \`${create}\``);
  const kubectl: Kubectl = (args, input) => mustRun(["kubectl", `--context=${context}`, ...args], userFolder, input);
  const nodes = await kubectl(["get", "nodes", "--output=jsonpath={.items[*].status.nodeInfo.architecture}"]).catch(
    (error: unknown) => {
      throw new ImageError(`cannot read the cluster of context ${context}: ${messageOf(error).split("\n").at(-1)}`);
    },
  );
  report(`reading the cluster of context ${context}`);
  const needed = architectures.filter((name) => nodes.split(" ").includes(name));
  return { context, kubectl, architectures: needed.length > 0 ? needed : architectures };
}
