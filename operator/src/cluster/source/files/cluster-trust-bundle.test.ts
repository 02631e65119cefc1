// ClusterTrustBundles and the objects that refer to them, in files: with the released CRDs and with our overlay.
import assert from "node:assert/strict";
import { makeCertificate } from "../../../../../test/support/certificates.ts";
import { bareManifest } from "../../../../../test/support/manifest.ts";
import { readObjects } from "./read-object.ts";

const authority = makeCertificate({ dnsNames: ["authority"], authority: true });
const leaf = makeCertificate({ dnsNames: ["leaf"] });

const policy = (validation: object) =>
  bareManifest("BackendTLSPolicy", "a", {
    targetRefs: [{ group: "", kind: "Service", name: "app" }],
    validation: { hostname: "app.example.com", ...validation },
  });

const gateway = (validation: object, perPort: object = {}) =>
  bareManifest("Gateway", "a", {
    gatewayClassName: "gatewright",
    listeners: [{ name: "web", port: 80, protocol: "HTTP" }],
    tls: { frontend: { default: { validation }, ...perPort } },
  });

const bundle = (trustBundle: string, name = "platform", signerName?: string) =>
  bareManifest("ClusterTrustBundle", name, { ...(signerName !== undefined && { signerName }), trustBundle });

const ref = { name: "example.com:internal-signer:v1" };
const references = [{ group: "", kind: "ConfigMap", name: "ca" }];
const unified = { group: "certificates.k8s.io", kind: "ClusterTrustBundle", name: "platform" };

const good: Readonly<Record<string, object>> = {
  "a policy with the overlay's field": policy({ clusterTrustBundleRef: ref }),
  "a policy with the released field": policy({ caCertificateRefs: [unified] }),
  "a Gateway with the overlay's field": gateway({ clusterTrustBundleRef: ref }),
  "a Gateway with both fields": gateway({ clusterTrustBundleRef: ref, caCertificateRefs: references }),
  "a Gateway with the released field": gateway({ caCertificateRefs: [unified] }),
  "a Gateway's port with the overlay's field": gateway(
    { caCertificateRefs: references },
    { perPort: [{ port: 443, tls: { validation: { clusterTrustBundleRef: ref } } }] },
  ),
  "a bundle": bundle(authority.certificate),
  "a bundle of a signer": bundle(
    authority.certificate,
    "example.com:internal-signer:v1",
    "example.com/internal-signer",
  ),
  "a bundle in another version": { ...bundle(authority.certificate), apiVersion: "certificates.k8s.io/v1beta1" },
};

const oneOf =
  /exactly one of the fields in \[caCertificateRefs clusterTrustBundleRef wellKnownCACertificates\] must be set/;

const bad: Readonly<Record<string, readonly [object, RegExp]>> = {
  "two sources of CA certificates": [policy({ clusterTrustBundleRef: ref, caCertificateRefs: references }), oneOf],
  "a bundle beside wellKnownCACertificates": [
    policy({ clusterTrustBundleRef: ref, wellKnownCACertificates: "System" }),
    oneOf,
  ],
  "all three": [
    policy({ clusterTrustBundleRef: ref, caCertificateRefs: references, wellKnownCACertificates: "System" }),
    oneOf,
  ],
  "no source of CA certificates": [policy({}), /exactly one of the fields in/],
  "no reference": [policy({ caCertificateRefs: [] }), /should have at least 1 items/],
  "another kind": [
    policy({ clusterTrustBundleRef: { ...ref, kind: "ConfigMap" } }),
    /must reference a ClusterTrustBundle/,
  ],
  "another group": [policy({ clusterTrustBundleRef: { ...ref, group: "" } }), /must reference a ClusterTrustBundle/],
  "no name": [policy({ clusterTrustBundleRef: {} }), /name: Required value/],
  "an unknown field": [policy({ clusterTrustBundleRef: { ...ref, namespace: "a" } }), /unknown field.*namespace/],
  "another kind on a Gateway": [
    gateway({ clusterTrustBundleRef: { ...ref, kind: "Secret" } }),
    /must reference a ClusterTrustBundle/,
  ],
  "no references on a Gateway": [gateway({}), /caCertificateRefs: Required value/],
  "an empty list of references beside a bundle": [
    gateway({ clusterTrustBundleRef: ref, caCertificateRefs: [] }),
    /should have at least 1 items/,
  ],
  "a bundle with a namespace": [
    gateway({ caCertificateRefs: [{ ...unified, namespace: "infra" }] }),
    /ClusterTrustBundle references must not specify namespace/,
  ],
  "a bundle with a private key": [
    bundle(authority.certificate + authority.privateKey),
    /spec\.trustBundle: Invalid value: "<value omitted>": entry 1 has bad block type: PRIVATE KEY/,
  ],
  "an empty bundle": [bundle(""), /at least one trust anchor must be provided/],
  "a bundle with a server's certificate": [bundle(leaf.certificate), /entry 0 does not have the CA bit set/],
  "a bundle with a duplicate certificate": [
    bundle(authority.certificate + authority.certificate),
    /duplicate trust anchor \(indices \[0 1\]\)/,
  ],
  "a bundle that is too long": [bundle(`${authority.certificate}${"#".repeat(1024 * 1024)}`), /Too long/],
  "a name with a colon but no signer": [bundle(authority.certificate, "a:b"), /without signer name must not have ":"/],
  "a name without the signer's prefix": [
    bundle(authority.certificate, "platform", "example.com/signer"),
    /must be named with prefix example\.com:signer:/,
  ],
  "an invalid signer name": [
    bundle(authority.certificate, "signer:v1", "signer"),
    /must be a fully qualified domain and path/,
  ],
};

const errorsOf = (object: object) =>
  readObjects(object).problems.flatMap(({ severity, message }) => (severity === "error" ? [message] : []));

describe("ClusterTrustBundles in files", () => {
  for (const [title, object] of Object.entries(good))
    it(`accept ${title}`, () => {
      assert.deepEqual(readObjects(object).problems, []);
      assert.equal(readObjects(object).objects.length, 1);
    });

  it("get the defaults of the overlay's field", () => {
    const [read] = readObjects(policy({ clusterTrustBundleRef: ref })).objects;
    assert.ok(read?.kind === "BackendTLSPolicy" && "spec" in read.object);
    assert.partialDeepStrictEqual(read.object.spec, {
      validation: {
        clusterTrustBundleRef: { group: "certificates.k8s.io", kind: "ClusterTrustBundle", name: ref.name },
      },
    });
  });

  for (const [title, [object, message]] of Object.entries(bad))
    it(`reject ${title}`, () => {
      assert.match(errorsOf(object).join("\n"), message);
      assert.doesNotMatch(errorsOf(object).join("\n"), /BEGIN/);
      assert.deepEqual(readObjects(object).objects, []);
    });
});
