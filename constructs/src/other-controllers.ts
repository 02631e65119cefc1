// During a migration, an app also has the Gateways and routes of another controller. Only the API server's rules hold for those.
import type { Finding } from "@gatewright/check";
import { findKind } from "@gatewright/crd-types";
import { listAt, textAt, valueAt } from "./json.ts";
import { isOfOtherProject, isPortable } from "./origins.ts";
import { idOf, namespaceOf, type Rendered } from "./rendered.ts";
import type { CheckSettings } from "./settings.ts";

const apiVersion = "gateway.networking.k8s.io/v1";
const otherClass = "of-another-controller";

/** Objects in place of the classes and Gateways that the settings name. They have no name, and so get no findings. */
export function standInsForOthers({ otherClasses = [], otherGateways = [] }: CheckSettings): readonly Rendered[] {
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

/** Who serves an object. If nobody can tell, `missing` is the class or Gateway on which that depends. */
type Server = "ours" | "other" | { readonly missing: string };

const ofApiServer =
  /^(schema|cel|cel-not-judged|crd|metadata|builtin|overlay|yaml|unknown-field|unknown-kind|unserved-version|duplicate-object|internal)$/;

/** The Gateway API demands these verdicts of every controller. */
const ofEveryController =
  /^(BackendNotFound|RefNotPermitted|NoMatchingParent|NoMatchingListenerHostname|NotAllowedByListeners)$/;

export function createServers(rendered: readonly Rendered[], settings: CheckSettings) {
  const { gatewayClass = "gatewright", controllerName = "gatewright.dev/gateway-controller" } = settings;
  const known = rendered.filter(({ object }) => findKind(object.apiVersion, object.kind) !== undefined);
  const byId = new Map(known.map((each) => [idOf(each), each]));
  const byName = new Map(rendered.map((each) => [each.name, each]));

  const classes = known.filter(({ object }) => object.kind === "GatewayClass");
  const hasOther = (): boolean => classes.some((each) => serverOf(each) === "other");

  function serverAt(id: string, depth: number): Server {
    const found = byId.get(id);
    if (found !== undefined) return depth < 5 ? serverOf(found, depth + 1) : "ours";
    const isOpen = /^(Gateway|GatewayClass|ListenerSet) /.test(id) && settings.isComplete !== true;
    return isOpen && id !== `GatewayClass ${gatewayClass}` ? { missing: id } : "ours";
  }

  function serverOf(each: Rendered, depth = 0): Server {
    const { object } = each;
    const isKnown = findKind(object.apiVersion, object.kind) !== undefined;
    if (isKnown && object.kind === "GatewayClass")
      return textAt(object, "spec.controllerName") === controllerName ? "ours" : "other";
    if (isKnown && object.kind === "Gateway")
      return serverAt(`GatewayClass ${textAt(object, "spec.gatewayClassName")}`, depth);
    const targets = listAt(object, "spec.targetRefs");
    if (isPortable(object.apiVersion) && targets.length > 0 && targets.every(namesOtherKind) && hasOther())
      return "other";
    // One of our filters has no effect on another controller's Gateway, and must say so. That controller's policies do.
    const references = isKnown
      ? [...listAt(object, "spec.parentRefs"), valueAt(object, "spec.parentRef")]
      : [...listAt(object, "spec.targetRefs"), valueAt(object, "spec.targetRef")];
    const servers = references
      .filter((reference) => reference !== undefined)
      .map((reference) => {
        const key = `${textAt(reference, "namespace") ?? namespaceOf(each)}/${textAt(reference, "name")}`;
        return serverAt(`${textAt(reference, "kind") ?? "Gateway"} ${key}`, depth);
      });
    // A kind such as Traefik's Middleware has no targets, and serves the Gateways of its own controller.
    if (servers.length === 0 && !isKnown && hasOther()) return "other";
    if (servers.length === 0 || servers.includes("ours")) return "ours";
    return servers.find((server) => server !== "other") ?? "other";
  }

  /** Drops a finding about another controller's object, and makes an error a warning if the object may be one. */
  function judge(finding: Finding): readonly Finding[] {
    const each = byName.get(finding.name);
    if (each === undefined || ofApiServer.test(finding.rule)) return [finding];
    const server = serverOf(each);
    if (server === "other") return [];
    // A policy of the Gateway API may have targets for both controllers.
    const isTarget = isPortable(each.object.apiVersion) && finding.field.startsWith("spec.targetRefs[");
    if (isTarget && namesOtherKind(valueAt(each.object, finding.field))) {
      const hint = "if another controller serves that kind, add its class to the setting `otherClasses`";
      return hasOther() ? [] : [{ ...finding, hint }];
    }
    if (server === "ours" || finding.severity !== "error" || ofEveryController.test(finding.rule)) return [finding];
    const [kind, key] = server.missing.split(" ");
    // A Gateway outside of the app is most often ours, unless its route uses a kind of another project.
    if (kind !== "GatewayClass" && !namesOtherKind(valueAt(each.object, finding.field))) return [finding];
    const setting = kind === "GatewayClass" ? "otherClasses" : "otherGateways";
    const hint = `this holds if Gatewright serves ${server.missing}; if another controller does, add "${key}" to the setting \`${setting}\``;
    return [{ ...finding, severity: "warning", hint }];
  }

  return { judge, isOfOther: (each: Rendered): boolean => serverOf(each) === "other" };
}

function namesOtherKind(reference: unknown): boolean {
  const [group = "", kind = ""] = [textAt(reference, "group"), textAt(reference, "kind")];
  return isOfOtherProject(group, kind);
}
