import { X509Certificate } from "node:crypto";
import { kinds } from "@gatewright/crd-types";
import type { Secret } from "@gatewright/crd-types/core/v1";
import type { Condition, ObjectMeta } from "@gatewright/crd-types/meta/v1";
import { warningMs } from "../../../gatewayapi/index.ts";
import type { Check } from "../cluster-facts.ts";
import { pathOf } from "../reader.ts";
import { error, orOk, type Result, warning } from "../result.ts";

type Conditions = { readonly name?: string; readonly conditions?: readonly Condition[] };

type Reported = {
  readonly metadata: ObjectMeta;
  readonly status?: Conditions & Partial<Record<"listeners" | "ancestors" | "parents", readonly Conditions[]>>;
};

/**
 * Repeats what statuses say of certificates, CAs and revocation lists. A warning that one expires is easy to miss,
 * because its condition is still true.
 */
export const checkCertificates: Check = async ({ reader, served }) => {
  const { gateways = [] } = (await served()) ?? {};
  if (gateways.length === 0) return [];
  const others = await Promise.all(
    (["ListenerSet", "BackendTLSPolicy", "XBackend"] as const).map(async (kind) =>
      (await reader.list<Reported>(pathOf(kinds[kind]))).flatMap((object) => problemsOf(kind, object)),
    ),
  );
  const problems = [...gateways.flatMap((gateway) => problemsOf("Gateway", gateway)), ...others.flat()];
  return orOk(problems, "no status warns of a certificate, a CA or a revocation list");
};

function problemsOf(kind: string, { metadata: { namespace, name }, status = {} }: Reported): readonly Result[] {
  const { listeners = [], ancestors = [], parents = [] } = status;
  const messages = [status, ...listeners, ...ancestors, ...parents].flatMap(({ name: listener, conditions = [] }) =>
    conditions
      .filter(
        ({ type, status: isSo, reason, message }) =>
          type === "ResolvedRefs" && (isSo === "True" ? message !== "" : reason.includes("Certificate")),
      )
      .map(
        ({ message }) =>
          `${listener === undefined ? "" : `listener ${listener} of `}${kind} ${namespace}/${name}: ${message}`,
      ),
  );
  const describe = `kubectl -n ${namespace} describe ${kind.toLowerCase()} ${name}`;
  return [...new Set(messages)].map((message) => warning(message, describe));
}

/** Checks the dates of the CAs with which the operator signs. No status has them. */
export const checkAuthorities: Check = async ({ reader, installation, namespace, nowMs }) => {
  const { flag } = (await installation()) ?? {};
  if (flag === undefined) return [];
  const names = [
    flag("--identity-secret")[0] ?? "gatewright-ca",
    ...flag("--mesh-namespace").map(() => "gatewright-mesh-ca"),
  ];
  const secrets = await Promise.all(names.map((name) => reader.get<Secret>(pathOf(kinds.Secret, namespace, name))));
  const found = secrets.filter((secret) => secret !== undefined);
  if (found.length === 0) return [];
  return orOk(
    found.flatMap((secret) => authorityProblems(secret, nowMs)),
    "the operator's CAs are valid for more than 14 days",
  );
};

function authorityProblems({ metadata, data }: Secret, nowMs: number): readonly Result[] {
  const what = `the CA in the Secret ${metadata.namespace}/${metadata.name}`;
  const advice =
    metadata.labels?.["app.kubernetes.io/managed-by"] === "gatewright"
      ? "the operator renews it by itself, so read its log and check its clock"
      : "renew it: the operator never writes a Secret that you have created";
  let authority: X509Certificate;
  try {
    authority = new X509Certificate(Buffer.from(data?.["tls.crt"] ?? "", "base64"));
  } catch {
    return [error(`${what} cannot be read`, advice)];
  }
  const { validFromDate: from, validToDate: to } = authority;
  if (nowMs < from.getTime()) return [error(`${what} is not valid before ${from.toISOString()}`, advice)];
  if (nowMs >= to.getTime()) return [error(`${what} expired at ${to.toISOString()}`, advice)];
  return nowMs + warningMs >= to.getTime() ? [warning(`${what} expires at ${to.toISOString()}`, advice)] : [];
}
