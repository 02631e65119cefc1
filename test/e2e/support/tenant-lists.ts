// Listeners that ask for client certificates, with the revocation lists of their teams.
import { type Certificate, extensions, makeCertificate, makeRevocationList } from "../../support/certificates.ts";
import type { Manifest } from "../../support/manifest.ts";
import { object, routeOf } from "./two-teams.ts";

const server = makeCertificate({ dnsNames: ["*.test"] });

function teamWith(authority: Certificate) {
  const client = (name: string) => makeCertificate({ dnsNames: [name], issuer: authority });
  return { authority, ann: client("ann"), bob: client("bob") };
}

export const clientsOfA = teamWith(makeCertificate({ dnsNames: ["ca"], authority: true }));

/** Its CA has the name of A's. Only Envoy verifies its signatures, so damaged lists can get that far. */
export const clientsOfB = teamWith(makeCertificate({ dnsNames: ["ca"], authority: true, key: { kind: "ed25519" } }));

/** A ListenerSet for the host `NAME.test`, which leads to `service`. */
export function listenerWith(
  key: string,
  port: number,
  service: string,
  authority: Certificate,
  lists: string,
): readonly Manifest[] {
  const [, name = ""] = key.split("/");
  const tls = { certificateRefs: [{ name }], options: { "gatewright.dev/client-ca": `ConfigMap/${name}` } };
  const listeners = [{ name: "tls", port, protocol: "HTTPS", hostname: `${name}.test`, tls }];
  const stringData = { "tls.crt": server.certificate, "tls.key": server.privateKey };
  return [
    object("v1", "Secret", key, { type: "kubernetes.io/tls", stringData }),
    object("v1", "ConfigMap", key, { data: { "ca.crt": authority.certificate, "ca.crl": lists } }),
    object("gateway.networking.k8s.io/v1", "ListenerSet", key, {
      spec: { parentRef: { name: "gw", namespace: "team-a" }, listeners },
    }),
    routeOf(key, {
      parentRefs: [{ kind: "ListenerSet", name }],
      rules: [{ backendRefs: [{ name: service, port: 80 }] }],
    }),
  ];
}

/** Whatever B's list is, it does not admit `bob`. `admitsAnn` is undefined where that depends on the damage. */
type ListOfB = {
  readonly kind: string;
  readonly authority: Certificate;
  readonly lists: string;
  readonly admitsAnn?: boolean;
};

function withByteChanged(pem: string, random: () => number): string {
  const der = Buffer.from(pem.replaceAll(/-----.*-----/g, ""), "base64");
  const at = Math.floor(random() * der.length);
  der.writeUInt8(der.readUInt8(at) ^ (1 + Math.floor(random() * 255)), at);
  return `-----BEGIN X509 CRL-----\n${der.toString("base64").replaceAll(/.{1,64}/g, "$&\n")}-----END X509 CRL-----\n`;
}

export function listsOfB(random: () => number): readonly ListOfB[] {
  const { authority, bob } = clientsOfB;
  const list = (from: string, to: string, revoked = [bob], more: readonly Buffer[] = []) =>
    makeRevocationList(authority, revoked, { thisUpdate: new Date(from), nextUpdate: new Date(to), extensions: more });
  const good = list("2020", "2049");
  // It nearly fills a ConfigMap.
  const many = Array.from({ length: 24_000 }, (_, at) => ({ ...bob, commonName: String(10_000_000 + at) }));
  return [
    { kind: "huge", lists: list("2020", "2049", [...many, bob]), admitsAnn: true },
    { kind: "expired", lists: list("2020", "2021"), admitsAnn: false },
    { kind: "early", lists: list("2048", "2049"), admitsAnn: false },
    { kind: "empty", lists: "", admitsAnn: false },
    { kind: "cut", lists: good.slice(0, Math.floor(random() * (good.length - 10))), admitsAnn: false },
    { kind: "delta", lists: list("2020", "2049", [bob], [extensions.deltaList()]), admitsAnn: false },
    {
      kind: "borrowed",
      authority: clientsOfA.authority,
      lists: list("2020", "2049", [clientsOfA.ann, clientsOfA.bob]),
      admitsAnn: false,
    },
    ...Array.from({ length: 12 }, (_, at) => ({ kind: `damaged-${at}`, lists: withByteChanged(good, random) })),
  ].map((each) => ({ authority, ...each }));
}
