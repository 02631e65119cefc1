// Tells from the exit code and the log of an Envoy process whether it crashed, and why.
import { constants } from "node:os";
import { rejectionMessage } from "../../core/envoy-facts/index.ts";

/** The signals that a process gets for its own faults. Envoy's watchdog also sends SIGABRT if a thread hangs. */
const faultSignals = ["SIGSEGV", "SIGABRT", "SIGBUS", "SIGILL", "SIGFPE", "SIGTRAP"] as const;
/** The exit code of Go's runtime after a panic. */
const panicCode = 2;

/** The exit code as shells and Kubernetes report it: 128 plus the number of the signal. */
export const exitCodeOf = (code: number | null, signal: NodeJS.Signals | null): number =>
  signal === null ? (code ?? 0) : 128 + constants.signals[signal];

/** Whether the watchdog has ended Envoy, by its log. */
export const hasHung = (log = ""): boolean => log.includes("Watchdog AbortAction");

/** How Envoy crashed, quoting its log if that says why. Undefined if it ended in another way, or was killed. */
export function describeCrash(exitCode: number, log = ""): string | undefined {
  const how = exitCode === panicCode ? "exit code 2" : faultSignals.find((each) => exitCodeOf(null, each) === exitCode);
  const [cause] = /^(?:panic|fatal error): .*|\bpanicked at .*\n.*|\bCaught [A-Z].*/m.exec(log) ?? [];
  const [, hook] = /#\d+: (envoy_dynamic_module_on_\w+)/.exec(log) ?? [];
  const details = hasHung(log) ? "a thread hung" : (cause ?? how);
  return how && rejectionMessage([details, ...(hook ? ["in", hook] : [])].join(" "));
}

/** Whether Go's runtime has panicked because a module passed Envoy a Go pointer, as modules of Envoy's Go SDK do. */
export const isCgoCheckPanic = (log: string): boolean => /\bcgo\b.*Go pointer/.test(log);

export const godebugSetting = "spec.proxy.env: {GODEBUG: cgocheck=0} in the MeshConfig";
