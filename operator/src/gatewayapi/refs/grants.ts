import type { ReferenceGrant } from "@gatewright/crd-types/gateway/v1beta1";
import type { Graph } from "../../core/lib/index.ts";
import { objectKey, type Store, unreadFieldsOf } from "../../core/store/index.ts";
import type { TranslationSettings } from "../inputs.ts";
import type { CauseSubject, Problem } from "../problem.ts";
import { unwatchedNamespaceReason } from "../unwatched.ts";

/** The referrer's group, kind and namespace. */
export type GrantFrom = { readonly group: string; readonly kind: string; readonly namespace: string };

/** The target of a reference. */
export type GrantTo = {
  readonly group: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
};

export type Grants = {
  /** Whether a reference stays in its namespace, or a ReferenceGrant in the target's namespace allows it. */
  readonly permits: (from: GrantFrom, to: GrantTo) => boolean;
  /**
   * Set if `permits` also allows references that the target's owner has not granted, as for consumer routes in the
   * mesh. `byOwner.permits` allows only what the owner has granted.
   */
  readonly byOwner?: Pick<Grants, "permits">;
  /** If the operator does not watch this namespace, and so sees no grant in it, returns a message that says so. */
  readonly whyUnwatched?: (namespace: string) => string | undefined;
};

const grantIndexKey = ({ group, kind, namespace }: GrantFrom, target: string): string =>
  `${group}/${kind}/${namespace} ${target}`;

/**
 * Indexes ReferenceGrants by referrer and target namespace, so that a changed grant recomputes only the referrers that
 * it names. https://gateway-api.sigs.k8s.io/geps/gep-709/
 */
export function createGrants(graph: Graph, store: Store, settings?: TranslationSettings): Grants {
  const grants = store.objects.ReferenceGrant;
  // A field that we cannot read may narrow a grant, so such a grant permits nothing.
  const grantsByReferrer = graph.index("grantsByTrusted", grants, (grant) =>
    unreadFieldsOf(grant).length > 0
      ? []
      : grant.spec.from.map((from) => grantIndexKey(from, grant.metadata.namespace ?? "")),
  );

  return {
    permits: (from, to) => {
      if (from.namespace === to.namespace) return true;
      for (const key of grantsByReferrer.get(grantIndexKey(from, to.namespace)) ?? []) {
        const grant = grants.get(key);
        if (grant !== undefined && grantCoversTarget(grant, to)) return true;
      }
      return false;
    },
    whyUnwatched: (namespace) => unwatchedNamespaceReason(store, settings, namespace),
  };
}

/** Why a reference is not permitted; undefined: it is. */
export function grantProblem(grants: Grants, from: GrantFrom, to: GrantTo): (Problem & NotGranted) | undefined {
  const { kind, namespace, name } = to;
  const unwatched = from.namespace === namespace ? undefined : grants.whyUnwatched?.(namespace);
  if (unwatched === undefined && grants.permits(from, to)) return undefined;
  return {
    reason: "RefNotPermitted",
    subject: { kind, key: objectKey(namespace, name), trouble: "not-granted" },
    message:
      unwatched === undefined
        ? `no ReferenceGrant in namespace ${namespace} permits ${from.kind}s in ${from.namespace} to refer to ${kind} ${name}`
        : `${kind} ${name}: ${unwatched}`,
  };
}

type NotGranted = { readonly reason: "RefNotPermitted"; readonly subject: CauseSubject };

const grantCoversTarget = ({ spec }: ReferenceGrant, { group, kind, name }: GrantTo): boolean =>
  spec.to.some(
    (target) => target.group === group && target.kind === kind && (target.name === undefined || target.name === name),
  );
