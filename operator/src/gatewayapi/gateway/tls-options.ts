// Parses our `tls.options` of a listener: ALPN, ciphers, TLS versions, and the CAs of client certificates.
import { type Listener, ListenerReasonUnsupportedValue } from "@gatewright/crd-types/gateway/v1";
import { tlsCiphers, type TlsParameters, tlsVersions } from "../../core/ir/index.ts";
import { formatList } from "../messages.ts";
import type { Problem } from "../problem.ts";
import { type AuthorityRef, bundleRefOf } from "../trust/index.ts";

export type TlsOptions = {
  readonly parameters?: TlsParameters;
  /** The CAs for client certificates. If empty, only the Gateway's `spec.tls.frontend` can ask for a certificate. */
  readonly authorities: readonly AuthorityRef[];
  readonly isCertificateOptional: boolean;
  readonly problems: readonly Problem[];
};

const optionPrefix = "gatewright.dev/";

const oneOf = (values: readonly string[]) => (value: string) =>
  values.includes(value) ? undefined : `${JSON.stringify(value)} is not one of ${values.join(", ")}`;

const itemsOf = (value: string | undefined): readonly string[] => value?.split(",").map((item) => item.trim()) ?? [];

const eachOf = (check: (item: string) => string | undefined) => (value: string) =>
  itemsOf(value)
    .map(check)
    .find((message) => message !== undefined);

const referenceProblem = (text: string) =>
  /^((Secret|ConfigMap)(\/[-a-z0-9]+)?|ClusterTrustBundle)\/[^/\s]+$/.test(text)
    ? undefined
    : `${JSON.stringify(text)} is not a reference such as Secret/name, ConfigMap/namespace/name or ClusterTrustBundle/name`;

const protocolProblem = (text: string) =>
  /^[!-~]{1,255}$/.test(text) ? undefined : `${JSON.stringify(text)} is not a valid protocol name`;

const optionValidators = new Map([
  ["alpn", eachOf(protocolProblem)],
  ["ciphers", eachOf(oneOf(tlsCiphers))],
  ["client-ca", eachOf(referenceProblem)],
  ["client-certificate", oneOf(["Required", "Optional"])],
  ["max-version", oneOf(tlsVersions)],
  ["min-version", oneOf(tlsVersions)],
]);

/** A misspelled option must not be ignored: it may be the one that asks for client certificates. */
const unknownOptionMessage = () => `is not a known option; the options are ${[...optionValidators.keys()].join(", ")}`;

const fieldOf = (name: string): string => `tls.options["${optionPrefix}${name}"]`;

export const optionProblem = (name: string, message: string): Problem => ({
  reason: ListenerReasonUnsupportedValue,
  field: fieldOf(name),
  message,
});

/** Undefined if the listener has none of our options. */
export function parseTlsOptions(
  { tls, protocol }: Pick<Listener, "tls" | "protocol">,
  namespace: string,
): TlsOptions | undefined {
  const options = new Map(
    Object.entries(tls?.options ?? {}).flatMap(([name, value]) =>
      name.startsWith(optionPrefix) ? [[name.slice(optionPrefix.length), value] as const] : [],
    ),
  );
  if (options.size === 0) return undefined;
  const problems = [...options].flatMap(([name, value]) => {
    const check =
      name === "alpn" && protocol === "HTTPS" ? eachOf(oneOf(["h2", "http/1.1"])) : optionValidators.get(name);
    const message =
      tls?.mode === "Passthrough" ? "is not supported with mode Passthrough" : (check ?? unknownOptionMessage)(value);
    return message === undefined ? [] : [optionProblem(name, message)];
  });
  const parameters = parametersOf(options);
  if ((parameters.minVersion ?? "1.0") > (parameters.maxVersion ?? "1.3"))
    problems.push(optionProblem("min-version", "must not be above max-version"));
  if (options.has("client-certificate") && !options.has("client-ca"))
    problems.push(optionProblem("client-certificate", `needs ${optionPrefix}client-ca`));
  return {
    ...(Object.keys(parameters).length > 0 && { parameters }),
    authorities: itemsOf(options.get("client-ca")).map((text) => parseCaReference(text, namespace)),
    isCertificateOptional: options.get("client-certificate") === "Optional",
    problems,
  };
}

function parametersOf(options: ReadonlyMap<string, string>): TlsParameters {
  const [minVersion, maxVersion] = ["min-version", "max-version"].map((name) =>
    tlsVersions.find((version) => version === options.get(name)),
  );
  const ciphers = itemsOf(options.get("ciphers"));
  const alpnProtocols = itemsOf(options.get("alpn"));
  return {
    ...(minVersion && { minVersion }),
    ...(maxVersion && { maxVersion }),
    ...(ciphers.length > 0 && { ciphers }),
    ...(alpnProtocols.length > 0 && { alpnProtocols }),
  };
}

function parseCaReference(text: string, ownNamespace: string): AuthorityRef {
  const [kind = "", ...rest] = text.split("/");
  const [name = "", namespace = ownNamespace] = rest.toReversed();
  const field = fieldOf("client-ca");
  return kind === "ClusterTrustBundle"
    ? bundleRefOf({ name }, namespace, field)
    : { group: "", kind, namespace, name, field };
}

/** Warns of the options of other implementations. */
export function foreignOptionWarnings({ tls }: Pick<Listener, "tls">): readonly Problem[] {
  const names = Object.keys(tls?.options ?? {}).filter((name) => !name.startsWith(optionPrefix));
  return names.length === 0
    ? []
    : [{ reason: "no-effect", field: "tls.options", message: `ignored options: ${formatList(names.toSorted())}` }];
}
