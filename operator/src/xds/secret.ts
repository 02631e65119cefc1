import { create } from "@bufbuild/protobuf";
import { SecretSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/secret_pb";
import type { TlsCertificate } from "../core/ir/index.ts";
import type { Sensitive } from "../core/lib/index.ts";
import { type Build, buildOf } from "./resource.ts";

/** One resource per Secret, so that an invalid one does not affect others. */
export function buildSecret({ name, certificateChain, privateKey }: TlsCertificate): Build {
  const message = create(SecretSchema, {
    name,
    type: {
      case: "tlsCertificate",
      value: {
        certificateChain: { specifier: { case: "inlineString", value: certificateChain } },
        privateKey: { specifier: { case: "inlineString", value: privateKey.reveal() } },
      },
    },
  });
  return buildOf(SecretSchema, message);
}

/** A password or key of a filter. */
export function buildGenericSecret(name: string, value: Sensitive): Build {
  const secret = { specifier: { case: "inlineString", value: value.reveal() } } as const;
  return buildOf(SecretSchema, create(SecretSchema, { name, type: { case: "genericSecret", value: { secret } } }));
}
