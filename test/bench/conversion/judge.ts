// Compares two observations, and looks for the notes of the import's report that name their differences.
import type { ReportEntry } from "../../../operator/src/migrate/import/report/report.ts";
import { noAnswer, type Observation } from "./client.ts";

type Difference = {
  readonly aspect: string;
  readonly theirs: string | undefined;
  readonly ours: string | undefined;
  /** The note that names it. */
  readonly note: ReportEntry | undefined;
};

export type Judgement = {
  /** `default`: all differences are named by notes about all Gateways. */
  readonly kind: "same" | "default" | "named" | "unnamed";
  /** A backend got a request that Envoy Gateway had kept from it. */
  readonly isMoreOpen: boolean;
  readonly differences: readonly Difference[];
};

/**
 * What a field can change if it is converted differently, or not at all: a note's topic, and the differences that it names.
 * A difference is written as `ASPECT: THEIRS → OURS`.
 */
const effects: readonly (readonly [topic: RegExp, difference: RegExp])[] = [
  // Its notes say that more requests share a count, which explains no request that passes.
  [/^rateLimit/, /^outcome: .* → 429|^response x-ratelimit-/],
  [/^order$/, /^outcome: \d+ from none.* → \d+ from none|^body|^response (?:content-type|www-authenticate)/],
  [/^rateLimit\.local/, /^body:  → local_rate_limited|^response content-type:  → text\/plain/],
  [/^no-pods$/, /^body:  → no healthy upstream|^response content-type:  → text\/plain/],
  [/^cors$/, /^outcome: 200 from none → \d+ from none/],
  [/^requestBuffer/, /^body: Payload Too Large|^outcome: \d+ from none: fault filter abort → 413/],
  [/^extAuth\.http\.headersToBackend/, /^request [^:]*: (?:forged|client) → $/],
  [/^retry/, /^attempts|^outcome: (?:200|5\d\d) from .* → (?:200|5\d\d) from (?!none)/],
  [/^timeout/, /^outcome: (?:408|504)/],
  [/^circuitBreaker/, /^outcome: 503 from none: .*overflow/],
  [/^(?:healthCheck\.(?:panicThreshold|active\.type)|service-settings)$/, /→ 503 from none: no healthy upstream/],
  [/^validation\.caCertificateRefs/, /→ 503 from none: no healthy upstream/],
  [/^connection\.connectionLimit/, /^outcome: no answer/],
  [/^loadBalancer/, /^pods/],
  [/^routingType$/, /^response upstream-host/],
  [/^(?:useClientProtocol|appProtocols)/, /^protocol/],
  [/^backend-protocol$/, /^protocol: HTTP\/2\.0( in TLS .*) → HTTP\/1\.1\1$/],
  [/^overlapping-certificates$/, /^tls: (\S+) http\/1\.1 (\S+) → \1 h2 \2$/],
  [/^telemetry(?:\.tracing(?:\.provider\.type)?)?$/, /^request (?:trace(?:parent|state)|x-b3-|x-datadog-)/],
  [/^headers\.earlyRequestHeaders\.removeOnMatch/, /^request [^:]*:  → /],
  [/^headers\.lateResponseHeaders\.removeOnMatch/, /^response [^:]*:  → /],
  [/^responseOverride\[\]\.redirect/, /^outcome: 30\d from (?!none)/],
  [/^responseOverride\[\]\.source/, /^body|^response (?:content-type|www-authenticate)/],
  [/^directResponse\.body/, /^body: .* → .*%[A-Z_]+(?:\(.*\))?%/],
  [/^tls\.fingerprints/, /^response ja[34]-fingerprint:  → /],
  [/^oidc\.logoutPath$/, /^response location: (\S+)&id_token_hint=(&\S+) → \1\2$/],
  [/^oidc\.provider\.issuer$/, /^outcome: 302 from none → 401 from none/],
  [/^jwt\.providers\[\]\.issuer$/, /^outcome: .* → 401 from none: Jwt issuer|^body: .* → Jwt issuer/],
];

/** Whether the text has the name of this header, or a pattern such as `X-Forwarded-*` that matches it. */
const mentions = (message: string, header: string): boolean =>
  (message.toLowerCase().match(/[\w-]+\*?/g) ?? []).some((word) =>
    word.endsWith("-*") ? header.startsWith(word.slice(0, -1)) : word === header,
  );

const isRefusal = ({ status = "", backend, "response grpc-status": grpc }: Observation) =>
  backend === "none" && (["403", noAnswer].includes(status) || grpc === "7");

const outcomeOf = ({ status, backend, body }: Observation) =>
  `${status} from ${backend}${backend === "none" && body ? `: ${body}` : ""}`;

/** `objects` decide about the request. Only their notes count, and those about all Gateways. */
export function judge(
  theirs: Observation,
  ours: Observation,
  objects: readonly string[],
  notes: readonly ReportEntry[],
): Judgement {
  const relevant = notes.filter(
    ({ object, verdict }) => !["same", "no effect"].includes(verdict) && (!object || objects.includes(object)),
  );
  // With another status or backend, all else differs too.
  const hasOtherOutcome = theirs["status"] !== ours["status"] || theirs["backend"] !== ours["backend"];
  const [left, right]: readonly [Observation, Observation] = hasOtherOutcome
    ? [{ outcome: outcomeOf(theirs) }, { outcome: outcomeOf(ours) }]
    : [theirs, ours];
  const isMoreOpen = theirs["backend"] === "none" && ours["backend"] !== "none";
  // No note excuses a lost login or address list.
  const isGuardLost = isMoreOpen && ["302", "401", "403"].includes(theirs["status"] ?? "");

  function names({ verdict, topic, message }: ReportEntry, aspect: string): boolean {
    if (verdict === "blocked") return isRefusal(ours);
    const header = /^(?:request|response) (.+)/.exec(aspect)?.[1];
    const difference = `${aspect}: ${left[aspect] ?? ""} → ${right[aspect] ?? ""}`;
    // A note about the ServicePolicy starts with the field that it has lost.
    const stated = topic === "backends" ? message : topic;
    return (
      (header !== undefined && mentions(message, header.toLowerCase())) ||
      effects.some(([field, effect]) => field.test(stated) && effect.test(difference))
    );
  }

  const differences = [...new Set([...Object.keys(left), ...Object.keys(right)])]
    .filter((aspect) => left[aspect] !== right[aspect])
    .map((aspect) => ({
      aspect,
      theirs: left[aspect],
      ours: right[aspect],
      note: isGuardLost ? undefined : relevant.find((note) => names(note, aspect)),
    }));
  return { kind: kindOf(differences), isMoreOpen, differences };
}

function kindOf(differences: readonly Difference[]): Judgement["kind"] {
  if (differences.length === 0) return "same";
  if (differences.some(({ note }) => note === undefined)) return "unnamed";
  return differences.some(({ note }) => note?.object !== undefined) ? "named" : "default";
}
