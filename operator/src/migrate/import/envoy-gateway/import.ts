// Runs the import from Envoy Gateway: converts its Gateways, policies and routes to manifests and notes for a report.
import { groupOf } from "@gatewright/crd-types";
import { readForeignPolicy } from "../../../cluster/source/index.ts";
import { compareText, deepEqual, type Fields, fieldsOf, textOf } from "../../../core/lib/index.ts";
import { check, type CheckOptions } from "../../../inspect/check/index.ts";
import { ignoreAffinity, servicesWithAffinity } from "../convert/affinity.ts";
import { acknowledging, createImportOutput, gatewayGroup, sourceAnnotation } from "../convert/output.ts";
import { describeMissingWaiver, findWaivers, waive } from "../convert/waivers.ts";
import { createObjectLookup, dig, namespacedName, type SourceObject } from "../input/objects.ts";
import { createImportNotes, type ImportNotes, type Note } from "../report/notes.ts";
import { addServicePolicies, noteTrustBundles } from "./backends.ts";
import { fieldCatalogsByKind, generalDifferences } from "./catalog/index.ts";
import { describeObject, type EnvoyGatewayConversion, type EnvoyGatewayOptions, importedName } from "./conversion.ts";
import { withCrdDefaults } from "./defaults.ts";
import { specFieldOf } from "./field.ts";
import { createFilterWriter } from "./filter-writer.ts";
import { addImportedGatewayClass, importedClass } from "./gateway-class.ts";
import { convertGateway } from "./gateways.ts";
import { noteHeaderCommands } from "./header-commands.ts";
import { checkEarlyHeaders, checkRouteAuthOrder } from "./header-order.ts";
import { type AttachingConversion, attachPolicyFilters } from "./attachment.ts";
import { readPolicies } from "./policies.ts";
import { configuresLoadBalancer, noteConfigurationFiles } from "./proxies.ts";
import { attachScriptName, buildAttachScript, copyRoute } from "./routes.ts";
import { securityConverters } from "./security.ts";
import { confirmGuardedHealthChecks, noteStackedPolicies } from "./stacked-policies.ts";
import { envoyGatewayGroup, isEnvoyGatewayClass, readTopology, type SourceRoute } from "./topology.ts";
import { backendTrafficConverters, clientTrafficConverters, extensionConverters } from "./traffic.ts";
import { createFieldVerdicts } from "./verdicts.ts";

export type ImportedGateways = {
  /** The new Gateways, each as `namespace/name`. */
  readonly gateways: readonly string[];
  /** The manifests, and the script for the routes that need a second parent. */
  readonly files: ReadonlyMap<string, string>;
  /** Whether the manifests have an XBackendTrafficPolicy, which needs the experimental CRDs. */
  readonly hasSessions: boolean;
  readonly notes: readonly Note[];
};

const apiGroupOfObject = ({ value }: SourceObject): string => groupOf(textOf(value["apiVersion"]));

export const hasEnvoyGateway = (objects: readonly SourceObject[]): boolean =>
  objects.some(
    (each) =>
      apiGroupOfObject(each) === envoyGatewayGroup || (each.kind === "GatewayClass" && isEnvoyGatewayClass(each)),
  );

/** The objects that the import reads, once each and in a fixed order. Their names are safe for files and commands. */
function importableObjects(objects: readonly SourceObject[], notes: ImportNotes): readonly SourceObject[] {
  const byName = new Map<string, SourceObject>();
  const hasNamespaces = objects.some((each) => apiGroupOfObject(each) === gatewayGroup && each.namespace !== "default");
  for (const input of objects) {
    const source = apiGroupOfObject(input) === envoyGatewayGroup ? withCrdDefaults(input) : input;
    const group = apiGroupOfObject(source);
    const isRead = fieldCatalogsByKind.has(source.kind)
      ? group === envoyGatewayGroup
      : ["", gatewayGroup, envoyGatewayGroup].includes(group);
    const isForeignPolicy = !isRead && group !== "config.aether.io" && readForeignPolicy(source.value) !== undefined;
    if (isForeignPolicy)
      notes.confirm(
        { source, topic: "kind" },
        `it is not imported: Gatewright does not read ${source.kind} ${group === "" ? "without a group in its apiVersion" : `of ${group}`}`,
      );
    if (!isRead) continue;
    const earlier = byName.get(describeObject(source));
    if (!/^[A-Za-z]+ [a-z0-9][a-z0-9-]{0,62}\/[a-z0-9][a-z0-9.-]{0,252}$/.test(describeObject(source))) {
      if (group !== "")
        notes.ask(
          { source, topic: "invalid" },
          "its name or namespace is invalid, so it is left out, also if it is a guard: render templates first",
          { accept: "leave it out" },
          "blocked",
        );
      continue;
    }
    if (group !== "" && earlier && !deepEqual(earlier.value["spec"], source.value["spec"]))
      notes.confirm({ source, topic: "duplicate" }, "the input has several versions of it, and the last one is used");
    // Kustomize and Flux add the namespace later. In `default`, a policy would miss its targets.
    if (group === envoyGatewayGroup && hasNamespaces && !textOf(dig(source.value, "metadata", "namespace")))
      notes.confirm(
        { source, topic: "namespace" },
        "it has no namespace, so it applies only in default: render it first",
      );
    byName.set(describeObject(source), source);
  }
  return [...byName].toSorted(([left], [right]) => compareText(left, right)).map(([, source]) => source);
}

export function importEnvoyGateway(input: readonly SourceObject[], options: EnvoyGatewayOptions): ImportedGateways {
  const notes = createImportNotes(options.decisions);
  const objects = importableObjects(input, notes);
  const byKind = Map.groupBy(objects, ({ kind }) => kind);
  const verdicts = createFieldVerdicts(notes);
  const conversion: EnvoyGatewayConversion = {
    options,
    all: (kind) => byKind.get(kind) ?? [],
    lookup: createObjectLookup(objects),
    notes,
    verdicts,
    output: createImportOutput(),
    needs: [],
    servicePolicies: new Map(),
  };
  const context: AttachingConversion = {
    ...conversion,
    ...readTopology(conversion),
    writer: createFilterWriter(conversion),
  };
  const { gateways, routes } = context;
  const security = readPolicies(conversion, "SecurityPolicy", securityConverters);
  const backend = readPolicies(conversion, "BackendTrafficPolicy", backendTrafficConverters);
  const client = readPolicies(conversion, "ClientTrafficPolicy", clientTrafficConverters);
  const extensions = readPolicies(conversion, "EnvoyExtensionPolicy", extensionConverters);
  checkRouteAuthOrder(context, security, [backend, extensions]);
  checkEarlyHeaders(context, client, [security, backend, extensions]);
  // Gateways are converted first, since their settings can make a policy fail closed.
  const routing = new Map(gateways.map((gateway) => [gateway, convertGateway(context, gateway, client, backend)]));
  for (const policies of [security, backend, client, extensions]) attachPolicyFilters(context, policies);
  noteStackedPolicies(context, [security, backend]);
  confirmGuardedHealthChecks(context, client, security);
  for (const route of routes) if (route.isCopied) copyRoute(conversion, route);
  for (const route of routes) noteHeaderCommands(conversion, route.rules);
  noteTrustBundles(conversion);
  noteConfigurationFiles(conversion);
  addServicePolicies(conversion, routes, backend, routing);
  context.writer.write();

  for (const source of objects.filter((each) => apiGroupOfObject(each) === envoyGatewayGroup))
    if (verdicts.isUsed(source)) verdicts.noteFields(source);
    else if (notes.has(source, "jsonPatches")) continue;
    else if (!fieldCatalogsByKind.has(source.kind))
      notes.confirm({ source, topic: "kind" }, `it is not imported: ${source.kind} is not converted`);
    else if (configuresLoadBalancer(source) && options.className === undefined)
      notes.confirm({ source, topic: "kind" }, "no imported Gateway uses it, so no load balancer gets its settings");
    else if (!notes.has(source, "targetRefs"))
      notes.add({ source, topic: "kind" }, "not served", "no imported Gateway or route uses it");
  if (notes.all().length === 0) return { gateways: [], files: new Map(), hasSessions: false, notes: [] };
  addImportedGatewayClass(conversion);
  for (const [topic, message] of Object.entries(generalDifferences)) notes.add({ topic }, "differs", message);
  const unchanged = options.isInPlace ? [] : routes.filter(({ isCopied }) => !isCopied);
  const converted = convertedObjects(context);
  noteFilterConflicts(context, converted);
  const waived = keepBehaviour(context, converted);
  const files = new Map(conversion.output.files());
  // Routes that may have exceptions are attached first. Otherwise a wider route would serve their requests meanwhile,
  // without their guards.
  const mayHaveExceptions = (route: SourceRoute) =>
    [security, backend, extensions].some(({ chain }) =>
      route.rules.some((rule) => chain(route, rule, undefined).length > 0),
    );
  const ordered = unchanged.toSorted(
    (left, right) => Number(mayHaveExceptions(right)) - Number(mayHaveExceptions(left)),
  );
  if (unchanged.length > 0) files.set(attachScriptName, buildAttachScript(conversion, ordered, waived));
  return {
    gateways: gateways.map((each) => namespacedName({ ...each, name: importedName(conversion, each.name) })),
    files,
    hasSessions: conversion.output.hasKind("XBackendTrafficPolicy"),
    notes: notes.all(),
  };
}

/** The manifests and the routes that stay, as input of a translation. `sources` has the routes by kind and key. */
type ConvertedObjects = {
  readonly values: readonly Fields[];
  readonly options: CheckOptions;
  readonly sources: ReadonlyMap<string, SourceObject>;
};

function convertedObjects(context: AttachingConversion): ConvertedObjects {
  const { routes, options, output, all } = context;
  const withImportedParents = ({ source, parentRefs }: SourceRoute) => {
    const parents = parentRefs.map((ref) => ({
      ...fieldsOf(ref.value),
      name: importedName(context, ref.at("name").text ?? ""),
    }));
    return {
      apiVersion: "gateway.networking.k8s.io/v1",
      ...source.value,
      kind: source.kind,
      spec: { ...fieldsOf(specFieldOf(source).value), parentRefs: parents },
    };
  };
  const values = [
    ...output.all(),
    ...routes.filter(({ isCopied }) => !isCopied).map(withImportedParents),
    ...["Namespace", "ReferenceGrant"].flatMap(all).map(({ value }) => value),
    ...servicesWithAffinity(all("Service")),
  ];
  return {
    values,
    options: { ...options, channel: "experimental", isComplete: false, gatewayClass: importedClass, nowMs: 0 },
    sources: new Map(
      routes.map(({ source, name }) => [`${source.kind} ${namespacedName({ ...source, name })}`, source]),
    ),
  };
}

/**
 * Switches off what Gatewright would do by itself, and Envoy Gateway does not. Returns the annotations for the routes
 * that stay, which the script adds.
 */
function keepBehaviour(context: AttachingConversion, { values, options, sources }: ConvertedObjects) {
  const { output, notes, lookup } = context;
  const { waivers, changes, translated } = findWaivers(values, options);
  function subjectOf({ kind, key }: { readonly kind: string; readonly key: string }) {
    const [fromKind = "", fromKey = ""] =
      output.get(kind, key)?.metadata.annotations?.[sourceAnnotation]?.split(" ") ?? [];
    const route = sources.get(`${kind} ${key}`);
    return route ? { source: route, topic: "rules" } : { source: lookup(fromKind, fromKey), topic: "filters" };
  }
  const namesOfRoutes = new Map<SourceObject, readonly string[]>();
  for (const change of changes) notes.add(subjectOf(change), "differs", `${change.kind} ${change.key}: ${change.what}`);
  for (const waiver of waivers) {
    const subject = subjectOf(waiver);
    const staying = output.get(waiver.kind, waiver.key) ? undefined : subject.source;
    if (staying) namesOfRoutes.set(staying, [...(namesOfRoutes.get(staying) ?? []), waiver.name]);
    if (staying && context.options.isInPlace) notes.add(subject, "differs", describeMissingWaiver(waiver));
    else waive(context, waiver, subject);
  }
  ignoreAffinity(context, translated);
  return new Map([...namesOfRoutes].map(([route, names]) => [route, acknowledging(route.value, names)]));
}

// Each filter is valid by itself. Only translation can tell whether the filters of a rule also work together.

/** Reports each route that would return 500 with its filters, and asks about one whose hashing they defeat. */
function noteFilterConflicts({ notes }: AttachingConversion, { values, options, sources }: ConvertedObjects): void {
  for (const finding of check([{ name: "imported", values }], options).findings) {
    const source = sources.get(`${finding.kind} ${namespacedName(finding)}`);
    if (source === undefined) continue;
    if (finding.rule === "unhashed-backends")
      notes.confirm({ source, topic: "hash" }, `${finding.field}: ${finding.message}`);
    if (finding.severity === "error" && finding.rule === "IncompatibleFilters")
      notes.add({ source, topic: "filters" }, "blocked", `${finding.field} would answer 500: ${finding.message}`);
  }
}
