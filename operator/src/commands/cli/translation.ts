// Translates objects to Envoy's configuration once, without a cluster or an Envoy, for commands such as `explain`.
import { assumedAddresses, type TranslationSettings } from "../../gatewayapi/index.ts";
import type { Logger } from "../../core/lib/index.ts";
import { createReconciler, type Reconciler, type ReconcilerOptions } from "../../serve/reconcile/index.ts";
import type { Change } from "../../core/store/index.ts";
import { checkExtension } from "../../xds/index.ts";

export type TranslationOptions = Pick<ReconcilerOptions, "modules" | "needsHost" | "logsBugs" | "startsFast"> & {
  readonly settings: TranslationSettings;
  readonly logger: Logger;
  /** The address on which Envoy listens; the Gateways determine the ports. */
  readonly bindAddress: string;
  /** Invalid objects in files, as `HTTPFilter team-a/x`. */
  readonly invalid?: ReadonlySet<string>;
};

/** Gateways get the addresses that they ask for. */
export type OfflineTranslation = Reconciler & {
  /** Gateways of ours, by key. */
  readonly gateways: readonly string[];
};

export async function translateObjects(
  changes: readonly Change[],
  { bindAddress, invalid = new Set(), ...options }: TranslationOptions,
): Promise<OfflineTranslation> {
  const reconciler = createReconciler({ ...options, checkExtension });
  const { store, ir } = reconciler;
  reconciler.apply(changes);
  reconciler.invalidate(invalid);
  reconciler.synced();
  await reconciler.settled();
  const gateways = [...ir.proxies.keys()].toSorted();
  for (const key of gateways) {
    const spec = store.objects.Gateway.get(key)?.spec;
    if (spec === undefined) continue;
    const placed = assumedAddresses(spec, bindAddress);
    const address = placed.addresses.find(({ type }) => type === "IPAddress")?.value ?? bindAddress;
    reconciler.place(key, { ...placed, bind: (port) => ({ address, port }) });
    reconciler.report(key, { kind: "ready" });
  }
  await reconciler.settled();
  return { ...reconciler, gateways };
}
