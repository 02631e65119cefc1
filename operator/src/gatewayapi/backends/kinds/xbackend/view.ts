// Validates an XBackend, and translates its destination and TLS: https://gateway-api.sigs.k8s.io/geps/gep-4894/
import { BackendConditionAccepted, type XBackend } from "@gatewright/crd-types/gateway-x/v1alpha1";
import type { Cluster, SessionPersistence, UpstreamTls } from "../../../../core/ir/index.ts";
import type { Graph, Table } from "../../../../core/lib/index.ts";
import type { Store } from "../../../../core/store/index.ts";
import { conditionFor } from "../../../conditions.ts";
import { parseSession, resolvedRefs, translateValidation, validationCaRefs } from "../../../policies/index.ts";
import { joinProblems, type Problem } from "../../../problem.ts";
import { unreadProblem } from "../../../unread.ts";
import type { DesiredCondition } from "../../../views.ts";
import { externalEndpointProblem } from "../../hostname.ts";
import { type PodSelector, podSelectorOf } from "../../selectors.ts";
import type { BackendKindContext } from "../definition.ts";

export type XBackendView = {
  /** Independent of any Gateway. If it is false, Envoy must not connect to the backend. */
  readonly accepted: DesiredCondition;
  readonly resolvedRefs: DesiredCondition;
  readonly port: number;
  readonly protocol: XBackend["spec"]["protocol"];
  readonly endpoints: Cluster["endpoints"];
  readonly selector?: PodSelector;
  readonly tls?: UpstreamTls;
  readonly session?: SessionPersistence;
};

type XBackendSources = Pick<
  BackendKindContext,
  "authorities" | "certificateOf" | "certificateWarningsOf" | "bypasses" | "clusterNames"
>;

const validationField = "spec.tls.validation";

export const xbackendAuthorityRefs = ({ metadata: { namespace = "" }, spec: { tls } }: XBackend) =>
  tls?.validation === undefined ? [] : validationCaRefs(tls.validation, namespace, validationField);

export const createXBackends = (graph: Graph, { objects }: Store, sources: XBackendSources): Table<XBackendView> =>
  graph.map("xbackends", {
    sharesParts: true,
    from: objects.XBackend,
    compute: (backend, key): XBackendView => translateXBackend(key, backend, sources),
  });

function translateXBackend(key: string, backend: XBackend, sources: XBackendSources): XBackendView {
  const { protocol, sessionPersistence } = backend.spec;
  const { problem: destinationError, ...destination } = translateDestination(key, backend, sources);
  const { problem: tlsError, ...secured } = translateTls(backend, sources);
  const session = sessionPersistence && parseSession(sessionPersistence, `XBackend ${key}`, "spec.sessionPersistence");
  const sessionError = session && "reason" in session ? session : undefined;
  const problem =
    unreadProblem(backend) ??
    joinProblems([destinationError, tlsError, sessionError].filter((each) => each !== undefined));
  return {
    accepted: conditionFor(BackendConditionAccepted, problem),
    protocol,
    ...destination,
    ...secured,
    ...(session && "carrier" in session && { session }),
  };
}

type PartialView<Fields extends keyof XBackendView> = Pick<XBackendView, Fields> & {
  readonly problem: Problem | undefined;
};

function translateDestination(
  key: string,
  backend: XBackend,
  { bypasses, clusterNames }: XBackendSources,
): PartialView<"port" | "endpoints" | "selector"> {
  const port = backend.spec.port.number ?? 0;
  const hostname = backend.spec.externalHostname?.hostname ?? "";
  const selector = podSelectorOf(backend);
  if (selector !== undefined) {
    const message = bypasses.ofPods(key, selector, port);
    const problem =
      message === undefined ? undefined : { reason: "NotAllowed", field: "spec.endpointSelector", message };
    return { port, endpoints: { kind: "eds" }, selector, problem };
  }
  const found = externalEndpointProblem({ hostname, port }, clusterNames);
  const problem = found && {
    reason: found.reason === "RefNotPermitted" ? "NotAllowed" : "Invalid",
    field: "spec.externalHostname.hostname",
    message: `${JSON.stringify(hostname)} ${found.message}`,
  };
  return { port, endpoints: { kind: "dns", hostname, port }, problem };
}

function translateTls(
  backend: XBackend,
  { authorities, certificateOf, certificateWarningsOf }: XBackendSources,
): PartialView<"tls" | "resolvedRefs"> {
  const { mode = "None", validation, clientCertificateRef } = backend.spec.tls ?? {};
  const trust = authorities.resolve(xbackendAuthorityRefs(backend));
  if (mode === "None") return { resolvedRefs: resolvedRefs(trust), problem: undefined };
  const { tls, problem } = translateValidation(validation ?? { hostname: "" }, trust, validationField);
  const { namespace = "" } = backend.metadata;
  const certificate = clientCertificateRef && certificateOf(namespace, clientCertificateRef);
  const expiryWarnings = (clientCertificateRef && certificateWarningsOf?.(namespace, clientCertificateRef)) ?? [];
  const [name, unresolved] = typeof certificate === "object" ? [certificate.kept, certificate] : [certificate];
  const condition = resolvedRefs(
    { ...trust, warnings: [...trust.warnings, ...expiryWarnings] },
    unresolved && [unresolved],
  );
  if (unresolved !== undefined && name === undefined)
    // `parts` is empty so that the problem is listed only once, by ResolvedRefs.
    return { resolvedRefs: condition, problem: problem ?? { ...unresolved, parts: [] } };
  return {
    resolvedRefs: condition,
    ...(tls && { tls: { ...tls, ...(name !== undefined && { clientCertificate: name }) } }),
    problem,
  };
}
