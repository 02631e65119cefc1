// The real programs need Docker. Scripts take their place, which note their arguments and unpack the archive.
import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { gunzipSync } from "node:zlib";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { sha256 } from "../download.ts";
import { file } from "../entry.ts";
import { blobPath } from "../layout.ts";
import { assembleOn } from "../testing/small-image.ts";
import { type Loader, prepareImageLoader } from "./load.ts";

describe("loading the image into a local cluster", () => {
  const ownPath = process.env["PATH"];
  const work = temporaryFolder("load");
  before(async () => {
    const script = `#!/bin/sh\ncd '${work}'\necho "$@" >arguments\n[ -z "$3" ] || tar -xf "$3"\n[ "$2" != --profile=prod ]\n`;
    for (const name of ["kind", "k3d", "minikube"]) await writeFile(path.join(work, name), script, { mode: 0o755 });
    process.env["PATH"] = `${work}:${ownPath}`;
  });
  after(async () => {
    process.env["PATH"] = ownPath;
  });

  const read = (name: string) => readFile(path.join(work, name));
  const json = async (name: string) => JSON.parse(String(await read(name)));
  async function load(loader: Loader, context: string, content = ""): Promise<string> {
    const system = { kind: "debian", release: "trixie", packages: [], entries: [file("a", content)] } as const;
    const { output, image } = await assembleOn(system, work);
    return (await prepareImageLoader(loader, context))(output, image);
  }

  for (const [loader, context, expected] of [
    ["kind", "kind-dev", /^load image-archive \S+\.tar --name=dev$/m],
    ["k3d", "k3d-dev", /^image import \S+\.tar --cluster=dev$/m],
    ["minikube", "dev", /^image load \S+\.tar --profile=dev$/m],
  ] as const)
    it(`names the context's cluster to ${loader}, and refuses another's context`, async () => {
      await load(loader, context);
      assert.match(String(await read("arguments")), expected);
      await assert.rejects(prepareImageLoader(loader, "prod"), /the context prod is not a running cluster of/);
    });

  it("hands over an archive that has the same image for containerd and Docker", async () => {
    const name = await load("kind", "kind-kind", "archive");
    const [[manifest], [{ RepoTags, Config, Layers }]] = [
      (await json("index.json")).manifests,
      await json("manifest.json"),
    ];
    assert.deepEqual([manifest.annotations["io.containerd.image.name"], RepoTags], [name, [name]]);
    assert.equal(blobPath((await json(blobPath(manifest))).config), Config);
    const diffIds = Layers.map(async (layer: string) => `sha256:${sha256(gunzipSync(await read(layer)))}`);
    assert.deepEqual(await Promise.all(diffIds), (await json(Config)).rootfs.diff_ids);
  });

  it("gives each build its own tag, so that an upgrade replaces the pods", async () =>
    assert.notEqual(await load("kind", "kind-kind", "old"), await load("kind", "kind-kind", "new")));
});
