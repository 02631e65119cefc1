import { parseArgs } from "node:util";
import { messageOf } from "../image-error.ts";

export const usage = `Usage: npm run deploy -- --registry HOST[/PATH] [options]

Builds the operator's image, pushes it to HOST/PATH/gatewright/operator with the credentials of \`docker login\`, and installs or upgrades
Gatewright with kubectl. It needs no container runtime. Prints the image. See docs/guides/install.md.

  --registry HOST[/PATH]  a registry from which the cluster's nodes can pull (required)
  --insecure              the registry may use plain HTTP, or any certificate
  --context NAME          kubectl's context (default: the current one)
  --channel NAME          the Gateway API's CRDs for a cluster that has none: standard (default) or experimental
  --namespace NAME        the operator's namespace (default gatewright-system)
  --values FILE           the Helm chart's values, such as imagePullSecrets; repeat it at each upgrade
  --push-only             push the image for all platforms and install nothing, for Helm and GitOps
  --help                  print this help

Exit codes: 0 done, 1 failed, 2 wrong usage.
`;

const options = {
  registry: { type: "string" },
  insecure: { type: "boolean", default: false },
  context: { type: "string" },
  channel: { type: "string" },
  namespace: { type: "string" },
  values: { type: "string" },
  "push-only": { type: "boolean", default: false },
  help: { type: "boolean", short: "h", default: false },
} as const;

export type Installation = {
  readonly context: string | undefined;
  readonly channel: "standard" | "experimental";
  readonly namespace: string;
  readonly values: string | undefined;
};

export type DeployCommand =
  | { readonly kind: "help" }
  | { readonly kind: "wrong"; readonly message: string }
  | {
      readonly kind: "deploy";
      readonly repository: string;
      readonly isInsecure: boolean;
      readonly installation: Installation | undefined;
    };

const wrong = (message: string): DeployCommand => ({ kind: "wrong", message });

export function parseArguments(args: readonly string[]): DeployCommand {
  let given;
  try {
    given = parseArgs({ args: [...args], options }).values;
  } catch (error) {
    return wrong(messageOf(error));
  }
  if (given.help) return { kind: "help" };
  const { registry, context, channel = "standard", namespace = "gatewright-system", values } = given;
  if (registry === undefined) return wrong("--registry is required");
  // The host must be localhost, or have a dot or a port. Otherwise container tools would take it for a user of Docker
  // Hub.
  if (
    !/^(localhost|[\w-]+(\.[\w-]+)+|[\w-]+(?=:)|\[[\da-f:]+\])(:\d+)?(\/[a-z\d]+([._-]+[a-z\d]+)*)*\/?$/.test(registry)
  )
    return wrong(`--registry ${registry}: write a host and a lower-case path, such as registry.example/team`);
  if (channel !== "standard" && channel !== "experimental")
    return wrong(`--channel ${channel}: it must be standard or experimental`);
  const unused = (["context", "channel", "namespace", "values"] as const).find((name) => given[name] !== undefined);
  if (given["push-only"] && unused !== undefined) return wrong(`--${unused} has no effect with --push-only`);
  return {
    kind: "deploy",
    repository: `${registry.replace(/\/$/, "")}/gatewright/operator`,
    isInsecure: given.insecure,
    installation: given["push-only"] ? undefined : { context, channel, namespace, values },
  };
}
