// Decides whether a known difference between Envoy and nginx explains an unexpected response in `import --prove`. The
// tests are narrow, so that none hides a mistake. `before` is nginx's value of an aspect, `after` is Envoy's.
import { findLocation, isLocationGuarded, redirectsToHttps } from "../nginx/locations.ts";
import { literalPathPrefix } from "../nginx/patterns.ts";
import type { NginxConfig } from "../nginx/servers.ts";
import type { KnownDifference, Note } from "../report/notes.ts";
import { noResponse } from "./client.ts";
import { normalizedPath, type Prediction } from "./model.ts";
import type { Probe, ProbeOutcome } from "./proof.ts";

export type ProbeObservation = Prediction & {
  readonly nginx: NginxConfig;
  readonly probe: Probe;
  readonly got: ProbeOutcome;
  readonly aspect: string;
};

type DifferenceTest = (
  observation: ProbeObservation & { readonly before: string; readonly after: string; readonly note: Note },
) => boolean;

const isPathLike = (aspect: string): boolean => /^(?:path|location|request .*)$/.test(aspect);
const decodeUrl = (text: string): string => text.split("?").map(normalizedPath).join("?");

const differenceTests: Readonly<Record<KnownDifference, DifferenceTest>> = {
  blocked: ({ got }) => got["status"] === "403",
  "default-certificate": ({ probe, after, server }) =>
    probe.scheme === "https" && !server?.tls?.secret && [noResponse, "404"].includes(after),
  "client-certificate": ({ probe, after }) => probe.scheme === "https" && !probe.hasCertificate && after === noResponse,
  "escaped-slashes": ({ probe, got, note, server, location }) =>
    /^[^?]*%(?:2f|5c)/i.test(probe.path) &&
    (got["status"] === "307" ||
      (note.verdict === "decided" && server !== undefined && findLocation(server, probe.path) !== location)),
  "normalized-path": ({ aspect, before, after, probe, ...observation }) =>
    meetsGuardInOtherCase({ probe, ...observation }) ||
    (/\/[/.]|%/.test(probe.path) &&
      isPathLike(aspect) &&
      !hasMoreEscapes(before, after) &&
      decodeUrl(before) === decodeUrl(after)),
  "encoded-match": ({ probe, server, location }) =>
    probe.path.includes("%") && server !== undefined && findLocation(server, probe.path) !== location,
  "encoded-rewrite": ({ aspect, before, after }) =>
    isPathLike(aspect) && hasMoreEscapes(before, after) && decodeUrl(before) === decodeUrl(after),
  "sign-in-encoding": ({ aspect, before, after }) =>
    aspect === "location" && decodeUrl(decodeUrl(before)) === decodeUrl(decodeUrl(after)),
  "https-redirect": ({ probe, expected, got, nginx, server, location }) =>
    probe.scheme === "http" &&
    server !== undefined &&
    location !== undefined &&
    redirectsToHttps(server, location, nginx.controller) &&
    expected["status"] !== "200" &&
    (expected["status"] === got["status"] || !String(expected["location"]).startsWith("https:")) &&
    decodeUrl(got["location"] ?? "") === decodeUrl(`https://${probe.host}${probe.path}`),
  "redirect-query": ({ aspect, before, after }) =>
    aspect === "location" && after.includes("?") && decodeUrl(before) === decodeUrl(after.replace(/\?.*/, "")),
  cors: ({ probe, expected, got, aspect, before, after }) => {
    const origin = "response access-control-allow-origin";
    const isAsStrict =
      got["credentials"] === (expected["credentials"] ?? "") && Boolean(got[origin]) === Boolean(expected[origin]);
    const isPreflight = probe.method === "OPTIONS" && got["status"] === "200" && !got["service"];
    return isAsStrict && (isPreflight || (aspect === origin && before === "*" && after === probe.headers["origin"]));
  },
  "wildcard-depth": ({ probe, server, note }) =>
    note.hosts?.some(
      (host) => host !== server?.host && server?.host !== probe.host && probe.host.endsWith(host.slice(1)),
    ) === true,
  "refused-connection": ({ before, after }) => before === "502" && after === "503",
  "large-headers": ({ probe, before }) => before === "400" && "x-large" in probe.headers,
  "denial-status": ({ aspect, before, after, location }) =>
    aspect === "status" && Number(before) >= 400 && (after === "403" || (after === "404" && !location?.backend)),
  "guard-order": ({ before, after }) => before === "403" && ["302", "401"].includes(after),
  "all-guards": ({ aspect, after, note, location }) =>
    aspect === "status" && note.source === location?.settings.ingress && ["302", "401", "403"].includes(after),
  "forwarded-host": ({ probe, aspect, after }) =>
    aspect === "request host" && "x-forwarded-host" in probe.headers && after === probe.host,
  "no-session": ({ aspect, after }) => aspect === "pods" || (aspect === "cookie" && after === ""),
  tidy: ({ probe, server, location }) => {
    const start = literalPathPrefix(`^${location?.path}`).replace(/\/$/, "");
    const path = normalizedPath(probe.path);
    if (server?.locations.some((other) => [`${path}/`, `${path}/(.*)`].includes(other.path))) return true;
    return location?.type === "Exact" ? path !== location.path : !`${path}/`.startsWith(`${start}/`);
  },
  "left-out": ({ note, location, got }) =>
    got["status"] !== "500" && (note.source?.kind !== "Ingress" || note.source === location?.settings.ingress),
};

/** Whether the request has met a guard that nginx applies only to the lower-case spelling of its path. */
function meetsGuardInOtherCase({
  probe: { path },
  server,
  location: asSent,
  got,
}: Omit<ProbeObservation, "aspect">): boolean {
  if (server === undefined || path !== path.toUpperCase() || path === path.toLowerCase()) return false;
  const location = findLocation(server, path.toLowerCase());
  return (
    got["status"] === "403" ||
    (location !== undefined && location !== asSent && isLocationGuarded({ server, location }))
  );
}

const hasMoreEscapes = (before: string, after: string): boolean => after.split("%").length > before.split("%").length;

/** The reported difference that explains the observation. */
export function findKnownDifference(
  observation: ProbeObservation,
  notes: readonly Note[],
): KnownDifference | undefined {
  const [before, after] = [
    String(observation.expected[observation.aspect] ?? ""),
    observation.got[observation.aspect] ?? "",
  ];
  return notes.find(
    (note) =>
      note.difference !== undefined && differenceTests[note.difference]({ ...observation, before, after, note }),
  )?.difference;
}
