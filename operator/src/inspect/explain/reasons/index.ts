// The catalogue of the reasons why the gateway ends a request. The dashboard, `explain` and the tables of
// docs/guides/troubleshooting.md come from it. Envoy gets nothing of it, so a new reason changes no listener.
import { backendReasons } from "./backends.ts";
import { clientReasons } from "./clients.ts";
import { filterReasons } from "./filters.ts";
import { routeReasons } from "./routes.ts";
import type { Reason, RequestEnding } from "./reason.ts";

export const reasons = { ...routeReasons, ...filterReasons, ...backendReasons, ...clientReasons };

/** Envoy's other response flags, each with an explanation of why the catalogue has no reason for it. */
export const otherFlags: Readonly<Record<string, string>> = {
  DI: "the filter `fault` has delayed the request, but not ended it",
  DT: "the connection has reached `clients.maxConnectionAge` or `clients.tcpMaxConnectionAge`, which ends no HTTP request",
  NFCF: "Envoy lacks the configuration of a filter; listeners wait for it, or have a default",
  RFCF: "the response is from Envoy's own cache filter, which Gatewright does not use",
  IH: "an `x-envoy-` header has failed a strict check, which Gatewright does not use",
  DF: "a name did not resolve in Envoy's forward proxy, which Gatewright does not use",
  DO: "Envoy was told to drop a share of a backend's requests, which Gatewright never asks for",
  UDO: "Envoy was told to drop all of a backend's requests, which Gatewright never asks for",
};

export type FoundReason = Pick<Reason, "text" | "field" | "cure"> & {
  readonly name: string;
  /** Set if the response had begun with a good status, so that the client got only a part of it. */
  readonly isCut?: true;
};

const reasonEntries = Object.entries<Reason>(reasons);

function findReasonByDetails(ending: RequestEnding) {
  // Users choose the names of policies, which follow in brackets and may resemble any details.
  const logged = ending.details.replace(/\[(?!unreadable-x-forwarded-for\]).*/, "");
  return reasonEntries.find(
    ([, { details, when }]) => details.some((part) => logged.includes(part)) && (when?.(ending) ?? true),
  );
}

function findReasonByFlags({ details, flags }: RequestEnding) {
  // A filter that fails open leaves its flag on a request that the backend then answers.
  const logged = flags
    .split(",")
    .filter((flag) => details !== "via_upstream" || !["RL", "RLSE", "UAEX"].includes(flag));
  return reasonEntries.find(([, reason]) => reason.flags?.some((flag) => logged.includes(flag)));
}

/** Why the gateway has ended a request. Undefined if the backend did, or if an extension has logged details of its own. */
export function findReason(ending: RequestEnding): FoundReason | undefined {
  const found = findReasonByDetails(ending) ?? findReasonByFlags(ending);
  if (found === undefined) return undefined;
  const [name, { text, field, cure, cuts }] = found;
  // Every WebSocket ends with a closed connection.
  if (ending.status === 101 && /^(client-left|(backend|connection)-closed)$/.test(name)) return undefined;
  const isCut = cuts && ending.status > 0 && ending.status < 400;
  return { name, text, ...(field && { field }), cure, ...(isCut && { isCut }) };
}
