import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { Problem } from "../problem.ts";
import type { Grants } from "../refs/index.ts";
import type { Authorities } from "../trust/index.ts";
import type { DesiredCondition } from "../views.ts";
import type { CertificateTables } from "./certificates.ts";
import { resolveClientCertificate } from "./client-certificate.ts";
import { type Frontend, insecureFrontendCondition, resolveFrontend } from "./frontend.ts";
import { type UnreadField, unreadFieldsOf } from "../../core/store/index.ts";

/** The translation of a Gateway's `spec.tls`, for all its listeners and backends. By Gateway key. */
export type GatewayTlsView = {
  readonly frontend: Frontend;
  /** The client certificate for backends: its name in the IR's `secrets` table. */
  readonly clientCertificate?: string;
  /** Why the reference to the client certificate is not resolved. */
  readonly problem?: Problem;
  /** Warnings about the validity period of the client certificate. */
  readonly warnings?: readonly Problem[];
  /**
   * The Gateway's fields, outside of its listeners, that we cannot read. They may be TLS settings of another release,
   * so the listeners of its ListenerSets fail closed too.
   */
  readonly unread?: readonly UnreadField[];
  /** Additional conditions for the Gateway's status. */
  readonly conditions: readonly DesiredCondition[];
};

export type GatewayTls = {
  readonly gatewayTls: Table<GatewayTlsView>;
  /** Holds only `clientCertificate`, so that other changes do not recompute its readers. */
  readonly clientCertificates: Table<string>;
};

export type GatewayTlsSources = {
  readonly own: Table<Gateway>;
  readonly grants: Grants;
  readonly certificates: CertificateTables;
  readonly authorities: Authorities;
};

export function createGatewayTls(
  graph: Graph,
  { own: ownGateways, grants, certificates, authorities }: GatewayTlsSources,
): GatewayTls {
  const gatewayTls = graph.map("gatewayTls", {
    from: ownGateways,
    compute: (gateway, key): GatewayTlsView | undefined => {
      const unread = unreadFieldsOf(gateway, ["listeners", -1]).map((each) => ({
        ...each,
        field: `Gateway ${key}: ${each.field}`,
      }));
      if (gateway.spec.tls === undefined && unread.length === 0) return undefined;
      return {
        frontend: resolveFrontend(gateway, grants, authorities),
        ...resolveClientCertificate(gateway, grants, certificates),
        ...(unread.length > 0 && { unread }),
        conditions: insecureFrontendCondition(gateway),
      };
    },
  });
  const clientCertificates = graph.map("clientCertificates", {
    from: gatewayTls,
    compute: (tls) => tls.clientCertificate,
  });
  return { gatewayTls, clientCertificates };
}
