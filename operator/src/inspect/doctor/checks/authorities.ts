import { X509Certificate } from "node:crypto";
import { kinds } from "@gatewright/crd-types";
import type { Secret } from "@gatewright/crd-types/core/v1";
import {
  type CaTrust,
  type CertificateSubject,
  parseTrust,
  proxyUri,
  testCaHandshake,
} from "../../../cluster/identity/index.ts";
import { nodesConfiguration, nodeSpiffeId } from "../../../core/ir/index.ts";
import { isIssuedBy, splitCertificates, validityPeriodOf } from "../../../core/lib/index.ts";
import { defaultTrustDomain, subjectTitleOf, warningMs } from "../../../gatewayapi/index.ts";
import { readClassSettings } from "../class-settings.ts";
import type { ClusterFacts, DoctorCheck } from "../cluster-facts.ts";
import { resourcePathOf } from "../reader.ts";
import { type DoctorResult, error, problemsOrOk, warning } from "../result.ts";

/**
 * Describes one CA. `name` is its Secret's. `server` and `client` are typical certificates that it signs, for a test
 * handshake. `holder` says whom a forged certificate could impersonate.
 */
type CaPurpose = {
  readonly name: string;
  readonly server: CertificateSubject;
  readonly client: CertificateSubject;
  readonly holder: string;
};

/** Checks the CAs with which the operator signs. No status has them. */
export const checkAuthorities: DoctorCheck = async (cluster) => {
  const { reader, namespace, nowMs } = cluster;
  const results = await Promise.all(
    (await expectedAuthorities(cluster)).map(async (purpose) => {
      const secret = await reader.get<Secret>(resourcePathOf(kinds.Secret, namespace, purpose.name));
      return secret && (await diagnoseAuthority(secret, purpose, nowMs));
    }),
  );
  const found = results.filter((each) => each !== undefined);
  if (found.length === 0) return [];
  return problemsOrOk(found.flat(), "the operator's CAs can sign, and are valid for more than 14 days");
};

async function expectedAuthorities(cluster: ClusterFacts): Promise<readonly CaPurpose[]> {
  const { flag } = (await cluster.installation()) ?? {};
  if (flag === undefined) return [];
  const commonName = "gatewright";
  const xdsCa: CaPurpose = {
    name: flag("--identity-secret")[0] ?? "gatewright-ca",
    server: { commonName, dnsNames: [...flag("--ads-name"), `gatewright.${cluster.namespace}.svc`], use: "server" },
    client: { commonName, uris: [proxyUri(nodesConfiguration)], use: "client" },
    holder: "any Envoy and read its keys",
  };
  if (flag("--mesh-namespace").length === 0) return [xdsCa];
  const { classes = [] } = (await cluster.served()) ?? {};
  const settings = await Promise.all(classes.map((each) => readClassSettings(each, cluster)));
  const domain = settings.find(({ mesh }) => mesh?.enabled)?.mesh?.identity?.trustDomain ?? defaultTrustDomain;
  const peer: CertificateSubject = { commonName, uris: [nodeSpiffeId(domain, "test")], use: "both" };
  return [xdsCa, { name: "gatewright-mesh-ca", server: peer, client: peer, holder: "any workload of the mesh" }];
}

async function diagnoseAuthority(
  { metadata, data = {} }: Secret,
  purpose: CaPurpose,
  nowMs: number,
): Promise<readonly DoctorResult[]> {
  const caTitle = `the CA in the Secret ${metadata.namespace}/${metadata.name}`;
  const isOperatorManaged = metadata.labels?.["app.kubernetes.io/managed-by"] === "gatewright";
  const advice = (action: string) =>
    isOperatorManaged
      ? "the operator renews it by itself, so read its log and check its clock"
      : `${action} it: the operator never writes a Secret that you have created`;
  const parsed = parseTrust(data);
  if (parsed.kind === "unusable") return [error(`${caTitle} cannot be used: ${parsed.message}`, advice("replace"))];
  const { trust } = parsed;
  const { fromMs, untilMs } = validityPeriodOf(trust.authority.certificate);
  const [from, until] = [fromMs, untilMs].map((ms) => new Date(ms).toISOString());
  if (nowMs < fromMs) return [error(`${caTitle} is not valid before ${from}`, advice("renew"))];
  if (nowMs >= untilMs) return [error(`${caTitle} expired at ${until}`, advice("renew"))];

  const problems: DoctorResult[] = [];
  const failure = await testCaHandshake(trust, purpose.server, purpose.client);
  if (failure !== undefined) {
    const names = [...(purpose.server.dnsNames ?? []), ...(purpose.client.uris ?? [])].join(" and ");
    const needs = `use a CA that may sign for servers and clients, with names such as ${names}; check its issuers in ca.crt too`;
    problems.push(error(`${caTitle} signs certificates that do not work: ${failure}`, needs));
  }
  if (nowMs + warningMs >= untilMs) problems.push(warning(`${caTitle} expires at ${until}`, advice("renew")));
  const issuer = trustedIssuerOf(trust, Buffer.from(data["tls.crt"] ?? "", "base64").toString());
  if (issuer !== undefined)
    problems.push(
      warning(
        `${caTitle} has its issuer ${issuer} in ca.crt, so whoever gets a certificate from that issuer can pose as ${purpose.holder}`,
        "remove the issuer from ca.crt; cert-manager would put it back, so there use a selfSigned Issuer",
      ),
    );
  return problems;
}

/** The name of a trusted CA above the signing one. A copy of the signing CA, with the same key, does not count. */
function trustedIssuerOf({ authority, bundle }: CaTrust, chain: string): string | undefined {
  const { publicKey } = new X509Certificate(authority.certificate);
  const issuer = splitCertificates(bundle).find(
    (pem) =>
      !new X509Certificate(pem).publicKey.equals(publicKey) &&
      splitCertificates(chain).some((each) => isIssuedBy(each, pem)),
  );
  return issuer && subjectTitleOf(new X509Certificate(issuer));
}
