// The Gateways of Envoy Gateway, their listeners, and the routes that are attached to these.
import { fieldsOf } from "../../../core/lib/index.ts";
import { coversHostname, matchesSelector } from "../../../gatewayapi/index.ts";
import { labelSelectorOf } from "../../../inspect/overview/index.ts";
import { sourceAnnotation } from "../convert/output.ts";
import { dig, namespacedName, type SourceObject, stringMapOf } from "../input/objects.ts";
import { type EnvoyGatewayConversion, importedName } from "./conversion.ts";
import { type SpecField, specFieldOf } from "./field.ts";
import { headerMutationFilterFor } from "./header-commands.ts";

export const envoyGatewayGroup = "gateway.envoyproxy.io";

export type SourceListener = {
  readonly gateway: SourceObject;
  /** The Gateway or ListenerSet that has the listener. */
  readonly parent: SourceObject;
  readonly field: SpecField;
  readonly name: string;
  readonly isHttp: boolean;
};

export type SourceRoute = {
  readonly source: SourceObject;
  /** The parentRefs that lead to Envoy Gateway, or to a parent that the input lacks. */
  readonly parentRefs: readonly SpecField[];
  readonly listeners: readonly SourceListener[];
  readonly rules: readonly SpecField[];
  /**
   * Whether the route names an object of Envoy Gateway, or has Envoy's command operators in a header. The new Gateway
   * then serves a copy of the route.
   */
  readonly isCopied: boolean;
  /** The name of the route that the new Gateway serves. */
  readonly name: string;
};

export type Topology = {
  readonly gateways: readonly SourceObject[];
  readonly listeners: readonly SourceListener[];
  readonly routes: readonly SourceRoute[];
};

const protocolsByRouteKind: Readonly<Record<string, readonly string[]>> = {
  HTTPRoute: ["HTTP", "HTTPS"],
  GRPCRoute: ["HTTP", "HTTPS"],
  TLSRoute: ["TLS"],
  TCPRoute: ["TCP", "TLS"],
  UDPRoute: ["UDP"],
};
export const routeKinds = Object.keys(protocolsByRouteKind);
export const isHttpKind = (kind: string): boolean => kind === "HTTPRoute" || kind === "GRPCRoute";

export const isOfEnvoyGateway = (reference: SpecField): boolean => reference.at("group").text === envoyGatewayGroup;

export const isEnvoyGatewayClass = (source: SourceObject): boolean =>
  specFieldOf(source).at("controllerName").text?.startsWith(envoyGatewayGroup) === true ||
  isOfEnvoyGateway(specFieldOf(source).at("parametersRef"));

export const selectorMatches = (selector: SpecField, labels: unknown): boolean =>
  matchesSelector(labelSelectorOf(fieldsOf(selector.value)), Object.fromEntries(stringMapOf(labels)));

export const sourceLabels = (source: SourceObject | undefined): unknown => dig(source?.value, "metadata", "labels");

/**
 * Whether a field with `from` and `selector` selects a namespace. If the Namespace is not in the input, any selector
 * counts as a match.
 */
export function selectsNamespace({ lookup }: EnvoyGatewayConversion, field: SpecField, name: string): boolean {
  const from = field.at("from").text ?? "Same";
  if (from !== "Selector") return from === "All" || (from === "Same" && name === field.source.namespace);
  const namespace = lookup("Namespace", `default/${name}`);
  const labels = { ...fieldsOf(sourceLabels(namespace)), "kubernetes.io/metadata.name": name };
  return namespace === undefined || selectorMatches(field.at("selector"), labels);
}

/** Whether the listener chooses namespaces by labels, and the input lacks those of the route's namespace. */
export const lacksNamespaceLabels = (
  { lookup }: EnvoyGatewayConversion,
  { field }: SourceListener,
  { source }: SourceRoute,
): boolean =>
  field.at("allowedRoutes.namespaces.from").text === "Selector" &&
  lookup("Namespace", `default/${source.namespace}`) === undefined;

function allowsKind({ field }: SourceListener, kind: string): boolean {
  const { items } = field.at("allowedRoutes.kinds");
  return items.length === 0 || items.some((each) => each.at("kind").text === kind);
}

const hostOf = ({ field }: SourceListener): string => field.at("hostname").text ?? "*";

/** The hostnames that a route has on a listener. */
export function hostnamesAt(route: SourceObject, listener: SourceListener | undefined): readonly string[] {
  const declared = specFieldOf(route).at("hostnames").texts;
  const host = listener === undefined ? "*" : hostOf(listener);
  return declared.length === 0
    ? [host]
    : declared.flatMap((each) => (coversHostname(host, each) ? each : coversHostname(each, host) ? host : []));
}

const isImported = ({ value }: SourceObject): boolean =>
  dig(value, "metadata", "annotations", sourceAnnotation) !== undefined;

export function readTopology(conversion: EnvoyGatewayConversion): Topology {
  const { all, lookup, options } = conversion;
  const parentOf = (ref: SpecField) => {
    const namespace = ref.at("namespace").text ?? ref.source.namespace;
    return lookup(ref.at("kind").text ?? "Gateway", namespacedName({ namespace, name: ref.at("name").text ?? "" }));
  };
  const gateways = all("Gateway").filter((gateway) => {
    const name = specFieldOf(gateway).at("gatewayClassName").text;
    const gatewayClass = lookup("GatewayClass", `default/${name}`);
    if (options.className !== undefined) return name === options.className;
    return gatewayClass === undefined ? !isImported(gateway) : isEnvoyGatewayClass(gatewayClass);
  });
  const listenerSetsOf = (gateway: SourceObject) => {
    const allowed = specFieldOf(gateway).at("allowedListeners.namespaces");
    return all("ListenerSet").filter(
      (set) =>
        parentOf(specFieldOf(set).at("parentRef")) === gateway &&
        allowed.at("from").isSet &&
        selectsNamespace(conversion, allowed, set.namespace),
    );
  };
  const listeners = gateways.flatMap((gateway) =>
    [gateway, ...listenerSetsOf(gateway)].flatMap((parent) =>
      specFieldOf(parent)
        .at("listeners")
        .items.map((field) => {
          const isHttp = /^HTTPS?$/.test(field.at("protocol").text ?? "");
          return { gateway, parent, field, name: field.at("name").text ?? "", isHttp };
        }),
    ),
  );
  const byParent = Map.groupBy(listeners, ({ parent }) => parent);

  const attaches = (ref: SpecField, listener: SourceListener) =>
    (ref.at("sectionName").text ?? listener.name) === listener.name &&
    (!ref.at("port").isSet || ref.at("port").text === listener.field.at("port").text) &&
    protocolsByRouteKind[ref.source.kind]?.includes(listener.field.at("protocol").text ?? "") === true &&
    allowsKind(listener, ref.source.kind) &&
    selectsNamespace(conversion, listener.field.at("allowedRoutes.namespaces"), ref.source.namespace) &&
    hostnamesAt(ref.source, listener).length > 0;

  const routes = routeKinds.flatMap(all).flatMap((source): readonly SourceRoute[] => {
    const declared = specFieldOf(source).at("parentRefs").items;
    const nameIn = (ref: SpecField) => ref.at("name").text ?? "";
    const parentRefs = declared.filter((ref) => {
      const parent = parentOf(ref);
      if (parent !== undefined) return byParent.has(parent);
      // The route may already name the new Gateway.
      const isNew = declared.some((other) => other !== ref && `${nameIn(other)}-gatewright` === nameIn(ref));
      return /^(Gateway|ListenerSet)$/.test(ref.at("kind").text ?? "Gateway") && !isNew;
    });
    if (parentRefs.length === 0 || isImported(source)) return [];
    const attached = parentRefs.flatMap((ref) => {
      const parent = parentOf(ref);
      return (parent && byParent.get(parent)?.filter((listener) => attaches(ref, listener))) ?? [];
    });
    const rules = specFieldOf(source).at("rules").items;
    const hasCommands = rules.some((rule) => rule.at("filters").items.some(headerMutationFilterFor));
    const isCopied =
      hasCommands ||
      rules
        .flatMap((rule) => [rule, ...rule.at("backendRefs").items])
        .flatMap((holder) => [
          holder,
          ...holder.at("filters").items.flatMap((filter) => filterReferenceFields.map((name) => filter.at(name))),
        ])
        .some(isOfEnvoyGateway);
    const name = isCopied ? importedName(conversion, source.name) : source.name;
    return [{ source, parentRefs, listeners: [...new Set(attached)], rules, isCopied, name }];
  });
  return { gateways, listeners, routes };
}

/** The fields by which the filter of a rule can name an object of Envoy Gateway. */
const filterReferenceFields = ["extensionRef", "requestMirror.backendRef", "externalAuth.backendRef"];
