// Reads the logs of an Envoy child process through named pipes. Envoy writes a log in pieces that end anywhere in a
// line, and without hot restart no lock keeps its processes apart (`AccessLogFileImpl::doWrite`). So Envoys must not
// share a file: each gets its own pipes, and we pass on whole lines.
import { execFile, type StdioOptions } from "node:child_process";
import { closeSync, constants, openSync } from "node:fs";
import { rm } from "node:fs/promises";
import { Socket } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";

/** Receives one or more lines, each with its newline. */
export type OnLines = (lines: Buffer) => void;

/** What receives the output of an Envoy. Output without a receiver is discarded. */
export type Outputs = {
  readonly stdout?: OnLines;
  readonly accessLog?: OnLines;
  readonly requests?: OnLines;
};

/** The paths by which Envoy's configuration names the outputs. */
export const outputPaths = { accessLog: "/dev/fd/3", requests: "/dev/fd/4" } as const;

export const byLine =
  (onLine: (line: string) => void): OnLines =>
  (lines) => {
    for (const line of lines.toString().split(/\r?\n/).slice(0, -1)) onLine(line);
  };

/** Runs a process with pipes for its outputs, and resolves when it has exited and all its lines are passed on. */
export async function withOutputs<Result>(
  folder: string,
  { outputs = {}, stdout }: { readonly outputs?: Outputs; readonly stdout?: number },
  run: (stdio: StdioOptions) => Promise<Result>,
): Promise<Result> {
  const pipes: NamedPipe[] = [];
  async function open(name: keyof Outputs, otherwise?: number): Promise<number | "ignore"> {
    const output = outputs[name];
    if (output === undefined) return otherwise ?? "ignore";
    const pipe = await openPipe(join(folder, `${name}.pipe`), output);
    pipes.push(pipe);
    return pipe.fd;
  }
  try {
    return await run(["ignore", await open("stdout", stdout), "pipe", await open("accessLog"), await open("requests")]);
  } finally {
    await Promise.all(pipes.map(({ close }) => close()));
  }
}

type NamedPipe = { readonly fd: number; readonly close: () => Promise<void> };

const newline = Buffer.from("\n");
/** How long we wait for the end of a pipe. A native module may have started a process that keeps it open. */
const lingerMs = 1_000;

/** Opens a named pipe. Envoy opens each log by its path, which fails for the sockets that Node gives its children. */
async function openPipe(path: string, onLines: OnLines): Promise<NamedPipe> {
  await rm(path, { force: true });
  await promisify(execFile)("mkfifo", ["-m", "600", path]);
  const fd = openSync(path, constants.O_RDWR);
  const reader = new Socket({ fd: openSync(path, constants.O_RDONLY | constants.O_NONBLOCK), writable: false });
  const closed = new Promise((resolve) => reader.once("close", resolve));
  let partialLine: Buffer[] = [];
  reader.on("data", (piece: Buffer) => {
    const end = piece.lastIndexOf(newline) + 1;
    if (end > 0) {
      onLines(Buffer.concat([...partialLine, piece.subarray(0, end)]));
      partialLine = [];
    }
    if (end < piece.length) partialLine.push(piece.subarray(end));
  });
  return {
    fd,
    close: async () => {
      closeSync(fd);
      // `setImmediate` lets Node read the pipe once more, in case the event loop was blocked.
      const timer = setTimeout(() => setImmediate(() => reader.destroy()), lingerMs);
      await closed;
      clearTimeout(timer);
      if (partialLine.length > 0) onLines(Buffer.concat([...partialLine, newline]));
    },
  };
}
