import { SecretSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/secret_pb";
import type { TlsCertificate } from "../core/ir/index.ts";
import type { Sensitive } from "../core/lib/index.ts";
import type { Init } from "../core/proto/index.ts";
import { inlineSource } from "../filters/index.ts";
import { type ResourceBuild, resourceBuildOf } from "./resource.ts";

export const secretOf = (name: string, type: NonNullable<Init<typeof SecretSchema>["type"]>): ResourceBuild =>
  resourceBuildOf(SecretSchema, { name, type });

export const keyPairOf = ({ certificateChain, privateKey }: TlsCertificate) => ({
  certificateChain: inlineSource(certificateChain),
  privateKey: inlineSource(privateKey.reveal()),
});

/** One resource per Secret, so that an invalid one does not affect others. */
export const buildSecret = (certificate: TlsCertificate): ResourceBuild =>
  secretOf(certificate.name, { case: "tlsCertificate", value: keyPairOf(certificate) });

/** A password or key of a filter. */
export const buildGenericSecret = (name: string, value: Sensitive): ResourceBuild =>
  secretOf(name, { case: "genericSecret", value: { secret: inlineSource(value.reveal()) } });
