// Lints a cdk8s app for mistakes that its manifests do not show, such as an unused class or a generated name in an OIDC
// callback path.
import { findKind } from "@gatewright/crd-types";
import type { ApiObject } from "cdk8s";
import type { IConstruct } from "constructs";
import { entriesIn, isNotFinite } from "./json.ts";
import { hasGeneratedName, resolutionOf } from "./kubernetes-object.ts";
import { namespaceHint } from "./missing-namespaces.ts";
import { apiObjectOf } from "./origins.ts";
import type { Problem } from "./resolve.ts";
import { type ClusterSettings, type Cluster, settingsKey, withIgnoredSettings } from "./settings.ts";
import { slipsIn } from "./slips.ts";
import { unquotedNumberMessage, unquotedNumbersIn } from "./unquoted-numbers.ts";
import { unservedRedirectsAmong } from "./unserved-redirects.ts";
import { unusedGrant } from "./unused-grants.ts";
import { manifestOf } from "./unchanged.ts";

export type ConstructProblem = Problem & { readonly construct: IConstruct };

const warning = (construct: IConstruct, field: string, rule: string, message: string): ConstructProblem => ({
  construct,
  severity: "warning",
  field,
  rule,
  message,
});

export function mistakesOf({ root, objects, settings }: Cluster): readonly ConstructProblem[] {
  const unservedRedirects = unservedRedirectsAmong(objects);
  return [
    ...misplacedSettings(root),
    ...objects.flatMap((object) => [
      ...generatedCallback(object),
      ...unusedPrefix(object),
      ...unusedMeshConfig(object, objects, settings.rootNamespace ?? "gatewright-system"),
      ...unusedClass(object, objects),
      ...uncoveredHostnames(object),
      ...[unservedRedirects(object), unusedGrant(object), slipsIn(object), foreignTargets(object, settings)]
        .flat()
        .map((problem) => ({ ...problem, construct: object })),
    ]),
  ];
}

/**
 * Finds what a failed look-up or an unset variable has left behind: NaN, and undefined in a list. The manifest checks
 * cannot see these values.
 */
export function missingValues(construct: ApiObject, manifest: unknown): readonly ConstructProblem[] {
  if (findKind(construct.apiVersion, construct.kind) === undefined) return [];
  return entriesIn(manifest).flatMap(({ field, key, value }) => {
    const error = (message: string) => ({ construct, severity: "error", field, rule: "schema", message }) as const;
    if (isNotFinite(value)) return error(`it is ${String(value)}; give a finite number`);
    return key === "" && value === undefined
      ? error("it is undefined; give a value, or leave the entry out of the list")
      : [];
  });
}

const fieldAt = (path: readonly (string | number)[]): string =>
  path.map((step, index) => (typeof step === "number" ? `[${step}]` : index === 0 ? step : `.${step}`)).join("");

export const unquotedNumbers = (construct: ApiObject, manifest: unknown): readonly ConstructProblem[] =>
  unquotedNumbersIn(manifest).map((path) => warning(construct, fieldAt(path), "yaml", unquotedNumberMessage));

function misplacedSettings(root: IConstruct): readonly ConstructProblem[] {
  const message = `the context ${settingsKey} has no effect here; set it on the app, before you add charts, or on a scope that names its cluster`;
  return withIgnoredSettings(root).map((scope) => warning(scope, "", "no-effect", message));
}

/**
 * Finds references that must stay within their namespace but point elsewhere, in an object whose chart has no
 * namespace.
 */
function foreignTargets(object: ApiObject, { defaultNamespace }: ClusterSettings): readonly Problem[] {
  return resolutionOf(object).uses.flatMap(({ field, kind, name, namespace, origin }): readonly Problem[] => {
    const needed = origin?.namespace ?? defaultNamespace;
    if (namespace !== undefined || needed === defaultNamespace || field.startsWith("spec.proxy.")) return [];
    const message = `${kind} ${name} is in namespace ${needed}, and can only be referenced from that namespace`;
    return defaultNamespace === undefined
      ? [{ severity: "warning", field, rule: "no-namespace", message: `${message} (${namespaceHint})` }]
      : [{ severity: "error", field, rule: "no-namespace", message }];
  });
}

/**
 * Finds a GatewayClass with a generated name that no Gateway of the app uses. A Gateway outside of the app is unlikely
 * to use such a name.
 */
function unusedClass(own: ApiObject, objects: readonly ApiObject[]): readonly ConstructProblem[] {
  if (own.kind !== "GatewayClass" || !hasGeneratedName(own)) return [];
  if (objects.some((each) => each.kind === "Gateway" && manifestOf(each).spec?.gatewayClassName === own.name))
    return [];
  const message = `no Gateway of the app has this class, whose name ${own.name} is generated; pass it to a Gateway as className, or set metadata.name`;
  return [warning(own, "", "no-effect", message)];
}

/** The API server reads `generateName` only if an object has no name, and cdk8s always writes one. */
function unusedPrefix(object: ApiObject): readonly ConstructProblem[] {
  if (!hasGeneratedName(object) || object.metadata.toJson().generateName === undefined) return [];
  const message = `this field has no effect, since cdk8s names the object ${object.name}; set metadata.name instead`;
  return manifestOf(object).metadata.name === undefined
    ? []
    : [warning(object, "metadata.generateName", "unused-prefix", message)];
}

/**
 * Finds an OIDC filter with a generated name in its callback path. That path is registered at the provider, so it must
 * not change when code is moved.
 */
function generatedCallback(filter: ApiObject): readonly ConstructProblem[] {
  if (filter.kind !== "HTTPFilter" || !hasGeneratedName(filter)) return [];
  const { oidc } = manifestOf(filter).spec ?? {};
  if (oidc === undefined || oidc.callbackPath !== undefined) return [];
  const message = `the path /oauth2/${filter.name}/callback has a generated name, so moving the construct would make the provider refuse logins; set metadata.name or callbackPath`;
  return [warning(filter, "spec.oidc.callbackPath", "generated-name", message)];
}

/**
 * Finds a MeshConfig that nothing in the app uses. A class outside of the app could, but only if the MeshConfig is in
 * the root namespace, and is unlikely to if its name is generated.
 */
function unusedMeshConfig(
  config: ApiObject,
  objects: readonly ApiObject[],
  rootNamespace: string,
): readonly ConstructProblem[] {
  if (config.kind !== "MeshConfig" || (config.metadata.namespace === rootNamespace && !hasGeneratedName(config)))
    return [];
  const isUsed = objects
    .filter(({ kind }) => ["Gateway", "GatewayClass", "XMesh"].includes(kind))
    .map((user) => manifestOf(user).spec)
    .some((spec) => (spec?.parametersRef ?? spec?.infrastructure?.parametersRef)?.name === config.name);
  const message =
    "nothing in the app refers to it; pass it to a GatewayClass as settings, or to a Gateway as infrastructure.parametersRef";
  return isUsed ? [] : [warning(config, "", "no-effect", message)];
}

/** Whether a certificate for `name` is valid for a listener's hostname. A wildcard stands for one label. */
const covers = (name: string, hostname: string): boolean =>
  name === hostname || name === hostname.replace(/^[^.]+/, "*");

/** Finds listeners whose Certificates of cert-manager are all for other hosts. */
function uncoveredHostnames(owner: ApiObject): readonly ConstructProblem[] {
  if (owner.kind !== "Gateway" && owner.kind !== "ListenerSet") return [];
  const listeners: readonly { readonly hostname?: string }[] = manifestOf(owner).spec?.listeners ?? [];
  const { uses } = resolutionOf(owner);
  return [listeners].flat().flatMap(({ hostname = "*" }, index) => {
    const field = `spec.listeners[${index}].tls.certificateRefs`;
    const names: readonly (string | undefined)[] = uses
      .filter((use) => use.field.startsWith(field))
      .flatMap(({ origin }) => (origin?.isProduct ? apiObjectOf(origin.source)?.toJson().spec?.dnsNames : undefined));
    const isFine = names.some((name) => name === undefined || name.includes("${") || covers(name, hostname));
    if (/^\*|\$\{/.test(hostname) || names.length === 0 || isFine) return [];
    return [
      warning(
        owner,
        field,
        "certificate",
        `the Certificate is for ${names.join(", ")}, so clients of ${hostname} will refuse it`,
      ),
    ];
  });
}
