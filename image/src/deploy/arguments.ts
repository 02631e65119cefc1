import { parseArgs } from "node:util";
import { messageOf } from "../image-error.ts";
import { parseSystemArguments, type SystemArguments, systemOptions, systemUsage } from "../system-arguments.ts";
import { isLoader, type Loader, localRepository } from "./load.ts";

export const usage = `Usage: npm run deploy -- --registry HOST[/PATH] [options]
       npm run deploy -- --repository HOST/NAME [options]
       npm run deploy -- --load kind|k3d|minikube [options]

Builds the operator's image without a container runtime, brings it to the cluster's nodes, and installs or upgrades Gatewright with
kubectl. Prints the image, and the commands for a first request. See docs/guides/install.md.

  --registry HOST[/PATH]
                        push the image to HOST/PATH/gatewright/operator, with the credentials of \`docker login\`.
                        On Docker Hub, docker.io/USER means docker.io/USER/gatewright-operator
  --repository HOST/NAME
                        push the image to exactly this repository
  --load PROGRAM        load the image into a local cluster of kind, k3d or minikube, which then needs no registry
  --insecure            the registry may use plain HTTP, or any certificate. With --load, this means that of --base
  --context NAME        kubectl's context (default: the current one)
  --channel NAME        the Gateway API's CRDs for a cluster that has none: standard (default) or experimental
  --overlay NAME        install the experimental CRDs with unreleased fields, also over those that the cluster has:
                        cluster-trust-bundle-ref adds clusterTrustBundleRef
  --namespace NAME      the operator's namespace (default gatewright-system)
  --values FILE         the Helm chart's values, such as imagePullSecrets; repeat it at each upgrade
  --push-only           push the image for all platforms and install nothing, for Helm and GitOps
${systemUsage}
  --help                print this help

Exit codes: 0 done, 1 failed, 2 wrong usage.
`;

const options = {
  registry: { type: "string" },
  repository: { type: "string" },
  load: { type: "string" },
  ...systemOptions,
  context: { type: "string" },
  channel: { type: "string" },
  overlay: { type: "string" },
  namespace: { type: "string" },
  values: { type: "string" },
  "push-only": { type: "boolean", default: false },
  help: { type: "boolean", short: "h", default: false },
} as const;

export type Installation = {
  readonly context: string | undefined;
  readonly channel: "standard" | "experimental";
  readonly overlay: "cluster-trust-bundle-ref" | undefined;
  readonly namespace: string;
  readonly values: string | undefined;
};

export type Deployment = SystemArguments & {
  readonly kind: "deploy";
  readonly repository: string;
  /** The program that loads the image into a local cluster. If undefined, the image is pushed. */
  readonly loader: Loader | undefined;
  readonly installation: Installation | undefined;
};

export type DeployCommand =
  { readonly kind: "help" } | { readonly kind: "wrong"; readonly message: string } | Deployment;

const usageError = (message: string): DeployCommand => ({ kind: "wrong", message });

/** The host must be localhost, or have a dot or a port. Otherwise container tools would take it for a user of Docker Hub. */
const hostAndPath = /^(localhost|[\w-]+(\.[\w-]+)+|[\w-]+(?=:)|\[[\da-f:]+\])(:\d+)?(\/[a-z\d]+([._-]+[a-z\d]+)*)*$/;

/** Docker Hub denies names with more than two parts. */
const defaultRepositoryIn = (registry: string): string =>
  `${registry}/gatewright${/^((index|registry-1)\.)?docker\.io\/[^/]+$/.test(registry) ? "-" : "/"}operator`;

function parseImageDestination(
  flags: Partial<Record<"registry" | "repository" | "load", string>>,
): Pick<Deployment, "repository" | "loader"> | string {
  const [option, other] = (["registry", "repository", "load"] as const).filter((name) => flags[name] !== undefined);
  if (option === undefined) return "--registry is required, or --repository, or --load for a local cluster";
  if (other !== undefined) return `give either --${option} or --${other}`;
  const value = flags[option] ?? "";
  if (option === "load")
    return isLoader(value)
      ? { repository: localRepository, loader: value }
      : `--load ${value}: it must be kind, k3d or minikube`;
  const place = value.replace(/\/$/, "");
  const repository = option === "registry" ? defaultRepositoryIn(place) : place;
  return hostAndPath.test(place) && repository.includes("/")
    ? { repository, loader: undefined }
    : `--${option} ${value}: write a host and a lower-case path, such as registry.example/team`;
}

function parseCrdOptions(flags: {
  channel?: string;
  overlay?: string;
}): Pick<Installation, "channel" | "overlay"> | string {
  const { overlay, channel = overlay === undefined ? "standard" : "experimental" } = flags;
  if (channel !== "standard" && channel !== "experimental")
    return `--channel ${channel}: it must be standard or experimental`;
  if (overlay !== undefined && overlay !== "cluster-trust-bundle-ref")
    return `--overlay ${overlay}: it must be cluster-trust-bundle-ref`;
  if (overlay !== undefined && channel === "standard")
    return "--overlay installs the experimental channel, so leave out --channel standard";
  return { channel, overlay };
}

export function parseArguments(args: readonly string[]): DeployCommand {
  let flags;
  try {
    flags = parseArgs({ args: [...args], options }).values;
  } catch (error) {
    return usageError(messageOf(error));
  }
  if (flags.help) return { kind: "help" };
  const { context, namespace = "gatewright-system", values } = flags;
  const target = parseImageDestination(flags);
  if (typeof target === "string") return usageError(target);
  const crds = parseCrdOptions(flags);
  if (typeof crds === "string") return usageError(crds);
  const unused = (["load", "context", "channel", "overlay", "namespace", "values"] as const).find(
    (name) => flags[name] !== undefined,
  );
  if (flags["push-only"] && unused !== undefined) return usageError(`--${unused} has no effect with --push-only`);
  const system = parseSystemArguments(target.loader === undefined ? { ...flags, registry: target.repository } : flags);
  if (typeof system === "string") return usageError(system);
  return {
    kind: "deploy",
    ...target,
    ...system,
    installation: flags["push-only"] ? undefined : { context, ...crds, namespace, values },
  };
}
