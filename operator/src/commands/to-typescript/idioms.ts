// Proposes shorter code for `gatewright to-typescript`: factories such as `gw.Match.prefix()`, and constructs' options
// in place of a raw spec. A proposal is used only if it synthesizes the same object.
import * as gw from "@gatewright/constructs";
import { deepEqual, type Fields, listOf, textOf } from "../../core/lib/index.ts";
import { CallExpression, type Code, evaluateCode, isObjectLiteral, mapFields } from "./code.ts";

const factories = {
  Filter: gw.Filter,
  FilterConfig: gw.FilterConfig,
  GrpcMatch: gw.GrpcMatch,
  Listener: gw.Listener,
  Match: gw.Match,
};

const literalOf = (code: Code): Fields => (isObjectLiteral(code) ? code : {});
const hasOnly = (code: Code, ...keys: readonly string[]) =>
  isObjectLiteral(code) && Object.keys(code).every((key) => keys.includes(key));
const defined = (fields: Fields): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));

/** Calls a factory. Options at the end are left out if they are empty. */
function call(owner: keyof typeof factories, name: string, ...args: readonly Code[]): CallExpression {
  const given = isObjectLiteral(args.at(-1)) && hasOnly(args.at(-1)) ? args.slice(0, -1) : args;
  return new CallExpression(`gw.${owner}.${name}`, given, (...values) =>
    Reflect.apply(Reflect.get(factories[owner], name), undefined, values),
  );
}

/** The first proposal that has the same value as `code`, or else `code`. */
const shortest = (code: Code, ...proposals: readonly CallExpression[]): Code =>
  proposals.find((proposal) => {
    try {
      return deepEqual(evaluateCode(proposal), evaluateCode(code));
    } catch {
      return false;
    }
  }) ?? code;

const byName = (list: Code): Fields | undefined =>
  list === undefined
    ? undefined
    : Object.fromEntries(
        listOf(list)
          .map(literalOf)
          .map(({ name, value }) => [textOf(name), value]),
      );

function httpMatch(match: Code): Code {
  const { path, method, headers, queryParams } = literalOf(match);
  const options = defined({ method, headers: byName(headers), queryParams: byName(queryParams) });
  const withPath = ["prefix", "exact", "regex"].map((name) => call("Match", name, literalOf(path)["value"], options));
  return shortest(match, ...(path === undefined ? [call("Match", "request", options)] : withPath));
}

function grpcMatch(match: Code): Code {
  const { service, method } = literalOf(literalOf(match)["method"]);
  const headers = byName(literalOf(match)["headers"]);
  const proposal =
    service === undefined
      ? call("GrpcMatch", "headers", headers)
      : call("GrpcMatch", "service", service, defined({ method, headers }));
  return shortest(match, proposal);
}

function filter(code: Code): Code {
  const { type, ...members } = literalOf(code);
  const [settings = {}] = Object.values(members).map(literalOf);
  const { set, add, remove, hostname, path, backendRef, ...others } = settings;
  const changes = defined({ set: byName(set), add: byName(add), remove });
  switch (type) {
    case "RequestHeaderModifier":
      return shortest(code, call("Filter", "requestHeaders", changes));
    case "ResponseHeaderModifier":
      return shortest(code, call("Filter", "responseHeaders", changes));
    case "RequestRedirect":
      return shortest(code, call("Filter", "redirect", settings));
    case "CORS":
      return shortest(code, call("Filter", "cors", settings));
    case "URLRewrite":
      return shortest(
        code,
        call("Filter", "rewritePrefix", literalOf(path)["replacePrefixMatch"]),
        call("Filter", "rewritePath", literalOf(path)["replaceFullPath"]),
        call("Filter", "rewriteHostname", hostname),
      );
    case "RequestMirror":
      return hasOnly(members, "requestMirror") && hasOnly(settings, "backendRef", "percent") && backendRef !== undefined
        ? call("Filter", "mirror", backendRef, others)
        : code;
    default:
      return code;
  }
}

/** Puts factories into the matches and filters of a route's rules. */
export function withFactories(kind: string, spec: Fields): Fields {
  if (kind !== "HTTPRoute" && kind !== "GRPCRoute") return spec;
  const lists = new Map([
    ["rules", within],
    ["backendRefs", within],
    ["filters", filter],
    ["matches", kind === "HTTPRoute" ? httpMatch : grpcMatch],
  ]);
  function within(code: Code): Code {
    if (!isObjectLiteral(code)) return code;
    return mapFields(code, (value, key) => {
      const shorten = lists.get(key);
      return shorten === undefined ? value : listOf(value).map(shorten);
    });
  }
  return literalOf(within(spec));
}

function listener(named: Fields): Code {
  const { name: _, ...whole } = named;
  const { protocol, port, tls, ...options } = whole;
  const { certificateRefs: certificates, mode } = literalOf(tls);
  const unless = (usual: number) => (port === usual ? {} : { port });
  const ends = hasOnly(tls, "certificateRefs") && certificates !== undefined;
  if (!hasOnly(options, "hostname", "allowedRoutes")) return whole;
  if (protocol === "HTTP" && tls === undefined) return call("Listener", "http", { ...unless(80), ...options });
  if ((protocol === "HTTPS" || protocol === "TLS") && ends)
    return call("Listener", protocol.toLowerCase(), { ...unless(443), ...options, certificates });
  if (protocol === "TLS" && hasOnly(tls, "mode") && mode === "Passthrough")
    return call("Listener", "tlsPassthrough", { ...unless(443), ...options });
  if ((protocol === "TCP" || protocol === "UDP") && tls === undefined && hasOnly(options, "allowedRoutes"))
    return call("Listener", protocol.toLowerCase(), { port, ...options });
  return whole;
}

const listenersOf = (list: Code): Fields =>
  Object.fromEntries(
    listOf(list)
      .map(literalOf)
      .map((each) => [textOf(each["name"]), listener(each)]),
  );

const renamed = (fields: Fields, from: string, to: string): Fields =>
  Object.fromEntries(Object.entries(fields).map(([key, value]) => [key === from ? to : key, value]));

const withTargets = (spec: Fields): Fields => renamed(spec, "targetRefs", "targets");

const requestRoute = ({ parentRefs: parents, rules, ...others }: Fields): Fields => ({
  parents,
  ...others,
  rules:
    rules === undefined ? undefined : listOf(rules).map((rule) => renamed(literalOf(rule), "backendRefs", "backends")),
});

const connectionRoute = ({ parentRefs: parents, rules, ...others }: Fields): Fields => ({
  parents,
  ...others,
  backends: literalOf(listOf(rules)[0])["backendRefs"],
});

function httpFilter(spec: Fields): Fields | undefined {
  const form = Object.keys(spec).find((key) => key !== "of" && Object.hasOwn(gw.FilterConfig, key));
  if (form === undefined) return undefined;
  const { [form]: settings, ...others } = spec;
  const args = form === "headerToMetadata" ? listOf(literalOf(settings)["rules"]) : [settings];
  const { callee, run } = call("FilterConfig", form);
  return { filter: new CallExpression(callee, args, run), ...withTargets(others) };
}

function backendTlsPolicy({ targetRefs: targets, validation, ...others }: Fields): Fields {
  const { hostname, caCertificateRefs: trust, subjectAltNames } = literalOf(validation);
  return { targets, hostname, trust, subjectAltNames, ...others };
}

function xBackend(spec: Fields): Fields {
  const { type: _, externalHostname, endpointSelector, port, ...others } = spec;
  const [hostname, podLabels] = [literalOf(externalHostname)["hostname"], literalOf(endpointSelector)["matchLabels"]];
  return {
    ...(hostname === undefined ? { podLabels: podLabels ?? {} } : { hostname }),
    port: literalOf(port)["number"],
    ...others,
  };
}

const optionsByKind: ReadonlyMap<string, (spec: Fields) => Fields | undefined> = new Map(
  Object.entries({
    BackendTLSPolicy: backendTlsPolicy,
    Gateway: ({ gatewayClassName, listeners, ...others }: Fields) => ({
      className: gatewayClassName === "gatewright" ? undefined : gatewayClassName,
      listeners: listenersOf(listeners),
      ...others,
    }),
    GatewayClass: ({ controllerName, parametersRef: settings, ...others }: Fields) => ({
      controllerName: controllerName === "gatewright.dev/gateway-controller" ? undefined : controllerName,
      settings,
      ...others,
    }),
    GRPCRoute: requestRoute,
    HTTPFilter: httpFilter,
    HTTPRoute: requestRoute,
    ListenerSet: ({ parentRef: gateway, listeners }: Fields) => ({ gateway, listeners: listenersOf(listeners) }),
    MeshConfig: (spec: Fields) => spec,
    ReferenceGrant: (spec: Fields) => spec,
    ServicePolicy: withTargets,
    TCPRoute: connectionRoute,
    TLSRoute: connectionRoute,
    // The type of its options allows exactly one kind of code.
    TrafficExtension: (spec: Fields) =>
      ["lua", "wasm", "dynamicModule"].filter((form) => form in spec).length === 1 ? withTargets(spec) : undefined,
    XBackend: xBackend,
    XBackendTrafficPolicy: withTargets,
    XTelemetryPolicy: withTargets,
  }),
);

/** The options that stand for a spec, if the kind's construct has options. */
export function constructOptionsFor(kind: string, spec: Fields): Fields | undefined {
  const options = optionsByKind.get(kind)?.(spec);
  return options && defined(options);
}
