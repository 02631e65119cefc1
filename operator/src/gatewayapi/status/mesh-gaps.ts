// Warns where pods can reach a Service without passing its HTTPFilter in the mesh, such as a guard on a headless
// Service.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { Service } from "@gatewright/crd-types/core/v1";
import { nodesConfiguration } from "../../core/ir/index.ts";
import { describeBackend } from "../backend-objects.ts";
import { type FilterTarget, hasInboundScope, isMeantToRestrict } from "../filters/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { isHeadless, meshSettingsOf, portCarriesHttp, tcpPortsOf } from "../mesh/index.ts";
import type { Problem } from "../problem.ts";
import type { AncestorFinder } from "./backend-tls.ts";
import type { StatusSources } from "./sources.ts";

export type MeshBypassFinder = (filter: HTTPFilter, targets: readonly FilterTarget[]) => readonly Problem[];

export function createMeshBypassFinder(
  { store }: TranslationInputs,
  { mesh, enrolments }: StatusSources,
  { sending: gatewaysSendingTo }: Pick<AncestorFinder, "sending">,
): MeshBypassFinder {
  const portsOf = (object: Service | undefined, { port }: FilterTarget) =>
    tcpPortsOf(object).filter(({ name }) => port === undefined || name === port);

  /** Why the mesh captures none of the requests that pods send to a target. */
  function uncapturedReason(target: FilterTarget): string | undefined {
    const object = store.objects.Service.get(target.service);
    if (object === undefined) return undefined;
    if (isHeadless(object)) return "it is headless";
    if (object.spec?.type === "ExternalName") return "it has no cluster IP";
    const ports = portsOf(object, target);
    if (target.port !== undefined || ports.length === 0 || ports.some(portCarriesHttp)) return undefined;
    const senders = gatewaysSendingTo(
      target.service,
      ports.map(({ port }) => port),
    );
    return senders.includes(nodesConfiguration) ? undefined : "no port is declared as HTTP; set appProtocol";
  }

  function bypassWarnings(target: FilterTarget): readonly Problem[] {
    const why = meshSettingsOf(mesh) && uncapturedReason(target);
    const message = `pods reach ${describeBackend(target.service)} without this guard, because ${why}`;
    return why === undefined ? [] : [{ reason: "guard-skipped", field: target.field, message }];
  }

  function hasMtls(target: FilterTarget): boolean {
    const enrolled = (enrolments.portsOf.get(target.service) ?? []).filter(({ carries }) => carries === "requests");
    const ports = portsOf(store.objects.Service.get(target.service), target);
    const declared = ports.filter(portCarriesHttp);
    const needed = declared.length > 0 ? declared : ports;
    return needed.length > 0 && needed.every((each) => enrolled.some(({ port }) => port === each.port));
  }

  /** Without mTLS, a filter runs in the Envoys of callers. Only a port with mTLS has an Envoy at the destination. */
  function missingMtlsWarnings(target: FilterTarget): readonly Problem[] {
    if (hasMtls(target)) return [];
    const message =
      `SCOPE_INBOUND needs a ServicePolicy with mtls for the HTTP ports of ${describeBackend(target.service)}; ` +
      "until then, only the Envoys of callers run the filter, and a direct connection to a pod skips it";
    return [{ reason: "guard-skipped", field: target.field, message }];
  }

  return (filter, targets) => [
    ...(isMeantToRestrict(filter.spec) ? targets.flatMap(bypassWarnings) : []),
    ...(hasInboundScope(filter.spec) ? targets.flatMap(missingMtlsWarnings) : []),
  ];
}
