// Keeps the nftables rules of a mesh node up to date, each change in one transaction. A capture redirects pods'
// connections to a Service port to the node's Envoy. Captures that fail open expire unless they are renewed.
import { deepEqual, type Logger, messageOf } from "../../core/lib/index.ts";
import type { CapturePoint } from "../../xds/index.ts";
import { formatCaptureTest, type TestTarget } from "./capture-test.ts";
import type { Capture } from "./captures.ts";
import type { Enforcer } from "./enforcer.ts";
import { formatFlag } from "./handover-flags.ts";
import type { Lapses } from "./lapses.ts";
import { applyRules, listTable } from "./nft.ts";
import { removeReplyRouting, routeReplies } from "./reply-routing.ts";
import {
  formatCaptures,
  formatFailClosedExpiry,
  formatPause,
  formatTable,
  formatTableRemoval,
  renewalMs,
} from "./ruleset.ts";
import type { RunProgram } from "./run-program.ts";
import { upgradeHoldRemoval } from "./upgrade-hold.ts";

export type CaptureKeeper = {
  /** Writes these captures. Resolves when the kernel has them, or newer ones. */
  readonly set: (captures: readonly Capture[]) => Promise<void>;
  /** Makes new captured connections wait for the next process, starting with the next write. */
  readonly pause: () => void;
  /** The captures of the last `set`. Undefined before the first. */
  readonly wanted: () => readonly Capture[] | undefined;
  /** Why the last write failed; undefined if it succeeded. */
  readonly problem: () => string | undefined;
  /** Stops renewing the captures, and leaves the rules to another process. */
  readonly leave: () => Promise<void>;
  /** Stops renewing the captures, and removes all rules unless captures remain. */
  readonly close: () => Promise<void>;
};

export type CaptureKeeperOptions = {
  /** Where Envoy receives captured connections. */
  readonly point: CapturePoint;
  /** The address and port that `gatewright capture-test` calls. Undefined until they are known. */
  readonly testTarget?: () => TestTarget | undefined;
  readonly logger: Logger;
  readonly run: RunProgram;
};

/**
 * How long captures that fail closed last after SIGTERM. They must expire, because the signal may mean that the mesh is
 * being uninstalled, and then nothing would ever remove them.
 */
const uninstallTimeout = "10m";

/**
 * The table that administrators can create at boot with charts/host/gatewright-mesh.nft. While it exists, captures that
 * fail closed never expire.
 */
const stayClosedTable = "inet gatewright_stay_closed";

/** Calls `onChange` with the captures once the kernel has them. */
export function createCaptureKeeper(
  { point: capturePoint, run, logger, testTarget }: CaptureKeeperOptions,
  lapses: Pick<Lapses, "onWritten">,
  onChange: (captures: readonly Capture[]) => void,
  enforcer: Omit<Enforcer, "set" | "report">,
): CaptureKeeper {
  let desiredCaptures: readonly Capture[] | undefined;
  let appliedCaptures: readonly Capture[] | undefined;
  let writing: Promise<void> | undefined;
  let problem: string | undefined;
  let isPaused = false;

  async function setFailClosedExpiry(timeout: string | undefined): Promise<void> {
    await applyRules(run, formatFailClosedExpiry(await listTable(run), timeout));
  }

  /** Writes the rules, and does so again if the desired ones have changed during the write. */
  async function writeRules(): Promise<void> {
    // While Envoy waits for its first configuration, existing captures that fail closed must not expire.
    if (desiredCaptures === undefined) await setFailClosedExpiry(undefined);
    for (let done = false; !done;) {
      const [captures, wasPaused] = [desiredCaptures, isPaused];
      if (captures === undefined) return;
      const testedTarget = testTarget?.();
      const mtls = await enforcer.prepare();
      if (captures.length > 0 || testedTarget !== undefined || mtls.isEnforced) await routeReplies(capturePoint, run);
      const startedMs = performance.now();
      // Each write declares the table and its chains again, because somebody may have flushed them.
      await applyRules(
        run,
        formatTable(capturePoint) +
          formatCaptures(captures, appliedCaptures ?? []) +
          formatCaptureTest(capturePoint, testedTarget) +
          mtls.commands +
          formatPause(wasPaused ? capturePoint.addresses : []) +
          formatFlag("owner", capturePoint.port, !wasPaused) +
          formatFlag("alive", capturePoint.port, true) +
          (appliedCaptures === undefined ? upgradeHoldRemoval : ""),
      );
      if (problem !== undefined) logger.info({}, "the node's nftables rules can be written again");
      problem = undefined;
      lapses.onWritten(startedMs, captures);
      if (!deepEqual(appliedCaptures, captures)) onChange(captures);
      appliedCaptures = captures;
      done = (await mtls.onWritten()) && wasPaused === isPaused && deepEqual(desiredCaptures, captures);
    }
  }

  function update(): Promise<void> {
    writing ??= writeRules()
      .catch((error: unknown) => {
        if (problem === undefined)
          logger.error({ err: messageOf(error) }, "the node's nftables rules cannot be written; trying again");
        problem = messageOf(error);
      })
      .finally(() => (writing = undefined));
    return writing;
  }

  const renewalTimer = setInterval(() => void update(), renewalMs);

  async function stopRenewing(): Promise<void> {
    clearInterval(renewalTimer);
    await writing;
  }

  return {
    set: (captures) => {
      desiredCaptures = captures;
      return update();
    },
    pause: () => {
      isPaused = true;
    },
    wanted: () => desiredCaptures,
    problem: () => problem,
    leave: stopRenewing,
    close: async () => {
      await stopRenewing();
      if (appliedCaptures?.length === 0 && !enforcer.isInUse()) {
        await run("nft", ["-f", "-"], formatTableRemoval());
        await removeReplyRouting(capturePoint, run);
      } else if ((await run("nft", [`list table ${stayClosedTable}`])).code !== 0)
        await setFailClosedExpiry(uninstallTimeout).catch((error: unknown) =>
          logger.error({ err: messageOf(error) }, "the node's nftables rules cannot be written, and will not expire"),
        );
    },
  };
}
