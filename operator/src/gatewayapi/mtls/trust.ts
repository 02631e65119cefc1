// Builds the mesh's SPIFFE trust bundle from its own root CA and the ClusterTrustBundles in `peerBundles`.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import { type MeshTrust, nodesConfiguration } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { meshSettingsOf, type MeshView } from "../mesh/index.ts";
import type { Problem } from "../problem.ts";
import { readClusterTrustBundle } from "../trust/index.ts";

export const defaultTrustDomain = "cluster.local";

/** Has one entry, under the key `nodesConfiguration`, while the mesh is enabled. */
export const createMeshTrust = (
  graph: Graph,
  { store, meshRoots }: TranslationInputs,
  mesh: Table<MeshView>,
): Table<MeshTrust> =>
  graph.join<MeshTrust>("meshTrust", {
    keysOf: [mesh],
    compute: () => {
      const { trustDomain = defaultTrustDomain, peerBundles = [] } =
        meshSettingsOf(mesh)?.config.spec?.mesh?.identity ?? {};
      const own = meshRoots?.get(nodesConfiguration);
      if (own === undefined) return { trustDomain };
      const ofPeers = peerBundles.flatMap((name) => {
        const parsed = readClusterTrustBundle(store.objects, name);
        return parsed === undefined || parsed.kind === "unusable" ? [] : parsed.certificates.map(String);
      });
      return { trustDomain, roots: [own, ...new Set(ofPeers.toSorted())].join("") };
    },
  });

/** Warnings about the `peerBundles` that are left out. */
export const peerBundleProblems = ({ spec }: MeshConfig, { objects }: Store): readonly Problem[] =>
  (spec?.mesh?.identity?.peerBundles ?? []).flatMap((name, index): readonly Problem[] => {
    const parsed = readClusterTrustBundle(objects, name);
    if (parsed !== undefined && parsed.kind !== "unusable") return [];
    const why = parsed === undefined ? " does not exist" : `: ${parsed.message}`;
    return [
      {
        reason: "InvalidCACertificateRef",
        field: `spec.mesh.identity.peerBundles[${index}]`,
        subject: { kind: "ClusterTrustBundle", key: name, trouble: parsed === undefined ? "missing" : "invalid" },
        message: `ClusterTrustBundle ${name}${why}; its roots are not trusted`,
      },
    ];
  });
