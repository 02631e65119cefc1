import { reportPath } from "../../core/ir/index.ts";
import { fieldOf, messageOf } from "../../core/lib/index.ts";
import { type Endpoints, serveHealth, serveMetrics } from "../../core/telemetry/index.ts";
import type { Node } from "./start-node.ts";

export type NodePorts =
  | { readonly kind: "open"; readonly close: () => Promise<unknown> }
  | { readonly kind: "taken" | "failed"; readonly message: string };

/** Serves health and metrics. The ports are also a lock: only the process that has them writes the node's captures. */
export async function openNodePorts(
  { healthPort, metricsPort }: { readonly healthPort: number; readonly metricsPort: number },
  { problem, metrics, report }: Pick<Node, "problem" | "metrics" | "report">,
): Promise<NodePorts> {
  const open: Endpoints[] = [];
  const close = () => Promise.all(open.splice(0).map((each) => each.close()));
  try {
    open.push(await serveHealth(healthPort, [{ name: "envoy", problem }], { [reportPath]: report }));
    open.push(await serveMetrics(metricsPort, { contentType: "text/plain; version=0.0.4", text: metrics }));
    return { kind: "open", close };
  } catch (error) {
    const port = open.length === 0 ? `--health-port ${healthPort}` : `--metrics-port ${metricsPort}`;
    await close();
    const kind = fieldOf(error, "code") === "EADDRINUSE" ? "taken" : "failed";
    return { kind, message: `${port} cannot be opened: ${messageOf(error)}` };
  }
}
