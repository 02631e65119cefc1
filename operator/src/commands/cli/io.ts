import type { Terminal } from "../../standalone/index.ts";
import { terminationSignals } from "./end-signals.ts";

/** A command's input and output, replaceable in tests. */
export type Io = {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  /** Reads standard input, and stops once it exceeds the size limit. */
  readonly readStdin: () => Promise<Uint8Array>;
  readonly env: NodeJS.ProcessEnv;
  /** Standard output, if it is a terminal. */
  readonly terminal: Terminal | undefined;
  /** Calls `listener` on each termination signal. Returns a function that unsubscribes. */
  readonly onEndRequest: (listener: () => void) => () => void;
};

/**
 * Larger than the size limit of a file, so that input which is cut off here is rejected as too large. That limit is not
 * imported, so that help loads fast.
 */
const maxStdinBytes = 64 * 1024 * 1024;

export const processIo: Io = {
  out: (text) => void process.stdout.write(text),
  err: (text) => void process.stderr.write(text),
  readStdin: async () => {
    const chunks: Buffer[] = [];
    let size = 0;
    for await (const chunk of process.stdin) {
      chunks.push(Buffer.from(chunk));
      size += chunk.length;
      if (size > maxStdinBytes) break;
    }
    return Buffer.concat(chunks);
  },
  env: process.env,
  terminal: process.stdout.isTTY ? process.stdout : undefined,
  onEndRequest: (listener) => {
    for (const signal of terminationSignals) process.on(signal, listener);
    return () => {
      for (const signal of terminationSignals) process.off(signal, listener);
    };
  },
};

export const exitCodes = {
  ok: 0,
  /** The command ran and found problems in its input. */
  problems: 1,
  /** The command could not run: wrong usage, nothing to read, or no Envoy. */
  failed: 2,
  /** `explain` or `doctor` met something that it cannot evaluate. */
  cannotSay: 3,
} as const;

export type ExitCode = (typeof exitCodes)[keyof typeof exitCodes];

/** Receives a command's exit code, which commander cannot return. */
export type SetExitCode = (code: ExitCode) => void;
