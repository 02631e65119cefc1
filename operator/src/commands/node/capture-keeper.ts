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
import { formatCaptures, formatClosedExpiry, formatPause, formatRemoval, formatTable, renewalMs } from "./ruleset.ts";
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
  { point, run, logger, testTarget }: CaptureKeeperOptions,
  lapses: Pick<Lapses, "onWritten">,
  onChange: (captures: readonly Capture[]) => void,
  enforcer: Omit<Enforcer, "set" | "report">,
): CaptureKeeper {
  let wanted: readonly Capture[] | undefined;
  let inEffect: readonly Capture[] | undefined;
  let writing: Promise<void> | undefined;
  let problem: string | undefined;
  let isPaused = false;

  async function expireClosed(timeout: string | undefined): Promise<void> {
    await applyRules(run, formatClosedExpiry(await listTable(run), timeout));
  }

  /** Writes the rules, and does so again if the wanted ones have changed during the write. */
  async function write(): Promise<void> {
    // While Envoy waits for its first configuration, existing captures that fail closed must not expire.
    if (wanted === undefined) await expireClosed(undefined);
    for (let done = false; !done; ) {
      const [captures, wasPaused] = [wanted, isPaused];
      if (captures === undefined) return;
      const tested = testTarget?.();
      const mtls = await enforcer.prepare();
      if (captures.length > 0 || tested !== undefined || mtls.isEnforced) await routeReplies(point, run);
      const startedMs = performance.now();
      // Each write declares the table and its chains again, because somebody may have flushed them.
      await applyRules(
        run,
        formatTable(point) +
          formatCaptures(captures, inEffect ?? []) +
          formatCaptureTest(point, tested) +
          mtls.commands +
          formatPause(wasPaused ? point.addresses : []) +
          formatFlag("owner", point.port, !wasPaused) +
          formatFlag("alive", point.port, true) +
          (inEffect === undefined ? upgradeHoldRemoval : ""),
      );
      if (problem !== undefined) logger.info({}, "the node's nftables rules can be written again");
      problem = undefined;
      lapses.onWritten(startedMs, captures);
      if (!deepEqual(inEffect, captures)) onChange(captures);
      inEffect = captures;
      done = (await mtls.onWritten()) && wasPaused === isPaused && deepEqual(wanted, captures);
    }
  }

  function update(): Promise<void> {
    writing ??= write()
      .catch((error: unknown) => {
        if (problem === undefined)
          logger.error({ err: messageOf(error) }, "the node's nftables rules cannot be written; trying again");
        problem = messageOf(error);
      })
      .finally(() => (writing = undefined));
    return writing;
  }

  const renewing = setInterval(() => void update(), renewalMs);

  async function leave(): Promise<void> {
    clearInterval(renewing);
    await writing;
  }

  return {
    set: (captures) => {
      wanted = captures;
      return update();
    },
    pause: () => {
      isPaused = true;
    },
    wanted: () => wanted,
    problem: () => problem,
    leave,
    close: async () => {
      await leave();
      if (inEffect?.length === 0 && !enforcer.isInUse()) {
        await run("nft", ["-f", "-"], formatRemoval());
        await removeReplyRouting(point, run);
      } else if ((await run("nft", [`list table ${stayClosedTable}`])).code !== 0)
        await expireClosed(uninstallTimeout).catch((error: unknown) =>
          logger.error({ err: messageOf(error) }, "the node's nftables rules cannot be written, and will not expire"),
        );
    },
  };
}
