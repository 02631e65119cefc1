// A shell process that ends our child Envoys if Gatewright is killed. The kernel cannot end the Envoys for us:
// `PR_SET_PDEATHSIG` exists only on Linux, Node cannot set it, and not every Linux has `setpriv`. If the shell is
// killed together with Gatewright, the Envoys stay. Each Envoy has its own Unix session, so that Ctrl-C reaches only
// Gatewright, which lets requests finish.
import { spawn } from "node:child_process";

/** Ends our Envoys and removes our folder if this process dies without doing so, for example by SIGKILL. */
export type Watchdog = {
  readonly add: (pid: number) => void;
  readonly remove: (pid: number) => void;
  /** Stops the watchdog without any action. */
  readonly close: () => void;
};

// The shell reads from a pipe that ends when we die. Its own session keeps Ctrl-C from ending it.
const script = `
trap '' HUP INT TERM
pids=
while read -r word pid; do
  case $word in
    add) pids="$pids $pid" ;;
    remove) kept=; for each in $pids; do [ "$each" = "$pid" ] || kept="$kept $each"; done; pids=$kept ;;
    close) exit 0 ;;
  esac
done
[ -z "$pids" ] || kill -TERM $pids
rm -rf -- "$1"
`;

/** Starts the process that cleans up if this one dies. It then also removes `folder`. */
export function createWatchdog(folder: string): Watchdog {
  const shell = spawn("/bin/sh", ["-c", script, "gatewright-watchdog", folder], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  shell.unref();
  // If the watchdog cannot run, continue without it.
  shell.on("error", () => undefined);
  shell.stdin.on("error", () => undefined);
  const say = (line: string) => void shell.stdin.write(`${line}\n`);
  return {
    add: (pid) => say(`add ${pid}`),
    remove: (pid) => say(`remove ${pid}`),
    close: () => {
      shell.stdin.end("close\n");
    },
  };
}
