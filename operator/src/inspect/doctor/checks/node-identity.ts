// A check of `doctor`: each mesh node needs a token, for which it gets its own xDS client certificate.
import { meshCertificateKind, meshPodOf } from "../../../cluster/discovery/index.ts";
import { formatList } from "../../../gatewayapi/index.ts";
import type { DoctorCheck } from "../cluster-facts.ts";
import { error, problemsOrOk } from "../result.ts";
import { describeRights, operatorSubject, rightsTo } from "../rights.ts";

const reinstall = "apply the manifests of this release, or upgrade the Helm release again";

export const checkNodeIdentity: DoctorCheck = async ({ reader, namespace, installation, installedMesh }) => {
  const [installed, mesh] = [await installation(), await installedMesh()];
  if (installed === undefined || mesh === undefined) return [];
  const nodesWith = (certificate: ReturnType<typeof meshCertificateKind>) => [
    ...new Set(mesh.pods.filter((pod) => meshCertificateKind(pod) === certificate).map((pod) => meshPodOf(pod).node)),
  ];
  const [nodesWithOwnCert, nodesWithSharedCert] = [nodesWith("own"), nodesWith("shared")];
  if (nodesWithOwnCert.length + nodesWithSharedCert.length === 0) return [];
  const rights = [
    ...rightsTo(["create"], [{ group: "authentication.k8s.io", plural: "tokenreviews" }]),
    ...rightsTo(["get"], [{ group: "", plural: "pods" }], mesh.namespace),
  ];
  const lacking =
    nodesWithOwnCert.length === 0 ? [] : await reader.lacking(rights, operatorSubject(namespace, installed));
  const withoutToken = `a pod on ${formatList(nodesWithSharedCert.toSorted())} has no token for a certificate of its own, so the operator refuses its Envoy`;
  return problemsOrOk(
    [
      ...(lacking.length > 0
        ? [error(`nodes get no certificates: the operator may not ${describeRights(lacking)}`, reinstall)]
        : []),
      ...(nodesWithSharedCert.length > 0
        ? [error(withoutToken, `wait for the DaemonSet's rollout, or ${reinstall}`)]
        : []),
    ],
    "each node has a token for a certificate of its own, and the operator may check it",
  );
};
