// Derives requests from manifests. Each match of each rule gets the variants of all policies of its case, so that a policy
// that reaches too far shows as well as one that is lost.
import { sampleMatches } from "../../../operator/src/migrate/import/prove/samples.ts";
import { fieldsOf } from "../../../operator/src/core/lib/index.ts";
import type { KubernetesObject } from "../cluster/objects.ts";
import { type Case, keyPairsOf } from "./cases.ts";
import { at, find, nameOf, ofKind, textAt, textsAt } from "./fields.ts";
import { type Variant, variantsOf } from "./variants.ts";

export type Probe = Variant & {
  readonly gateway: string;
  readonly port: number;
  readonly isTls: boolean;
  readonly host: string;
  readonly path: string;
  /** The objects that decide about this request. Only their notes can explain a difference. */
  readonly objects: readonly string[];
};

const protocols = new Map([
  ["HTTPRoute", ["HTTP", "HTTPS"]],
  ["GRPCRoute", ["HTTP", "HTTPS"]],
  ["TLSRoute", ["TLS"]],
  ["TCPRoute", ["TCP"]],
]);

type Place = {
  readonly gateway: KubernetesObject;
  readonly listener: unknown;
  readonly route: KubernetesObject;
  readonly rule: unknown;
};

export function probesOf(one: Case, variants = variantsOf(one)): readonly Probe[] {
  const certificates = keyPairsOf(one).map(
    (certificate): Variant => ({ label: `certificate ${certificate.name}`, certificate }),
  );
  const places = placesOf(one);
  const paths = textsAt(places, "rule", "matches", "path", "value");
  /** A variant with a path of its own is sent only for the match that takes this path, if there is one. */
  const fits = ({ path }: Variant, own: string) =>
    path === undefined || path.startsWith(own) || !paths.some((other) => path.startsWith(other));
  return places.flatMap((place) => {
    const { gateway, listener, route, rule } = place;
    const isTls = ["HTTPS", "TLS"].includes(textAt(listener, "protocol"));
    const name = textAt(route, "spec", "hostnames") || textAt(listener, "hostname") || "any.example.com";
    const common = {
      gateway: gateway.metadata.name,
      port: Number(at(listener, "port")[0]),
      isTls,
      host: name.replace("*", "any"),
      ...(at(rule, "backendRefs").length > 1 && { repeats: 20 }),
      objects: objectsFor(place, one.objects).map(nameOf),
    };
    const matches = at(rule, "matches");
    return (matches.length === 0 ? [{}] : matches).flatMap((match) => {
      const base = { ...common, ...requestFor(match, route.kind === "GRPCRoute") };
      const where = `${common.gateway}:${common.port} ${common.host}${base.path} ${Object.values(base.headers).join(" ")}`;
      return [...variants.filter((variant) => fits(variant, base.path)), ...(isTls ? certificates : [])].map(
        (variant): Probe => ({
          ...base,
          ...variant,
          label: `${where.trim()}: ${variant.label}`,
          headers: { ...base.headers, ...variant.headers },
          query: { ...base.query, ...variant.query },
        }),
      );
    });
  });
}

const placesOf = ({ objects }: Case): readonly Place[] =>
  objects.flatMap((route) =>
    at(route, "spec", "parentRefs").flatMap((parent) =>
      ofKind(objects, "Gateway")
        .filter(({ metadata }) => metadata.name === textAt(parent, "name"))
        .flatMap((gateway) =>
          at(gateway, "spec", "listeners")
            .filter((listener) => protocols.get(route.kind)?.includes(textAt(listener, "protocol")))
            .filter((listener) => isInSection(parent, listener) && sharesHost(listener, route))
            .flatMap((listener) => at(route, "spec", "rules").map((rule) => ({ gateway, listener, route, rule }))),
        ),
    ),
  );

const isInSection = (reference: unknown, section: unknown): boolean =>
  ["", textAt(section, "name")].includes(textAt(reference, "sectionName"));

function sharesHost(listener: unknown, route: KubernetesObject): boolean {
  const host = textAt(route, "spec", "hostnames");
  return host === "" || host.endsWith(textAt(listener, "hostname").replace("*", ""));
}

function requestFor(match: unknown, isGrpc: boolean) {
  const valueOf = (one: unknown) =>
    textAt(one, "type") === "RegularExpression" ? (sampleMatches(textAt(one, "value"))[0] ?? "") : textAt(one, "value");
  const pairs = (key: string) => Object.fromEntries(at(match, key).map((one) => [textAt(one, "name"), valueOf(one)]));
  const method = isGrpc ? "POST" : textAt(match, "method") || "GET";
  const path = isGrpc
    ? `/${textAt(match, "method", "service")}/${textAt(match, "method", "method")}`
    : valueOf(at(match, "path")) || "/";
  const headers = { ...pairs("headers"), ...(isGrpc && { "content-type": "application/grpc" }) };
  return { method, path, headers, query: pairs("queryParams"), isHttp2: isGrpc };
}

/** The Gateway and the route, the policies that target them, and what all these refer to. */
function objectsFor({ gateway, listener, route, rule }: Place, objects: readonly KubernetesObject[]) {
  const policiesOf = (target: KubernetesObject, section?: unknown) =>
    objects.filter(
      (policy) =>
        [...at(policy, "spec", "targetRefs"), ...at(policy, "spec", "targetRef")].some(
          (reference) => refersTo(reference, target) && (section === undefined || isInSection(reference, section)),
        ) || at(policy, "spec", "targetSelectors").some((selector) => selects(selector, target)),
    );
  const policies = [...policiesOf(gateway, listener), ...policiesOf(route, rule)];
  const references = ["backendRef", "backendRefs", "extensionRef", "parametersRef"].flatMap((key) =>
    find([gateway, rule, policies], key),
  );
  const named = objects.filter((object) => references.some((reference) => refersTo(reference, object)));
  return [gateway, route, ...policies, ...named, ...named.flatMap((object) => policiesOf(object))];
}

const refersTo = (reference: unknown, { kind, metadata }: KubernetesObject): boolean =>
  (textAt(reference, "kind") || "Service") === kind && textAt(reference, "name") === metadata.name;

function selects(selector: unknown, { kind, metadata: { labels = {} } }: KubernetesObject): boolean {
  const holds = (expression: unknown) => {
    const [value, operator] = [labels[textAt(expression, "key")], textAt(expression, "operator")];
    const isFound =
      value !== undefined && (operator.includes("Exist") || textsAt(expression, "values").includes(value));
    return isFound !== operator.includes("Not");
  };
  return (
    textAt(selector, "kind") === kind &&
    Object.entries(fieldsOf(at(selector, "matchLabels")[0])).every(([key, value]) => labels[key] === value) &&
    at(selector, "matchExpressions").every(holds)
  );
}
