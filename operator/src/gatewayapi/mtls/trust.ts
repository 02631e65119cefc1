import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import { type MeshTrust, nodesConfiguration } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import type { Inputs } from "../inputs.ts";
import { meshSettingsOf, type MeshView } from "../mesh/index.ts";
import type { Problem } from "../problem.ts";
import { readClusterTrustBundle } from "../trust/index.ts";

export const defaultTrustDomain = "cluster.local";

/** The mesh's trust domain and roots, under the key `nodesConfiguration`, while the mesh is enabled. */
export const createMeshTrust = (graph: Graph, { store, meshRoots }: Inputs, mesh: Table<MeshView>): Table<MeshTrust> =>
  graph.join<MeshTrust>("meshTrust", {
    keysOf: [mesh],
    compute: () => {
      const { trustDomain = defaultTrustDomain, peerBundles = [] } =
        meshSettingsOf(mesh)?.config.spec?.mesh?.identity ?? {};
      const own = meshRoots?.get(nodesConfiguration);
      if (own === undefined) return { trustDomain };
      const ofPeers = peerBundles.flatMap((name) => {
        const reading = readClusterTrustBundle(store.objects, name);
        return reading === undefined || reading.kind === "unusable" ? [] : reading.certificates.map(String);
      });
      return { trustDomain, roots: [own, ...new Set(ofPeers.toSorted())].join("") };
    },
  });

/** Warnings about the `peerBundles` that are left out. */
export const peerBundleProblems = ({ spec }: MeshConfig, { objects }: Store): readonly Problem[] =>
  (spec?.mesh?.identity?.peerBundles ?? []).flatMap((name, index): readonly Problem[] => {
    const reading = readClusterTrustBundle(objects, name);
    if (reading !== undefined && reading.kind !== "unusable") return [];
    const why = reading === undefined ? " does not exist" : `: ${reading.message}`;
    return [
      {
        reason: "InvalidCACertificateRef",
        field: `spec.mesh.identity.peerBundles[${index}]`,
        subject: { kind: "ClusterTrustBundle", key: name, trouble: reading === undefined ? "missing" : "invalid" },
        message: `ClusterTrustBundle ${name}${why}; its roots are not trusted`,
      },
    ];
  });
