import { fieldOf, type Fields, fieldsOf, isFields, listOf, parseJson, textOf } from "../../core/lib/index.ts";
import { ModuleFault } from "../fault.ts";
import type { Descriptor } from "./registry.ts";

type OciPlatform = { readonly os: string; readonly architecture: string; readonly variant: string };

export type IndexEntry = Descriptor & { readonly platform: OciPlatform | undefined; readonly artifactType?: string };

export type OciManifest =
  | { readonly kind: "index"; readonly manifests: readonly IndexEntry[]; readonly annotations: Annotations }
  | {
      readonly kind: "image";
      readonly config: Descriptor;
      readonly layers: readonly Descriptor[];
      readonly annotations: Annotations;
    };

export type Annotations = Readonly<Record<string, string>>;

const maxParts = 1_000;

/** Parses an OCI or Docker manifest. They differ only in media types. */
export function parseOciManifest(bytes: Buffer, name: string): OciManifest {
  const manifest = parseImageDocument(bytes, name);
  const annotations = annotationsOf(manifest);
  const [manifests, layers] = [fieldOf(manifest, "manifests"), fieldOf(manifest, "layers")];
  if (Math.max(listOf(manifests).length, listOf(layers).length) > maxParts)
    throw new ModuleFault("InvalidModule", `${name} has more than ${maxParts} parts`);
  if (Array.isArray(manifests) && layers === undefined)
    return { kind: "index", annotations, manifests: manifests.map((entry) => parseIndexEntry(entry, name)) };
  if (!Array.isArray(layers) || manifests !== undefined)
    throw new ModuleFault("InvalidModule", `${name} is not an image: its manifest has no layers`);
  return {
    kind: "image",
    annotations,
    config: parseDescriptor(fieldOf(manifest, "config"), name),
    layers: layers.map((layer) => parseDescriptor(layer, name)),
  };
}

export function parseImageDocument(bytes: Buffer, name: string): Fields {
  const value = parseJson(bytes.toString());
  if (isFields(value)) return value;
  throw new ModuleFault("InvalidModule", `${name} is not an image: the registry sends something other than a manifest`);
}

function parseIndexEntry(entry: unknown, name: string): IndexEntry {
  const { platform, artifactType } = fieldsOf(entry);
  return {
    ...parseDescriptor(entry, name),
    ...(typeof artifactType === "string" && { artifactType }),
    platform: isFields(platform)
      ? {
          os: textOf(platform["os"]),
          architecture: textOf(platform["architecture"]),
          variant: textOf(platform["variant"]),
        }
      : undefined,
  };
}

function parseDescriptor(value: unknown, name: string): Descriptor {
  const digest = textOf(fieldOf(value, "digest"));
  const size = fieldOf(value, "size");
  if (!/^sha256:[a-f0-9]{64}$/.test(digest) || !Number.isSafeInteger(size) || Number(size) < 0)
    throw new ModuleFault("InvalidModule", `${name}: its manifest has a part without sha256 digest or size`);
  return {
    mediaType: textOf(fieldOf(value, "mediaType")),
    digest,
    size: Number(size),
    annotations: annotationsOf(value),
  };
}

const annotationsOf = (value: unknown): Annotations =>
  Object.fromEntries(
    Object.entries(fieldsOf(fieldOf(value, "annotations"))).filter(
      (entry): entry is [string, string] => typeof entry[1] === "string",
    ),
  );
