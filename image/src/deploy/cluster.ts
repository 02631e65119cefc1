// Installs Gatewright with kubectl, in the order of docs/guides/install.md.
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { ImageError, messageOf } from "../image-error.ts";
import { type Architecture, architectures } from "../platform.ts";
import { report } from "../progress.ts";
import { projectRoot } from "../project.ts";
import { mustRun } from "../run-command.ts";
import type { Installation } from "./arguments.ts";
import { classOf, lostOptions, type OperatorDeployment } from "./operator-options.ts";

type Manifest = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly annotations?: Readonly<Record<string, string>> };
};

export type Cluster = {
  /** The processor architectures of its nodes. */
  readonly architectures: readonly Architecture[];
  readonly install: (image: string) => Promise<void>;
};

const gatewayCrd = "gateways.gateway.networking.k8s.io";
const isCrd = ({ kind }: Manifest) => kind === "CustomResourceDefinition";
const isOperator = (object: Manifest): object is Manifest & OperatorDeployment =>
  object.kind === "Deployment" && object.metadata.name === "gatewright";
const listOf = (items: readonly Manifest[]) => JSON.stringify({ apiVersion: "v1", kind: "List", items });
const parseManifests = (text: string) => parseAllDocuments(text).map((document): Manifest => document.toJS());

/** An upgrade without `--values` would reset the options of the installation, and so could remove the mesh. */
function requireDefaults(installed: OperatorDeployment, next: OperatorDeployment): void {
  const lost = lostOptions(installed, next);
  if (lost.length === 0) return;
  throw new ImageError(
    `this upgrade would reset options of the installed operator: ${lost.join(", ")}\nRepeat the --values of the installation. To use the defaults, give --values an empty file.`,
  );
}

/**
 * Checks the options and the cluster, and changes nothing. It throws if they are wrong, so that the user learns of that
 * before the slow build of the image.
 */
export async function openCluster({ context, channel, namespace, values }: Installation): Promise<Cluster> {
  // npm runs scripts in the project's root. `INIT_CWD` is the user's folder, to which a path in `--values` is relative.
  const cwd = process.env["INIT_CWD"] ?? process.cwd();
  const kubectl = (args: readonly string[], input?: string) =>
    mustRun(["kubectl", ...(context === undefined ? [] : [`--context=${context}`]), ...args], cwd, input);
  const apply = (objects: readonly Manifest[]) => kubectl(["apply", "--server-side", "--filename=-"], listOf(objects));
  async function render(...args: readonly string[]): Promise<readonly Manifest[]> {
    const charts = [process.execPath, "--conditions=source", path.join(projectRoot, "charts/src/main.ts")];
    const common = ["install", `--namespace=${namespace}`, ...(values === undefined ? [] : [`--values=${values}`])];
    const text = await mustRun([...charts, ...common, ...args], cwd).catch((error: unknown) => {
      // Show only the error that the chart's command printed, without the command line before it and the usage after
      // it.
      throw new ImageError(messageOf(error).replace(/^.*\n/, "").split("\n\nUsage:")[0]);
    });
    return parseManifests(text);
  }

  report(`reading the cluster of context ${context ?? (await kubectl(["config", "current-context"])).trim()}`);
  const nodes = (await kubectl(["get", "nodes", "--output=jsonpath={.items[*].status.nodeInfo.architecture}"])).split(
    " ",
  );
  const needed = architectures.filter((name) => nodes.includes(name));
  const read = ["get", "deployment/gatewright", `--namespace=${namespace}`, "--ignore-not-found", "--output=yaml"];
  const installed = parseManifests(await kubectl(read)).find(isOperator);
  const release = installed?.metadata.annotations?.["meta.helm.sh/release-name"];
  if (release !== undefined)
    throw new ImageError(`Helm's release ${release} owns this installation: use --push-only, then helm upgrade`);

  // Other implementations, Istio or the platform may own the shared CRDs. They are never replaced.
  const present = new Set((await kubectl(["get", "crds", "--output=jsonpath={.items[*].metadata.name}"])).split(" "));
  const wanted = present.has(gatewayCrd) ? "none" : channel;
  if (wanted === "none") report("it keeps its CRDs of the Gateway API");
  const manifests = async (image: string) =>
    (await render(`--image=${image}`, `--channel=${wanted}`, "--extension-crds")).filter(
      ({ metadata: { name } }) => !(name.endsWith(".istio.io") && present.has(name)),
    );
  const next = (await render("--image=unbuilt", "--no-crds")).find(isOperator);
  if (installed && next && values === undefined) requireDefaults(installed, next);

  return {
    architectures: needed.length > 0 ? needed : architectures,
    install: async (image) => {
      const objects = await manifests(image);
      const crds = objects.filter(isCrd);
      report(`applying ${crds.length} CRDs`);
      await apply(crds);
      await kubectl(["wait", "--for=condition=Established", ...crds.map(({ metadata }) => `crd/${metadata.name}`)]);
      report(`applying the operator in namespace ${namespace}`);
      await apply(objects.filter((object) => !isCrd(object)));
      report("waiting until its pods are ready");
      await kubectl(["rollout", "status", "deployment/gatewright", `--namespace=${namespace}`, "--timeout=5m"]).catch(
        async () => {
          const pods = await kubectl(["get", "pods", `--namespace=${namespace}`]);
          throw new ImageError(
            `the operator is not ready after five minutes:\n${pods}If nodes cannot pull the image, set imagePullSecrets with --values. Otherwise run \`gatewright doctor\`.`,
          );
        },
      );
      const name = next && classOf(next);
      if (name === undefined) return;
      await kubectl(["wait", "--for=condition=Accepted", `gatewayclass/${name}`, "--timeout=2m"]);
      report(`GatewayClass ${name} is accepted`);
    },
  };
}
