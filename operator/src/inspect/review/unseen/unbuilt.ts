// An object whose kustomization cannot be built is left out of its version, but a cluster may well have it.
import type { Pair } from "../../request-classes/index.ts";
import type { ReviewVersion } from "../versions.ts";
import { inputObjects } from "./entry.ts";

function unbuiltIn(version: ReviewVersion): readonly string[] {
  // A file that no kustomization lists is to blame itself, and is really absent.
  const files = new Set(
    version.manifests?.inputs.flatMap(({ name, unrendered }) => (unrendered?.file === name ? name : [])),
  );
  return inputObjects(version)
    .filter(({ isUnrendered, document }) => isUnrendered && !files.has(document.file))
    .map(({ kind, name }) => `${kind} ${name}`);
}

/**
 * Returns a test of whether an object, such as `HTTPRoute shop/cart`, is not built in one of the versions. It ignores
 * the namespace, which the build would set. Undefined if all objects are built.
 */
export function createUnbuiltTest(versions: Pair<ReviewVersion>): ((object: string) => boolean) | undefined {
  const unbuilt = new Set(versions.flatMap(unbuiltIn));
  return unbuilt.size === 0 ? undefined : (object) => unbuilt.has(object.replace(/ [^/]*\//, " "));
}
