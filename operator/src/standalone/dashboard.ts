import {
  createDashboard,
  createRecentRequests,
  createReplicaReporter,
  serveOnLoopback,
  unrestrictedViewer,
} from "../inspect/dashboard/index.ts";
import { callAdmin } from "../serve/envoy/index.ts";
import { gatewayOf } from "../core/ir/index.ts";
import type { Logger } from "../core/lib/index.ts";
import type { FileSource } from "../cluster/source/index.ts";
import type { Session } from "./session.ts";

export type LocalDashboardOptions = {
  /** The dashboard's port. 0 picks a free one. */
  readonly port: number;
  readonly version: string;
  readonly controllerName: string;
  readonly files: FileSource;
  readonly logger: Logger;
};

export type LocalDashboard = {
  readonly link: string;
  readonly filesChanged: () => void;
  readonly addRequest: (line: string) => void;
  readonly close: () => void;
};

/** Serves the dashboard on loopback. Call it before the first round. */
export async function startDashboard(session: Session, options: LocalDashboardOptions): Promise<LocalDashboard> {
  const requests = createRecentRequests(session.reconciler.translation);
  const report = createReplicaReporter({
    replica: "",
    cuts: requests.cuts,
    clients: session.clients,
    scrape: async ({ proxy }, path) => {
      const socketPath = session.members().get(gatewayOf(proxy))?.adminSocketPath;
      // The Envoy of a deleted Gateway has nothing to add.
      return socketPath === undefined ? "" : (await callAdmin({ socketPath }, "GET", path))?.body;
    },
  });
  const { handle, filesChanged } = await createDashboard({
    ...options,
    reconciler: session.reconciler,
    requests,
    reports: async () => [await report()],
    reportIntervalMs: 1_000,
    // `serveOnLoopback` has already checked the random key of the dashboard's link, so the caller is the user who runs
    // this process.
    authenticate: async () => unrestrictedViewer,
  });
  const server = await serveOnLoopback(options.port, options.logger, handle);
  return { link: server.link, filesChanged, addRequest: requests.add, close: server.close };
}
