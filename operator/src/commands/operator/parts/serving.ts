import { abortable } from "../abortable.ts";
import { listenForProxies } from "../listening.ts";
import type { OperatorOptions } from "../options.ts";
import type { Assembly } from "./assembly.ts";

export type Serving = {
  /** Resolves once the replica serves and stands for election, or was stopped before that. */
  readonly started: Promise<void>;
  /** Resolves once no port is being opened. */
  readonly opened: () => Promise<unknown>;
};

/** Opens the ports once the configuration is complete, and then joins the election. */
export function startServing(
  options: OperatorOptions,
  { ads, identity, admission, dashboard, applier, nodes, meshAuthority, reconciler, modules, election }: Assembly,
  { translated, onServing }: { readonly translated: Promise<void>; readonly onServing: () => void },
  signal: AbortSignal,
): Serving {
  let listening: Promise<void> | undefined;
  async function listen(): Promise<void> {
    const port = await listenForProxies(ads, options.adsPort, identity.credentials);
    options.logger.info({ port }, "serving proxies");
    await admission.listen();
    await dashboard?.listen();
  }

  /** Starts to serve only after everything was read: Envoys must not get a partial configuration, and no status may describe one. */
  async function serve(): Promise<void> {
    await abortable(Promise.all([translated, applier.synced, nodes?.synced(), meshAuthority?.synced()]), signal);
    // The placements of proxies are known now, so apply them.
    await reconciler.settled();
    // Wait for the modules first, or Envoys that run one would get its fail strategy while this replica downloads it.
    // Trials need the mirror.
    await abortable(modules.fetched(), signal);
    await reconciler.settled();
    if (signal.aborted) return;
    await (listening = listen());
    onServing();
    // Statuses and infrastructure come second. Nothing may be written before the statuses are known.
    await reconciler.started();
    options.onStarted?.();
    if (!signal.aborted) election.start();
  }

  return { started: serve(), opened: () => Promise.allSettled([listening]) };
}
