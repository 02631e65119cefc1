import {
  apiFailure,
  type ApiServer,
  isSuccess,
  resourcePath,
  type ServedKind,
} from "../../cluster/kubernetes/index.ts";
import { type Clock, type Logger, messageOf } from "../../core/lib/index.ts";
import { controllerAnnotation } from "../../core/kubernetes-facts/index.ts";
import type { Change } from "../../core/store/index.ts";

export type RootsBundleOptions = {
  readonly api: Pick<ApiServer, "request">;
  /** The version in which the cluster serves ClusterTrustBundles. Undefined while it does not. */
  readonly kind: () => ServedKind | undefined;
  /** The roots to publish, in PEM. Undefined if no bundle is wanted. */
  readonly roots: () => string | undefined;
  readonly isLeader: () => boolean;
  readonly controllerName: string;
  readonly logger: Logger;
  readonly clock: Clock;
};

export type RootsPublisher = {
  readonly observe: (changes: readonly Change[]) => void;
  /** Call it when the kind, the roots or the leader may have changed. */
  readonly update: () => void;
  readonly close: () => void;
};

const signerName = "gatewright.dev/mesh";
/** The name of the bundle. The API server demands that it starts with the name of the signer. */
const name = "gatewright.dev:mesh:roots";
const retryMs = 5_000;

/** Publishes the mesh's root CAs as a ClusterTrustBundle for others. Our Envoys get them from the operator. */
export function createRootsPublisher(options: RootsBundleOptions): RootsPublisher {
  const { api, controllerName, logger, clock } = options;
  let stored: { readonly roots: string; readonly isOurs: boolean } | undefined;
  let writeQueue = Promise.resolve();
  let cancelRetry: (() => void) | undefined;
  let isClosed = false;

  async function write(): Promise<void> {
    const [kind, roots, before] = [options.kind(), options.roots(), stored];
    if (isClosed || !options.isLeader() || kind === undefined || roots === stored?.roots) return;
    if (roots === undefined && stored?.isOurs !== true) return;
    const path = resourcePath({ ...kind, name });
    const response = await api.request(
      roots === undefined
        ? { method: "DELETE", path }
        : {
            method: "PATCH",
            path,
            query: { fieldManager: "gatewright", force: true },
            contentType: "application/apply-patch+yaml",
            body: bundleOf(kind, roots),
          },
    );
    if (!isSuccess(response) && !(roots === undefined && response.status === 404))
      throw new Error(apiFailure(response));
    // If the watch has reported the bundle during the write, its report is newer and is kept.
    if (stored === before) stored = roots === undefined ? undefined : { roots, isOurs: true };
  }

  const bundleOf = ({ group, version }: ServedKind, trustBundle: string) => ({
    apiVersion: `${group}/${version}`,
    kind: "ClusterTrustBundle",
    metadata: {
      name,
      labels: { "app.kubernetes.io/managed-by": "gatewright" },
      annotations: { [controllerAnnotation]: controllerName },
    },
    spec: { signerName, trustBundle },
  });

  function update(): void {
    writeQueue = writeQueue.then(write).catch((error: unknown) => {
      logger.warn(
        { bundle: name, err: messageOf(error) },
        "the root certificates of the mesh cannot be published; trying again",
      );
      cancelRetry?.();
      cancelRetry = clock.after(retryMs, update);
    });
  }

  return {
    observe: (changes) => {
      for (const { kind, key, object } of changes) {
        if (kind !== "ClusterTrustBundle" || key !== name) continue;
        const isOurs = object?.metadata?.annotations?.[controllerAnnotation] === controllerName;
        stored = object && { roots: object.spec.trustBundle, isOurs };
        update();
      }
    },
    update,
    close: () => {
      isClosed = true;
      cancelRetry?.();
    },
  };
}
