import { kinds } from "@gatewright/crd-types";
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { ConfigMap } from "@gatewright/crd-types/core/v1";
import type { DoctorCheck } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { ok, warning } from "../result.ts";

/** Checks that the global rate limit service knows our domain. If not, it silently allows every request. */
export const checkRateLimitService: DoctorCheck = async ({ reader, namespace, installation }) => {
  if ((await installation()) === undefined) return [];
  const rateLimitService = (await reader.list<MeshConfig>(resourcePathOf(kinds.MeshConfig, namespace)))
    .flatMap(({ spec }) => spec?.rateLimitService ?? [])
    .find(({ kind = "Service" }) => kind === "Service");
  if (rateLimitService === undefined) return [];
  const domainConfigMap = (await reader.list<ConfigMap>(resourcePathOf(kinds.ConfigMap, namespace))).find(
    ({ data = {} }) => Object.values(data).some((text) => /^domain: *["']?gatewright["']? *(#.*)?$/m.test(text)),
  );
  if (domainConfigMap !== undefined)
    return [ok(`ConfigMap ${domainConfigMap.metadata.name} declares the domain gatewright`)];
  return [
    warning(
      `no ConfigMap in namespace ${namespace} declares the domain gatewright, without which the rate limit service ${rateLimitService.name} allows every request`,
      'give the service a configuration file with the line "domain: gatewright", unless it has one from elsewhere',
    ),
  ];
};
