import { Command, InvalidArgumentError, Option } from "commander";
import { createLogger, type LogFormat, type LogLevel, printable } from "../../core/lib/index.ts";
import type { OperatorEnd, OperatorOptions } from "../../operator/index.ts";
import { limitHeapGrowth } from "./heap-growth.ts";
import { type ExitCode, exitCodes, type Io, type SetExitCode } from "./io.ts";
import { controllerOption, logFormatOption, logLevelOption, rootNamespace, wholeNumberParser } from "./options.ts";
import { productVersion } from "./version.ts";

type OperatorFlags = Omit<
  OperatorOptions,
  "namespace" | "version" | "defaultNamespace" | "discoveryIntervalMs" | "logger" | "env" | "onEndRequest"
> & {
  readonly operatorNamespace?: string;
  readonly discoverySeconds: number;
  readonly logLevel?: LogLevel;
  readonly logFormat: LogFormat;
};

const portOption = (flag: string, description: string, defaultPort: number): Option =>
  new Option(`${flag} <port>`, description).argParser(wholeNumberParser(0, 65_535)).default(defaultPort);

function parseNamespaces(text: string, before: readonly string[] = []): readonly string[] {
  const names = text.split(",");
  const invalid = names.find((name) => !/^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/.test(name));
  if (invalid !== undefined) throw new InvalidArgumentError(`"${invalid}" is not the name of a namespace.`);
  return [...before, ...names];
}

function parseLabel(text: string): { readonly name: string; readonly value: string } {
  const [, name, value] = /^([\w./-]+)=([\w.-]*)$/.exec(text) ?? [];
  if (name === undefined || value === undefined)
    throw new InvalidArgumentError("It must be one label, such as team=shop.");
  return { name, value };
}

function parseLabels(text: string, before: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> {
  const labels = text.split(",").map(parseLabel);
  return { ...before, ...Object.fromEntries(labels.map(({ name, value }) => [name, value])) };
}

export function operatorCommand(io: Io, finish: SetExitCode): Command {
  return new Command("operator")
    .description("Serve the Gateways of a Kubernetes cluster: deploy their Envoys, configure them, and write statuses.")
    .option("--kubeconfig <file>", "the kubeconfig; also KUBECONFIG (default in a pod: its service account)")
    .option("--context <name>", "the kubeconfig's context (default: its current one)")
    .option(
      "--operator-namespace <name>",
      "the namespace of the operator's own objects (default: that of the pod or context)",
    )
    .addOption(controllerOption())
    .option("--gateway-class <name>", "a GatewayClass to create at the start, unless it exists (default: none)")
    .option(
      "--watch-namespaces <names>",
      "watch only these namespaces, separated by commas, and the operator's (default: all)",
      parseNamespaces,
    )
    .option(
      "--watch-namespace-label <name=value>",
      "watch only namespaces with this label, those of --watch-namespaces, and the operator's",
      parseLabel,
    )
    .addOption(portOption("--ads-port", "port of the xDS server, with mTLS", 18_000))
    .option("--ads-name <host>", "host name of the xDS server for proxies (default: gatewright.<namespace>.svc)")
    .addOption(portOption("--health-port", "port of /healthz and /readyz", 8081))
    .addOption(portOption("--metrics-port", "port of /metrics, for Prometheus", 9090))
    .addOption(
      new Option(
        "--webhook-port <port>",
        "port of the admission webhook, which validates HTTPFilters, MeshConfigs and TrafficExtensions (default: none)",
      ).argParser(wholeNumberParser(0, 65_535)),
    )
    .addOption(
      new Option("--dashboard-port <port>", "port of the dashboard, with TLS (default: none)").argParser(
        wholeNumberParser(1, 65_535),
      ),
    )
    .option("--route-metrics", "have Envoys count and time requests by route, unless a MeshConfig says otherwise")
    .option("--no-leader-election", "disable leader election (single replica only)")
    .option("--identity-secret <name>", "the Secret with the CA for mTLS between operator and proxies", "gatewright-ca")
    .option(
      "--mesh-namespace <name>",
      "the namespace of the mesh's DaemonSet; the operator writes the DaemonSet's certificate there (default: none)",
    )
    .option("--proxy-image <image>", "Envoy's image, unless a MeshConfig sets one")
    .option(
      "--agent-image <image>",
      "this operator's image, for module delivery Agent (default: no agents; proxies use the mirror)",
    )
    .option("--image-registry <registry>", "a registry with copies of the images of Envoy and the agent")
    .option(
      "--common-labels <name=value>",
      "labels for all objects that the operator creates, separated by commas",
      parseLabels,
    )
    .option("--no-address-fence", "let external names lead to loopback and link-local addresses")
    .option(
      "--no-assigned-users",
      "assume that the platform assigns no user IDs to pods, even if the operator does not run as its image's user",
    )
    .option(
      "--module-cache <dir>",
      "where downloaded modules are kept (default: gatewright-modules in the temporary folder)",
    )
    .addOption(
      new Option("--discovery-seconds <seconds>", "how often to check which kinds the cluster has")
        .argParser(wholeNumberParser(1, 86_400))
        .default(30),
    )
    .option(
      "--no-cluster-trust-bundles",
      "ignore the cluster's ClusterTrustBundles: references to them get the reason InvalidKind",
    )
    .addOption(logLevelOption())
    .addOption(logFormatOption())
    .addHelpText("after", examples)
    .action(async (options: OperatorFlags) => finish(reportExit(io, await run(io, options))));
}

const examples = `
Examples:
  gatewright operator
  gatewright operator --kubeconfig ~/.kube/config --context dev --operator-namespace gatewright-system

Exit codes: 0 stopped by a signal, 2 could not run.
`;

async function run(io: Io, options: OperatorFlags): Promise<OperatorEnd> {
  const { logLevel, logFormat, discoverySeconds, operatorNamespace: namespace, ...rest } = options;
  const logger = createLogger({ level: logLevel ?? "info", format: logFormat, write: io.err });
  // Imported lazily, so that help and usage errors are fast.
  const { runOperator } = await import("../../operator/index.ts");
  return runOperator({
    ...rest,
    ...(namespace !== undefined && { namespace }),
    version: productVersion(),
    defaultNamespace: rootNamespace,
    discoveryIntervalMs: discoverySeconds * 1000,
    logger,
    env: io.env,
    onEndRequest: io.onEndRequest,
    onStarted: limitHeapGrowth(),
  });
}

function reportExit(io: Io, end: OperatorEnd): ExitCode {
  if (end.kind === "failed") io.err(`error: ${printable(end.message)}\n`);
  return end.kind === "failed" ? exitCodes.failed : exitCodes.ok;
}
