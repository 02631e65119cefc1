// Combines a listener's `tls.options` with the Gateway's client certificate validation. Authorities are CAs.
import {
  type Gateway,
  type Listener,
  ListenerReasonNoValidCACertificate,
  type ListenerSet,
} from "@gatewright/crd-types/gateway/v1";
import type { TlsParameters } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { joinProblems, type Problem } from "../problem.ts";
import { authorityKey, type AuthorityRef } from "../trust/index.ts";
import { type ClientCaReferrer, type FrontendView, resolveClientValidation } from "./frontend.ts";
import { optionProblem, parseTlsOptions } from "./tls-options.ts";

export type ListenerTls = FrontendView & {
  readonly hasOwnAuthority?: true;
  readonly parameters?: TlsParameters;
  /** Why the listener's options cannot be applied. It must then serve no route. */
  readonly invalid?: Problem;
};

/** The objects with CA certificates that options of listeners name, by `authorityKey`. */
export const indexListenerAuthorities = (
  graph: Graph,
  parents: Table<Gateway | ListenerSet>,
): Table<ReadonlySet<string>> =>
  graph.index(`listenerAuthorities of ${parents.name}`, parents, (parent) =>
    listenerAuthorityRefs(parent).map(authorityKey),
  );

export const listenerAuthorityRefs = ({ metadata, spec }: Gateway | ListenerSet): readonly AuthorityRef[] =>
  spec.listeners.flatMap((listener) => parseTlsOptions(listener, metadata.namespace ?? "")?.authorities ?? []);

export function resolveListenerTls(
  listener: Pick<Listener, "tls" | "protocol">,
  portTls: FrontendView | undefined,
  owner: ClientCaReferrer,
): ListenerTls {
  const options = parseTlsOptions(listener, owner.namespace);
  if (options === undefined) return portTls ?? {};
  const hasOwnCa = options.authorities.length > 0;
  // The author of a ListenerSet must not weaken what the Gateway requires.
  const clash =
    hasOwnCa && portTls
      ? [optionProblem("client-ca", "cannot be combined with spec.tls.frontend of the Gateway for this port")]
      : [];
  const invalid = joinProblems([...options.problems, ...clash]);
  if (invalid !== undefined) return { ...portTls, invalid };
  const parameters = options.parameters && { parameters: options.parameters };
  if (!hasOwnCa) return { ...portTls, ...parameters };
  const accept = options.isCertificateOptional ? "valid-or-none" : "valid";
  const { clients, problems, warnings } = resolveClientValidation(options.authorities, accept, owner);
  const unresolved = joinProblems(problems);
  return {
    ...parameters,
    ...(clients ? { clients, hasOwnAuthority: true } : { invalid: noAuthority }),
    ...(unresolved && { unresolved }),
    warnings,
  };
}

const noAuthority: Problem = {
  reason: ListenerReasonNoValidCACertificate,
  message: "tls.options has no usable CA certificate; all clients are rejected",
  // `parts` is empty, because each bad reference is already listed through `unresolved`.
  parts: [],
};
