import assert from "node:assert/strict";
import { mkdtemp, readdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { pushImage } from "../../operator/src/modules/oci/index.ts";
import { type Registry, startRegistry } from "../../test/support/registry.ts";
import { temporaryFolder } from "../../test/support/temporary-folder.ts";
import { type Entry, file } from "./entry.ts";
import { createLayout, makeLayer, mediaTypes, readBlob } from "./layout.ts";
import { findSystem, type SystemOptions } from "./system.ts";
import { assembleOn } from "./testing/small-image.ts";
import { unpackImage } from "./unpack.ts";

const libraries = ["libatomic.so.1", "libc.so.6", "libgcc_s.so.1", "libstdc++.so.6"];

describe("a base image in a real registry", () => {
  const ownPath = process.env["PATH"];
  let registry: Registry | undefined;
  let host: string;
  const work = temporaryFolder("base");

  async function push(name: string, ...contents: readonly (readonly Entry[])[]): Promise<void> {
    const layout = path.join(work, name);
    const store = await createLayout(layout);
    const layers = await Promise.all(contents.map((entries) => makeLayer(name, entries, { store, cache: work })));
    const config = { os: "linux", architecture: "amd64", config: { Env: ["PATH=/opt", "TZ=UTC"] } };
    const root = await store.putJson(mediaTypes.manifest, {
      schemaVersion: 2,
      config: await store.putJson(mediaTypes.config, config),
      layers: layers.map(({ descriptor }) => descriptor),
    });
    await store.finish([root]);
    await pushImage(
      `${host}/${name}`,
      { root, read: (digest) => readBlob(layout, { digest }) },
      { env: { HOME: work } },
    );
  }

  before(async () => {
    registry = await startRegistry();
    host = `127.0.0.1:${await registry.serveOpenly({})}`;
    const files = libraries.map((name) => file(`lib/${name}`, name));
    await push("cc", files);
    await push("stripped", files, [file("lib/.wh.libstdc++.so.6", ""), file("lib/.wh.libatomic.so.1", "")]);
    await push(
      "mesh",
      files,
      ["nft", "ip", "conntrack"].map((name) => file(`usr/sbin/${name}`, "")),
    );
    // Hides apt.
    process.env["PATH"] = work;
  });
  after(async () => {
    process.env["PATH"] = ownPath;
    await registry?.remove();
  });

  const pin = { name: "libc6", version: "1", archive: "debian", path: "pool/libc6.deb", sha256: "0" } as const;
  const find = (more: Partial<SystemOptions> = {}) =>
    findSystem({
      architecture: "amd64",
      pins: { release: "trixie", packages: { amd64: [pin], arm64: [pin] } },
      downloads: path.join(work, "downloads"),
      mirrors: {},
      offline: false,
      needsMesh: false,
      env: { HOME: work, GATEWRIGHT_DEFAULT_BASE: `${host}/cc` },
      report: () => undefined,
      ...more,
    });

  it("lies below our layers where no mirror is known, and the SBOM names it", async () => {
    const { output } = await assembleOn(await find(), work);
    const { root, config } = await unpackImage(output, "amd64", path.join(work, "unpacked"));
    assert.deepEqual((await readdir(path.join(root, "lib"))).toSorted(), libraries);
    assert.match(await readFile(config, "utf8"), /"Env":\["TZ=UTC","PATH=\/usr\/local\/bin:/);
    const sbom = await readFile(path.join(root, "usr/share/doc/gatewright/sbom.spdx.json"), "utf8");
    assert.match(sbom, /pkg:oci\/cc@sha256%3A/);
    assert.doesNotMatch(sbom, /pkg:deb/);
  });

  it("takes the place of a package that the mirror has lost", async () =>
    assert.equal((await find({ mirrors: { debian: `http://${host}/debian` } })).kind, "base"));

  it("is pulled without credentials if Docker's credential helper fails", async () => {
    const folder = await mkdtemp(path.join(work, "docker-"));
    await writeFile(path.join(folder, "config.json"), '{"credsStore": "absent"}');
    const lines: string[] = [];
    const env = { DOCKER_CONFIG: folder };
    assert.equal((await find({ base: `${host}/cc`, env, report: (line) => lines.push(line) })).kind, "base");
    assert.match(lines.join("\n"), /pulling without credentials, since .* docker-credential-absent, which fails/);
  });

  it("serves the mesh only if it has the mesh's programs", async () => {
    await assert.rejects(find({ needsMesh: true }), /the mesh needs Debian's packages, but no mirror .* Dockerfile/);
    await assert.rejects(find({ needsMesh: true, base: `${host}/cc` }), /lacks conntrack, ip, nft, which the mesh/);
    assert.equal((await find({ needsMesh: true, base: `${host}/mesh` })).kind, "base");
  });

  it("is refused if it is missing, or if Node could not run on it", async () => {
    await assert.rejects(find({ base: `${host}/none` }), /cannot build on .*none: .* --base/);
    await assert.rejects(
      find({ base: `${host}/stripped` }),
      /it lacks libstdc\+\+\.so\.6, libatomic\.so\.1, which Node needs/,
    );
    await assert.rejects(find({ architecture: "arm64" }), /it is for linux\/amd64, not for linux\/arm64/);
  });
});
