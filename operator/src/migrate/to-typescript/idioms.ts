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
const hasOnlyKeys = (code: Code, ...keys: readonly string[]) =>
  isObjectLiteral(code) && Object.keys(code).every((key) => keys.includes(key));
const omitUndefined = (fields: Fields): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));

/** Calls a factory. Options at the end are left out if they are empty. */
function factoryCall(owner: keyof typeof factories, name: string, ...args: readonly Code[]): CallExpression {
  const trimmedArgs = isObjectLiteral(args.at(-1)) && hasOnlyKeys(args.at(-1)) ? args.slice(0, -1) : args;
  return new CallExpression(`gw.${owner}.${name}`, trimmedArgs, (...values) =>
    Reflect.apply(Reflect.get(factories[owner], name), undefined, values),
  );
}

/** The first proposal that has the same value as `code`, or else `code`. */
const firstEquivalent = (code: Code, ...proposals: readonly CallExpression[]): Code =>
  proposals.find((proposal) => {
    try {
      return deepEqual(evaluateCode(proposal), evaluateCode(code));
    } catch {
      return false;
    }
  }) ?? code;

const nameValueListToObject = (list: Code): Fields | undefined =>
  list === undefined
    ? undefined
    : Object.fromEntries(
        listOf(list)
          .map(literalOf)
          .map(({ name, value }) => [textOf(name), value]),
      );

function shortenHttpMatch(match: Code): Code {
  const { path, method, headers, queryParams } = literalOf(match);
  const options = omitUndefined({
    method,
    headers: nameValueListToObject(headers),
    queryParams: nameValueListToObject(queryParams),
  });
  const withPath = ["prefix", "exact", "regex"].map((name) =>
    factoryCall("Match", name, literalOf(path)["value"], options),
  );
  return firstEquivalent(match, ...(path === undefined ? [factoryCall("Match", "request", options)] : withPath));
}

function shortenGrpcMatch(match: Code): Code {
  const { service, method } = literalOf(literalOf(match)["method"]);
  const headers = nameValueListToObject(literalOf(match)["headers"]);
  const proposal =
    service === undefined
      ? factoryCall("GrpcMatch", "headers", headers)
      : factoryCall("GrpcMatch", "service", service, omitUndefined({ method, headers }));
  return firstEquivalent(match, proposal);
}

function shortenFilter(code: Code): Code {
  const { type, ...members } = literalOf(code);
  const [settings = {}] = Object.values(members).map(literalOf);
  const { set, add, remove, hostname, path, backendRef, ...others } = settings;
  const changes = omitUndefined({ set: nameValueListToObject(set), add: nameValueListToObject(add), remove });
  switch (type) {
    case "RequestHeaderModifier":
      return firstEquivalent(code, factoryCall("Filter", "requestHeaders", changes));
    case "ResponseHeaderModifier":
      return firstEquivalent(code, factoryCall("Filter", "responseHeaders", changes));
    case "RequestRedirect":
      return firstEquivalent(code, factoryCall("Filter", "redirect", settings));
    case "CORS":
      return firstEquivalent(code, factoryCall("Filter", "cors", settings));
    case "URLRewrite":
      return firstEquivalent(
        code,
        factoryCall("Filter", "rewritePrefix", literalOf(path)["replacePrefixMatch"]),
        factoryCall("Filter", "rewritePath", literalOf(path)["replaceFullPath"]),
        factoryCall("Filter", "rewriteHostname", hostname),
      );
    case "RequestMirror":
      return hasOnlyKeys(members, "requestMirror") &&
        hasOnlyKeys(settings, "backendRef", "percent") &&
        backendRef !== undefined
        ? factoryCall("Filter", "mirror", backendRef, others)
        : code;
    default:
      return code;
  }
}

/** Puts factories into the matches and filters of a route's rules. */
export function withFactories(kind: string, spec: Fields): Fields {
  if (kind !== "HTTPRoute" && kind !== "GRPCRoute") return spec;
  const lists = new Map([
    ["rules", shortenNestedLists],
    ["backendRefs", shortenNestedLists],
    ["filters", shortenFilter],
    ["matches", kind === "HTTPRoute" ? shortenHttpMatch : shortenGrpcMatch],
  ]);
  function shortenNestedLists(code: Code): Code {
    if (!isObjectLiteral(code)) return code;
    return mapFields(code, (value, key) => {
      const shorten = lists.get(key);
      return shorten === undefined ? value : listOf(value).map(shorten);
    });
  }
  return literalOf(shortenNestedLists(spec));
}

function shortenListener(named: Fields): Code {
  const { name: _, ...whole } = named;
  const { protocol, port, tls, ...options } = whole;
  const { certificateRefs: certificates, mode } = literalOf(tls);
  const portUnlessDefault = (defaultPort: number) => (port === defaultPort ? {} : { port });
  const terminatesTls = hasOnlyKeys(tls, "certificateRefs") && certificates !== undefined;
  if (!hasOnlyKeys(options, "hostname", "allowedRoutes")) return whole;
  if (protocol === "HTTP" && tls === undefined)
    return factoryCall("Listener", "http", { ...portUnlessDefault(80), ...options });
  if ((protocol === "HTTPS" || protocol === "TLS") && terminatesTls)
    return factoryCall("Listener", protocol.toLowerCase(), { ...portUnlessDefault(443), ...options, certificates });
  if (protocol === "TLS" && hasOnlyKeys(tls, "mode") && mode === "Passthrough")
    return factoryCall("Listener", "tlsPassthrough", { ...portUnlessDefault(443), ...options });
  if ((protocol === "TCP" || protocol === "UDP") && tls === undefined && hasOnlyKeys(options, "allowedRoutes"))
    return factoryCall("Listener", protocol.toLowerCase(), { port, ...options });
  return whole;
}

const listenersOf = (list: Code): Fields =>
  Object.fromEntries(
    listOf(list)
      .map(literalOf)
      .map((each) => [textOf(each["name"]), shortenListener(each)]),
  );

const renameKey = (fields: Fields, from: string, to: string): Fields =>
  Object.fromEntries(Object.entries(fields).map(([key, value]) => [key === from ? to : key, value]));

const withTargets = (spec: Fields): Fields => renameKey(spec, "targetRefs", "targets");

const requestRouteOptions = ({ parentRefs: parents, rules, ...others }: Fields): Fields => ({
  parents,
  ...others,
  rules:
    rules === undefined
      ? undefined
      : listOf(rules).map((rule) => renameKey(literalOf(rule), "backendRefs", "backends")),
});

const connectionRouteOptions = ({ parentRefs: parents, rules, ...others }: Fields): Fields => ({
  parents,
  ...others,
  backends: literalOf(listOf(rules)[0])["backendRefs"],
});

function httpFilterOptions(spec: Fields): Fields | undefined {
  const form = Object.keys(spec).find((key) => key !== "of" && Object.hasOwn(gw.FilterConfig, key));
  if (form === undefined) return undefined;
  const { [form]: settings, ...others } = spec;
  const args = form === "headerToMetadata" ? listOf(literalOf(settings)["rules"]) : [settings];
  const { callee, run } = factoryCall("FilterConfig", form);
  return { filter: new CallExpression(callee, args, run), ...withTargets(others) };
}

function backendTlsPolicyOptions({ targetRefs: targets, validation, ...others }: Fields): Fields {
  const { hostname, caCertificateRefs: trust, subjectAltNames } = literalOf(validation);
  return { targets, hostname, trust, subjectAltNames, ...others };
}

function xBackendOptions(spec: Fields): Fields {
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
    BackendTLSPolicy: backendTlsPolicyOptions,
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
    GRPCRoute: requestRouteOptions,
    HTTPFilter: httpFilterOptions,
    HTTPRoute: requestRouteOptions,
    ListenerSet: ({ parentRef: gateway, listeners }: Fields) => ({ gateway, listeners: listenersOf(listeners) }),
    MeshConfig: (spec: Fields) => spec,
    ReferenceGrant: (spec: Fields) => spec,
    ServicePolicy: withTargets,
    TCPRoute: connectionRouteOptions,
    TLSRoute: connectionRouteOptions,
    // The type of its options allows exactly one kind of code.
    TrafficExtension: (spec: Fields) =>
      ["lua", "wasm", "dynamicModule"].filter((form) => form in spec).length === 1 ? withTargets(spec) : undefined,
    XBackend: xBackendOptions,
    XBackendTrafficPolicy: withTargets,
    XTelemetryPolicy: withTargets,
  }),
);

/** The options that stand for a spec, if the kind's construct has options. */
export function constructOptionsFor(kind: string, spec: Fields): Fields | undefined {
  const options = optionsByKind.get(kind)?.(spec);
  return options && omitUndefined(options);
}
