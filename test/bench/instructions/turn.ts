// The instructions of requests in an Envoy that one implementation configures.
import { once } from "node:events";
import { createServer } from "node:http";
import type { CellOptions, Outcome } from "../cluster/cell.ts";
import { endpointSlice, hostOf, httpPort, route, routeName, services } from "../cluster/objects.ts";
import { hostAddress } from "../cluster/own-network.ts";
import { openSession } from "../cluster/session.ts";
import { countInstructions, stopCounting } from "../counts/instructions.ts";
import { envoyGateway } from "../traffic/dialects/envoy-gateway.ts";
import { ours } from "../traffic/dialects/ours.ts";
import { measureFeatures, type Meter } from "../traffic/features.ts";
import { podPort } from "../traffic/objects.ts";
import { protect } from "../traffic/protections.ts";
import { protectedName, type SteadyName } from "../traffic/scenarios.ts";
import { serve } from "../traffic/serve.ts";
import { barePort, counted } from "./counted-envoy.ts";

/** The rows of the traffic benchmark that are counted, besides the request without a feature. */
export const countedFeatures: readonly SteadyName[] = [
  "guard",
  "oidc",
  "routeMetrics",
  "onlyErrors",
  "routeMetricsOnlyErrors",
];

export async function countTurn({ side, workFolder, report }: CellOptions, outcomes: Outcome[]): Promise<void> {
  await using started = new AsyncDisposableStack();
  await serveBackend(started);
  const dialect = side.name === "ours" ? ours : envoyGateway;
  const session = await openSession(side, { folder: workFolder, report });
  started.defer(session.close);
  await session.writer.merge(endpointSlice(services[0], podPort));
  await session.startSide();
  await session.startEnvoy(1, counted);
  started.use(await serve(session, [route(routeName(0))]));

  async function count(workload: string, request: Parameters<typeof countInstructions>[1]): Promise<void> {
    const instructions = await countInstructions(workFolder, request);
    outcomes.push({ workload, figures: { instructions } });
    report(`  ${workload}: ${instructions}`);
  }
  async function countAll(isProtected: boolean): Promise<void> {
    const measure: Meter["measure"] = async (name, host, headers) => {
      await count(isProtected ? protectedName(name) : name, { port: httpPort, host, headers: headers[0] ?? {} });
      await stopCounting(workFolder);
      // The rows ask only for a lower bound.
      return 1;
    };
    await measure("http1", hostOf(routeName(0)), []);
    // The peer has no setting for the other rows, so they would only repeat these.
    const only = dialect.onlyErrors ? countedFeatures : countedFeatures.filter((name) => !/onlyErrors/i.test(name));
    const attempt: Meter["attempt"] = async (_, work) => {
      await work();
    };
    await measureFeatures({ attempt, measure, only }, { session, dialect, isProtected });
  }

  await count("bare", { port: barePort, host: hostOf(routeName(0)) });
  await countAll(false);
  if (dialect.protections === undefined) return;
  await using _ = await protect(session, dialect);
  await countAll(true);
}

async function serveBackend(started: AsyncDisposableStack): Promise<void> {
  const server = createServer({ keepAliveTimeout: 0 }, ({ url, headers }, response) =>
    response.end(url === "/headers" ? Object.keys(headers).join(":\n").concat(":") : "ok"),
  );
  started.defer(() => server.close().closeAllConnections());
  await once(server.listen(podPort, hostAddress), "listening");
}
