// Finds NetworkPolicies that keep a Gateway's Envoys from a backend, a filter's server or the operator. What the app
// does not show, such as addresses or the labels of a namespace, is assumed to match a rule.
// https://kubernetes.io/docs/concepts/services-networking/network-policies/
import type { Finding } from "@gatewright/check";
import { matchesSelector } from "@gatewright/crd-types/internal";
import type { LabelSelector } from "@gatewright/crd-types/meta/v1";
import { gatewayLabel } from "./envoy-pods.ts";
import { entriesIn, listAt, partsOf, textAt, valueAt } from "./json.ts";
import { idOf, namespaceOf, type Rendered } from "./rendered.ts";

type Labels = Readonly<Record<string, string>>;

/** The labels of pods or of a namespace. Unless `isComplete`, they may have others too. */
type Labelled = { readonly labels: Labels; readonly isComplete?: boolean };
type Pods = Labelled & { readonly namespace: string };
type Envoys = Pods & { readonly id: string };
type Connection = { readonly from: Pods; readonly to: Pods; readonly port: unknown };
type Direction = "Ingress" | "Egress";

const xdsPort = 18_000;
const labelsAt = (value: unknown, field: string): Labels => Object(valueAt(value, field));

/** Whether a selector may match. Only cdk8s-plus sets its own label, so no pod or namespace has that one unseen. */
function mayMatch(selector: unknown, { labels, isComplete }: Labelled): boolean {
  const { matchLabels = {}, matchExpressions = [] }: LabelSelector = Object(selector);
  const isKnown = (key: string) => isComplete === true || key in labels || key.startsWith("cdk8s.io/");
  const known = {
    matchLabels: Object.fromEntries(Object.entries(matchLabels).filter(([key]) => isKnown(key))),
    matchExpressions: matchExpressions.filter(({ key }) => isKnown(key)),
  };
  return matchesSelector(known, labels);
}

function mayAdmit(peer: unknown, pods: Pods, ownNamespace: string): boolean {
  if (valueAt(peer, "ipBlock") !== undefined) return true;
  const namespaces = valueAt(peer, "namespaceSelector");
  const isInNamespace =
    namespaces === undefined
      ? pods.namespace === ownNamespace
      : mayMatch(namespaces, { labels: { "kubernetes.io/metadata.name": pods.namespace } });
  return isInNamespace && mayMatch(valueAt(peer, "podSelector"), pods);
}

function mayHavePort(entry: unknown, port: unknown): boolean {
  const first = valueAt(entry, "port");
  if (typeof first !== "number" || typeof port !== "number") return true;
  return port >= first && port <= Number(valueAt(entry, "endPort") ?? first);
}

function hasPolicyType({ object }: Rendered, direction: Direction): boolean {
  const types = listAt(object, "spec.policyTypes");
  if (types.length > 0) return types.includes(direction);
  return direction === "Ingress" || listAt(object, "spec.egress").length > 0;
}

/** The policies that isolate one end of a connection, unless one of them may allow it. */
function blockers(policies: readonly Rendered[], direction: Direction, { from, to, port }: Connection): Rendered[] {
  const [own, other, rules, peers] =
    direction === "Ingress" ? [to, from, "spec.ingress", "from"] : [from, to, "spec.egress", "to"];
  const selectorOf = ({ object }: Rendered): LabelSelector => Object(valueAt(object, "spec.podSelector"));
  const near = policies.filter((policy) => namespaceOf(policy) === own.namespace && hasPolicyType(policy, direction));
  const isEmptyOr = (list: readonly unknown[], test: (item: unknown) => boolean) =>
    list.length === 0 || list.some(test);
  const mayAllow = (rule: unknown) =>
    isEmptyOr(listAt(rule, peers), (peer) => mayAdmit(peer, other, own.namespace)) &&
    isEmptyOr(listAt(rule, "ports"), (entry) => mayHavePort(entry, port));
  if (near.some((policy) => mayMatch(selectorOf(policy), own) && listAt(policy.object, rules).some(mayAllow)))
    return [];
  return near.filter((policy) => matchesSelector(selectorOf(policy), own.labels));
}

/** `isOwn` says whether an object is the app's, and `isServed` whether Gatewright serves a Gateway or a route. */
export function blockedEnvoys(
  rendered: readonly Rendered[],
  isOwn: (each: Rendered) => boolean,
  isServed: (each: Rendered) => boolean,
  operatorNamespace: string,
): readonly Finding[] {
  const policies = rendered.filter(
    ({ object }) => object.kind === "NetworkPolicy" && object.apiVersion === "networking.k8s.io/v1",
  );
  if (policies.length === 0) return [];
  const byId = new Map(rendered.map((each) => [idOf(each), each]));
  const workloads = rendered.filter(({ object }) => valueAt(object, "spec.template.metadata.labels") !== undefined);
  const hasPodLabels = rendered.some(
    ({ object }) => object.kind === "MeshConfig" && entriesIn(object).some(({ key }) => key === "podLabels"),
  );

  const targetOf = (reference: unknown, owner: Rendered, kind: string) => {
    const [namespace, name] = [textAt(reference, "namespace") ?? namespaceOf(owner), textAt(reference, "name") ?? ""];
    const id = `${textAt(reference, "kind") ?? kind} ${namespace}/${name}`;
    return { id, namespace, name, found: byId.get(id) };
  };

  function envoysOf(reference: unknown, owner: Rendered): readonly Envoys[] {
    const { id, namespace, name, found } = targetOf(reference, owner, "Gateway");
    if (found?.object.kind === "ListenerSet") {
      const parent = valueAt(found.object, "spec.parentRef");
      return (textAt(parent, "kind") ?? "Gateway") === "Gateway" ? envoysOf(parent, found) : [];
    }
    if (!id.startsWith("Gateway ") || (found !== undefined && !isServed(found))) return [];
    const labels = {
      ...labelsAt(found?.object, "spec.infrastructure.labels"),
      "app.kubernetes.io/name": "gatewright-proxy",
      "app.kubernetes.io/component": "proxy",
      "app.kubernetes.io/managed-by": "gatewright",
      ...(found && {
        "gateway.networking.k8s.io/gateway-class-name": textAt(found.object, "spec.gatewayClassName") ?? "",
      }),
      ...(name.length <= 63 && { [gatewayLabel]: name }),
    };
    return [{ id, namespace, labels, isComplete: found !== undefined && !hasPodLabels && name.length <= 63 }];
  }

  function podsOf(service: Rendered): readonly Pods[] {
    const [namespace, matchLabels] = [namespaceOf(service), labelsAt(service.object, "spec.selector")];
    if (Object.keys(matchLabels).length === 0) return [];
    const pods = workloads
      .filter((each) => namespaceOf(each) === namespace)
      .map(({ object }) => ({ namespace, labels: labelsAt(object, "spec.template.metadata.labels"), isComplete: true }))
      .filter(({ labels }) => matchesSelector({ matchLabels }, labels));
    return pods.length > 0 ? pods : [{ namespace, labels: matchLabels }];
  }

  const finding = (owner: Rendered, field: string, causes: readonly Rendered[], what: string, hint: string) =>
    causes
      .filter((policy) => isOwn(owner) || isOwn(policy))
      .slice(0, 1)
      .map(
        (policy): Finding => ({
          severity: "warning",
          name: owner.name,
          field,
          rule: "network-policy",
          message: `${idOf(policy)} keeps the Envoys of ${what}`,
          hint,
        }),
      );

  /** The Envoys that serve a Gateway, a ListenerSet or a route. */
  const envoysServing = (each: Rendered): readonly Envoys[] =>
    isRoute(each)
      ? listAt(each.object, "spec.parentRefs").flatMap((parent) => envoysOf(parent, each))
      : envoysOf({ kind: each.object.kind, name: each.object.metadata.name }, each);

  /** `field` of `owner` makes these Envoys connect to the Service of `reference`. */
  function checkService(owner: Rendered, field: string, reference: unknown, envoys: readonly Envoys[]): Finding[] {
    const { id, found } = targetOf(reference, owner, "Service");
    if (found?.object.kind !== "Service") return [];
    const entry = listAt(found.object, "spec.ports").find(
      (each) => valueAt(each, "port") === valueAt(reference, "port"),
    );
    const port = valueAt(entry, "targetPort") ?? valueAt(entry, "port");
    const findings = envoys.flatMap((from) =>
      podsOf(found).flatMap((to) =>
        (["Ingress", "Egress"] as const).flatMap((direction) =>
          finding(
            owner,
            field,
            blockers(policies, direction, { from, to, port }),
            `${from.id} from ${id}`,
            hints[direction],
          ),
        ),
      ),
    );
    return findings.slice(0, 1);
  }

  /** The backends of a route, and the servers of the filters that a route or a listener lists. */
  function checkRefs(owner: Rendered): readonly Finding[] {
    const envoys = envoysServing(owner);
    return partsOf(valueAt(owner.object, "spec"), "spec").flatMap(({ field, value }) => {
      if (backendField.test(field)) return checkService(owner, field, value, envoys);
      if (!field.endsWith(".extensionRef")) return [];
      const servers = serversOf(targetOf(value, owner, "HTTPFilter").found);
      return servers.flatMap((server) => checkService(owner, field.replace(/\.\w+$/, ""), server.value, envoys));
    });
  }

  const served = rendered.filter((each) => (isRoute(each) || hasListeners(each)) && isServed(each));

  /** The Envoys that run the filters of a target. Those of a backend run wherever a route forwards to it. */
  function envoysAt(target: unknown, filter: Rendered): readonly Envoys[] {
    const { id, found } = targetOf(target, filter, "Service");
    if (/^(Gateway|ListenerSet) /.test(id)) return envoysOf(target, filter);
    const forwardsThere = (route: Rendered) =>
      listAt(route.object, "spec.rules")
        .flatMap((rule) => listAt(rule, "backendRefs"))
        .some((backend) => targetOf(backend, route, "Service").id === id);
    return served.filter((each) => each === found || forwardsThere(each)).flatMap(envoysServing);
  }

  function checkTargets(filter: Rendered): readonly Finding[] {
    const servers = serversOf(filter);
    if (servers.length === 0) return [];
    const selected = listAt(filter.object, "spec.targetSelectors").flatMap((selector) =>
      rendered
        .filter((each) => each.object.kind === textAt(selector, "kind") && namespaceOf(each) === namespaceOf(filter))
        .filter(({ object }) => matchesSelector(Object(selector), labelsAt(object, "metadata.labels")))
        .map(({ object }) => ({ kind: object.kind, name: object.metadata.name })),
    );
    const envoys = [...listAt(filter.object, "spec.targetRefs"), ...selected].flatMap((each) => envoysAt(each, filter));
    return servers.flatMap(({ field, value }) => checkService(filter, field, value, envoys));
  }

  function checkGateway(gateway: Rendered): readonly Finding[] {
    const to = { namespace: operatorNamespace, labels: {} };
    return envoysOf(gateway.object.metadata, gateway).flatMap((from) =>
      finding(
        gateway,
        "",
        blockers(policies, "Egress", { from, to, port: xdsPort }),
        `${from.id} from the operator`,
        hints.Egress,
      ),
    );
  }

  return [
    ...served.filter(({ object }) => object.kind === "Gateway").flatMap(checkGateway),
    ...served.flatMap(checkRefs),
    ...rendered.flatMap(checkTargets),
  ];
}

const isRoute = ({ object }: Rendered): boolean => object.kind.endsWith("Route");
const hasListeners = ({ object }: Rendered): boolean => /^(Gateway|ListenerSet)$/.test(object.kind);
const backendField = /\.backendRef(s\[\d+\])?$/;

/** The references of an HTTPFilter to the Services that Envoy calls. The keys of `jwt` are fetched by the operator. */
const serversOf = (filter: Rendered | undefined) =>
  filter?.object.kind === "HTTPFilter"
    ? partsOf(valueAt(filter.object, "spec"), "spec").filter(
        ({ field }) => backendField.test(field) && !field.startsWith("spec.jwt."),
      )
    : [];

const hints: Readonly<Record<Direction, string>> = {
  Ingress: `admit them with connections.allowFrom(gateway) or the allowFrom of a MiddlewareFilter, or admit the pods with the label ${gatewayLabel}`,
  Egress: `allow their egress to DNS, the operator's port ${xdsPort} and each backend; if allowFrom of cdk8s-plus wrote the policy, pass it the Gateway, or isolation: PodConnectionsIsolation.POD`,
};
