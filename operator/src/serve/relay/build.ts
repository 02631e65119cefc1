import type { Any } from "@bufbuild/protobuf/wkt";
import type { NativeCode } from "../../core/ir/index.ts";
import { filledSettings, type ReadyModule, type WantedModule } from "../../modules/index.ts";
import { buildNativeFilter } from "../../xds/native/index.ts";
import type { Assignment } from "./assignment.ts";
import { formatReference, mirrorCluster, type ModuleReference } from "./reference.ts";

/** One file of an Envoy dynamic module (native code), with the settings that its TrafficExtension gives it. */
export type NativeBuild = ModuleReference &
  Pick<Assignment, "published"> &
  Pick<ReadyModule, "startsThreads"> & { readonly use: "http" | "network"; readonly settings: string };

export const nativeBuildOf = (reference: ModuleReference, wanted: WantedModule): NativeBuild => ({
  ...reference,
  use: wanted.request.use,
  settings: filledSettings(wanted),
});

/** The Envoy filter that loads a build: to test that it loads, or to run in place of a later build. */
export function filterOfBuild(build: NativeBuild): Any {
  const settings: Omit<NativeCode, "file"> = JSON.parse(build.settings);
  const file = { url: formatReference(build), cluster: mirrorCluster, sha256: build.sha256 };
  return buildNativeFilter({ ...settings, ...(build.startsThreads && { doNotClose: true }), file }, build.use);
}
