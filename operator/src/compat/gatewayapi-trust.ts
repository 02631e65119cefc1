// Keeps the released import path `gatewayapi/trust` working for existing programs. The operator does not use it.
import type { Secret } from "@gatewright/crd-types/core/v1";

export {
  /** @deprecated */ derEncodingProblem as formProblem,
} from "../gatewayapi/trust/encoding.ts";
export {
  /** @deprecated */ type Authorities,
  /** @deprecated */ authorityKey,
  /** @deprecated */ type AuthorityProblem,
  /** @deprecated */ type AuthorityRef,
  /** @deprecated */ bundleRefOf,
  /** @deprecated */ createAuthorities,
  /** @deprecated */ describeMissingPem,
  /** @deprecated */ readCertificates,
  /** @deprecated */ readClusterTrustBundle,
  /** @deprecated */ normalizePemBlock as strictPem,
  /** @deprecated */ type ResolvedTrust as Trust,
} from "../gatewayapi/trust/index.ts";

/** @deprecated Reads the entry of a Secret as Latin-1, whatever its encoding. */
export function secretText({ data, stringData }: Secret, field: string): string | undefined {
  const encoded = data?.[field];
  return stringData?.[field] ?? (encoded === undefined ? undefined : Buffer.from(encoded, "base64").toString("latin1"));
}
