// The manifests of Envoy Gateway's end-to-end tests, each with the objects that its test takes from other files.
import { createHash, X509Certificate } from "node:crypto";
import { readdir, readFile } from "node:fs/promises";
import path from "node:path";
import { parseAllDocuments } from "yaml";
import { fieldOf, isFields, parseJson } from "../../../operator/src/core/lib/index.ts";
import { makeSigningKey } from "../../support/key-provider.ts";
import { manifest } from "../../support/manifest.ts";
import { gatewayClass, type KubernetesObject } from "../cluster/objects.ts";
import { at, decoded, find, mapScalars, nameOf, ofKind, textAt, textsAt } from "./fields.ts";

export type Case = {
  readonly name: string;
  /** Deployments are among them. They never run, but say what the stand-ins do. */
  readonly objects: readonly KubernetesObject[];
};

export type LeftOut = { readonly name: string; readonly reason: string };

export const testNamespace = "gateway-conformance-infra";
export const sourceClass = gatewayClass("envoy-gateway", "gateway.envoyproxy.io/gatewayclass-controller");

/** Signs all tokens. It replaces the manifests' keys, whose private halves are not in the module. */
export const signingKey = makeSigningKey("stand-in", "RS256");

/** Of the tokens for a provider that names no issuer. */
export const usualIssuer = "https://issuer.example.com";

/** Each file of users gets one more, whose name is that of its Secret and whose password we know. */
export const password = "password";

const sevenKinds =
  /^kind: (?:(?:Security|BackendTraffic|ClientTraffic|EnvoyExtension)Policy|EnvoyProxy|HTTPRouteFilter|Backend)\s*$/m;

/** The files with servers that several tests share, by a word of the manifests that need them. */
const serverFiles = new Map([
  ["ext-auth", "ext-auth-service.yaml"],
  ["grpc-ext-proc", "ext-proc-service.yaml"],
  ["keycloak", "oidc-keycloak.yaml"],
]);

const obstacles: readonly (readonly [RegExp, string])[] = [
  [/ipFamily: (?:DualStack|IPv6)/, "it needs a cluster with IPv6"],
  [/^\s+wasm:/m, "its wasm plugin is not in the Go module"],
  [/^\s+dynamicModule:/m, "its native module is not in the Go module"],
  [/gateway\.envoyproxy\.io\/sds|^\s+geoIP:/m, "no stand-in replaces its SDS server or GeoIP database"],
  [/^kind: UDPRoute/m, "the comparison sends no UDP"],
];

/** Our own manifests, for what Envoy Gateway's tests lack. */
const ownCases = path.join(import.meta.dirname, "own-cases");

/** `folder` is `test/e2e` of Envoy Gateway's sources. */
export async function readCases(
  folder: string,
  isWanted: (name: string) => boolean,
): Promise<readonly (Case | LeftOut)[]> {
  const read = (file: string) => readFile(path.join(folder, file), "utf8");
  const base = [...parse(await read("base/manifests.yaml")), ...madeByTests];
  const cases: (Case | LeftOut)[] = [];
  const listed = await Promise.all(
    [path.join(folder, "testdata"), ownCases].map(async (each) =>
      (await readdir(each)).map((one) => path.join(each, one)),
    ),
  );
  for (const file of listed.flat().filter((one) => one.endsWith(".yaml"))) {
    const name = path.basename(file, ".yaml");
    const text = await readFile(file, "utf8");
    if (!sevenKinds.test(text) || !isWanted(name)) continue;
    const servers = [...serverFiles].flatMap(([word, other]) => (text.includes(word) ? `testdata/${other}` : []));
    const texts = [...(await Promise.all(servers.map(read))), text];
    const objects = completed(texts.flatMap(parse), base);
    const reason = obstacleIn(text, objects);
    cases.push(reason === undefined ? { name, objects } : { name, reason });
  }
  return cases;
}

function obstacleIn(text: string, objects: readonly KubernetesObject[]): string | undefined {
  if (!/^kind: \w+Route\s*$/m.test(text)) return "it has no route";
  const certificates = [
    ...textsAt(objects, "spec", "trustBundle"),
    ...textsAt(ofKind(objects, "Secret"), "data", "tls.crt").map(decoded),
  ];
  const hasExpired = certificates.some((pem) => new X509Certificate(pem).validToDate < new Date());
  return hasExpired ? "its certificate has expired" : obstacles.find(([sign]) => sign.test(text))?.[1];
}

const parse = (text: string): readonly KubernetesObject[] =>
  parseAllDocuments(text.replaceAll("{GATEWAY_CLASS_NAME}", sourceClass.metadata.name), { uniqueKeys: false })
    .map((document): unknown => document.toJS())
    .filter((value): value is KubernetesObject => isFields(value) && value["kind"] !== "Job")
    .map((object) => withKnownUser(mapScalars(object, adapted)));

/** The only changes to the manifests. Both implementations get them. */
function adapted(value: unknown, key: string): unknown {
  if (key === "gatewayClassName") return sourceClass.metadata.name;
  // No window of a rate limit may end during a run.
  if (key === "unit") return "Day";
  // Release 1.10 refuses an issuer without TLS.
  if (key === "issuer") return String(value).replace("http:", "https:");
  // Envoy Gateway's own process has these ports on all addresses.
  if (["port", "targetPort"].includes(key) && (value === 8080 || value === 8081)) return value + 10_000;
  const isKeySet = typeof value === "string" && Array.isArray(fieldOf(parseJson(value), "keys"));
  return isKeySet ? JSON.stringify({ keys: [signingKey.jwk] }) : value;
}

export function withKnownUser(object: KubernetesObject): KubernetesObject {
  const users = decoded(textAt(object, "data", ".htpasswd"));
  if (users === "") return object;
  const line = `${object.metadata.name}:{SHA}${createHash("sha1").update(password).digest("base64")}`;
  return { ...object, data: { ".htpasswd": btoa(`${users.trimEnd()}\n${line}\n`) } };
}

/** Objects that the tests create in Go, or that Envoy Gateway's add-ons install. */
const madeByTests: readonly KubernetesObject[] = [
  manifest(
    "Service",
    { name: "otel-collector", namespace: "monitoring" },
    { spec: { ports: [4317, 8126, 9000, 9411].map((port) => ({ name: `port-${port}`, port })) } },
  ),
  {
    apiVersion: "gateway.envoyproxy.io/v1alpha1",
    kind: "Backend",
    metadata: { name: "backend-ip", namespace: testNamespace },
    // The first stand-in has this address.
    spec: { endpoints: [{ ip: { address: "198.18.0.10", port: 18_080 } }] },
  },
];

/** Adds the objects of `base` that the others name, directly or through further ones. */
function completed(own: readonly KubernetesObject[], base: readonly KubernetesObject[]): readonly KubernetesObject[] {
  const objects = new Map(own.map((object) => [nameOf(object), object]));
  const words = new Set(JSON.stringify(own).match(/[\w-]+/g)).add("infra-backend-v1");
  const named = base.filter(
    (object) => words.has(object.metadata.name) && object.kind !== "Namespace" && !objects.has(nameOf(object)),
  );
  return named.length === 0 ? [...objects.values()] : completed([...named, ...own], base);
}

/** The Deployment whose pods a Service selects. */
export function deploymentOf(service: KubernetesObject, { objects }: Case): KubernetesObject | undefined {
  const app = textAt(service, "spec", "selector", "app");
  return ofKind(objects, "Deployment").find(
    (one) => textAt(one, "spec", "template", "metadata", "labels", "app") === app,
  );
}

export type KeyPair = { readonly name: string; readonly cert: string; readonly key: string };

export const keyPairsOf = ({ objects }: Case): readonly KeyPair[] =>
  ofKind(objects, "Secret").flatMap((secret) =>
    textsAt(secret, "data", "tls.key").map((key) => ({
      name: secret.metadata.name,
      cert: decoded(textAt(secret, "data", "tls.crt")),
      key: decoded(key),
    })),
  );

export const hasGlobalLimit = ({ objects }: Case): boolean => at(find(objects, "rateLimit"), "global").length > 0;
