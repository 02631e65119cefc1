// The types of `gatewright import --prove`, which sends probes (test requests) through a real Envoy and compares the
// responses with nginx's. A `Proof` is the result; `named` counts the differences that the report announces.
import type { HttpScheme } from "../nginx/locations.ts";
import type { KnownDifference } from "../report/notes.ts";

export type Probe = {
  readonly scheme: HttpScheme;
  readonly host: string;
  readonly method: string;
  /** The path and the query. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  /** The address that the client claims by the PROXY protocol. */
  readonly address: string;
  /** The port to connect to, if the probe tests an entry of ingress-nginx's tcp-services. */
  readonly port?: number;
  readonly bodyBytes?: number;
  readonly hasCertificate?: boolean;
  /** Repeats the request until a rate limit rejects it. */
  readonly burst?: { readonly size: number; readonly perSecond: number };
  /** Tests session affinity: this Service gets a second pod, and the request is repeated with its cookie. */
  readonly session?: string;
  /** Tests an outage: the Service gets an endpoint that refuses connections, and with `isTotal` no other. */
  readonly outage?: { readonly service: string; readonly isTotal: boolean };
};

/**
 * What a probe observes, by aspect: `status`, `service`, `path`, `location`, `cookie`, `text` for the start of the body, `request NAME` for a header that the Service
 * gets, and `response NAME` for one that the client gets.
 */
export type ProbeOutcome = Readonly<Record<string, string>>;

/** The aspects that matter, each with its value or its possible values. An empty value means that it is absent. */
export type Expectation = Readonly<Record<string, string | readonly string[]>>;

export type ProofMismatch = {
  readonly host: string;
  readonly rule: string;
  readonly request: string;
  readonly expected: string;
  readonly got: string;
};

export type Proof = {
  readonly requests: number;
  readonly same: number;
  readonly named: readonly {
    readonly difference: KnownDifference;
    readonly count: number;
    readonly example: ProofMismatch;
  }[];
  readonly mismatches: readonly ProofMismatch[];
  /** What Gatewright or Envoy rejects in the objects. */
  readonly problems: readonly string[];
  readonly skippedLines: Readonly<Record<string, number>>;
  readonly sideBySide: readonly { readonly request: string; readonly old: string; readonly new: string }[];
};

/** The client address that probes claim by default. Nothing connects to it. */
export const defaultClientAddress = "192.0.2.1";

/** The only credentials that the proof's fake Secrets and authentication servers accept. */
export const testLogin = {
  user: "probe",
  password: "probe",
  authorization: `Basic ${btoa("probe:probe")}`,
  cookie: "probe-login",
};

/** The aspects that are not as expected. If the status or the Service differs, the others are left out. */
export function differingAspects(expected: Expectation, got: ProbeOutcome): readonly string[] {
  const all = Object.keys(expected).filter((aspect) => ![expected[aspect]].flat().includes(got[aspect] ?? ""));
  const main = ["status", "service"].find((aspect) => all.includes(aspect));
  return main === undefined ? all : [main];
}

export function formatProbe({
  method,
  scheme,
  host,
  port,
  path,
  headers,
  address,
  bodyBytes,
  burst,
  outage,
}: Probe): string {
  const details = [
    ...(address === defaultClientAddress ? [] : [`from ${address}`]),
    ...Object.entries(headers).map(
      ([name, value]) => `${name}: ${value.length > 60 ? `${value.length} bytes` : value}`,
    ),
    ...(bodyBytes === undefined ? [] : [`body of ${bodyBytes} bytes`]),
    ...(burst ? [`more than ${burst.size} times`] : []),
    ...(outage ? [outage.isTotal ? "all pods down" : "one pod down"] : []),
  ];
  return `${method} ${scheme}://${host}${port ? `:${port}` : ""}${path}${details.length > 0 ? ` [${details.join(", ")}]` : ""}`;
}

export function formatAspects(outcome: Expectation, aspects: readonly string[]): string {
  const shown = aspects.includes("status")
    ? ["status", "service", "location"].filter((aspect) => outcome[aspect])
    : aspects;
  return shown.map((aspect) => `${aspect} ${[outcome[aspect]].flat().join(" or ") || "(none)"}`).join(", ");
}
