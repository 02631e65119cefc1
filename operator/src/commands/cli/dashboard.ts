import { Command, Option } from "commander";
import { createLogger, messageOf, printable } from "../../core/lib/index.ts";
import { exitCodes, type Io, type SetExitCode } from "./io.ts";
import { operatorNamespaceOption, wholeNumberParser } from "./options.ts";

type DashboardFlags = {
  readonly kubeconfig?: string;
  readonly context?: string;
  readonly operatorNamespace: string;
  readonly dashboardPort?: number;
  readonly asViewer?: boolean;
};

export function dashboardCommand(io: Io, finish: SetExitCode): Command {
  return new Command("dashboard")
    .description("Open the read-only dashboard of a cluster's operator, with your own RBAC permissions.")
    .option("--kubeconfig <file>", "the kubeconfig; also KUBECONFIG")
    .option("--context <name>", "the kubeconfig's context (default: its current one)")
    .addOption(operatorNamespaceOption())
    .addOption(
      new Option("--dashboard-port <port>", "the port on 127.0.0.1 (default: a free one)").argParser(
        wholeNumberParser(0, 65_535),
      ),
    )
    .option("--as-viewer", "send the operator a token of the ServiceAccount gatewright-viewer instead of your own")
    .addHelpText("after", examples)
    .action((options: DashboardFlags) =>
      run(io, options).catch((error: unknown) => {
        io.err(`error: ${printable(messageOf(error))}\n`);
        finish(exitCodes.failed);
      }),
    );
}

const examples = `
Examples:
  gatewright dashboard --context prod
  gatewright standalone ./manifests --dashboard      (without a cluster)

The operator must be installed with the value dashboard: true.
Exit codes: 0 stopped by a signal, 2 could not run.
`;

async function run(io: Io, options: DashboardFlags): Promise<void> {
  const logger = createLogger({ level: "error", format: "text", write: io.err });
  const { connectToDashboard, serveOnLoopback } = await import("../../inspect/dashboard/kubernetes/index.ts");
  const client = await connectToDashboard({ ...options, namespace: options.operatorNamespace, env: io.env, logger });
  try {
    const server = await serveOnLoopback(options.dashboardPort ?? 0, logger, client.relay);
    const ended = Promise.withResolvers<void>();
    const stopListening = io.onEndRequest(ended.resolve);
    io.out(`Dashboard: ${server.link}\n`);
    io.err(`It shows what ${printable(client.user)} may list. Press Ctrl+C to stop.\n`);
    await ended.promise;
    stopListening();
    server.close();
  } finally {
    client.close();
  }
}
