import { dirname } from "node:path/posix";
import { create, type JsonObject } from "@bufbuild/protobuf";
import { AnySchema } from "@bufbuild/protobuf/wkt";
import { DiscoveryResponseSchema } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import type { DataSourceSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import {
  type SdsSecretConfigSchema,
  SecretSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/secret_pb";
import { type Init, messageToJson, packAny } from "../core/proto/index.ts";
import { readableMessage } from "./readable.ts";
import { clientSocket, exactSanMatcher, tlsParams } from "./transport-socket.ts";

/** The files for mTLS between proxy and operator. Paths are those that Envoy sees. */
export type AdsIdentity = {
  /** Where `tls.crt`, `tls.key` and `ca.crt` are: a mounted Secret, which may change while Envoy runs. */
  readonly secretFolder: string;
  /**
   * A file with a certificate and its key, to use instead of those in `secretFolder`. It can be renewed by moving
   * another file to its place.
   */
  readonly pairFile?: string;
  /** Where the files of `adsIdentityFiles` are. */
  readonly configFolder: string;
  /** The name that the operator's certificate has to have. */
  readonly serverName: string;
};

const identityName = "identity";
const trustName = "trust";

/**
 * The files that Envoy reads beside its bootstrap, by name. They define the certificates as SDS secrets, because Envoy
 * reloads no others.
 */
export function adsIdentityFiles(options: AdsIdentity): Readonly<Record<string, JsonObject>> {
  const { secretFolder, pairFile, serverName } = options;
  const file = (path: string): Init<typeof DataSourceSchema> => ({
    specifier: { case: "filename", value: path },
  });
  const identity: Init<typeof SecretSchema> = {
    name: identityName,
    type: {
      case: "tlsCertificate",
      value: {
        certificateChain: file(pairFile ?? `${secretFolder}/tls.crt`),
        privateKey: file(pairFile ?? `${secretFolder}/tls.key`),
        watchedDirectory: { path: pairFile === undefined ? secretFolder : dirname(pairFile) },
      },
    },
  };
  const trust: Init<typeof SecretSchema> = {
    name: trustName,
    type: {
      case: "validationContext",
      value: {
        trustedCa: file(`${secretFolder}/ca.crt`),
        watchedDirectory: { path: secretFolder },
        matchTypedSubjectAltNames: [exactSanMatcher("DNS", serverName)],
      },
    },
  };
  return { [sdsFileNameOf(identityName)]: buildSdsFile(identity), [sdsFileNameOf(trustName)]: buildSdsFile(trust) };
}

const sdsFileNameOf = (secret: string): string => `${secret}.json`;

function buildSdsFile(secret: Init<typeof SecretSchema>): JsonObject {
  const response = create(DiscoveryResponseSchema, { resources: [create(AnySchema, packAny(SecretSchema, secret))] });
  return readableMessage(messageToJson(DiscoveryResponseSchema, response));
}

/** TLS from a proxy to the operator. */
export function adsTransportSocket({ configFolder, serverName }: AdsIdentity) {
  const secret = (name: string): Init<typeof SdsSecretConfigSchema> => ({
    name,
    sdsConfig: {
      configSourceSpecifier: {
        case: "pathConfigSource",
        value: { path: `${configFolder}/${sdsFileNameOf(name)}`, watchedDirectory: { path: configFolder } },
      },
    },
  });
  return clientSocket({
    sni: serverName,
    commonTlsContext: {
      alpnProtocols: ["h2"],
      tlsParams: tlsParams({ minVersion: "1.3" }),
      tlsCertificateSdsSecretConfigs: [secret(identityName)],
      validationContextType: { case: "validationContextSdsSecretConfig", value: secret(trustName) },
    },
  });
}
