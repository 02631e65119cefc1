// Converts the timeouts and retries of Envoy Gateway's BackendTrafficPolicies to `routeDefaults` of a Gateway's
// MeshConfig. The import does not edit rules for them.
import type { Fields } from "../../../core/lib/index.ts";
import { parseDurationMs } from "../../../core/kubernetes-facts/index.ts";
import { namespacedName, type SourceObject } from "../input/objects.ts";
import { describeObject } from "./conversion.ts";
import { type SpecField, specFieldOf, undefinedIfEmpty } from "./field.ts";
import type { AttachingConversion } from "./attachment.ts";
import { mergedFeatureReader, type PolicyIndex, toPolicyTarget } from "./policies.ts";
import { isHttpKind } from "./topology.ts";

/** Envoy's default, which Envoy Gateway keeps. */
const defaultTimeout = "15s";

const durationMs = (timeout: string): number => parseDurationMs(timeout) || Infinity;

function retryOf(field: SpecField): Fields {
  const retryOn = field.at("retryOn");
  const triggers = retryOn.at("triggers").texts;
  const has = (trigger: string) => triggers.includes(trigger);
  const codes = [
    ...(retryOn.isSet ? [] : [503]),
    ...(triggers.length === 0 || has("retriable-status-codes") ? retryOn.at("httpStatusCodes").texts.map(Number) : []),
    ...(has("5xx") ? [500, 501] : []),
    ...(has("5xx") || has("gateway-error") ? [502, 503, 504] : []),
    ...(has("retriable-4xx") ? [409] : []),
  ];
  return {
    attempts: field.at("numRetries").value ?? 2,
    codes: undefinedIfEmpty([...new Set(codes)]),
    backoff: field.at("perRetry.backOff.baseInterval").text,
  };
}

/** The settings of a Gateway that come from BackendTrafficPolicies. */
export function convertRouteDefaults(
  context: AttachingConversion,
  gateway: SourceObject,
  policies: PolicyIndex,
): Fields {
  const { notes, lookup } = context;
  const listeners = context.listeners.filter((listener) => listener.gateway === gateway && listener.isHttp);
  if (listeners.length === 0) return {};
  const gatewayPolicy = policies.of(toPolicyTarget(gateway));
  const chains = [
    ...listeners.map((listener) => [policies.above(listener) ?? []].flat()),
    ...context.routes.flatMap((route) =>
      route.listeners
        .filter((listener) => listeners.includes(listener))
        .flatMap((listener) => route.rules.map((rule) => policies.chain(route, rule, listener))),
    ),
    // A route that the input lacks may be attached to any Gateway.
    ...policies.winners.flatMap(([target, policy]) =>
      isHttpKind(target.kind) && !lookup(target.kind, namespacedName(target)) ? [[policy]] : [],
    ),
    ...policies.all.flatMap((policy) =>
      specFieldOf(policy)
        .at("targetSelectors")
        .items.some((each) => isHttpKind(each.at("kind").text ?? ""))
        ? [[policy]]
        : [],
    ),
  ];
  const all = [...new Map(chains.map((chain) => [chain.map(namespacedName).join(), chain])).values()].map((chain) =>
    mergedFeatureReader(chain, chain.at(-1) ?? gateway),
  );
  // A timeout that is too short fails requests, so the Gateway gets the longest.
  const timeouts = all.map((features) => features("timeout").at("http.requestTimeout"));
  const request = timeouts
    .map(({ text }) => text ?? defaultTimeout)
    .reduce((left, right) => (durationMs(right) > durationMs(left) ? right : left));
  for (const field of timeouts.filter(({ text }) => durationMs(text ?? defaultTimeout) !== durationMs(request)))
    if (field.isSet)
      notes.confirm(
        field.subject,
        `${describeObject(gateway)} gets the longest timeout of its routes, ${request}: set timeouts.request in the rules`,
      );
    else
      notes.add(
        { source: gateway, topic: "timeout" },
        "differs",
        `rules without timeouts get ${request}, not ${defaultTimeout}, since a policy gives that to some of them`,
      );
  const upgrades = all
    .flatMap((features) => features("httpUpgrade").items.map((each) => each.at("type")))
    .filter(({ text }) => text !== undefined && !/^(websocket|spdy\/3\.1|connect)$/i.test(text));
  const longest = timeouts.filter(({ text }) => text === request && durationMs(request) !== durationMs(defaultTimeout));
  for (const { source, subject, text } of [...longest, ...upgrades])
    if (source.namespace !== gateway.namespace)
      notes.confirm(subject, `${text} will apply to the routes of all namespaces on ${describeObject(gateway)}`);
  const retry = gatewayPolicy && specFieldOf(gatewayPolicy).at("retry");
  for (const field of all
    .map((features) => features("retry"))
    .filter(({ source }) => source !== gatewayPolicy && source !== gateway))
    if (field.isSet)
      notes.confirm(field.subject, "it is left out: only a whole Gateway has a default, so set retry in the rules");
    else if (retry?.isSet)
      notes.add(field.subject, "differs", `its rules get the retry of ${describeObject(retry.source)}`);
  const rules = {
    timeouts: { request, backendRequest: retry?.at("perRetry.timeout").text },
    retry: retry?.isSet ? retryOf(retry) : undefined,
  };
  return {
    routeDefaults: { http: rules, grpc: rules },
    clients: {
      streamIdleTimeout: gatewayPolicy && specFieldOf(gatewayPolicy).at("timeout.http.streamIdleTimeout").text,
      upgrades: undefinedIfEmpty([...new Set(upgrades.map(({ text }) => text))]),
    },
  };
}
