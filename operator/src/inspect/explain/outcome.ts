// Compares explanations with expectations, with each other, and with what Envoy logged.
import { deepEqual } from "../../core/lib/index.ts";
import { isSameDestination } from "../../gatewayapi/index.ts";
import type { LoggedRequest } from "./access-log.ts";
import type { RequestExplanation } from "./explanation.ts";

export const expectationProblem = (expected: string): string | undefined =>
  /^([1-5]\d\d|none|Service\/[a-z\d-]+\/[a-z\d-]+|[a-z\d-]+\/[a-z\d.-]+(\/[a-z\d.-]+(\/\d+)?)?)$/.test(expected)
    ? undefined
    : `cannot expect ${JSON.stringify(expected)}: use namespace/route[/rule], Service/namespace/name, a status that Envoy answers, or none`;

/**
 * Whether an explanation meets an expectation. An expected status or Service must hold for all shares of the requests.
 */
export function meetsExpectation({ route, response, backends }: RequestExplanation, expected: string): boolean {
  if (expected === "none") return route === undefined && backends.length === 0;
  if (expected.startsWith("Service/"))
    return backends.length > 0 && backends.every(({ object }) => object === expected.replace("/", " "));
  if (expected.includes("/")) return `${route}/`.startsWith(`${expected}/`);
  const localReplies = response === undefined ? backends : [response];
  return localReplies.length > 0 && localReplies.every(({ status }) => String(status) === expected);
}

const comparedStepLabels = new Set(["filter", "or", "response", "mirror", "time", "policy"]);

/** The explanation without the parts that change when rules merely move, or when pods come and go. */
const comparableOutcome = ({ certainty, route, path, response, backends, steps }: RequestExplanation) => ({
  isKnown: certainty !== "unknown",
  rule: route?.split("/").filter((part, index) => index < 2 || !/^\d+$/.test(part)),
  path,
  response: [response?.status, response?.location],
  backends: backends
    .map(({ share, cluster, status, path: backendPath, setHeaders, opaqueHeaders, removedHeaders }) =>
      JSON.stringify([share, cluster, status, backendPath, setHeaders, opaqueHeaders, removedHeaders]),
    )
    .toSorted(),
  treatment: steps.filter(({ label }) => comparedStepLabels.has(label)).map(({ text }) => text),
});

export const isSameOutcome = (left: RequestExplanation, right: RequestExplanation): boolean =>
  deepEqual(comparableOutcome(left), comparableOutcome(right));

/** Whether Envoy has logged one of the explained outcomes. It logs local replies to gRPC calls with status 200. */
export function agreesWithLog(
  { route, response, backends, branches }: RequestExplanation,
  logged: LoggedRequest,
  isGrpc: boolean,
): boolean {
  const hasStatus = (status: number | undefined) =>
    status !== undefined && String(isGrpc ? 200 : status) === logged.status;
  if (branches.some((branch) => branch.route === logged.route)) return true;
  if (route !== undefined && route !== logged.route) return false;
  const isForwarded = logged.endpoint !== "";
  if (branches.some(({ on, status }) => on === "program" || (!isForwarded && (on === "server" || hasStatus(status)))))
    return true;
  if (response !== undefined) return !isForwarded && hasStatus(response.status);
  return backends.some(({ status, cluster = "" }) =>
    isForwarded ? status === undefined && isSameDestination(cluster, logged.cluster) : hasStatus(status),
  );
}
