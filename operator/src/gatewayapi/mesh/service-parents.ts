// Attaches a route to the ports of a Service that is its parentRef (GAMMA), or says why it is not accepted.
import type { ServicePort } from "@gatewright/crd-types/core/v1";
import {
  type ParentReference,
  RouteConditionAccepted,
  RouteReasonAccepted,
  RouteReasonNoMatchingParent,
  RouteReasonNotAllowedByListeners,
  RouteReasonUnsupportedValue,
} from "@gatewright/crd-types/gateway/v1";
import { capturedRouteTableKey, gatewayOf, nodesConfiguration } from "../../core/ir/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import type { Table } from "../../core/lib/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { unwatchedNamespaceReason } from "../unwatched.ts";
import { anyHost, type RouteName, type ServiceParents } from "../attach/index.ts";
import { falseCondition, trueCondition } from "../conditions.ts";
import type { EnrolledPort } from "../enrolment.ts";
import { describeClass, formatList } from "../messages.ts";
import type { CauseSubject } from "../problem.ts";
import type { RouteKindName } from "../route-objects.ts";
import type { AttachedListener, DesiredCondition, ParentView } from "../views.ts";
import { meshSettingsOf, type MeshView } from "./mesh.ts";
import {
  isHeadless,
  parentServiceOf,
  type PortClaims,
  portsCompatibleWithKind,
  selectedPorts,
  tcpPortsOf,
} from "./service-ports.ts";

/** The reason for routes that conflict at a port. The GEP proposes it, but the API has no constant for it yet. */
const reasonConflicted = "Conflicted";

type ParentSources = {
  readonly mesh: Table<MeshView>;
  readonly claims: PortClaims;
  /** The ports with HTTPFilters, by Service key. */
  readonly filtered: Table<readonly ServicePort[]>;
  /** The ports with mTLS, by Service key. */
  readonly enrolled: Table<readonly EnrolledPort[]>;
};

export function createServiceParents(
  inputs: Pick<TranslationInputs, "store" | "settings">,
  { mesh, claims, filtered, enrolled }: ParentSources,
): ServiceParents {
  /**
   * Says what keeps a route from attaching to a port, as the start of a sentence that continues with "precedence".
   * Usually that is another route. A TCPRoute or TLSRoute also yields to the port's HTTPFilters, which it would bypass.
   */
  function conflictAt(
    service: string,
    { port }: ServicePort,
    { kind, namespace, name }: RouteName,
  ): string | undefined {
    const claim = claims(service, port, namespace);
    if (kind === "GRPCRoute") return undefined;
    if (kind === "HTTPRoute") return claim?.kind === "GRPCRoute" ? "GRPCRoutes take" : undefined;
    if (claim !== undefined && claim.kind !== kind) return `${claim.kind}s take`;
    if (filtered.get(service)?.some((each) => each.port === port)) return "HTTPFilters take";
    if (enrolled.get(service)?.some((each) => each.port === port && each.carries === "requests"))
      return "mTLS for HTTP takes";
    // The claim is undefined only for the default route that we add to a port.
    return claim === undefined || claim.name === name
      ? undefined
      : `the older ${kind} ${namespace}/${claim.name} takes`;
  }

  return (ref, route) => {
    const { kind, namespace } = route;
    const settings = meshSettingsOf(mesh);
    if (settings === undefined) return undefined;
    const service = parentServiceOf(ref, namespace);
    const result = (accepted: DesiredCondition, listeners: readonly AttachedListener[] = []): ParentView => ({
      parentRef: ref,
      gateway: gatewayOf(nodesConfiguration),
      parent: `Service ${service}`,
      listeners,
      accepted,
    });
    const notAccepted = (reason: string, message: string, subject?: CauseSubject) =>
      result(falseCondition(RouteConditionAccepted, { reason, ...(subject && { subject }), message }));

    if (kind === "UDPRoute")
      return notAccepted(
        RouteReasonUnsupportedValue,
        `a ${kind} cannot have a Service as its parent; HTTPRoutes, GRPCRoutes, TLSRoutes and TCPRoutes can`,
      );
    const isConsumer = namespaceOf(service) !== namespace;
    if (isConsumer && !settings.allowsConsumerRoutes)
      return notAccepted(
        RouteReasonNotAllowedByListeners,
        `${describeClass(settings.className)} does not allow routes for Services of other namespaces: set spec.mesh.consumerRoutes to Allow in its MeshConfig`,
      );
    const unwatched = isConsumer
      ? unwatchedNamespaceReason(inputs.store, inputs.settings, namespaceOf(service))
      : undefined;
    if (unwatched !== undefined) return notAccepted(RouteReasonNoMatchingParent, `Service ${service}: ${unwatched}`);
    const object = inputs.store.objects.Service.get(service);
    if (object === undefined)
      return notAccepted(RouteReasonNoMatchingParent, `Service ${service} does not exist`, {
        kind: "Service",
        key: service,
        trouble: "missing",
      });
    if (object.spec?.type === "ExternalName" || isHeadless(object))
      return notAccepted(
        RouteReasonNoMatchingParent,
        `Service ${service} has no cluster IP, so nodes cannot capture its connections`,
      );

    const all = tcpPortsOf(object);
    const selected = selectedPorts(all, ref);
    if (selected.length === 0) return notAccepted(RouteReasonNoMatchingParent, noSuchPortMessage(service, all, ref));
    const compatible = portsCompatibleWithKind(kind, all, ref);
    if (compatible.length === 0)
      return notAccepted(RouteReasonNoMatchingParent, undeclaredProtocolMessage(kind, service, selected));
    const conflicts = compatible.map((port) => conflictAt(service, port, route));
    const attachable = compatible.filter((_, index) => conflicts[index] === undefined);
    if (attachable.length === 0)
      return notAccepted(
        reasonConflicted,
        `${conflicts[0]} precedence on ${formatPorts(compatible)} of Service ${service}`,
      );
    return result(
      trueCondition(RouteConditionAccepted, RouteReasonAccepted),
      attachable.map(({ port }) => ({
        proxy: nodesConfiguration,
        listener: String(port),
        port,
        routeTable: capturedRouteTableKey({ service, port }, isConsumer ? namespace : undefined),
        // In the mesh, the hostnames of a route have no effect.
        hosts: [anyHost],
        statedHosts: [anyHost],
      })),
    );
  };
}

const undeclaredProtocolMessage = (kind: RouteKindName, service: string, ports: readonly ServicePort[]): string =>
  `${formatPorts(ports)} of Service ${service} ${ports.length === 1 ? "is" : "are"} not declared as ${kind === "TLSRoute" ? "TLS: set appProtocol to tls" : "HTTP: set appProtocol to http or kubernetes.io/h2c"}`;

const formatPorts = (ports: readonly ServicePort[]): string =>
  `port${ports.length === 1 ? "" : "s"} ${formatList(ports.map(({ port }) => String(port)))}`;

function noSuchPortMessage(
  service: string,
  all: readonly ServicePort[],
  { port, sectionName }: ParentReference,
): string {
  const wanted = [port, sectionName && `named ${sectionName}`].filter(Boolean).join(" ");
  return `Service ${service} has no TCP port ${wanted}; it has ${all.length === 0 ? "none" : formatPorts(all)}`;
}
