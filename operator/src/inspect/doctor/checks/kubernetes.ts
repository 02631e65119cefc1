import { compareReleases, supportedReleases } from "@gatewright/crd-types";
import type { DoctorCheck } from "../cluster-facts.ts";
import { type DoctorResult, error, ok, warning } from "../result.ts";

const { oldest, oldestForExperimental, newest } = supportedReleases.kubernetes;

export const checkKubernetes: DoctorCheck = ({ kubernetesVersion }) =>
  Promise.resolve([diagnoseVersion(kubernetesVersion)]);

function diagnoseVersion(version: string): DoctorResult {
  const name = `Kubernetes ${version}`;
  if (Number.isNaN(compareReleases(version, oldest)))
    return { verdict: "unknown", message: `the API server reports the version "${version}"` };
  if (compareReleases(version, oldest) < 0)
    return error(`${name} rejects Gatewright's CRDs`, `upgrade the cluster to ${oldest} or newer`);
  if (compareReleases(version, oldestForExperimental) < 0)
    return warning(
      `${name} rejects the experimental CRDs that Gatewright ships`,
      `use the standard channel, or upgrade the cluster to ${oldestForExperimental}`,
    );
  return compareReleases(version, newest) > 0
    ? warning(`${name} is newer than ${newest}, the last that was tested`, "look for a newer release of Gatewright")
    : ok(`${name} is supported`);
}
