// The last step of the operator's start: opens its ports once the configuration is complete, then joins the election.
import { systemClock } from "../../core/lib/index.ts";
import { abortable } from "../abortable.ts";
import { waitForEnvoysToSync } from "../envoys-first.ts";
import { listenForProxies } from "../listening.ts";
import type { OperatorOptions } from "../options.ts";
import type { OperatorParts } from "./assembly.ts";

export type Serving = {
  /** Resolves once the replica serves Envoys and has joined the leader election, or was stopped before that. */
  readonly started: Promise<void>;
  /** Resolves once no port is being opened. */
  readonly opened: () => Promise<unknown>;
};

export function startServing(
  options: OperatorOptions,
  parts: OperatorParts,
  { translated, onServing }: { readonly translated: Promise<void>; readonly onServing: () => void },
  signal: AbortSignal,
): Serving {
  const { ads, identity, admission, dashboard, applier, nodes, meshAuthority, reconciler, modules, election } = parts;
  let listening: Promise<void> | undefined;
  async function listen(): Promise<void> {
    const port = await listenForProxies(ads, options.adsPort, identity.credentials);
    options.logger.info({ port }, "serving proxies");
    await admission.listen();
    await dashboard?.listen();
  }

  /** Serves only after everything was read: no Envoy may get, and no status describe, a partial configuration. */
  async function serve(): Promise<void> {
    await abortable(Promise.all([translated, applier.synced, nodes?.synced(), meshAuthority?.synced()]), signal);
    await abortable(parts.firstClass.create(), signal);
    // The addresses and ports of the Gateways are known now. Wait until the reconciler has taken them in.
    await reconciler.settled();
    // Wait until the modules are downloaded, or Envoys that already run one would be switched to its `failStrategy`. Do
    // not wait for their trials: the pod of a trial downloads its module from the port that is opened below.
    await abortable(modules.fetched(), signal);
    await reconciler.settled();
    if (signal.aborted) return;
    await (listening = listen());
    onServing();
    const routes = reconciler.translation.rules.size();
    await abortable(waitForEnvoysToSync({ routes, attendees: ads.attendees, clock: systemClock }), signal);
    if (signal.aborted) return;
    // Statuses are computed only now. Join the election afterwards, because a leader must not write before it knows them.
    await reconciler.started();
    parts.health.start();
    options.onStarted?.();
    if (!signal.aborted) election.start();
  }

  return { started: serve(), opened: () => Promise.allSettled([listening]) };
}
