import {
  type ApiKeyAuth,
  ApiKeyAuthSchema,
  CredentialSchema,
  ForwardingSchema,
  KeySourceSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/api_key_auth/v3/api_key_auth_pb";
import {
  type BasicAuth,
  BasicAuthSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/basic_auth/v3/basic_auth_pb";
import { inlineText } from "./data-source.ts";
import { checkChangeable, checkHeaderValues } from "./shared-checks.ts";
import type { Prepared } from "./traits.ts";
import { checkEach, type MessageCheck, type Report } from "./visit.ts";

/**
 * Messages must not quote a secret, since they appear in statuses.
 *
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/basic_auth_filter
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/api_key_auth_filter
 */
export const authenticationChecks: readonly MessageCheck[] = [
  checkEach(BasicAuthSchema, checkBasicAuth),
  checkEach(ApiKeyAuthSchema, ({ credentials, keySources }, report) => {
    if (credentials.length === 0) report(["credentials"], "is missing: nobody would be let in", "MissingField");
    if (keySources.length === 0) report(["key_sources"], "is missing: nobody would be let in", "MissingField");
    const known = new Set<string>();
    for (const [index, { key, client }] of credentials.entries()) {
      if (key === "" || client === "") continue;
      if (known.has(key)) report(["credentials", index, "key"], "is the same as another one");
      known.add(key);
    }
  }),
  checkEach(CredentialSchema, ({ client }, report) => checkHeaderValues({ client }, report)),
  checkEach(KeySourceSchema, ({ header, query, cookie }, report) => {
    const given = [header, query, cookie].filter((name) => name !== "");
    if (given.length === 0) report([], "needs one of: header, query, cookie");
    if (given.length > 1)
      report([], "can have only one of header, query and cookie: others are ignored", "NotSupported");
  }),
  checkEach(ForwardingSchema, ({ header }, report) => {
    if (header !== "") checkChangeable(header, ["header"], report);
  }),
];

function checkBasicAuth(config: BasicAuth, report: Report): void {
  const { users, forwardUsernameHeader, allowMissing, emitDynamicMetadata } = config;
  checkHeaderValues({ realm: config.realm }, report);
  const text = inlineText(users);
  if (text === undefined) report(["users"], "is missing: nobody would be let in", "MissingField");
  else for (const problem of userProblems(text)) report(["users"], problem);
  if (forwardUsernameHeader !== "") checkChangeable(forwardUsernameHeader, ["forward_username_header"], report);
  // Envoy names the metadata after the filter's place in the chain, which is an internal detail.
  if (emitDynamicMetadata) report(["emit_dynamic_metadata"], "is not supported; forward the user name", "NotSupported");
  if (allowMissing)
    report(["allow_missing"], "is not supported: requests would pass without a password", "NotSupported");
}

/** Validates a file in the format of `htpasswd -s`. */
function userProblems(text: string): readonly string[] {
  const problems: string[] = [];
  const names = new Set<string>();
  for (const [index, line] of text.split("\n").entries()) {
    if (line === "" || line.startsWith("#")) continue;
    const [, name = "", hash] = /^([^:]*):(.*)$/s.exec(line) ?? [];
    const at = `line ${index + 1}`;
    if (line !== line.trimEnd()) problems.push(`${at} ends with a space or a carriage return, which Envoy rejects`);
    else if (hash === undefined || name === "") problems.push(`${at} is not of the form user:{SHA}hash`);
    else if (!/^\{SHA\}[A-Za-z0-9+/]{27}=$/.test(hash))
      problems.push(`${at} has no {SHA} hash, the only kind that Envoy reads; htpasswd -s writes it`);
    else if (names.has(name)) problems.push(`${at} names a user for the second time`);
    names.add(name);
  }
  if (names.size === 0) problems.push("names no user: nobody would be let in");
  return problems;
}

export const inspectBasicAuth = ({ forwardUsernameHeader, authenticationHeader }: BasicAuth): Partial<Prepared> => ({
  identityHeaders: { sets: [forwardUsernameHeader], reads: [authenticationHeader] },
  schemes: [{ header: authenticationHeader.toLowerCase() || "authorization", scheme: "Basic" }],
});

export const inspectApiKeyAuth = ({ forwarding, keySources }: ApiKeyAuth): Partial<Prepared> => ({
  identityHeaders: { sets: [forwarding?.header ?? ""], reads: keySources.map(({ header }) => header) },
  schemes: keySources.some(({ header }) => header.toLowerCase() === "authorization")
    ? [{ header: "authorization", scheme: "Bearer" }]
    : [],
  hiddenParameters: forwarding?.hideCredentials ? keySources.flatMap(({ query }) => query || []) : [],
});
