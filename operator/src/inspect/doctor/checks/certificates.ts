import { kinds } from "@gatewright/crd-types";
import type { Condition, ObjectMeta } from "@gatewright/crd-types/meta/v1";
import type { DoctorCheck } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { type DoctorResult, problemsOrOk, warning } from "../result.ts";

type Conditions = { readonly name?: string; readonly conditions?: readonly Condition[] };

type ObjectWithConditions = {
  readonly metadata: ObjectMeta;
  readonly status?: Conditions & Partial<Record<"listeners" | "ancestors" | "parents", readonly Conditions[]>>;
};

/**
 * Repeats what statuses say of certificates, CAs and revocation lists. A warning that one expires is easy to miss,
 * because its condition is still true.
 */
export const checkCertificates: DoctorCheck = async ({ reader, served }) => {
  const { gateways = [] } = (await served()) ?? {};
  if (gateways.length === 0) return [];
  const others = await Promise.all(
    (["ListenerSet", "BackendTLSPolicy", "XBackend"] as const).map(async (kind) =>
      (await reader.list<ObjectWithConditions>(resourcePathOf(kinds[kind]))).flatMap((object) =>
        diagnoseCertificates(kind, object),
      ),
    ),
  );
  const problems = [...gateways.flatMap((gateway) => diagnoseCertificates("Gateway", gateway)), ...others.flat()];
  return problemsOrOk(problems, "no status warns of a certificate, a CA or a revocation list");
};

function diagnoseCertificates(
  kind: string,
  { metadata: { namespace, name }, status = {} }: ObjectWithConditions,
): readonly DoctorResult[] {
  const { listeners = [], ancestors = [], parents = [] } = status;
  const messages = [status, ...listeners, ...ancestors, ...parents].flatMap(({ name: listener, conditions = [] }) =>
    conditions
      .filter(
        ({ type, status: conditionStatus, reason, message }) =>
          type === "ResolvedRefs" && (conditionStatus === "True" ? message !== "" : reason.includes("Certificate")),
      )
      .map(
        ({ message }) =>
          `${listener === undefined ? "" : `listener ${listener} of `}${kind} ${namespace}/${name}: ${message}`,
      ),
  );
  const describeCommand = `kubectl -n ${namespace} describe ${kind.toLowerCase()} ${name}`;
  return [...new Set(messages)].map((message) => warning(message, describeCommand));
}
