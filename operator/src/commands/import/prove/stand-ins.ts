// Replaces everything outside of the imported objects: Services by echo servers on loopback, Secrets by new ones, ports by free ones.
import { hash } from "node:crypto";
import { createServer } from "node:net";
import { createAuthority, issueCertificate, lifetimeFrom } from "../../../cluster/identity/index.ts";
import { type Fields, fieldsOf, isFields, listOf, textOf } from "../../../core/lib/index.ts";
import { manifest } from "../convert/output.ts";
import { dig, keyOf, type SourceObject } from "../input/objects.ts";
import { qualified, type Reference } from "../nginx/values.ts";
import { type Credentials, listen, loopback } from "./echo.ts";
import { login } from "./proof.ts";

const standInName = "stand-in.invalid";

export type Certificates = { readonly authority: string; readonly server: Credentials; readonly client: Credentials };

export async function createCertificates(): Promise<Certificates> {
  const lifetime = lifetimeFrom(Date.now(), 90 * 86_400_000);
  const authority = await createAuthority(lifetime);
  const issue = async (use: "server" | "client") => {
    const { certificate, privateKey } = await issueCertificate(
      authority,
      { commonName: use, dnsNames: [standInName], use },
      lifetime,
    );
    return { cert: certificate, key: privateKey.reveal() };
  };
  return { authority: authority.certificate, server: await issue("server"), client: await issue("client") };
}

export async function freePorts(count: number): Promise<readonly number[]> {
  const servers = Array.from({ length: count }, () => createServer());
  const ports = await Promise.all(servers.map(listen));
  await Promise.all(servers.map((server) => server[Symbol.asyncDispose]()));
  return ports;
}

/** The values of the named fields, at any depth. */
function valuesOf(value: unknown, names: readonly string[]): readonly unknown[] {
  if (Array.isArray(value)) return value.flatMap((item) => valuesOf(item, names));
  return Object.entries(fieldsOf(value)).flatMap(([name, inner]) =>
    names.includes(name) ? inner : valuesOf(inner, names),
  );
}

const referenceOf = (value: unknown, { namespace }: SourceObject): Reference =>
  typeof value === "string"
    ? qualified(value.replace(/^\w+\//, ""), namespace)
    : { namespace: textOf(dig(value, "namespace")) || namespace, name: textOf(dig(value, "name")) };

/** `id` is `namespace/name:port`. */
export type ServicePort = Reference & { readonly id: string; readonly port: number; readonly fields: Fields };

/**
 * The Service ports that the objects refer to. `known` returns the fields of the real port: its appProtocol, and its
 * name, which policies target.
 */
export function servicePorts(
  objects: readonly SourceObject[],
  known: (id: string) => Fields | undefined,
): readonly ServicePort[] {
  const ports = objects.flatMap((object) =>
    valuesOf(object.value["spec"], ["backendRef", "backendRefs"]).map((value): ServicePort => {
      const [service, port] = [referenceOf(value, object), Number(dig(value, "port"))];
      const id = `${keyOf(service)}:${port}`;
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

export const services = (ports: readonly ServicePort[]): readonly Fields[] =>
  [...Map.groupBy(ports, keyOf)].map(([key, all]) =>
    manifest("Service", qualified(key, ""), { ports: all.map(({ port, fields }) => ({ port, ...fields })) }),
  );

export const endpointSlice = (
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

export function secrets(objects: readonly SourceObject[], { authority, server }: Certificates): readonly Fields[] {
  const users = `${login.user}:{SHA}${hash("sha1", login.password, "base64")}\n`;
  const stringData = {
    "tls.crt": server.cert,
    "tls.key": server.key,
    "ca.crt": authority,
    auth: users,
    ".htpasswd": users,
  };
  const references = objects.flatMap((object) =>
    object.kind === "BackendTLSPolicy"
      ? { namespace: object.namespace, name: standInName }
      : valuesOf(object.value["spec"], [
          "certificateRefs",
          "clientCertificateRef",
          "usersFrom",
          "gatewright.dev/client-ca",
        ]).map((value) => referenceOf(value, object)),
  );
  return [...new Set(references.map(keyOf))].map((key) => ({
    ...manifest("Secret", qualified(key, "")),
    type: "kubernetes.io/tls",
    stringData,
  }));
}

/** Names a port of a Gateway. */
export const socketOf = (gateway: string, port: unknown): string => `${gateway}:${String(port)}`;

function gatewayOf(object: SourceObject): string {
  return keyOf(object.kind === "Gateway" ? object : referenceOf(dig(object.value, "spec", "parentRef"), object));
}

const listenersOf = ({ value }: SourceObject) => listOf(dig(value, "spec", "listeners")).filter(isFields);

export const socketsOf = (objects: readonly SourceObject[]): readonly string[] => [
  ...new Set(objects.flatMap((object) => listenersOf(object).map(({ port }) => socketOf(gatewayOf(object), port)))),
];

/** The object as the proof serves it. Kinds that could lead traffic off this machine are left out. */
export function localized(object: SourceObject, ports: ReadonlyMap<string, number | undefined>): readonly Fields[] {
  const { addresses: _, telemetry: __, ...spec } = fieldsOf(object.value["spec"]);
  const changed = (fields: Fields) => [{ ...object.value, spec: { ...spec, ...fields } }];
  switch (object.kind) {
    case "Gateway":
    case "ListenerSet":
      return changed({
        listeners: listenersOf(object).map((each) => ({
          ...each,
          port: ports.get(socketOf(gatewayOf(object), each["port"])),
        })),
      });
    case "MeshConfig":
      return changed({
        // Lets probes claim any client address.
        clients: { ...fieldsOf(spec["clients"]), proxyProtocol: "Required" },
        // The GeoIP databases are replaced by an empty file: a proof downloads nothing, and compares no header that
        // comes from them.
        ...(spec["geoIP"] !== undefined && { geoIP: { countryDatabase: noDatabase, asnDatabase: noDatabase } }),
      });
    case "BackendTLSPolicy":
      return changed({
        validation: { hostname: standInName, caCertificateRefs: [{ group: "", kind: "Secret", name: standInName }] },
      });
    default:
      return ["Service", "EndpointSlice", "Secret", "TrafficExtension"].includes(object.kind) ? [] : [object.value];
  }
}

const noDatabase = { url: "file:///dev/null" };
