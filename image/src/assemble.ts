// Assembles an image. The same contents always give the same digests.
import type { BaseImage } from "./base-image.ts";
import { user } from "./debian/debian-layer.ts";
import { type Entry, file } from "./entry.ts";
import { createLayout, type Descriptor, type Layer, makeLayer, mediaTypes } from "./layout.ts";
import { environment, launcherPath, sbomPath } from "./places.ts";
import type { Architecture } from "./platform.ts";
import type { LockFile, Manifest, SourceRevision } from "./project.ts";
import { buildSbom } from "./sbom.ts";
import type { System } from "./system.ts";

/** The layers above the system, ordered from the least to the most often changed. */
const layerNames = ["node", "dependencies", "gatewright"] as const;
export type LayerContents = Readonly<Record<(typeof layerNames)[number], readonly Entry[]>>;

export type Platform = {
  readonly architecture: Architecture;
  readonly system: System;
  readonly contents: LayerContents;
};

export type AssembleOptions = {
  /** The folder to which the image is written, as an OCI image layout. An earlier layout is replaced. */
  readonly output: string;
  readonly cache: string;
  readonly platforms: readonly Platform[];
  readonly manifest: Manifest;
  readonly lock: LockFile;
  /** The packages inside the operator's bundle, as `name@version`. */
  readonly bundled: readonly string[];
  readonly source: SourceRevision;
  readonly report: (line: string) => void;
};

export type BuiltImage = {
  /** The digest of the index, used to pull the image. */
  readonly digest: string;
  readonly platforms: readonly BuiltPlatform[];
};

type BuiltPlatform = {
  readonly architecture: Architecture;
  readonly manifest: Descriptor;
  readonly layers: readonly Layer[];
};

export async function assembleImage(options: AssembleOptions): Promise<BuiltImage> {
  const { output, cache, manifest, lock, bundled, source, report } = options;
  const layout = await createLayout(output);
  try {
    const platforms: BuiltPlatform[] = [];
    const referrers: Descriptor[] = [];
    for (const { architecture, system, contents } of options.platforms) {
      const base = system.kind === "base" ? system : undefined;
      const entries = layerNames.flatMap((name) => contents[name]);
      const sbom = buildSbom({ architecture, created: source.created, manifest, lock, bundled, system, entries });
      const sbomBytes = Buffer.from(`${JSON.stringify(sbom, undefined, 1)}\n`);
      const parts = [
        ...(system.kind === "debian" ? [{ name: "debian", content: system.entries }] : []),
        ...layerNames.map((name) => ({ name, content: contents[name] })),
        // The last layer lists the contents of the others.
        { name: "sbom", content: [file(sbomPath, sbomBytes)] },
      ];
      const layers: Layer[] = [];
      for (const { compressed, diffId } of base?.layers ?? [])
        layers.push({ name: "base", diffId, descriptor: await layout.put(mediaTypes.layer, compressed) });
      for (const { name, content } of parts) {
        report(`linux/${architecture}: layer ${name}`);
        layers.push(await makeLayer(name, content, { store: layout, cache }));
      }
      const manifestDescriptor = await layout.putJson(mediaTypes.manifest, {
        schemaVersion: 2,
        mediaType: mediaTypes.manifest,
        config: await layout.putJson(mediaTypes.config, imageConfig({ architecture, layers, manifest, source, base })),
        layers: layers.map(({ descriptor }) => descriptor),
        annotations: {
          ...ociLabels(manifest, source),
          ...(base && {
            "org.opencontainers.image.base.name": base.name,
            "org.opencontainers.image.base.digest": base.digest,
          }),
        },
      });
      referrers.push(await attachSbom(layout, manifestDescriptor, sbomBytes, source));
      platforms.push({
        architecture,
        manifest: { ...manifestDescriptor, platform: { architecture, os: "linux" } },
        layers,
      });
    }
    const index = await layout.putJson(mediaTypes.index, {
      schemaVersion: 2,
      mediaType: mediaTypes.index,
      manifests: platforms.map((platform) => platform.manifest),
      annotations: ociLabels(manifest, source),
    });
    const name = { "org.opencontainers.image.ref.name": manifest.version };
    await layout.finish([{ ...index, annotations: name }, ...referrers]);
    return { digest: index.digest, platforms };
  } finally {
    await layout.abandon();
  }
}

/** The image's configuration: https://github.com/opencontainers/image-spec/blob/main/config.md */
export function imageConfig({
  architecture,
  layers,
  manifest,
  source,
  base,
}: {
  readonly architecture: Architecture;
  readonly layers: readonly Layer[];
  readonly manifest: Manifest;
  readonly source: SourceRevision;
  readonly base?: BaseImage | undefined;
}) {
  const inherited = base?.environment.filter((each) => !Object.hasOwn(environment, each.split("=")[0] ?? "")) ?? [];
  const created = source.created.toISOString();
  return {
    created,
    architecture,
    os: "linux",
    config: {
      User: `${user.id}:${user.id}`,
      Env: [...inherited, ...Object.entries(environment).map(([name, value]) => `${name}=${value}`)],
      Entrypoint: [`/${launcherPath}`],
      Cmd: ["operator"],
      WorkingDir: "/",
      Labels: ociLabels(manifest, source),
    },
    rootfs: { type: "layers", diff_ids: layers.map(({ diffId }) => diffId) },
    history: layers.map(({ name }) => ({ created, created_by: `npm run image: ${name}` })),
  };
}

/** The image's labels: https://github.com/opencontainers/image-spec/blob/main/annotations.md */
const ociLabels = (manifest: Manifest, { created, revision }: SourceRevision): Readonly<Record<string, string>> => ({
  "org.opencontainers.image.created": created.toISOString(),
  "org.opencontainers.image.description": manifest.description,
  "org.opencontainers.image.licenses": manifest.license,
  ...(revision !== undefined && { "org.opencontainers.image.revision": revision }),
  "org.opencontainers.image.title": "Gatewright",
  "org.opencontainers.image.url": "https://gatewright.dev",
  "org.opencontainers.image.version": manifest.version,
});

/**
 * Stores the SBOM under a manifest of its own, which refers to the image's manifest:
 * https://github.com/opencontainers/image-spec/blob/main/manifest.md#guidelines-for-artifact-usage
 */
async function attachSbom(
  layout: Awaited<ReturnType<typeof createLayout>>,
  subject: Descriptor,
  sbom: Uint8Array,
  { created }: SourceRevision,
): Promise<Descriptor> {
  const annotations = { "org.opencontainers.image.created": created.toISOString() };
  const manifestDescriptor = await layout.putJson(mediaTypes.manifest, {
    schemaVersion: 2,
    mediaType: mediaTypes.manifest,
    artifactType: mediaTypes.spdx,
    config: await layout.putJson(mediaTypes.empty, {}),
    layers: [await layout.put(mediaTypes.spdx, sbom)],
    subject,
    annotations,
  });
  return { ...manifestDescriptor, artifactType: mediaTypes.spdx, annotations };
}
