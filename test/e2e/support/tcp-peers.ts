import { type ChildProcess, spawn } from "node:child_process";
import { fileURLToPath } from "node:url";
import type { TestPod } from "../../../operator/src/mesh/node/testing/index.ts";
import { poll } from "../../support/wait.ts";

const program = fileURLToPath(new URL("tcp-peer.ts", import.meta.url));

export type TcpPeer = {
  readonly write: (text: string) => void;
  /** Closes the client's half of the connection. */
  readonly end: () => void;
  readonly untilReceived: (text: string) => Promise<unknown>;
  /** Resolves to all that it has received, when the connection has ended. */
  readonly closed: Promise<string>;
};

/** Servers and clients in pods. A server says `hello `, repeats what it gets, and answers the client's end with `bye`. */
export function createTcpPeers() {
  const children: ChildProcess[] = [];

  function start({ namespace }: TestPod, ...args: readonly string[]): TcpPeer {
    const child = spawn("ip", ["netns", "exec", namespace, process.execPath, program, ...args], {
      stdio: ["pipe", "pipe", "inherit"],
    });
    children.push(child);
    let received = "";
    child.stdin.on("error", () => child.stdin.destroy());
    child.stdout.setEncoding("utf8").on("data", (chunk: string) => (received += chunk));
    return {
      write: (text) => void child.stdin.write(text),
      end: () => void child.stdin.end(),
      untilReceived: (text) => poll(`the text ${text}`, async () => received.includes(text) || undefined),
      closed: new Promise((resolve) => child.once("close", () => resolve(received))),
    };
  }

  return {
    serve: (pod: TestPod, port: number) => start(pod, String(port)).untilReceived("listening"),
    dial: (pod: TestPod, host: string, port: number) => start(pod, String(port), host),
    close: () => {
      for (const child of children) child.kill("SIGKILL");
    },
  };
}
