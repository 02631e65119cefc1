// Writes the objects' statuses to the files of `--status-dir` in standalone mode, once the Envoys are ready.
import { kinds } from "@gatewright/crd-types";
import type { TranslationSettings } from "../gatewayapi/index.ts";
import { type Clock, type Logger, systemClock } from "../core/lib/index.ts";
import type { Reconciler } from "../serve/reconcile/index.ts";
import { createStatusFiles, type StatusFiles } from "../cluster/writer/index.ts";

export type StatusFileKeeper = Pick<StatusFiles, "close"> & {
  /** Starts to write. Call it when Envoys are ready, or all files would first be written as pending. */
  readonly open: () => void;
};

/** How long to wait for Envoys before writing anyway. */
const maxWaitMs = 10_000;

/** Sets the status files of the last run aside, and writes changed statuses to files once it is opened. */
export function startStatusFileWriter(
  { onRound, statuses }: Pick<Reconciler, "onRound" | "statuses">,
  directory: string,
  { controllerName }: TranslationSettings,
  logger: Logger,
  clock: Clock = systemClock,
): StatusFileKeeper {
  const files = createStatusFiles({
    directory,
    controllerName,
    apiVersionOf: (kind) => kinds[kind].apiVersion,
    clock,
    now: () => new Date(),
    logger,
  });
  files.setAside();
  const pendingKeys = new Set<string>();
  let isOpen = false;
  const write = (keys: Iterable<string>) => files.write([...keys].map((key) => [key, statuses.get(key)] as const));

  function open(): void {
    if (isOpen) return;
    isOpen = true;
    write(pendingKeys);
    pendingKeys.clear();
    // Objects may have been deleted since the last run.
    void files.prune(new Set(statuses.keys()));
  }

  onRound(({ statuses: changed }) => {
    if (isOpen) write(changed);
    else for (const key of changed) pendingKeys.add(key);
  });
  const cancel = clock.after(maxWaitMs, open);
  return {
    open,
    // If the keeper was never opened, closing it writes no files, because not all objects may be known.
    close: async () => {
      cancel();
      await files.close();
    },
  };
}
