import { fileURLToPath } from "node:url";
import { ModuleFault } from "./fault.ts";
import { type ImageReference, parseImageReference } from "./oci/index.ts";
import type { ModulePolicy, ModuleRequest } from "./types.ts";

/** Where a module comes from. */
export type SourceUrl =
  | { readonly kind: "image"; readonly reference: ImageReference }
  | { readonly kind: "http"; readonly url: URL }
  | { readonly kind: "file"; readonly path: string };

export const expandEnvoyVersion = (url: string, envoyVersion: string): string =>
  url.replaceAll("{ENVOY_VERSION}", envoyVersion);

/** Reads the URL as users write it: without a scheme it is an image. `{ENVOY_VERSION}` becomes the proxy's version. */
export function parseSourceUrl(
  { url: written }: Pick<ModuleRequest, "url">,
  { envoyVersion }: Pick<ModulePolicy, "envoyVersion">,
): SourceUrl {
  const url = expandEnvoyVersion(written, envoyVersion);
  const [, scheme = "oci", rest = url] = /^([A-Za-z][A-Za-z0-9+.-]*):\/\/(.*)$/s.exec(url) ?? [];
  switch (scheme.toLowerCase()) {
    case "oci":
      return { kind: "image", reference: parseImageReference(rest) };
    case "http":
    case "https":
      if (!URL.canParse(url)) break;
      return { kind: "http", url: new URL(url) };
    case "file":
      return { kind: "file", path: pathOf(url) };
    default:
      throw new ModuleFault(
        "Forbidden",
        `modules come from oci://, https://, http:// and file://, not from ${scheme}://`,
      );
  }
  throw new ModuleFault("NotFound", "its url is not a valid URL");
}

function pathOf(url: string): string {
  try {
    return fileURLToPath(url);
  } catch {
    throw new ModuleFault("NotFound", "its url names no file on this machine: file:///path is expected");
  }
}
