// Puts the image into the nodes of a local cluster, with the program that has created the cluster.
import { rm, writeFile } from "node:fs/promises";
import { imageArchive } from "../archive/image-archive.ts";
import type { BuiltImage } from "../assemble.ts";
import { ImageError } from "../image-error.ts";
import { report } from "../progress.ts";
import { projectRoot, readManifest } from "../project.ts";
import { mustRun } from "../run-command.ts";

/** Each program names kubectl's context by a prefix and the cluster's name. */
const loaders = {
  kind: { prefix: "kind-", command: ["load", "image-archive"], option: "--name", create: "create cluster" },
  k3d: { prefix: "k3d-", command: ["image", "import"], option: "--cluster", create: "cluster create" },
  minikube: { prefix: "", command: ["image", "load"], option: "--profile", create: "start" },
} as const;

export type Loader = keyof typeof loaders;

export const isLoader = (name: string): name is Loader => Object.hasOwn(loaders, name);

export const clusterCreationCommand = (loader: Loader): string => `${loader} ${loaders[loader].create}`;

/** With this host, a node that lacks the image does not try to pull it from somebody else's registry. */
export const localRepository = "localhost/gatewright/operator";

/** Checks the program and the context. Returns a function that loads an image, and returns the image's reference. */
export async function prepareImageLoader(loader: Loader, context: string) {
  const { prefix, command, option } = loaders[loader];
  await mustRun([loader, "version"], projectRoot);
  const cluster = `${option}=${context.slice(prefix.length)}`;
  const isItsCluster =
    loader === "minikube"
      ? await mustRun([loader, "status", cluster], projectRoot).then(
          () => true,
          () => false,
        )
      : context.startsWith(prefix);
  if (!isItsCluster)
    throw new ImageError(
      `the context ${context} is not a running cluster of ${loader}: choose one with --context, or run \`${clusterCreationCommand(loader)}\``,
    );

  return async (layout: string, { digest, platforms: [platform, other] }: BuiltImage): Promise<string> => {
    if (platform === undefined || other !== undefined)
      throw new ImageError("--load needs a cluster whose nodes are all amd64, or all arm64");
    // Nodes find a loaded image only by its tag. So each build needs its own, or the pods would not be replaced.
    const tag = `${(await readManifest()).version}-${digest.slice("sha256:".length).slice(0, 12)}`;
    const archive = `${layout}-${tag}.tar`;
    report(`loading ${localRepository}:${tag} with ${loader}`);
    try {
      await writeFile(archive, await imageArchive(layout, platform.architecture, { repository: localRepository, tag }));
      await mustRun([loader, ...command, archive, cluster], projectRoot);
    } finally {
      await rm(archive, { force: true });
    }
    return `${localRepository}:${tag}`;
  };
}
