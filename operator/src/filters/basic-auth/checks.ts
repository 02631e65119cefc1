import type { BasicAuth } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/basic_auth/v3/basic_auth_pb";
import { checkHeaderIsMutable, checkHeaderValues, inlineText, type ReportField } from "../kit/index.ts";

/** Checks a configuration of `basic_auth`. Its messages must not quote a secret, since they appear in statuses. */
export function checkBasicAuth(config: BasicAuth, report: ReportField): void {
  const { users, forwardUsernameHeader, allowMissing, emitDynamicMetadata } = config;
  checkHeaderValues({ realm: config.realm }, report);
  const text = inlineText(users);
  if (text === undefined) report(["users"], "is missing: every request would be refused", "MissingField");
  else for (const problem of htpasswdProblems(text)) report(["users"], problem);
  if (forwardUsernameHeader !== "") checkHeaderIsMutable(forwardUsernameHeader, ["forward_username_header"], report);
  // Envoy names the metadata after the filter's position in the chain, which is an internal detail.
  if (emitDynamicMetadata) report(["emit_dynamic_metadata"], "is not supported; forward the user name", "NotSupported");
  if (allowMissing)
    report(["allow_missing"], "is not supported: requests would be allowed without a password", "NotSupported");
}

export const shaHash = /^\{SHA\}[A-Za-z0-9+/]{27}=$/;

export const unsupportedHashMessage =
  "has no {SHA} hash, the only kind that Envoy reads: write it with `htpasswd -s FILE USER`, or let a server check bcrypt and apr1 through forwardAuth";

/** Validates a file in the format of `htpasswd -s`. */
function htpasswdProblems(text: string): readonly string[] {
  const problems: string[] = [];
  const names = new Set<string>();
  for (const [index, line] of text.split("\n").entries()) {
    if (line === "" || line.startsWith("#")) continue;
    const [, name = "", hash] = /^([^:]*):(.*)$/s.exec(line) ?? [];
    const at = `line ${index + 1}`;
    if (line !== line.trimEnd()) problems.push(`${at} ends with a space or a carriage return, which Envoy rejects`);
    else if (hash === undefined || name === "") problems.push(`${at} is not of the form user:{SHA}hash`);
    else if (!shaHash.test(hash)) problems.push(`${at} ${unsupportedHashMessage}`);
    else if (names.has(name)) problems.push(`${at} names a user for the second time`);
    names.add(name);
  }
  if (names.size === 0) problems.push("names no user: every request would be refused");
  return problems;
}
