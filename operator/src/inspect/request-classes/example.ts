// Chooses an example of a request class (a set of requests that are routed alike), and writes it as a curl command.
import type { HttpConnectionManager } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import type { FilterChain } from "../../core/ir/index.ts";
import { addHeader, CannotSay, type ReplayRequest } from "../../core/replay/index.ts";
import { tryFindRequest } from "../../core/conditions/index.ts";
import {
  findMismatch,
  followRoute,
  readListener,
  readRouteTable,
  resourcesSentTo,
  selectRoute,
  selectVirtualHost,
  terminalFilterOf,
} from "../explain/index.ts";
import {
  all,
  always,
  type RequestCondition,
  type RequestSpace,
  type SampleRequest,
  test,
  testsIn,
} from "./condition.ts";
import type { RequestClass } from "./derive.ts";
import { isHttpLocation, urlOriginOf } from "./describe.ts";
import { mostRevealingRequests } from "./policies.ts";
import { type ListenerHost, mapPair, type SelectedChain } from "./listener-hosts.ts";
import { sampleClientAddress } from "./space.ts";
import { sumOf } from "../../core/lib/index.ts";

export type Example = {
  readonly curl: string;
  /** The address that the request must come from, if it matters. */
  readonly from?: string;
};

const sampleValue = (sample: SampleRequest, subject: string): string => sample.get(subject)?.[0] ?? "";

const namedSampleValues = (sample: SampleRequest, part: string): readonly (readonly [name: string, value: string])[] =>
  [...sample].flatMap(([subject, values]) =>
    subject.startsWith(`${part} `) ? values.map((value) => [subject.slice(part.length + 1), value] as const) : [],
  );

function pathOf(sample: SampleRequest): string {
  // Envoy would resolve a dot segment with parameters, unless its dots are encoded.
  const path = sampleValue(sample, "path").replaceAll(/(?<=\/)\.\.?(?=;)/g, (dots) => "%2e".repeat(dots.length));
  const query = namedSampleValues(sample, "query").map((pair) => pair.join("="));
  return query.length === 0 ? path : `${path}?${query.join("&")}`;
}

const shellQuote = (word: string): string =>
  /^[\w%+,./:=@-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;

export function formatExample(requests: RequestClass, sample = requests.sample): Example {
  const { listenerHost } = requests;
  const host = sampleValue(sample, "host");
  const origin = urlOriginOf(requests, listenerHost.serverName ?? host);
  // curl cannot send datagrams.
  if (listenerHost.scheme === "udp") return { curl: `nc -u ${host} ${listenerHost.port}` };
  if (!isHttpLocation(requests))
    return { curl: `curl ${shellQuote(origin.replace(/^tcp/, "telnet").replace(/^tls/, "https"))}` };
  const method = sampleValue(sample, "method");
  const url = origin + pathOf(sample);
  const tested = new Set(testsIn(requests.core).map(({ on }) => on));
  const headers = [
    ...(listenerHost.serverName === undefined ? [] : [`host: ${host}`]),
    ...namedSampleValues(sample, "header").map(([name, value]) => (value === "" ? `${name};` : `${name}: ${value}`)),
    // curl adds these by itself.
    ...["accept", "user-agent"]
      .filter((name) => tested.has(`header ${name}`) && !sample.get(`header ${name}`)?.length)
      .map((name) => `${name}:`),
  ];
  const words = [
    // Over HTTP/1.1, Envoy refuses a method in lower case whatever its routes are.
    ...(/[a-z]/.test(method) ? ["--http2-prior-knowledge"] : []),
    ...(method === "GET" ? [] : method === "HEAD" ? ["-I"] : ["-X", method]),
    ...(/[[\]{}]/.test(url) ? ["-g"] : []),
    ...(/\/(\.|%2e)/i.test(pathOf(sample)) ? ["--path-as-is"] : []),
    ...headers.flatMap((header) => ["-H", header]),
    url,
  ];
  const from = sampleValue(sample, "client");
  return { curl: `curl ${words.map(shellQuote).join(" ")}`, ...(from !== sampleClientAddress && { from }) };
}

export type ChosenExample = {
  readonly sample: SampleRequest;
  /** Whether a simulation of this request gave the two versions different results. Undefined if it cannot tell. */
  readonly differs: boolean | undefined;
};

/** Two different rewrites may happen to agree on the shortest path of a class, so longer paths are tried too. */
const longerPaths = [".*[^/]/x", ".+/"].map((pattern) => test("path", "regex", pattern));

/** Finds a request of the class that shows the difference. */
export function chooseExample(requests: RequestClass): ChosenExample {
  if (!isHttpLocation(requests)) return { sample: requests.sample, differs: undefined };
  const [before, after] = requests.origins;
  const origins = [...new Set(before).symmetricDifference(new Set(after)), ...after];
  const hasOtherFilters = (["filters", "order"] as const).some(
    (aspect) => requests.outcomes[0].aspects[aspect].id !== requests.outcomes[1].aspects[aspect].id,
  );
  const corsTests = hasOtherFilters ? origins.slice(0, 1).map((origin) => test("header origin", "exact", origin)) : [];
  const narrowByPreference = (condition: RequestCondition, preferences: readonly RequestCondition[]) =>
    preferences
      .map((preference) => all([condition, preference]))
      .find((each) => findSampleIfDecidable(each, requests.space)) ?? condition;
  const best = narrowByPreference(
    narrowByPreference(requests.core, mostRevealingRequests(requests.outcomes)),
    corsTests,
  );
  let fallbackExample: ChosenExample | undefined;
  for (const path of [always, ...longerPaths]) {
    const sample = findSampleIfDecidable(all([best, path]), requests.space);
    if (sample === undefined) continue;
    const [left, right] = mapPair(requests.selected, (selection) =>
      simulateRouting(selection, requests.listenerHost, sample),
    );
    const differs = left === undefined || right === undefined ? undefined : left !== right;
    if (differs) return { sample, differs };
    fallbackExample ??= { sample, differs };
  }
  return fallbackExample ?? { sample: requests.sample, differs: undefined };
}

function findSampleIfDecidable(condition: RequestCondition, space: RequestSpace): SampleRequest | undefined {
  const found = tryFindRequest(condition, space);
  return typeof found === "string" ? undefined : found;
}

const managerCache = new WeakMap<FilterChain, HttpConnectionManager>();

/** The chain's connection manager without filters, and with its route table decoded once. */
function filterlessManagerOf(
  { configuration, listener }: SelectedChain,
  chain: FilterChain,
): HttpConnectionManager | undefined {
  if (listener === undefined || managerCache.has(chain)) return managerCache.get(chain);
  const sent = resourcesSentTo(configuration, listener.proxy);
  const sentChain = readListener(sent, listener.name)?.filterChains.find(({ name }) => name === chain.name);
  const handler = sentChain && terminalFilterOf(sentChain);
  if (handler?.kind !== "http") return undefined;
  const routeSpecifier = { case: "routeConfig", value: readRouteTable(sent, handler.manager) } as const;
  return managerCache.set(chain, { ...handler.manager, httpFilters: [], routeSpecifier }).get(chain);
}

function requestOf(listenerHost: ListenerHost, sample: SampleRequest): ReplayRequest {
  const headers: ReplayRequest["headers"] = new Map();
  for (const [name, value] of namedSampleValues(sample, "header")) addHeader(headers, name, value);
  const client = sampleValue(sample, "client");
  return {
    method: sampleValue(sample, "method"),
    scheme: listenerHost.scheme === "https" ? "https" : "http",
    port: listenerHost.port,
    authority: `${sampleValue(sample, "host")}${listenerHost.port === 80 || listenerHost.port === 443 ? "" : `:${listenerHost.port}`}`,
    path: pathOf(sample),
    headers,
    peer: client,
    client,
    filterState: new Map(),
    unsettled: new Set(),
  };
}

/** What becomes of a request if no filter stops it, as a text to compare. Undefined if the replay cannot say. */
function simulateRouting(
  selection: SelectedChain,
  listenerHost: ListenerHost,
  sample: SampleRequest,
): string | undefined {
  const { configuration, listener, chain } = selection;
  if (listener === undefined || chain?.http === undefined) return "no HTTP";
  try {
    const manager = filterlessManagerOf(selection, chain);
    if (manager === undefined) return undefined;
    const { host, ...arrival } = selectVirtualHost(
      resourcesSentTo(configuration, listener.proxy),
      manager,
      requestOf(listenerHost, sample),
    );
    // The replay inspects each route that it tries, which is slow for a host with thousands.
    const routes =
      host?.routes.filter(({ match }) => match && findMismatch(match, arrival.request)?.by !== "path") ?? [];
    const routing = selectRoute({ ...arrival, host: host && { ...host, routes } }, () => false);
    const clusterOutcomes = routing.route
      ? followRoute(routing, routing.route, () => false)
      : [{ ...routing, weight: 1, cluster: undefined }];
    const total = sumOf(clusterOutcomes, ({ weight }) => weight);
    const comparableResults = clusterOutcomes.map(
      ({ weight, cluster, request: { authority, path, headers }, response }) => [
        weight / total,
        response ? [response.status, response.location] : [cluster, authority, path, [...headers]],
      ],
    );
    return JSON.stringify(comparableResults);
  } catch (error) {
    if (error instanceof CannotSay) return undefined;
    throw error;
  }
}
