// Works out which controller serves each object of an app that also has another controller's Gateways, as during a
// migration. For that controller's objects, only the findings of the API server's validation are kept.
import type { Finding } from "@gatewright/check";
import { findKind } from "@gatewright/crd-types";
import { isFields, listAt, textAt, valueAt } from "./json.ts";
import { isOfOtherProject, isPortable } from "./origins.ts";
import { idOf, namespaceOf, type Rendered } from "./rendered.ts";
import type { ClusterSettings } from "./settings.ts";

const apiVersion = "gateway.networking.k8s.io/v1";
const otherClass = "of-another-controller";

/** Stubs for the classes and Gateways that the settings name. They have no name, and so get no findings. */
export function standInsForOthers({ otherClasses = [], otherGateways = [] }: ClusterSettings): readonly Rendered[] {
  const classes = [...otherClasses, ...(otherGateways.length > 0 ? [otherClass] : [])].map((name) => ({
    kind: "GatewayClass",
    metadata: { name },
    spec: { controllerName: "example.com/another-controller" },
  }));
  const gateways = otherGateways.map((key) => {
    const [namespace = "", name = ""] = key.split("/");
    const listeners = [{ name: "http", protocol: "HTTP", port: 80 }];
    return { kind: "Gateway", metadata: { namespace, name }, spec: { gatewayClassName: otherClass, listeners } };
  });
  return [...classes, ...gateways].map((object) => ({ name: "", object: { apiVersion, ...object } }));
}

/** The controller that serves an object. If that is unknown, `missing` is the class or Gateway that would decide it. */
type Controller = "ours" | "other" | { readonly missing: string };

/** A route that Gatewright serves, with its parents that another controller serves. */
export type SharedRoute = { readonly route: Rendered; readonly others: readonly Rendered[] };

const apiServerRules =
  /^(schema|cel|cel-not-judged|crd|metadata|builtin|overlay|yaml|unknown-field|unknown-kind|unserved-version|duplicate-object|internal)$/;

/** The Gateway API requires every controller to report these problems. */
const portableReasons =
  /^(BackendNotFound|RefNotPermitted|NoMatchingParent|NoMatchingListenerHostname|NotAllowedByListeners)$/;

export function createServers(rendered: readonly Rendered[], settings: ClusterSettings) {
  const { gatewayClass = "gatewright", controllerName = "gatewright.dev/gateway-controller" } = settings;
  const known = rendered.filter(({ object }) => findKind(object.apiVersion, object.kind) !== undefined);
  const byId = new Map(known.map((each) => [idOf(each), each]));
  const byName = new Map(rendered.map((each) => [each.name, each]));

  const classes = known.filter(({ object }) => object.kind === "GatewayClass");
  const hasOther = (): boolean => classes.some((each) => controllerOf(each) === "other");

  function controllerAt(id: string, depth: number): Controller {
    const found = byId.get(id);
    if (found !== undefined) return depth < 5 ? controllerOf(found, depth + 1) : "ours";
    const mayExist = /^(Gateway|GatewayClass|ListenerSet) /.test(id) && settings.isComplete !== true;
    return mayExist && id !== `GatewayClass ${gatewayClass}` ? { missing: id } : "ours";
  }

  function controllerOf(each: Rendered, depth = 0): Controller {
    const { object } = each;
    const isKnown = findKind(object.apiVersion, object.kind) !== undefined;
    if (isKnown && object.kind === "GatewayClass")
      return textAt(object, "spec.controllerName") === controllerName ? "ours" : "other";
    if (isKnown && object.kind === "Gateway")
      return controllerAt(`GatewayClass ${textAt(object, "spec.gatewayClassName")}`, depth);
    const targets = listAt(object, "spec.targetRefs");
    if (isPortable(object.apiVersion) && targets.length > 0 && targets.every(namesOtherKind) && hasOther())
      return "other";
    // One of our filters has no effect on another controller's Gateway, so its finding stays. That controller's own
    // policies do have an effect there.
    const references = isKnown
      ? [...listAt(object, "spec.parentRefs"), valueAt(object, "spec.parentRef")]
      : [...listAt(object, "spec.targetRefs"), valueAt(object, "spec.targetRef")];
    const servers = references
      .filter((reference) => reference !== undefined)
      .map((reference) => controllerAt(idAt(reference, each), depth));
    // A kind such as Traefik's Middleware has no targets, and serves the Gateways of its own controller.
    if (servers.length === 0 && !isKnown && hasOther()) return "other";
    if (servers.length === 0 || servers.includes("ours")) return "ours";
    return servers.find((server) => server !== "other") ?? "other";
  }

  const othersOf = (route: Rendered): readonly Rendered[] =>
    [...new Set(listAt(route.object, "spec.parentRefs").map((reference) => idAt(reference, route)))]
      .flatMap((id) => byId.get(id) ?? [])
      .filter((parent) => controllerOf(parent) === "other");
  const shared: readonly SharedRoute[] = known
    .map((route) => ({ route, others: othersOf(route) }))
    .filter(({ route, others }) => others.length > 0 && controllerOf(route) !== "other");

  /** Drops a finding about another controller's object, and makes it a warning if the object may be one. */
  function judge(finding: Finding): readonly Finding[] {
    const each = byName.get(finding.name);
    if (each === undefined || apiServerRules.test(finding.rule)) return [finding];
    // The other controller's policy takes effect on that controller's Gateway. But a route that we serve too may lack
    // this guard on our Gateway.
    const reached = shared.filter(({ route, others }) => [route, ...others].some((one) => isTargetOf(each, one)));
    if (reached.length > 0 && finding.rule === "lost-guard") return [finding];
    if (reached.length > 0 && finding.message.endsWith("is not supported and has no effect")) return [];
    const server = controllerOf(each);
    if (server === "other") return [];
    // A policy of the Gateway API may have targets for both controllers.
    const isTarget = isPortable(each.object.apiVersion) && finding.field.startsWith("spec.targetRefs[");
    if (isTarget && namesOtherKind(valueAt(each.object, finding.field))) {
      const hint = "if another controller serves that kind, add its class to the setting `otherClasses`";
      return hasOther() ? [] : [{ ...finding, hint }];
    }
    if (server === "ours" || finding.severity !== "error" || portableReasons.test(finding.rule)) return [finding];
    const [kind, key] = server.missing.split(" ");
    // A Gateway outside of the app is most often ours, unless its route uses a kind of another project.
    if (kind !== "GatewayClass" && !namesOtherKind(valueAt(each.object, finding.field))) return [finding];
    const setting = kind === "GatewayClass" ? "otherClasses" : "otherGateways";
    const hint = `this holds if Gatewright serves ${server.missing}; if another controller does, add "${key}" to the setting \`${setting}\``;
    return [{ ...finding, severity: "warning", hint }];
  }

  return { judge, shared, isOfOther: (each: Rendered): boolean => controllerOf(each) === "other" };
}

const idAt = (reference: unknown, owner: Rendered): string =>
  `${textAt(reference, "kind") ?? "Gateway"} ${textAt(reference, "namespace") ?? namespaceOf(owner)}/${textAt(reference, "name")}`;

/** Whether a policy names the object, or selects it by `matchLabels`. */
export function isTargetOf(policy: Rendered, target: Rendered): boolean {
  const stated = (field: string) =>
    [valueAt(policy.object, field), ...listAt(policy.object, `${field}s`)].filter(isFields);
  const labels = Object(valueAt(target.object, "metadata.labels"));
  const selects = (selector: unknown) =>
    textAt(selector, "kind") === target.object.kind &&
    namespaceOf(policy) === namespaceOf(target) &&
    listAt(selector, "matchExpressions").length === 0 &&
    Object.entries(valueAt(selector, "matchLabels") ?? {}).every(([key, value]) => labels[key] === value);
  return (
    stated("spec.targetRef").some((reference) => idAt(reference, policy) === idOf(target)) ||
    stated("spec.targetSelector").some(selects)
  );
}

function namesOtherKind(reference: unknown): boolean {
  const [group = "", kind = ""] = [textAt(reference, "group"), textAt(reference, "kind")];
  return isOfOtherProject(group, kind);
}
