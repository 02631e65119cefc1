// Sets up how an operator replica downloads dynamic modules and wasm plugins and serves them to Envoys (delivery), and
// how replicas share their cached files and what their Envoys report about modules.
import { tmpdir } from "node:os";
import { join } from "node:path";
import {
  createDelivery,
  type Delivery,
  type DeliveryOptions,
  type EnvoyReport,
  getFromMirror,
  mirrorCachePath,
  type OperatorAccess,
  parseAssignmentFailure,
  readArchitecture,
  readWithdrawal,
  type TryModule,
} from "../serve/delivery/index.ts";
import { authorizeProxy, isReplicaCertificate, type OperatorIdentity } from "../cluster/identity/index.ts";
import { defaultImage } from "../cluster/infra/index.ts";
import { fieldOf, parseJson } from "../core/lib/index.ts";
import type { Reconciler } from "../serve/reconcile/index.ts";
import type { OperatorOptions } from "./options.ts";
import type { SharedEntry } from "./rejection-document.ts";
import type { RejectionSharingOptions } from "./rejection-sharing.ts";

/** Until it serves, a replica copies modules from the others, so a rollout of the operator needs no registry. */
export function createOperatorDelivery(
  {
    logger,
    adsPort,
    moduleCache = join(tmpdir(), "gatewright-modules"),
    env,
    proxyImage = defaultImage,
  }: OperatorOptions,
  { adsName, identity }: { readonly adsName: string; readonly identity: OperatorIdentity },
  {
    isServing,
    ...cluster
  }: { readonly isServing: () => boolean } & Omit<NonNullable<DeliveryOptions["cluster"]>, "defaultImage">,
  tryModule?: TryModule,
): Delivery {
  const peer = createPeerCache({ address: `${adsName}:${adsPort}`, servername: adsName }, identity);
  const isPod = env["POD_UID"] !== undefined;
  return createDelivery({
    logger,
    cacheFolder: moduleCache,
    authorize: authorizeProxy,
    isReplica: isReplicaCertificate,
    cluster: { ...cluster, defaultImage: proxyImage },
    ...(tryModule && { tryModule }),
    peer: () => (isServing() || !isPod ? undefined : peer),
  });
}

/** Returns a function that fetches an entry from the module cache of the other replicas, which are behind `server`. */
export function createPeerCache(
  server: Pick<OperatorAccess, "address" | "servername">,
  identity: Pick<OperatorIdentity, "bundle" | "replicaCertificate">,
) {
  return async (key: string, part: "record" | "file", signal: AbortSignal) => {
    async function get() {
      const { certificate, privateKey } = await identity.replicaCertificate();
      const credentials = { cert: Buffer.from(certificate), key: Buffer.from(privateKey.reveal()) };
      const access = { ...server, ca: Buffer.from(identity.bundle()), ...credentials };
      return getFromMirror(access, mirrorCachePath(key, part), signal);
    }
    // Try twice, because during a rollout the Service may pick a replica that is just ending.
    const getWithRetry = () => get().catch(get);
    let response = await getWithRetry();
    for (let attempt = 1; response.status === 404 && attempt < peerAttempts; attempt++) {
      response.body.resume();
      response = await getWithRetry();
    }
    return response;
  };
}

const peerAttempts = 12;

/**
 * Wraps the reconciler, so that replicas share more than NACKs: also the versions of their Envoys, the failures of
 * their agents, and the modules that were rolled back.
 */
export const withEnvoyReports = (
  reconciler: Pick<Reconciler, "refusals" | "adopt" | "inherit">,
  delivery: Pick<Delivery, "reports" | "adopt"> & {
    readonly trials: Pick<Delivery["trials"], "withdrawals" | "adopt">;
  },
): RejectionSharingOptions["reconciler"] => ({
  refusals: () => [
    ...reconciler.refusals(),
    ...delivery.reports().map(reportToEntry),
    ...delivery.trials.withdrawals().map(rollbackEntry),
  ],
  adopt: (replica, entries) => {
    reconciler.adopt(
      replica,
      entries?.filter((entry) => entry.of !== "proxy"),
    );
    const proxyEntries = entries?.filter(({ of }) => of === "proxy") ?? [];
    delivery.adopt(replica, proxyEntries.filter(({ key }) => key !== rollbackKey).map(entryToReport));
    delivery.trials.adopt(
      replica,
      proxyEntries.flatMap(({ key, message }) => (key === rollbackKey && readWithdrawal(parseJson(message))) || []),
    );
  },
  inherit: (replica) => {
    reconciler.inherit(replica);
    delivery.adopt(replica, []);
    delivery.trials.adopt(replica, []);
  },
});

/** A module's rollback is shared as an entry with `of: "proxy"` and this key, which no proxy has. */
const rollbackKey = "withdrawn";

const rollbackEntry = (withdrawal: object): SharedEntry => ({
  of: "proxy",
  key: rollbackKey,
  content: "",
  message: JSON.stringify(withdrawal),
});

const reportToEntry = ({ proxy, envoyVersion, architecture, failure }: EnvoyReport): SharedEntry => ({
  of: "proxy",
  key: proxy,
  content: envoyVersion,
  message: (failure ?? architecture) === undefined ? "" : JSON.stringify({ ...failure, architecture }),
});

function entryToReport({ key, content, message }: SharedEntry): EnvoyReport {
  const failure = parseAssignmentFailure(message);
  const processor = readArchitecture(fieldOf(parseJson(message), "architecture"));
  return { proxy: key, envoyVersion: content, ...processor, ...(failure && { failure }) };
}
