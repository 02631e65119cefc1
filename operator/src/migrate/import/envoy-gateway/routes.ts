// Moves routes from Envoy Gateway to the imported Gateway. A route that names an HTTPRouteFilter or a Backend gets a
// converted copy. All others only need the new Gateway as a second parent, which a script adds.
import { type Fields, fieldsOf } from "../../../core/lib/index.ts";
import { createManifest } from "../convert/output.ts";
import { namespacedName, type SourceObject } from "../input/objects.ts";
import { denyChoice } from "../report/notes.ts";
import { resolveBackendService } from "./backends.ts";
import {
  addObject,
  createPolicyFilter,
  type EnvoyGatewayConversion,
  failClosedFilter,
  hasReferenceGrant,
  importedName,
  metadataFor,
  opaqueFilterSpec,
  readConfigMapEntry,
  readSecretRef,
} from "./conversion.ts";
import { deepMerge, type SpecField, specFieldOf, undefinedIfEmpty, withoutUndefined } from "./field.ts";
import { writeFilter } from "./filter-writer.ts";
import { headerMutationFilterFor } from "./header-commands.ts";
import { wholePathRewrite } from "./path-rewrite.ts";
import { convertFeatures, type Converters } from "./policies.ts";
import { isHttpKind, isOfEnvoyGateway, type SourceRoute } from "./topology.ts";

function convertDirectResponse(conversion: EnvoyGatewayConversion, field: SpecField) {
  const body = field.at("body");
  const spec = {
    status: field.at("statusCode").value ?? 200,
    contentType: field.at("contentType").text,
    headers: undefinedIfEmpty(
      [...field.at("header.set").items, ...field.at("header.add").items].map(({ value }) => value),
    ),
    ...(body.at("type").text === "ValueRef"
      ? { bodyFrom: readConfigMapEntry(conversion, body.at("valueRef"), "response.body").from }
      : { body: body.at("inline").text }),
  };
  return [createPolicyFilter(field, "response", { directResponse: spec })];
}

function convertUrlRewrite({ verdicts }: EnvoyGatewayConversion, field: SpecField) {
  const stated = field.at("path.replaceRegexMatch");
  if (!stated.isSet) return [];
  const pathRewrite = wholePathRewrite(stated.at("pattern").text ?? "", stated.at("substitution").text ?? "");
  if (pathRewrite === undefined)
    verdicts.refuse(stated.at("pattern"), "write a pathRewrite whose replacement is the whole path, and begins with /");
  return [createPolicyFilter(field, "rewrite", { pathRewrite })];
}

function convertCredentialInjection(conversion: EnvoyGatewayConversion, field: SpecField) {
  const appendAction = field.at("overwrite").isTrue ? "OVERWRITE_IF_EXISTS_OR_ADD" : "ADD_IF_ABSENT";
  const requestMutations = [{ append: { header: { key: field.at("header").text ?? "Authorization" }, appendAction } }];
  const secret = readSecretRef(conversion, field.at("credential.valueRef"));
  const valuesFrom = [{ field: "mutations.requestMutations[0].append.header.value", ...secret, key: "credential" }];
  const form = opaqueFilterSpec("header_mutation", "HeaderMutationPerRoute", { mutations: { requestMutations } });
  return [createPolicyFilter(field, "credential", { ...form, valuesFrom })];
}

const converters: Converters = {
  directResponse: convertDirectResponse,
  urlRewrite: convertUrlRewrite,
  credentialInjection: convertCredentialInjection,
};

/** Converts a rule. If a part cannot be converted, the rule fails closed. */
function convertRule(conversion: EnvoyGatewayConversion, rule: SpecField): Fields {
  const { lookup, notes, output, verdicts } = conversion;
  const { source } = rule;
  const { kind, namespace } = source;
  const hosts = new Set<string | undefined>();
  let isClosed = false;

  function failClosed(field: SpecField, why: string): void {
    notes.ask(field.subject, why, denyChoice, "blocked");
    isClosed = true;
  }

  function convertBackendRef(ref: SpecField): Fields | undefined {
    if (!isOfEnvoyGateway(ref)) return fieldsOf(ref.value);
    const to = { kind: "Backend", name: ref.at("name").text ?? "", namespace: ref.at("namespace").text ?? namespace };
    const service = hasReferenceGrant(conversion, source, to)
      ? resolveBackendService(conversion, ref)
      : `no ReferenceGrant in the input allows Backend ${namespacedName(to)}`;
    if (typeof service === "string") {
      failClosed(ref.at("name"), service);
      return undefined;
    }
    const weight = service.isFallback ? 0 : ref.at("weight").value;
    return { ...output.refer({ kind, namespace }, "Service", service), port: service.port, weight };
  }

  function filtersOf(holder: SpecField) {
    const filters = holder.at("filters").items.flatMap((filter): readonly Fields[] => {
      const ref = filter.at("extensionRef");
      const name = ["requestMirror", "externalAuth"].find((each) => isOfEnvoyGateway(filter.at(`${each}.backendRef`)));
      if (name !== undefined) {
        const { weight: _, ...backendRef } = convertBackendRef(filter.at(`${name}.backendRef`)) ?? {};
        return "name" in backendRef
          ? [{ ...fieldsOf(filter.value), [name]: { ...fieldsOf(filter.at(name).value), backendRef } }]
          : [];
      }
      const mutation = headerMutationFilterFor(filter);
      if (mutation !== undefined) return [writeFilter(conversion, mutation, namespace)];
      if (!isOfEnvoyGateway(ref)) return [fieldsOf(filter.value)];
      const object = lookup(ref.at("kind").text ?? "", namespacedName({ namespace, name: ref.at("name").text ?? "" }));
      if (object?.kind !== "HTTPRouteFilter") {
        failClosed(ref.at("name"), "its HTTPRouteFilter is not in the input");
        return [];
      }
      return [
        ...convertFeatures(conversion, [object], converters).map((each) => writeFilter(conversion, each, namespace)),
        ...hostRewrite(object, ref),
      ];
    });
    // A rule can have only one URLRewrite.
    const { rewrites = [], others = [] } = Object.groupBy(filters, ({ type }) =>
      type === "URLRewrite" ? "rewrites" : "others",
    );
    return [...others, ...(rewrites.length > 0 ? [rewrites.reduce(deepMerge, {})] : [])];
  }

  function hostRewrite(object: SourceObject, ref: SpecField): readonly Fields[] {
    if (
      specFieldOf(object).at("urlRewrite.hostname.type").text !== "Backend" ||
      verdicts.outcomesOf(object).has("urlRewrite")
    )
      return [];
    const [hostname] = hosts;
    if (hosts.size === 1 && hostname !== undefined) return [{ type: "URLRewrite", urlRewrite: { hostname } }];
    failClosed(
      ref.at("name"),
      "the host can be rewritten only if all backends of the rule are Backends with the same name",
    );
    return [];
  }

  const refs = rule.at("backendRefs").items;
  for (const ref of refs) {
    const service = isOfEnvoyGateway(ref) ? resolveBackendService(conversion, ref) : "";
    hosts.add(typeof service === "string" ? undefined : service.host);
  }
  const backendRefs = refs.flatMap((ref) => {
    const backend = convertBackendRef(ref);
    return backend === undefined ? [] : { ...backend, filters: undefinedIfEmpty(filtersOf(ref)) };
  });
  const filters = filtersOf(rule);
  const failClosedFilters =
    isClosed && isHttpKind(kind) ? [writeFilter(conversion, failClosedFilter(rule), namespace)] : [];
  return {
    ...fieldsOf(rule.value),
    filters: undefinedIfEmpty([...failClosedFilters, ...filters]),
    backendRefs: undefinedIfEmpty(backendRefs),
  };
}

const importedParentRef = (conversion: EnvoyGatewayConversion, ref: SpecField): Fields => ({
  ...fieldsOf(ref.value),
  name: importedName(conversion, ref.at("name").text ?? ""),
});

/**
 * The metadata of an object that replaces `source`. While both exist, tools could act twice on the same labels and
 * annotations.
 */
export function replacementMetadata({ options }: EnvoyGatewayConversion, source: SourceObject, name: string) {
  const own = metadataFor(source, name);
  if (!options.isInPlace) return own;
  const { labels, annotations } = fieldsOf(source.value["metadata"]);
  const { "kubectl.kubernetes.io/last-applied-configuration": _, ...kept } = fieldsOf(annotations);
  return { ...own, labels, annotations: { ...kept, ...own.annotations } };
}

export function copyRoute(conversion: EnvoyGatewayConversion, { source, name, parentRefs, rules }: SourceRoute): void {
  const stated = specFieldOf(source);
  const spec = {
    ...fieldsOf(stated.value),
    parentRefs: conversion.options.isInPlace
      ? stated.at("parentRefs").value
      : parentRefs.map((ref) => importedParentRef(conversion, ref)),
    rules: rules.map((rule) => convertRule(conversion, rule)),
  };
  const message = `it uses objects or header commands of Envoy Gateway, so the new Gateway serves the copy ${name}: edit that too when you edit this route`;
  if (addObject(conversion, source, createManifest(source.kind, replacementMetadata(conversion, source, name), spec)))
    conversion.notes.add(
      { source, topic: "rules" },
      "differs",
      name === source.name ? "it is rewritten, since it uses objects or header commands of Envoy Gateway" : message,
    );
}

export const attachScriptName = "attach-routes.sh";

/** A script that gives routes their second parent. It sets the whole list, so it can run twice. */
export function buildAttachScript(
  conversion: EnvoyGatewayConversion,
  routes: readonly SourceRoute[],
  annotationsOf: ReadonlyMap<SourceObject, Readonly<Record<string, string>>>,
): string {
  const lines = routes.map(({ source, parentRefs }) => {
    const all = [
      ...specFieldOf(source)
        .at("parentRefs")
        .items.map(({ value }) => value),
      ...parentRefs.map((ref) => importedParentRef(conversion, ref)),
    ];
    const spec = { parentRefs: [...new Map(all.map((ref) => [JSON.stringify(ref), ref])).values()] };
    const annotations = annotationsOf.get(source);
    const patch = JSON.stringify(withoutUndefined({ metadata: annotations && { annotations }, spec })).replaceAll(
      "'",
      String.raw`\u0027`,
    );
    return `kubectl "$@" patch ${source.kind.toLowerCase()}.gateway.networking.k8s.io -n ${source.namespace} ${source.name} --type merge -p '${patch}'\n`;
  });
  return `#!/bin/sh\n# Adds the new Gateways to the parents of routes. Make the same change in the routes' charts. Arguments go to kubectl.\nset -e\n${lines.join("")}`;
}
