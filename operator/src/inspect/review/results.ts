// The results of `diff` and `exposure`, as `-o json` prints them. The dashboard's page is compiled against this file,
// which must import nothing.

/** A class of requests: a set of requests that are routed alike. */
export type ReportedRequests = {
  /** The host may be a wildcard, and the path a regular expression. */
  readonly url: string;
  /** How the URL's path matches. Absent for TCP, TLS and UDP. */
  readonly pathType?: "PathPrefix" | "Exact" | "RegularExpression";
  /** What else the requests have, such as `method POST`. */
  readonly when: readonly string[];
  /** The requests among these that belong to other classes. */
  readonly except: readonly string[];
  /** In the form `namespace/name`. Absent in the mesh. */
  readonly gateway?: string;
  /** Only for an assumed Gateway, whose ports are not known: the listener that routes name. */
  readonly listener?: string;
};

/** Whether a client without credentials reaches a backend. */
export type AccessLevel = "open" | "guarded" | "cannot-say" | "no-backend";

export type ReportedOutcome = {
  /** In the form `HTTPRoute demo/shop, rule cart`. Empty if no rule takes the requests. */
  readonly rule: string;
  /** Each in the form `Service demo/app:80`. */
  readonly backends: readonly string[];
  /** The backends with their weights, or what Envoy returns instead. */
  readonly answer: string;
  readonly access: AccessLevel;
  /** The guards (fail-closed filters) that keep unauthenticated clients out. */
  readonly guards: readonly string[];
  /** The guards that do or may let unauthenticated clients pass, such as rate limits and scripts. */
  readonly otherGuards: readonly string[];
  /** What the guards rest on that Envoy cannot verify, such as "only your proxies can reach the port". */
  readonly conditions?: readonly string[];
  /** Set if the requests are open in spite of guards: why these guards let unauthenticated clients pass. */
  readonly reasons?: readonly string[];
  /** The servers of error pages, which unauthenticated clients get too, as `Service demo/pages:80`. */
  readonly errorPages?: readonly string[];
};

/** An object, or a field of it. */
export type ObjectLocation = {
  /** In the form `HTTPRoute demo/shop`. */
  readonly object?: string;
  readonly field?: string;
  /** In the form `file:line`. */
  readonly place?: string;
};

/** Something in the input whose effect on requests is not known. */
export type ReviewGap = ObjectLocation & {
  readonly text: string;
  /** The name by which a user can accept this gap, as with `--accept`. Absent if it cannot be accepted. */
  readonly name?: string;
};

/** In the order of their importance. */
export const changeKinds = [
  "lost-guard",
  "other-namespace",
  "cannot-say",
  "removed",
  "status",
  "backends",
  "guards",
  "rewrites",
  "timeouts",
  "filters",
  "added",
] as const;

export type ChangeKind = (typeof changeKinds)[number];

export type AspectDifference = { readonly what: string; readonly before: string; readonly after: string };

export type DiffChange = ReportedRequests & {
  readonly kinds: readonly ChangeKind[];
  /** Both are absent if the requests could not be followed, and for a host that `hostOwners` protects less. */
  readonly before?: ReportedOutcome;
  readonly after?: ReportedOutcome;
  readonly differences: readonly AspectDifference[];
  /** Why a guard counts as lost, or what cannot be said. */
  readonly remarks: readonly string[];
  readonly causes: readonly (ObjectLocation & { readonly isRemoved?: true })[];
  /** One request of the class. Absent if none could be found. */
  readonly curl?: string;
  /** The address that this request must come from, if it matters. */
  readonly from?: string;
  /** Set for unusual requests that change along with usual ones of their host. */
  readonly isMinor?: true;
};

export type Diff = {
  readonly v: 1;
  readonly kind: "diff";
  /** The number of classes of each kind, including those left out, but not the minor ones. A gap is `cannot-say`. */
  readonly counts: Partial<Readonly<Record<ChangeKind, number>>>;
  /** The most important first. */
  readonly changes: readonly DiffChange[];
  readonly gaps: readonly ReviewGap[];
  readonly leftOut?: LeftOut & { readonly minor: number };
  readonly notes: readonly string[];
};

/** The classes beyond the limit. */
type LeftOut = { readonly count: number; readonly hosts: readonly string[] };

export type ExposureLine = ReportedRequests &
  ReportedOutcome & {
    /** What cannot be said, if the requests could not be followed. */
    readonly remark?: string;
    /** Set if some of the requests fail closed: why. */
    readonly causes?: readonly string[];
  };

export type Exposure = {
  readonly v: 1;
  readonly kind: "exposure";
  readonly lines: readonly ExposureLine[];
  /** The backends that are reached both with and without a guard, with the URLs for each case. */
  readonly partlyGuarded: readonly {
    readonly backend: string;
    readonly guarded: readonly string[];
    readonly unguarded: readonly string[];
  }[];
  /** The hosts that are shared by routes of several namespaces on one port. */
  readonly sharedHosts: readonly {
    readonly host: string;
    readonly namespaces: readonly string[];
    /** Set if the host has an owner in `hostOwners`, so that no further namespace can use it. */
    readonly hasOwner?: true;
  }[];
  /** With a list of what may be open: the lines that are not guarded, and not listed. */
  readonly notAllowed?: readonly (ExposureLine & ObjectLocation)[];
  readonly gaps: readonly ReviewGap[];
  readonly leftOut?: LeftOut;
  readonly notes: readonly string[];
};
