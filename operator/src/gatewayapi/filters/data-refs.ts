import type { KeyReference } from "@gatewright/crd-types/config/v1";
import { type Change, objectKey } from "../../core/store/index.ts";
import { placeholderProvider } from "../../filters/index.ts";
import { geoIpDatabasesOf } from "../databases.ts";
import { parseForm } from "./form.ts";

/** The Secrets and ConfigMaps whose entries an HTTPFilter, a TrafficExtension or the databases of a MeshConfig read. None for other kinds. */
export function dataRefsOf(change: Change): readonly { readonly kind: "Secret" | "ConfigMap"; readonly key: string }[] {
  if (change.kind === "MeshConfig")
    return geoIpDatabasesOf(change.object).flatMap(([, { credentialsSecret: name }]) =>
      name === undefined ? [] : { kind: "Secret", key: objectKey(change.object?.metadata.namespace ?? "", name) },
    );
  if (change.kind === "TrafficExtension")
    return (change.object?.spec.valuesFrom ?? []).map(({ kind = "Secret", name }) => ({
      kind,
      key: objectKey(change.object?.metadata.namespace ?? "", name),
    }));
  if (change.kind !== "HTTPFilter" || change.object === undefined) return [];
  const { metadata, spec } = change.object;
  const refs: Pick<KeyReference, "kind" | "name" | "namespace">[] = [];
  const recordRefAndReturn =
    <T>(empty: T) =>
    (ref: (typeof refs)[number]) => {
      refs.push(ref);
      return empty;
    };
  parseForm(spec, {
    text: recordRefAndReturn(""),
    entries: recordRefAndReturn({}),
    provider: (ref) => {
      if (ref.caFrom) refs.push(ref.caFrom);
      return placeholderProvider(ref);
    },
  });
  return refs.map(({ kind = "Secret", namespace = metadata.namespace ?? "", name }) => ({
    kind,
    key: objectKey(namespace, name),
  }));
}
