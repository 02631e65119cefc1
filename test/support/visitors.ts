// Clients that keep sending requests from another network, such as a lab's.
import { spawn } from "node:child_process";
import path from "node:path";
import { createInterface } from "node:readline";

export type Visitor = {
  readonly url: string;
  readonly headers: Readonly<Record<string, string>>;
  /** Opens a connection for each request. */
  readonly reconnects?: boolean;
  /** Default: 50. */
  readonly pauseMs?: number;
};

export type Visit = {
  /** 0 stands for no answer. */
  readonly status: number;
  readonly error?: string;
  /** The name of the examples' backend that has answered. */
  readonly service?: string | undefined;
  /** The serial number of the server's certificate, which is not verified. */
  readonly certificate?: string | undefined;
};

/** By the visitor's name, in their order. */
export type Visits = Record<string, Visit[]>;

export function startVisitors(
  inside: (command: readonly string[]) => readonly string[],
  visitors: Readonly<Record<string, Visitor>>,
) {
  const script = path.join(import.meta.dirname, "send-visits.ts");
  const [program = "", ...args] = inside([process.execPath, script, JSON.stringify(visitors)]);
  const child = spawn(program, args, { stdio: ["pipe", "pipe", "inherit"] });
  const answers = createInterface(child.stdout)[Symbol.asyncIterator]();
  return {
    /** The visits since the last call. */
    take: async (): Promise<Visits> => (child.stdin.write("\n"), JSON.parse((await answers.next()).value ?? "")),
    [Symbol.dispose]: () => void child.kill(),
  };
}
