// Installs Gatewright from these sources in a lab.
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { type Lab, LabError } from "../lab/index.ts";
import { splitsTables, splittingConfig } from "../support/split-tables.ts";
import { charts } from "./charts-command.ts";
import { controllerName, meshName, systemNamespace } from "./implementation.ts";
import { applyManifests, installCrds } from "./install-crds.ts";
import { unpackedImage } from "./unpacked-image.ts";

export type InstallOptions = {
  /** For the files of the installation. */
  readonly folder: string;
  readonly report?: (line: string) => void;
  readonly signal?: AbortSignal;
  readonly replicas: number;
  /** Also installs the DaemonSet of the mesh, and enables it with consumer routes. */
  readonly mesh?: boolean;
  /** Installs the CRDs that have `clusterTrustBundleRef`. */
  readonly hasOverlay?: boolean;
  /** Variables for the operator's container. */
  readonly environment?: Readonly<Record<string, string>>;
  /** The tag of the image. */
  readonly version: string;
};

export const imageName = "gatewright/operator";
const ignore = () => undefined;

/** Registers the image of these sources in the lab. Returns a tag for its content, so that a reused lab replaces pods only if it changed. */
export async function loadImage(
  lab: Lab,
  { report = ignore, version }: Pick<InstallOptions, "report" | "version">,
): Promise<string> {
  const { id, ...unpacked } = await unpackedImage(report);
  await lab.addImage({ match: imageName, ...unpacked });
  return `${version}-${id}`;
}

/** Applies the charts, and returns the name of the GatewayClass once it has been accepted. */
export async function installGatewright(lab: Lab, options: InstallOptions): Promise<string> {
  const { report = ignore, signal, replicas } = options;
  const apply = async (manifests: string) => {
    signal?.throwIfAborted();
    await applyManifests(lab, manifests);
  };
  report("building the operator's image");
  const tag = await loadImage(lab, options);
  report("installing the CRDs, experimental channel");
  signal?.throwIfAborted();
  await installCrds(
    lab,
    "--channel=experimental",
    ...(options.hasOverlay ? ["--overlay=cluster-trust-bundle-ref"] : []),
  );
  report(`installing Gatewright, ${replicas} replicas`);
  // Tests store objects that the webhook refuses.
  const values = path.join(options.folder, "values.yaml");
  await mkdir(options.folder, { recursive: true });
  await writeFile(values, "webhook: false\n");
  const chosen = [`--image=${imageName}:${tag}`, `--replicas=${replicas}`, `--values=${values}`];
  const manifests = await charts("install", "--no-crds", ...chosen, ...(options.mesh ? ["--mesh"] : []));
  await apply(withEnvironment(manifests, options.environment));
  await lab.kubectl(["rollout", "status", "deployment", `--namespace=${systemNamespace}`, "--timeout=120s"]);
  if (options.mesh) {
    report("enabling the mesh");
    await apply(meshSettings);
    await lab.kubectl(["wait", "--for=condition=Accepted", `xmesh/${meshName}`, "--timeout=120s"]);
    await lab.kubectl(["rollout", "status", "daemonset", `--namespace=${systemNamespace}-mesh`, "--timeout=120s"]);
  }
  const gatewayClass = await acceptedClass(lab);
  if (splitsTables) await splitTablesOf(lab, gatewayClass, report);
  return gatewayClass;
}

/** Adds the setting to the class's MeshConfig, which the operator creates at its first start. */
async function splitTablesOf(lab: Lab, gatewayClass: string, report: (line: string) => void): Promise<void> {
  report("splitting all route tables");
  const [own, field] = [`gatewayclass/${gatewayClass}`, "jsonpath={.spec.parametersRef.name}"];
  await lab.kubectl(["wait", `--for=${field}`, own, "--timeout=120s"]);
  const { config } = splittingConfig(await lab.kubectl(["get", own, `--output=${field}`]));
  await lab.kubectl(["apply", "--server-side", "--field-manager=split-tables", "--filename=-"], JSON.stringify(config));
}

function withEnvironment(manifests: string, environment: InstallOptions["environment"] = {}): string {
  const items = parseAllDocuments(manifests).map((document) => document.toJS());
  const operator = items.find(({ kind, metadata }) => kind === "Deployment" && metadata.name === "gatewright");
  operator.spec.template.spec.containers[0].env.push(
    ...Object.entries(environment).map(([name, value]) => ({ name, value })),
  );
  return JSON.stringify({ apiVersion: "v1", kind: "List", items });
}

/** Enables the mesh, with consumer routes. */
export const meshSettings = `
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: { name: mesh, namespace: ${systemNamespace} }
spec: { mesh: { consumerRoutes: Allow } }
---
apiVersion: gateway.networking.x-k8s.io/v1alpha1
kind: XMesh
metadata: { name: ${meshName} }
spec:
  controllerName: ${controllerName}
  parametersRef: { group: config.aether.io, kind: MeshConfig, name: mesh, namespace: ${systemNamespace} }
`;

/** Waits until a GatewayClass of ours is accepted. */
async function acceptedClass(lab: Lab): Promise<string> {
  const listed = await lab.kubectl(["get", "gatewayclasses", "--output=json"]);
  type Class = { readonly metadata: { readonly name: string }; readonly spec: { readonly controllerName: string } };
  const { items } = JSON.parse(listed) as { readonly items: readonly Class[] };
  const own = items.find(({ spec }) => spec.controllerName === controllerName);
  if (own === undefined) throw new LabError("the charts have installed no GatewayClass of ours");
  await waitUntilAccepted(lab, own.metadata.name);
  return own.metadata.name;
}

export const waitUntilAccepted = (lab: Lab, name: string): Promise<string> =>
  lab.kubectl(["wait", "--for=condition=Accepted", `gatewayclass/${name}`, "--timeout=120s"]);
