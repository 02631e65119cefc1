// Resolves references to CA certificates ("authorities") into a PEM bundle for Envoy, with revocation lists (CRLs) and
// warnings about expiry.
import type { ClusterTrustBundleObjectRef } from "@gatewright/crd-types/cluster-trust-bundle-ref/gateway/v1";
import { configurationOf } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { formatKind, formatList } from "../messages.ts";
import type { CauseSubject, Problem } from "../problem.ts";
import { caQuarantineKey, describeRejection } from "../rejections.ts";
import { unwatchedNamespaceReason } from "../unwatched.ts";
import type { ParsedCertificates } from "./certificates.ts";
import { encodedNamesOf } from "./encoding.ts";
import { readRevocationLists, type RevocationList } from "./revocation-lists.ts";
import { distributionPointsOf } from "./revocation-scope.ts";
import {
  crlDeadlines,
  type CrlExpiryDates,
  crlExpiryDatesOf,
  crlValidityWarning,
  decideRevocationScope,
  type NamedAuthority,
  type Revocation,
} from "./revocation.ts";
import { type AuthoritySource, authoritySources, sourceKey } from "./sources.ts";
import {
  authoritiesInUse,
  caValidityOf,
  createCaExpiryDescriber,
  type DatedAuthority,
  isValidNow,
  phaseOf,
  phaseStartsOf,
  subjectTitleOf,
} from "./validity.ts";

export type AuthorityRef = {
  readonly group: string;
  readonly kind: string;
  /** Ignored for cluster-scoped kinds. */
  readonly namespace: string;
  readonly name: string;
  /** The path of the reference in its object. */
  readonly field: string;
};

/**
 * Converts a `clusterTrustBundleRef`, an unreleased field that our CRDs add (codegen/overlay.md), and fills in its default
 * group and kind.
 */
export const bundleRefOf = (
  { group = "certificates.k8s.io", kind = "ClusterTrustBundle", name }: ClusterTrustBundleObjectRef,
  namespace: string,
  field: string,
): AuthorityRef => ({ group, kind, namespace, name, field });

/** A problem with a reference. The referring object maps it to a reason of its own condition. */
export type AuthorityProblem = {
  /** `unknown-kind`: we do not support it. `absent-kind`: we support it, but the cluster does not have it. */
  readonly kind: "unknown-kind" | "absent-kind" | "not-permitted" | "invalid";
} & Omit<Problem, "reason">;

/** The CAs of several references. Valid references are used even if others are invalid. */
export type ResolvedTrust = {
  /** The CA certificates in PEM, each once. Empty if there is no usable CA. */
  readonly bundle: string;
  /** Set if `bundle` ends with revocation lists. */
  readonly revocation?: Revocation["scope"];
  readonly problems: readonly AuthorityProblem[];
  /** Problems with objects that are still usable. */
  readonly warnings: readonly Problem[];
};

export type Authorities = {
  /**
   * Reads the CAs that `refs` name. `permits` checks a reference before the object is read; cluster-scoped objects need
   * no grant. Revocation lists are included only if `peers` is "clients", those of the Gateway with the key `gateway`.
   */
  readonly resolve: (
    refs: readonly AuthorityRef[],
    permits?: (ref: AuthorityRef) => boolean,
    peers?: "clients",
    gateway?: string,
  ) => ResolvedTrust;
  /** When the phase of one of an object's CAs or revocation lists next changes, in milliseconds. By `authorityKey`. */
  readonly deadlines: Table<number>;
  /** The validity periods of each object's CAs, by `authorityKey`. */
  readonly dates: Table<readonly DatedAuthority[]>;
  /** When each object's revocation lists expire, by `authorityKey`. */
  readonly listDates: Table<CrlExpiryDates>;
};

type UsableAuthority = {
  readonly kind: "usable";
  readonly certificates: readonly (DatedAuthority & { readonly pem: string })[];
  readonly names: readonly NamedAuthority[];
  /** The object's revocation lists, or why they cannot be used. */
  readonly lists: readonly RevocationList[] | string;
  readonly warning?: string;
  readonly warningForClients?: string;
  readonly warningForBackends?: string;
};

type AuthorityView = UsableAuthority | { readonly kind: "unusable"; readonly message: string };

/** The key under which an object is read, the same for all referrers. */
export function authorityKey(ref: Omit<AuthorityRef, "field">): string {
  const kind = formatKind(ref);
  const source = authoritySources.get(kind);
  return `${kind} ${source === undefined ? ref.name : sourceKey(source, ref.namespace, ref.name)}`;
}

/**
 * Reads the CAs that objects refer to. `refIndexes` indexes their ConfigMaps, Secrets and bundles by `authorityKey`.
 * Each is parsed once for all referrers.
 */
export function createAuthorities(
  graph: Graph,
  {
    store,
    unavailable,
    settings,
    clock,
    quarantine,
  }: Pick<TranslationInputs, "store" | "unavailable"> &
    Partial<Pick<TranslationInputs, "settings" | "clock" | "quarantine">>,
  refIndexes: readonly Table<ReadonlySet<string>>[],
): Authorities {
  const views = graph.join<AuthorityView>("authorities", {
    keysOf: refIndexes,
    compute: (key) => {
      const spaceIndex = key.indexOf(" ");
      const source = authoritySources.get(key.slice(0, spaceIndex));
      const readArgs = [store.objects, key.slice(spaceIndex + 1)] as const;
      const parsed = source?.read(...readArgs);
      return (
        parsed && parseAuthorityView(parsed, source?.readLists?.(...readArgs), source?.findStrayLists?.(...readArgs))
      );
    },
  });
  const dates = graph.map("authorityDates", {
    from: views,
    compute: (view) => (view.kind === "usable" ? view.certificates : undefined),
    equal: Object.is,
  });
  // Only these tables read the time, so that the passing of time recomputes a referrer only if a result changes.
  const timeDependentTable = <T>(name: string, compute: (view: UsableAuthority, nowMs: number) => T | undefined) =>
    graph.map(name, {
      from: views,
      compute: (view) => {
        const nowMs = clock?.get("now");
        return nowMs === undefined || view.kind !== "usable" ? undefined : compute(view, nowMs);
      },
    });
  const phases = timeDependentTable("authorityPhases", (view, nowMs) =>
    view.certificates.map((each) => phaseOf(each, nowMs)),
  );
  const ages = timeDependentTable("revocationListAges", (view, nowMs) => crlValidityWarning(crlsOf(view), nowMs));
  const deadlines = timeDependentTable("authorityDeadlines", (view, nowMs) =>
    [...view.certificates.flatMap(phaseStartsOf), ...crlDeadlines(crlsOf(view))].reduce(
      (next, ms) => (ms > nowMs ? Math.min(next, ms) : next),
      Infinity,
    ),
  );

  function resolveRef(
    ref: AuthorityRef,
    permits: (ref: AuthorityRef) => boolean,
    isOfClients: boolean,
    gateway: string | undefined,
  ): UsableAuthority | AuthorityProblem {
    const source = authoritySources.get(formatKind(ref));
    const refKey = authorityKey(ref);
    const { field } = ref;
    const subject = (trouble: CauseSubject["trouble"]): CauseSubject => ({
      kind: ref.kind,
      key: refKey.slice(refKey.indexOf(" ") + 1),
      trouble,
    });
    if (source === undefined) return { kind: "unknown-kind", field, message: `${refKey} is not a ${supportedKinds}` };
    const problem = unavailableKindProblem(source, ref);
    if (problem !== undefined) return problem;
    // Check the grant first, so that the message does not reveal whether the object exists.
    if (source.isNamespaced && !permits(ref)) {
      const unwatched = unwatchedNamespaceReason(store, settings, ref.namespace);
      return {
        kind: "not-permitted",
        field,
        subject: subject("not-granted"),
        message:
          unwatched === undefined
            ? `no ReferenceGrant in namespace ${ref.namespace} permits ${refKey}`
            : `${refKey}: ${unwatched}`,
      };
    }
    const view = views.get(refKey);
    if (view === undefined)
      return { kind: "invalid", field, subject: subject("missing"), message: `${refKey} does not exist` };
    const invalid = (message: string) =>
      ({ kind: "invalid", field, subject: subject("invalid"), message: `${refKey}: ${message}` }) as const;
    if (view.kind !== "usable") return invalid(view.message);
    const user = gateway === undefined ? { namespace: ref.namespace } : { proxy: configurationOf(gateway) };
    const rejectionKey = caQuarantineKey(`${source.kind} ${subject("invalid").key}`, user);
    const rejection = quarantine && describeRejection(quarantine, rejectionKey, "its content");
    if (rejection !== undefined) return invalid(rejection);
    // If its revocation lists are unusable, the CA is unusable for clients too: it would admit those that it has
    // revoked.
    return isOfClients && typeof view.lists === "string" ? invalid(view.lists) : view;
  }

  /** Why a kind of CA cannot be used. Cached objects are not trusted once their kind becomes unreadable. */
  function unavailableKindProblem({ kind }: AuthoritySource, ref: AuthorityRef): AuthorityProblem | undefined {
    const state = unavailable?.get(kind);
    switch (state?.kind) {
      case undefined:
      case "unsupported":
        return undefined;
      case "absent":
        return {
          kind: "absent-kind",
          field: ref.field,
          message: `${authorityKey(ref)}: the cluster does not have this kind`,
        };
      case "unreadable":
        return { kind: "invalid", field: ref.field, message: `${authorityKey(ref)} cannot be read: ${state.message}` };
    }
  }

  /**
   * The CAs of usable references that Envoy gets now. If none of them is valid, that is an error, not just a warning.
   */
  function currentCasOf(refs: readonly AuthorityRef[]) {
    const objects = refs.map((ref) => {
      const key = authorityKey(ref);
      const now = phases.get(key);
      const own = dates.get(key)?.map((each, index) => ({ ...each, phase: now?.[index] ?? "valid" }));
      return { field: ref.field, key, own: own ?? [] };
    });
    const all = objects.flatMap(({ own }) => own);
    const describe = createCaExpiryDescriber(all);
    const reported = objects.flatMap(({ field, key, own }) => {
      const message = describe(own);
      return message === "" ? [] : [{ field, message: `${key}: ${message}` }];
    });
    const hasValid = all.some(isValidNow);
    return {
      certificates: authoritiesInUse(all),
      problems: hasValid ? [] : reported.map((each): AuthorityProblem => ({ kind: "invalid", ...each })),
      warnings: hasValid ? reported.map((each): Problem => ({ reason: "certificate", ...each })) : [],
    };
  }

  return {
    deadlines,
    dates,
    listDates: graph.map("revocationListDates", { from: views, compute: (view) => crlExpiryDatesOf(crlsOf(view)) }),
    resolve: (refs, permits = () => true, peers, gateway) => {
      const isOfClients = peers === "clients";
      const problems: AuthorityProblem[] = [];
      const warnings: Problem[] = [];
      const usable: UsableAuthority[] = [];
      const read: AuthorityRef[] = [];
      for (const ref of refs) {
        const found = resolveRef(ref, permits, isOfClients, gateway);
        if (found.kind !== "usable") {
          problems.push(found);
          continue;
        }
        usable.push(found);
        read.push(ref);
        const key = authorityKey(ref);
        for (const warning of [
          found.warning,
          ...(isOfClients ? [found.warningForClients, ages.get(key)] : [found.warningForBackends]),
        ])
          if (warning !== undefined)
            warnings.push({ reason: "certificate", field: ref.field, message: `${key}: ${warning}` });
      }
      const lists = isOfClients ? usable.flatMap(crlsOf) : [];
      const current = currentCasOf(read);
      problems.push(...current.problems);
      warnings.push(...current.warnings);
      const blocks = [...current.certificates, ...lists].map(({ pem }) => pem);
      const bundle = [...new Set(blocks)].join("");
      if (lists.length === 0) return { bundle, problems, warnings };
      const { scope, warnings: gaps } = decideRevocationScope(
        usable.flatMap(({ names }) => names),
        lists,
      );
      const field = refs[0]?.field ?? "";
      warnings.push(...gaps.map((message) => ({ reason: "certificate", field, message })));
      return { bundle, revocation: scope, problems, warnings };
    },
  };
}

const crlsOf = (view: AuthorityView | undefined): readonly RevocationList[] =>
  view?.kind === "usable" && typeof view.lists !== "string" ? view.lists : [];

const supportedKinds = [...authoritySources.keys()].join(", ").replace(/, (?=[^,]*$)/, " or ");

/**
 * The CAs and revocation lists of one object. Certificates are encoded again, so that Envoy parses nothing that was not
 * parsed here.
 */
function parseAuthorityView(
  parsed: ParsedCertificates,
  lists: string | undefined,
  strayCrlEntries: readonly string[] = [],
): AuthorityView {
  if (parsed.kind === "unusable") return parsed;
  const { certificates, hasPrivateKey, hasRevocationList } = parsed;
  const positions = [
    ...(hasRevocationList ? ["among its certificates"] : []),
    ...strayCrlEntries.map((name) => `in ${JSON.stringify(name)}`),
  ];
  return {
    kind: "usable",
    certificates: certificates.map((each) => ({ ...caValidityOf(each), pem: String(each) })),
    names: certificates.map((each) => ({
      ...encodedNamesOf(each),
      title: subjectTitleOf(each),
      points: distributionPointsOf(each),
    })),
    lists: lists === undefined ? [] : readRevocationLists(lists, certificates),
    ...(positions.length > 0 && {
      warningForClients: `a revocation list ${formatList(positions)} has no effect; move it to the key ca.crl`,
    }),
    ...((lists !== undefined || positions.length > 0) && {
      warningForBackends: "its revocation lists apply only to clients, so a backend's revoked certificate is accepted",
    }),
    ...(hasPrivateKey && {
      warning: "it contains a private key, which anyone who can read the object can use",
    }),
  };
}
