// Installs Gatewright with kubectl, in the order of docs/guides/install.md.
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { ImageError, messageOf } from "../image-error.ts";
import { report } from "../progress.ts";
import { projectRoot } from "../project.ts";
import { mustRun } from "../run-command.ts";
import type { Installation } from "./arguments.ts";
import { formatFirstRequest } from "./first-request.ts";
import { type Kubectl, userFolder } from "./kubectl.ts";
import { type Loader, localRepository } from "./load.ts";
import {
  type OperatorDeployment,
  operatorFlagValue,
  operatorGatewayClass,
  optionsLostByUpgrade,
} from "./operator-options.ts";
import { untilRolledOut } from "./rollout.ts";

type Manifest = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly annotations?: Readonly<Record<string, string>> };
};

export type Cluster = {
  readonly hasMesh: boolean;
  /** What the user can do after the installation. */
  readonly firstRequest: string;
  readonly install: (image: string) => Promise<void>;
};

const gatewayCrd = "gateways.gateway.networking.k8s.io";
const isCrd = ({ kind }: Manifest) => kind === "CustomResourceDefinition";
const isIstioCrd = ({ metadata }: Manifest) => metadata.name.endsWith(".istio.io");
const isSharedCrd = (crd: Manifest) =>
  isIstioCrd(crd) || /\.gateway\.networking\.(x-)?k8s\.io$/.test(crd.metadata.name);
const isOperator = (object: Manifest): object is Manifest & OperatorDeployment =>
  object.kind === "Deployment" && object.metadata.name === "gatewright";
const toListJson = (items: readonly Manifest[]) => JSON.stringify({ apiVersion: "v1", kind: "List", items });
const parseManifests = (text: string) => parseAllDocuments(text).map((document): Manifest => document.toJS());

/** An upgrade without `--values` would reset the options of the installation, and so could remove the mesh. */
function assertNoOptionsLost(installed: OperatorDeployment, next: OperatorDeployment): void {
  const lost = optionsLostByUpgrade(installed, next);
  if (lost.length === 0) return;
  throw new ImageError(
    `this upgrade would reset options of the installed operator: ${lost.join(", ")}\nRepeat the --values of the installation. To use the defaults, give --values an empty file.`,
  );
}

/** The placeholder image name with which the manifests are checked before the image is built. */
const placeholderImage = `${localRepository}:unbuilt`;

function assertImageNotPulled({ spec }: OperatorDeployment): void {
  const { image, imagePullPolicy } = spec.template.spec.containers[0] ?? {};
  const value =
    imagePullPolicy === "Always" ? "imagePullPolicy" : image === placeholderImage ? undefined : "imageRegistry";
  if (value !== undefined)
    throw new ImageError(
      `the value ${value} makes nodes pull the image: remove it, or use --registry in place of --load`,
    );
}

/** The cluster's CRDs by name, and whether each is one of ours. Ours have the category `gatewright`. */
async function readCrds(kubectl: Kubectl): Promise<ReadonlyMap<string, boolean>> {
  const format = String.raw`{range .items[*]}{.metadata.name} {.spec.names.categories[*]}{"\n"}{end}`;
  const rows = (await kubectl(["get", "crds", `--output=jsonpath=${format}`])).split("\n").map((row) => row.split(" "));
  return new Map(rows.map(([name = "", ...categories]) => [name, categories.includes("gatewright")]));
}

const gatewayApiVersionOf = (crds: readonly Manifest[]): string =>
  crds.find(({ metadata }) => metadata.name === gatewayCrd)?.metadata.annotations?.[
    "gateway.networking.k8s.io/bundle-version"
  ] ?? "";

/** Throws unless the overlay's CRDs, `next`, may replace those that the cluster has. */
export async function assertCrdsReplaceable(kubectl: Kubectl, next: readonly Manifest[]): Promise<void> {
  const alternativeAdvice = "leave out --overlay, and name the ClusterTrustBundle in caCertificateRefs";
  const present = gatewayApiVersionOf([JSON.parse(await kubectl(["get", `crd/${gatewayCrd}`, "--output=json"]))]);
  // Stored objects would lose the fields of the newer release.
  if (present.localeCompare(gatewayApiVersionOf(next), "en", { numeric: true }) > 0)
    throw new ImageError(
      `--overlay would replace the cluster's Gateway API ${present} by the older ${gatewayApiVersionOf(next)}: ${alternativeAdvice}`,
    );
  const dryRun = ["apply", "--server-side", "--force-conflicts", "--dry-run=server", "--filename=-"];
  await kubectl(dryRun, toListJson(next.filter(({ metadata }) => metadata.name === gatewayCrd))).catch(
    (error: unknown) => {
      throw new ImageError(
        `the cluster does not let --overlay replace its CRDs of the Gateway API: ${messageOf(error).split("\n").at(-1)}\nRemove that obstacle, or ${alternativeAdvice}.`,
      );
    },
  );
}

/**
 * Checks the options and the cluster, changes nothing, and returns the function that installs. It throws if they are
 * wrong, so that the user learns of that before the slow build of the image.
 */
export async function prepareInstallation(
  kubectl: Kubectl,
  installation: Installation,
  loader?: Loader,
): Promise<Cluster> {
  const { channel, overlay, namespace, values } = installation;
  const apply = (objects: readonly Manifest[], ...flags: readonly string[]) =>
    kubectl(["apply", "--server-side", "--filename=-", ...flags], toListJson(objects));
  async function renderChart(...args: readonly string[]): Promise<readonly Manifest[]> {
    const charts = [process.execPath, "--conditions=source", path.join(projectRoot, "charts/src/main.ts")];
    const common = ["install", `--namespace=${namespace}`, ...(values === undefined ? [] : [`--values=${values}`])];
    const text = await mustRun([...charts, ...common, ...args], userFolder).catch((error: unknown) => {
      // Show only the error that the chart's command printed, without the command line before it and the usage after
      // it.
      throw new ImageError(messageOf(error).replace(/^.*\n/, "").split("\n\nUsage:")[0]);
    });
    return parseManifests(text);
  }

  const read = ["get", "deployment/gatewright", `--namespace=${namespace}`, "--ignore-not-found", "--output=yaml"];
  const installed = parseManifests(await kubectl(read)).find(isOperator);
  const release = installed?.metadata.annotations?.["meta.helm.sh/release-name"];
  if (release !== undefined)
    throw new ImageError(`Helm's release ${release} owns this installation: use --push-only, then helm upgrade`);

  const next = (await renderChart(`--image=${placeholderImage}`, "--no-crds")).find(isOperator);
  if (next === undefined) throw new Error("the chart has no operator");
  if (installed && values === undefined) assertNoOptionsLost(installed, next);
  if (loader !== undefined) assertImageNotPulled(next);
  const withOverlay = overlay === undefined ? [] : [`--overlay=${overlay}`];
  if (overlay !== undefined && (await readCrds(kubectl)).has(gatewayCrd))
    await assertCrdsReplaceable(
      kubectl,
      await renderChart(`--image=${placeholderImage}`, `--channel=${channel}`, ...withOverlay),
    );

  /** Other implementations, Istio or the platform may own the shared CRDs. Only an overlay replaces any of theirs. */
  async function manifestsToApply(image: string): Promise<readonly Manifest[]> {
    const present = await readCrds(kubectl);
    const crdChannel = present.has(gatewayCrd) && overlay === undefined ? "none" : channel;
    if (crdChannel === "none") report("the cluster keeps its CRDs of the Gateway API");
    const all = await renderChart(`--image=${image}`, `--channel=${crdChannel}`, ...withOverlay, "--extension-crds");
    return all.filter((object) => !(isIstioCrd(object) && present.get(object.metadata.name) === false));
  }

  return {
    hasMesh: operatorFlagValue(next, "mesh-namespace") !== undefined,
    firstRequest: formatFirstRequest(next, installation, userFolder),
    install: async (image) => {
      const objects = await manifestsToApply(image);
      const crds = objects.filter(isCrd);
      report(`applying ${crds.length} CRDs`);
      await apply(crds.filter((crd) => !isSharedCrd(crd)));
      // These CRDs are new, ours, or meant to be replaced. But they may have another field manager, as they do after
      // the guide's `kubectl create`.
      if (crds.some(isSharedCrd)) await apply(crds.filter(isSharedCrd), "--force-conflicts");
      await kubectl(["wait", "--for=condition=Established", ...crds.map(({ metadata }) => `crd/${metadata.name}`)]);
      report(`applying the operator in namespace ${namespace}`);
      await apply(objects.filter((object) => !isCrd(object)));
      report("waiting until its pods are ready");
      await untilRolledOut(kubectl, { namespace, image, loader });
      const name = operatorGatewayClass(next);
      if (name === undefined) return;
      await kubectl(["wait", "--for=condition=Accepted", `gatewayclass/${name}`, "--timeout=2m"]);
      report(`GatewayClass ${name} is accepted`);
    },
  };
}
