// The node's images. An emulated containerd takes ten minutes to unpack one, so it imports images whose only layer is a marker, and the
// files, which are unpacked here, then take the marker's place.
import { cp, mkdir, readFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { writeTar } from "../../image/src/archive/tar.ts";
import { file } from "../../image/src/entry.ts";
import { createLayout, type Descriptor, mediaTypes } from "../../image/src/layout.ts";
import { unpackImage } from "../../image/src/unpack.ts";
import { defaultImage } from "../../operator/src/cluster/infra/pod.ts";
import { writeDistroless } from "../lab/distroless.ts";
import { mustRun } from "../lab/index.ts";
import { envoyBinary } from "../support/envoy.ts";
import { folders } from "./places.ts";

export const operatorImage = "registry.test/gatewright/operator:0.0.1";
export const busyboxImage = "docker.io/library/busybox:1";

/** A script for the guest, to run before the first container. */
export const importImages = `ctr --namespace k8s.io images import /images/layout.tar
for layer in /var/lib/containerd/*.overlayfs/snapshots/*/fs; do
  read -r name <$layer/marker; rm -r $layer; mv /images/$name/root $layer
done`;

/** Writes the image that `npm run image` has built, and stand-ins for the public ones, into the guest's root. */
export async function writeImages(): Promise<void> {
  const folder = path.join(folders.root, "images");
  const rootOf = (name: string) => path.join(folder, name, "root");
  await rm(folder, { recursive: true, force: true });
  const unpacked = await unpackImage(folders.layout, "amd64", path.join(folder, "operator"));
  const built: { readonly config: object } = JSON.parse(await readFile(unpacked.config, "utf8"));
  for (const name of ["distroless", "envoy"]) await writeEnvoy(rootOf(name));
  for (const name of ["busybox", "envoy"]) await writeBusybox(rootOf(name));

  const Env = ["PATH=/usr/local/bin:/bin"];
  await writeLayout(path.join(folder, "layout"), [
    [operatorImage, "operator", built.config],
    [defaultImage, "distroless", { Env, User: "65532:65532", Entrypoint: ["envoy"] }],
    [defaultImage.replace("distroless-", ""), "envoy", { Env, Entrypoint: ["envoy"] }],
    [busyboxImage, "busybox", { Env }],
    ["registry.k8s.io/pause:3.10", "busybox", { User: "65535:65535", Entrypoint: ["/bin/sleep", "infinity"] }],
  ]);
}

type Image = readonly [reference: string, files: string, config: object];

async function writeLayout(folder: string, images: readonly Image[]): Promise<void> {
  const store = await createLayout(folder);
  const manifests: Descriptor[] = [];
  for (const [reference, files, config] of images) {
    const tar = await writeTar([file("marker", `${files}\n`)]);
    const layer = await store.put("application/vnd.oci.image.layer.v1.tar", tar);
    const rootfs = { type: "layers", diff_ids: [layer.digest] };
    const manifest = await store.putJson(mediaTypes.manifest, {
      schemaVersion: 2,
      mediaType: mediaTypes.manifest,
      config: await store.putJson(mediaTypes.config, { architecture: "amd64", os: "linux", config, rootfs }),
      layers: [layer],
    });
    manifests.push({ ...manifest, annotations: { "io.containerd.image.name": reference } });
  }
  await store.finish(manifests);
  await mustRun(["tar", "-C", folder, "-cf", `${folder}.tar`, "oci-layout", "index.json", "blobs"]);
}

async function writeEnvoy(root: string): Promise<void> {
  await writeDistroless(root, await envoyBinary());
  await cp(await envoyBinary(), path.join(root, "usr/local/bin/envoy"), { dereference: true });
}

async function writeBusybox(root: string): Promise<void> {
  await cp(path.join(folders.root, "usr/bin/busybox"), path.join(root, "bin/busybox"));
  await mustRun(["chroot", root, "/bin/busybox", "--install", "-s", "/bin"]);
  await mkdir(path.join(root, "www"));
  await writeFile(path.join(root, "www/index.html"), "hello");
}
