// Parses the command line of `npm run charts`, which prints or writes the manifests that install Gatewright.
import { readFileSync } from "node:fs";
import { parseArgs } from "node:util";
import { decodeLeniently } from "@gatewright/crd-types/text";
import { type Channel, channels, type Overlay, overlays } from "./crds.ts";
import { type InstallationProps, installDefaults as defaults, isNamespaceName, readValues } from "./install-options.ts";

export type Arguments =
  | { readonly kind: "help" }
  | { readonly kind: "wrong"; readonly message: string }
  | { readonly kind: "crds"; readonly channel: Channel; readonly overlay?: Overlay; readonly extensionCrds?: true }
  | { readonly kind: "install"; readonly props: InstallationProps }
  | { readonly kind: "schemas"; readonly channel: Channel; readonly overlay?: Overlay; readonly output: string }
  | { readonly kind: "release"; readonly image: string; readonly version: string; readonly output: string };

export const usage = `Usage: npm run --silent charts -- [COMMAND] [OPTIONS]

Commands:
  crds (default)   print the CustomResourceDefinitions of the Gateway API and of Gatewright, and the roles for Gatewright's kinds
  install          print these, and the operator with its namespace, roles, Deployment and Service
  release          write the files of a release to a folder: YAML for kubectl, and the Helm chart (docs/guides/install.md)
  schemas          write JSON schemas of all kinds to a folder, for editors and kubeconform (docs/guides/editors.md)

Pipe the output to kubectl apply --server-side -f -. kubectl looks up all kinds before it applies anything: if the cluster lacks
the Gateway API's definitions, apply those first, and then install --no-crds.

Options:
  --channel NAME   the Gateway API's release channel, ${channels.join(", ")} (default ${defaults.channel}); none if the cluster has
                   its definitions
  --overlay NAME   definitions with unreleased fields: ${overlays.join(", ")} (only with --channel experimental)
  --extension-crds add the definitions of TrafficExtension and EnvoyFilter. Not for a cluster with Istio: they would replace Istio's
  --help           print this help

Options of install:
  --image IMAGE            the operator's image (required)
  --namespace NAME         the operator's namespace (default ${defaults.namespace})
  --replicas N             replicas of the operator: one writes, all serve Envoys (default 2)
  --controller-name NAME   the controllerName of its GatewayClasses (default gatewright.dev/gateway-controller)
  --gateway-class NAME     the GatewayClass that the operator creates unless it exists; "" for none (default gatewright)
  --proxy-image IMAGE      Envoy's image, unless a MeshConfig sets one
  --mesh                   add the DaemonSet that applies routes of Services on each node (docs/reference/mesh.md)
  --values FILE            the Helm chart's values as YAML, which include these and more (docs/guides/install.md). Options override them
  --no-crds                omit the definitions, if the cluster has them
  --no-guard               omit the ValidatingAdmissionPolicy that limits the operator to objects that it has created

Options of release:
  --image IMAGE            the operator's image (required)
  --version VERSION        the Helm chart's version (default the tag of the image)
  --output FOLDER          the folder; a release in it is replaced (default release)

Options of schemas:
  --output FOLDER          the folder (default schemas)
`;

const options = {
  channel: { type: "string", default: defaults.channel },
  overlay: { type: "string" },
  "extension-crds": { type: "boolean", default: false },
  help: { type: "boolean", default: false },
  image: { type: "string" },
  namespace: { type: "string", default: defaults.namespace },
  replicas: { type: "string" },
  "controller-name": { type: "string" },
  "gateway-class": { type: "string" },
  "proxy-image": { type: "string" },
  mesh: { type: "boolean", default: false },
  values: { type: "string" },
  "no-crds": { type: "boolean", default: false },
  "no-guard": { type: "boolean", default: false },
  version: { type: "string" },
  output: { type: "string" },
} as const;

const commands = ["crds", "install", "release", "schemas"] as const;

const optionsByCommand: Readonly<Record<(typeof commands)[number], readonly string[]>> = {
  crds: ["channel", "overlay", "extension-crds"],
  install: Object.keys(options).filter((name) => name !== "output" && name !== "version"),
  release: ["image", "version", "output"],
  schemas: ["channel", "overlay", "output"],
};

const usageError = (message: string): Arguments => ({ kind: "wrong", message });

export function parseArguments(args: readonly string[]): Arguments {
  let parsed;
  try {
    parsed = parseArgs({ args: [...args], options, allowPositionals: true, tokens: true });
  } catch (error) {
    return usageError(error instanceof Error ? error.message : String(error));
  }
  const { values, positionals, tokens } = parsed;
  if (values.help) return { kind: "help" };
  const [given = "crds", ...more] = positionals;
  const command = commands.find((name) => name === given);
  if (more.length > 0 || command === undefined)
    return usageError(`unknown command ${positionals.join(" ")}; use ${commands.join(", ")}`);
  for (const token of tokens)
    if (token.kind === "option" && !optionsByCommand[command].includes(token.name))
      return usageError(
        `--${token.name} is an option of ${commands.find((name) => optionsByCommand[name].includes(token.name))}`,
      );
  return command === "release" ? parseReleaseOptions(values) : parseCrdOptions(command, values);
}

function parseCrdOptions(command: "crds" | "install" | "schemas", values: OptionValues): Arguments {
  const channel = channels.find((name) => name === values.channel);
  if (channel === undefined) return usageError(`--channel ${values.channel}: it must be one of ${channels.join(", ")}`);
  const overlay = overlays.find((name) => name === values.overlay);
  if (values.overlay !== undefined && overlay === undefined)
    return usageError(`--overlay ${values.overlay}: it must be ${overlays.join(" or ")}`);
  if (overlay !== undefined && channel !== "experimental") return usageError("--overlay needs --channel experimental");
  const extensionCrds = values["extension-crds"];
  if (extensionCrds && values["no-crds"]) return usageError("--extension-crds and --no-crds exclude each other");
  const definitions = { channel, ...(overlay !== undefined && { overlay }), ...(extensionCrds && { extensionCrds }) };
  if (command === "schemas") return { kind: command, ...definitions, output: values.output ?? "schemas" };
  return command === "crds" ? { kind: "crds", ...definitions } : parseInstallOptions(values, definitions);
}

type OptionValues = ReturnType<typeof parseArgs<{ options: typeof options }>>["values"];

function parseReleaseOptions({ image, version, output = "release" }: OptionValues): Arguments {
  if (image === undefined) return usageError("release needs --image");
  const tag = version ?? image.split("@")[0]?.split(":").at(-1) ?? "";
  // Helm requires a chart's version to follow https://semver.org.
  if (/^v?\d+\.\d+\.\d+([-+][0-9A-Za-z.+-]+)?$/.test(tag))
    return { kind: "release", image, version: tag.replace(/^v/, ""), output };
  return usageError(
    version === undefined
      ? "release needs --version: the image's tag is not a version"
      : `--version ${version}: it is not a version`,
  );
}

function parseInstallOptions(
  given: OptionValues,
  definitions: Pick<InstallationProps, "channel" | "overlay" | "extensionCrds">,
): Arguments {
  const { namespace, replicas } = given;
  if (!isNamespaceName(namespace)) return usageError(`--namespace ${namespace}: it is not a valid name`);
  if (replicas !== undefined && !/^[1-9]\d?$/.test(replicas))
    return usageError(`--replicas ${replicas}: it must be a number from 1 to 99`);
  let file = "";
  try {
    if (given.values !== undefined) file = decodeLeniently(readFileSync(given.values));
  } catch (error) {
    return usageError(`--values ${given.values}: ${error instanceof Error ? error.message : String(error)}`);
  }
  if (given.image === undefined && given.values === undefined) return usageError("install needs --image");
  const read = readValues(file, {
    ...(given.image !== undefined && { image: given.image }),
    ...(replicas !== undefined && { replicas: Number(replicas) }),
    ...(given["controller-name"] !== undefined && { controllerName: given["controller-name"] }),
    ...(given["gateway-class"] !== undefined && { gatewayClass: given["gateway-class"] }),
    ...(given["proxy-image"] !== undefined && { proxyImage: given["proxy-image"] }),
    ...(given.mesh && { mesh: true }),
    ...(given["no-guard"] && { guard: false }),
  });
  if (typeof read === "string")
    return usageError(given.values === undefined ? read : `--values ${given.values}: ${read}`);
  return { kind: "install", props: { ...read, ...definitions, namespace, crds: !given["no-crds"] } };
}
