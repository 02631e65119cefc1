import { parseArgs } from "node:util";
import { type ComponentName, componentNames, isComponentName } from "./components.ts";
import { type Channel, isOlderGatewayApi, type OlderGatewayApi, olderGatewayApi } from "./gateway-api.ts";
import { messageOf } from "./lab-error.ts";
import type { UpOptions } from "./lab.ts";
import { isOtherKubernetes, otherKubernetes } from "./other-kubernetes.ts";

export type LabCommand =
  | { readonly kind: "up"; readonly options: UpOptions }
  | { readonly kind: "down" | "status" | "build" }
  | { readonly kind: "kubectl" | "exec"; readonly args: readonly string[] }
  | { readonly kind: "start" | "stop" | "restart"; readonly component: ComponentName }
  | { readonly kind: "logs"; readonly component: ComponentName; readonly follow: boolean }
  | { readonly kind: "crds"; readonly channel: Channel; readonly release?: OlderGatewayApi }
  | { readonly kind: "image"; readonly match: string; readonly root: string; readonly config: string | undefined };

export type ParsedArguments =
  | { readonly kind: "command"; readonly name: string; readonly command: LabCommand }
  | { readonly kind: "help" }
  | { readonly kind: "wrong"; readonly message: string };

export const usage = `Usage: npm run lab -- [--name NAME] COMMAND

A Kubernetes cluster on this host without containers: the real API server, controllers, scheduler, kube-proxy and etcd in a network
namespace, and a node that runs pods as processes. See test/lab/README.md for what it needs.

  up [--without-cluster-trust-bundle | --with-cluster-trust-bundle] [--max-grace SECONDS] [--second-node] [--kubernetes RELEASE]
                            starts the lab, restarts exited components, and applies changed options
  down                      stops all its processes and removes its files
  status                    shows which components run, and how many pods are ready
  kubectl ARGS…             kubectl, as an administrator
  exec COMMAND ARGS…        a command in the lab's network, with KUBECONFIG set
  crds [standard|experimental] [--release RELEASE]
                            installs the CRDs of the Gateway API (default experimental)
  image NAME FOLDER [--config FILE]
                            images whose reference contains NAME run from this root file system; FILE is their OCI configuration
  start|stop|restart COMPONENT
                            one of ${componentNames.join(", ")}
  logs COMPONENT [--follow]
  build                     only builds the programs

  --name NAME               labs with different names run side by side (default lab, or $GATEWRIGHT_LAB_NAME)
  --help                    prints this help
`;

const wrong = (message: string): ParsedArguments => ({ kind: "wrong", message });

/** Parses the command line. Arguments after `kubectl` and `exec` are passed through. */
export function parseArguments(argv: readonly string[], env: NodeJS.ProcessEnv): ParsedArguments {
  let name = env["GATEWRIGHT_LAB_NAME"] ?? "lab";
  const rest = [...argv];
  while (rest[0]?.startsWith("-") === true) {
    const option = rest.shift() ?? "";
    const [, inline] = /^--name=(.*)$/.exec(option) ?? [];
    if (option === "--help" || option === "-h") return { kind: "help" };
    if (option !== "--name" && inline === undefined) return wrong(`unknown option ${option}`);
    const value = inline ?? rest.shift();
    if (value === undefined) return wrong("--name needs a name");
    name = value;
  }
  const [verb, ...args] = rest;
  if (verb === undefined) return wrong("which command?");
  if (verb === "help") return { kind: "help" };
  if (verb !== "kubectl" && verb !== "exec" && args.includes("--help")) return { kind: "help" };
  try {
    const command = parseCommand(verb, args);
    return typeof command === "string" ? wrong(command) : { kind: "command", name, command };
  } catch (error) {
    // parseArgs throws on an unknown option.
    return wrong(messageOf(error));
  }
}

/** Returns a command or an error message. */
function parseCommand(verb: string, args: string[]): LabCommand | string {
  switch (verb) {
    case "up":
      return parseUp(args);
    case "down":
    case "status":
    case "build":
      parseArgs({ args, options: {} });
      return { kind: verb };
    case "kubectl":
      return { kind: verb, args };
    case "exec":
      return args.length === 0 ? "exec needs a command" : { kind: verb, args };
    case "start":
    case "stop":
    case "restart":
      return withComponent(verb, args, (component) => ({ kind: verb, component }));
    case "logs":
      return withComponent(verb, args, (component, follow) => ({ kind: verb, component, follow }));
    case "crds":
      return parseCrds(args);
    case "image":
      return parseImage(args);
    default:
      return `unknown command ${verb}`;
  }
}

function withComponent(
  verb: string,
  args: string[],
  make: (component: ComponentName, follow: boolean) => LabCommand,
): LabCommand | string {
  const follow = { type: "boolean", short: "f", default: false } as const;
  const { positionals, values } = parseArgs({
    args,
    options: verb === "logs" ? { follow } : {},
    allowPositionals: true,
  });
  const [component, ...more] = positionals;
  if (component === undefined || more.length > 0 || !isComponentName(component))
    return `${verb} needs one of ${componentNames.join(", ")}`;
  return make(component, values.follow === true);
}

function parseCrds(args: string[]): LabCommand | string {
  const { positionals, values } = parseArgs({ args, options: { release: { type: "string" } }, allowPositionals: true });
  const [channel = "experimental"] = positionals;
  const { release } = values;
  if (release !== undefined && !isOlderGatewayApi(release))
    return `--release needs one of ${Object.keys(olderGatewayApi).join(", ")}`;
  if (channel === "standard" || channel === "experimental")
    return { kind: "crds", channel, ...(release !== undefined && { release }) };
  return `there is no channel ${channel}: standard or experimental`;
}

function parseImage(args: string[]): LabCommand | string {
  const options = { config: { type: "string" } } as const;
  const { positionals, values } = parseArgs({ args, options, allowPositionals: true });
  const [match, root, ...more] = positionals;
  if (match === undefined || root === undefined || more.length > 0) return "image needs a name and a folder";
  return { kind: "image", match, root, config: values.config };
}

function parseUp(args: string[]): LabCommand | string {
  const { values } = parseArgs({
    args,
    options: {
      "with-cluster-trust-bundle": { type: "boolean", default: false },
      "without-cluster-trust-bundle": { type: "boolean", default: false },
      "second-node": { type: "boolean" },
      "max-grace": { type: "string" },
      kubernetes: { type: "string" },
    },
  });
  const on = values["with-cluster-trust-bundle"];
  const off = values["without-cluster-trust-bundle"];
  if (on && off) return "with or without ClusterTrustBundles: not both";
  const grace = values["max-grace"];
  if (grace !== undefined && !/^\d+$/.test(grace)) return "--max-grace needs a number of seconds";
  const { kubernetes } = values;
  if (kubernetes !== undefined && !isOtherKubernetes(kubernetes))
    return `--kubernetes needs one of ${otherKubernetes.join(", ")}`;
  return {
    kind: "up",
    options: {
      ...(kubernetes !== undefined && { kubernetes }),
      ...((on || off) && { clusterTrustBundle: on }),
      ...(values["second-node"] === true && { secondNode: true }),
      ...(grace !== undefined && { maxGraceSeconds: Number(grace) }),
    },
  };
}
