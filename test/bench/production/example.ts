// The objects of examples/production, with the benchmark's names and ports, and a copy of its application for each route.
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { parseAllDocuments } from "yaml";
import { makeCertificate } from "../../support/certificates.ts";
import {
  endpointSlice,
  gatewayName,
  hostOf,
  httpPort,
  httpsPort,
  type KubernetesObject,
  namespace,
  secret,
} from "../cluster/objects.ts";
import { podPort } from "../traffic/objects.ts";

type Fields = Readonly<Record<string, unknown>>;
type ExampleObject<Spec = Fields> = KubernetesObject & { readonly spec: Spec };

const folder = new URL("../../../examples/production/", import.meta.url);

const objects: readonly KubernetesObject[] = readdirSync(folder)
  .filter((name) => name.endsWith(".yaml"))
  .map((name) =>
    readFileSync(new URL(name, folder), "utf8")
      .replaceAll(/\bname: web\b(?!-)/g, `name: ${gatewayName}`)
      .replaceAll("hostname: localhost", `hostname: "${hostOf("*")}"`)
      .replaceAll("port: 8080", `port: ${httpPort}`)
      .replaceAll("port: 8443", `port: ${httpsPort}`),
  )
  .flatMap((text) => parseAllDocuments(text))
  .map((document) => {
    document.setIn(["metadata", "namespace"], namespace);
    return document.toJS();
  });

export const allOfExample = (kind: string) => objects.filter((object) => object.kind === kind);

export const ofExample = <Spec = Fields>(kind: string, name: string): ExampleObject<Spec> =>
  (allOfExample(kind).find(({ metadata }) => metadata.name === name) ??
    assert.fail(`examples/production has no ${kind} ${name}`)) as ExampleObject<Spec>;

export const withSpec = (object: KubernetesObject, more: object): KubernetesObject => ({
  ...object,
  spec: { ...(object["spec"] as object), ...more },
});

/** The example's own certificate is for localhost. */
export const wildcard = makeCertificate({ dnsNames: [hostOf("*")] });

/** What both implementations get unchanged. */
export const commonObjects: readonly KubernetesObject[] = [
  { ...secret(wildcard.certificate, wildcard.privateKey), metadata: ofExample("Secret", "web-tls").metadata },
  ofExample("Secret", "users"),
  ofExample("HTTPRoute", "redirect"),
];

/** The Service is headless, since only the API server can allocate an address. Envoy connects to endpoints either way. */
export const backendOf = (name: string): readonly KubernetesObject[] => [
  { ...withSpec(ofExample("Service", "app"), { clusterIP: "None" }), metadata: { name, namespace } },
  endpointSlice(name, podPort),
];

export function exampleRoute(name: string, filters: readonly object[]): KubernetesObject {
  const app = ofExample<{ rules: readonly object[] }>("HTTPRoute", "app");
  const own = { backendRefs: [{ name, port: 80 }], ...(filters.length > 0 && { filters }) };
  const rules = app.spec.rules.map((rule) => Object.assign({}, rule, own));
  return { ...withSpec(app, { hostnames: [hostOf(name)], rules }), metadata: { name, namespace } };
}
