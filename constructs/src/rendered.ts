// The manifests of a cdk8s app (`Rendered`) as `@gatewright/check` takes them, and keys for them and their findings.
import type { CheckOptions, Finding } from "@gatewright/check";
import { findKind } from "@gatewright/crd-types";
import type { ApiObject } from "cdk8s";
import type { Manifest } from "./origins.ts";
import { manifestOf } from "./unchanged.ts";

/** The name of an app's object is the path of its construct. */
export type Rendered = { readonly name: string; readonly object: Manifest };

/** All that the checks get of one cluster. */
export type Input = { readonly rendered: readonly Rendered[]; readonly options: CheckOptions };

export const render = (object: ApiObject): Rendered => ({ name: object.node.path, object: manifestOf(object) });

export const namespaceOf = ({ object }: Rendered): string => object.metadata.namespace ?? "default";

/** Names an object as messages do, such as `Gateway edge/web` or `GatewayClass internal`. */
export const idOf = (each: Rendered): string =>
  isGlobal(each.object)
    ? `${each.object.kind} ${each.object.metadata.name}`
    : `${each.object.kind} ${namespaceOf(each)}/${each.object.metadata.name}`;

const isGlobal = ({ apiVersion, kind }: Manifest): boolean => findKind(apiVersion, kind)?.scope === "Cluster";

export const lacksNamespace = ({ object }: Rendered): boolean => !object.metadata.namespace && !isGlobal(object);

/** The object as `kubectl apply --namespace` would store it. */
export const inNamespace = (each: Rendered, namespace: string | undefined): Rendered =>
  namespace === undefined || !lacksNamespace(each)
    ? each
    : { name: each.name, object: { ...each.object, metadata: { ...each.object.metadata, namespace } } };

/** Identifies a finding across checks of slightly different objects. */
export const placeOf = ({ name, field, rule }: Finding): string => JSON.stringify([name, field, rule]);
export const contentOf = (finding: Finding): string => placeOf(finding) + finding.message;
