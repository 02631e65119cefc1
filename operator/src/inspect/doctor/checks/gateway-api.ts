import { compareReleases, kinds, supportedReleases } from "@gatewright/crd-types";
import { formatList } from "../../../gatewayapi/index.ts";
import { type CrdMetadata, crdNameOf, type DoctorCheck, isOfGatewayApi } from "../cluster-facts.ts";
import { type DoctorResult, error, ok, problemsOrOk, warning } from "../result.ts";

const { oldest, newest } = supportedReleases.gatewayApi;
const required = [kinds.GatewayClass, kinds.Gateway, kinds.HTTPRoute].map(crdNameOf);
const applyAdvice = "apply gateway-api-crds.yaml or gateway-api-experimental-crds.yaml of Gatewright's release";

const versionOf = ({ annotations }: CrdMetadata) => annotations?.["gateway.networking.k8s.io/bundle-version"] ?? "";
const channelOf = ({ annotations }: CrdMetadata) => annotations?.["gateway.networking.k8s.io/channel"] ?? "unknown";
const formatCrdNames = (crds: readonly CrdMetadata[]) =>
  formatList(crds.map(({ name }) => name.split(".", 1).join("")));

export const checkGatewayApi: DoctorCheck = async (cluster) => {
  const crds = (await cluster.crds()).filter(isOfGatewayApi);
  const hasCrd = (name: string) => crds.some((each) => each.name === name);
  const isInstalled = (await cluster.installation()) !== undefined;
  if (crds.length === 0 && !isInstalled)
    return [ok(`the cluster has no CRDs of the Gateway API; Gatewright brings ${newest}`)];
  const missing = required.filter((name) => !hasCrd(name));
  if (missing.length > 0 && isInstalled)
    return [error(`the cluster lacks the CRDs ${missing.join(", ")}`, applyAdvice)];

  const byVersion = [...Map.groupBy(crds, versionOf)];
  const problems = byVersion.flatMap(
    ([version, crdsOfVersion]) => diagnoseVersion(version, formatCrdNames(crdsOfVersion)) ?? [],
  );
  const absent = Object.values(kinds).filter(
    (kind) => "channel" in kind && kind.channel === "standard" && !hasCrd(crdNameOf(kind)),
  );
  const channels = [...new Set(crds.map(channelOf))].join(" and ");
  const absentKindsNote = absent.length === 0 ? "" : `; it has no ${absent.map(({ kind }) => kind).join(", ")}`;
  return problemsOrOk(
    problems,
    `Gateway API ${byVersion.map(([version]) => version).join(" and ")}, ${channels} channel, is supported${absentKindsNote}`,
  );
};

function diagnoseVersion(version: string, names: string): DoctorResult | undefined {
  if (Number.isNaN(compareReleases(version, oldest)))
    return warning(`the CRDs of ${names} name no release`, applyAdvice);
  if (compareReleases(version, oldest) < 0)
    return error(`the CRDs of ${names} are of ${version}, older than ${oldest}`, applyAdvice);
  return compareReleases(version, newest) > 0
    ? warning(
        `the CRDs of ${names} are of ${version}, newer than ${newest}: objects with new fields fail closed`,
        "upgrade Gatewright",
      )
    : undefined;
}
