import path from "node:path";
import { parseArgs } from "node:util";
import type { Mirrors } from "./debian/mirror.ts";
import { messageOf } from "./image-error.ts";
import { type Architecture, architectures, isArchitecture } from "./platform.ts";
import { parseSystemArguments, systemOptions, systemUsage } from "./system-arguments.ts";

export const usage = `Usage: npm run image -- [options]

Builds the image of the operator as an OCI image layout, without a container runtime: the same sources give the same digests.
Prints the digest. See docs/contributing/image.md.

  --platform LIST       any of ${architectures.map((name) => `linux/${name}`).join(",")} (default: all)
  --output DIR          where the layout is written (default image/dist/layout)
  --unpack DIR          also write the root file system and the configuration to DIR/root, DIR/config.json; of several
                        platforms, this machine's
${systemUsage}
  --insecure            the registry of --base may use plain HTTP, or any certificate
  --mesh                fail unless the image gets the programs of the mesh, which the default base lacks
  --offline             use only the cache
  --update-pins         only write the newest versions of Debian's packages to image/src/debian/pins.json
  --help                print this help

Downloads are cached in $GATEWRIGHT_CACHE/image (default ~/.cache/gatewright/image). $SOURCE_DATE_EPOCH sets the image's
creation time (default: the commit time).
`;

export type ImageCommand =
  | {
      readonly kind: "build";
      readonly architectures: readonly Architecture[];
      readonly output: string;
      readonly unpack: string | undefined;
      readonly mirrors: Mirrors;
      readonly base: string | undefined;
      readonly insecureHost: string | undefined;
      readonly needsMesh: boolean;
      readonly offline: boolean;
    }
  | { readonly kind: "update-pins"; readonly mirrors: Mirrors }
  | { readonly kind: "help" }
  | { readonly kind: "wrong"; readonly message: string };

export const defaultOutput = path.resolve(import.meta.dirname, "../dist/layout");

export function parseArguments(argv: readonly string[]): ImageCommand {
  try {
    const { values } = parseArgs({
      args: [...argv],
      options: {
        platform: { type: "string" },
        output: { type: "string" },
        unpack: { type: "string" },
        ...systemOptions,
        mesh: { type: "boolean", default: false },
        offline: { type: "boolean", default: false },
        "update-pins": { type: "boolean", default: false },
        help: { type: "boolean", short: "h", default: false },
      },
    });
    if (values.help) return { kind: "help" };
    const system = parseSystemArguments(values);
    if (typeof system === "string") return { kind: "wrong", message: system };
    if (values["update-pins"]) return { kind: "update-pins", mirrors: system.mirrors };
    const platforms = parsePlatforms(values.platform);
    if (typeof platforms === "string") return { kind: "wrong", message: platforms };
    return {
      kind: "build",
      architectures: platforms,
      output: values.output === undefined ? defaultOutput : path.resolve(values.output),
      unpack: values.unpack === undefined ? undefined : path.resolve(values.unpack),
      ...system,
      needsMesh: values.mesh,
      offline: values.offline,
    };
  } catch (error) {
    // parseArgs throws on an unknown option.
    return { kind: "wrong", message: messageOf(error) };
  }
}

/** Returns the platforms in order, or an error message. */
function parsePlatforms(text: string | undefined): readonly Architecture[] | string {
  if (text === undefined) return architectures;
  const names = text.split(",").map((name) => name.trim().replace(/^linux\//, ""));
  const unknown = names.find((name) => !isArchitecture(name));
  if (unknown !== undefined)
    return `there is no image for ${unknown}: ${architectures.map((name) => `linux/${name}`).join(" or ")}`;
  return architectures.filter((name) => names.includes(name));
}
