// Builds the stubs with which `import --prove` runs on this machine alone: echo servers on loopback for Services,
// generated Secrets, and free ports for listeners.
import { hash } from "node:crypto";
import { createServer } from "node:net";
import { createAuthority, issueCertificate, validityFrom } from "../../../cluster/identity/index.ts";
import { type Fields, fieldsOf, isFields, listOf, textOf } from "../../../core/lib/index.ts";
import { createManifest } from "../convert/output.ts";
import { dig, namespacedName, type SourceObject } from "../input/objects.ts";
import { type NamespacedName, parseNamespacedRef } from "../nginx/values.ts";
import { type KeyAndCertificate, listenOnLoopback, loopback } from "./echo.ts";
import { testLogin } from "./proof.ts";

const stubName = "stand-in.invalid";

export type TestCertificates = {
  readonly authority: string;
  readonly server: KeyAndCertificate;
  readonly client: KeyAndCertificate;
};

export async function createTestCertificates(): Promise<TestCertificates> {
  const lifetime = validityFrom(Date.now(), 90 * 86_400_000);
  const authority = await createAuthority(lifetime);
  const issue = async (use: "server" | "client") => {
    const { certificate, privateKey } = await issueCertificate(
      authority,
      { commonName: use, dnsNames: [stubName], use },
      lifetime,
    );
    return { cert: certificate, key: privateKey.reveal() };
  };
  return { authority: authority.certificate, server: await issue("server"), client: await issue("client") };
}

export async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  const ports = await Promise.all(servers.map(listenOnLoopback));
  await Promise.all(servers.map((server) => server[Symbol.asyncDispose]()));
  return ports;
}

/** The values of the named fields, at any depth. */
function findFieldValues(value: unknown, names: readonly string[]): readonly unknown[] {
  if (Array.isArray(value)) return value.flatMap((item) => findFieldValues(item, names));
  return Object.entries(fieldsOf(value)).flatMap(([name, inner]) =>
    names.includes(name) ? inner : findFieldValues(inner, names),
  );
}

const referenceOf = (value: unknown, { namespace }: SourceObject): NamespacedName =>
  typeof value === "string"
    ? parseNamespacedRef(value.replace(/^\w+\//, ""), namespace)
    : { namespace: textOf(dig(value, "namespace")) || namespace, name: textOf(dig(value, "name")) };

/** `id` is `namespace/name:port`. */
export type ServicePort = NamespacedName & { readonly id: string; readonly port: number; readonly fields: Fields };

/** The Service ports that the objects refer to. `known` returns the name and appProtocol of the real port. */
export function servicePorts(
  objects: readonly SourceObject[],
  known: (id: string) => Fields | undefined,
): readonly ServicePort[] {
  const ports = objects.flatMap((object) =>
    findFieldValues(object.value["spec"], ["backendRef", "backendRefs"]).map((value): ServicePort => {
      const [service, port] = [referenceOf(value, object), Number(dig(value, "port"))];
      const id = `${namespacedName(service)}:${port}`;
      return {
        ...service,
        id,
        port,
        fields:
          object.kind === "UDPRoute"
            ? { name: `udp-${port}`, protocol: "UDP" }
            : { name: `port-${port}`, ...known(id) },
      };
    }),
  );
  return [...new Map(ports.map((each) => [`${each.id} ${textOf(each.fields["protocol"])}`, each])).values()];
}

export const proofStubServices = (ports: readonly ServicePort[]): readonly Fields[] =>
  [...Map.groupBy(ports, namespacedName)].map(([key, all]) =>
    createManifest("Service", parseNamespacedRef(key, ""), {
      ports: all.map(({ port, fields }) => ({ port, ...fields })),
    }),
  );

export const proofStubEndpointSlice = (
  { namespace, name, fields }: ServicePort,
  pod: number,
  port: number | undefined,
): Fields => ({
  apiVersion: "discovery.k8s.io/v1",
  kind: "EndpointSlice",
  metadata: {
    namespace,
    name: `${name}.${textOf(fields["name"])}.${pod}`,
    labels: { "kubernetes.io/service-name": name },
  },
  addressType: "IPv4",
  ports: [{ ...fields, port: port ?? 1 }],
  endpoints: port === undefined ? [] : [{ addresses: [loopback] }],
});

export function proofStubSecrets(
  objects: readonly SourceObject[],
  { authority, server }: TestCertificates,
): readonly Fields[] {
  const users = `${testLogin.user}:{SHA}${hash("sha1", testLogin.password, "base64")}\n`;
  const stringData = {
    "tls.crt": server.cert,
    "tls.key": server.key,
    "ca.crt": authority,
    auth: users,
    ".htpasswd": users,
  };
  const references = objects.flatMap((object) =>
    object.kind === "BackendTLSPolicy"
      ? { namespace: object.namespace, name: stubName }
      : findFieldValues(object.value["spec"], [
          "certificateRefs",
          "clientCertificateRef",
          "usersFrom",
          "gatewright.dev/client-ca",
        ]).map((value) => referenceOf(value, object)),
  );
  return [...new Set(references.map(namespacedName))].map((key) => ({
    ...createManifest("Secret", parseNamespacedRef(key, "")),
    type: "kubernetes.io/tls",
    stringData,
  }));
}

/** Names a port of a Gateway. */
export const gatewayPortKey = (gateway: string, port: unknown): string => `${gateway}:${String(port)}`;

function gatewayOf(object: SourceObject): string {
  return namespacedName(
    object.kind === "Gateway" ? object : referenceOf(dig(object.value, "spec", "parentRef"), object),
  );
}

const listenersOf = ({ value }: SourceObject) => listOf(dig(value, "spec", "listeners")).filter(isFields);

export const gatewayPortKeys = (objects: readonly SourceObject[]): readonly string[] => [
  ...new Set(
    objects.flatMap((object) => listenersOf(object).map(({ port }) => gatewayPortKey(gatewayOf(object), port))),
  ),
];

/** The object as the proof serves it. Kinds that could lead traffic off this machine are left out. */
export function toLocalObject(object: SourceObject, ports: ReadonlyMap<string, number | undefined>): readonly Fields[] {
  const { addresses: _, telemetry: __, ...spec } = fieldsOf(object.value["spec"]);
  const changed = (fields: Fields) => [{ ...object.value, spec: { ...spec, ...fields } }];
  switch (object.kind) {
    case "Gateway":
    case "ListenerSet":
      return changed({
        listeners: listenersOf(object).map((each) => ({
          ...each,
          port: ports.get(gatewayPortKey(gatewayOf(object), each["port"])),
        })),
      });
    case "MeshConfig":
      return changed({
        // Lets probes claim any client address.
        clients: { ...fieldsOf(spec["clients"]), proxyProtocol: "Required" },
        // The GeoIP databases are replaced by an empty file: a proof downloads nothing, and compares no header that
        // comes from them.
        ...(spec["geoIP"] !== undefined && { geoIP: { countryDatabase: emptyDatabase, asnDatabase: emptyDatabase } }),
      });
    case "BackendTLSPolicy":
      return changed({
        validation: { hostname: stubName, caCertificateRefs: [{ group: "", kind: "Secret", name: stubName }] },
      });
    default:
      return ["Service", "EndpointSlice", "Secret", "TrafficExtension"].includes(object.kind) ? [] : [object.value];
  }
}

const emptyDatabase = { url: "file:///dev/null" };
