// An `rbac` admits a client only by a certificate that Envoy has verified, whatever the listener accepts.
import assert from "node:assert/strict";
import { poll } from "../../support/wait.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { askByTls } from "../../support/tls-client.ts";
import { httpFilter, rules, typedFilter } from "../support/filters.ts";
import { gatewayClass, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const id = "spiffe://example.com/ann";
const typed = (type: string, more = {}) => ({
  name: "own",
  typedConfig: { "@type": `type.googleapis.com/envoy.${type}`, ...more },
});
const policy = (principal: object, action = "ALLOW") => ({
  rules: { action, policies: { p: { permissions: [{ any: true }], principals: [principal] } } },
});
const mtls = (config: object) =>
  policy({ custom: typed("extensions.rbac.principals.mtls_authenticated.v3.Config", config) });
const input = typed("extensions.matching.common_inputs.ssl.v3.UriSanInput");
const allow = { action: typed("config.rbac.v3.Action", { name: "ann" }) };

const opaque = {
  "any-name": policy({ authenticated: {} }),
  expression: policy({ authenticated: { principalName: { safeRegex: { regex: ".*" } } } }),
  "deny-others": policy({ notId: { authenticated: { principalName: { exact: id } } } }, "DENY"),
  "mtls-any": mtls({ anyValidatedClientCertificate: true }),
  "mtls-name": mtls({ sanMatcher: { sanType: "URI", matcher: { exact: id } } }),
  matcher: { matcher: { matcherTree: { input, exactMatchMap: { map: { [id]: allow } } } } },
};
const names = ["typed", ...Object.keys(opaque)];

describe("a principal for certificates, at a listener with AllowInsecureFallback", function () {
  this.timeout(120_000);
  const issuer = makeCertificate({ dnsNames: ["ca"], authority: true });
  const ann = { dnsNames: ["ann"], uris: [id] } as const;
  const [verified, selfSigned] = [makeCertificate({ ...ann, issuer }), makeCertificate(ann)];
  let [gateway, backend]: [Standalone?, EchoBackend?] = [];
  let port: number;

  before(async () => {
    [backend, port] = await Promise.all([startEchoBackend("app"), freePort()]);
    const { certificate, privateKey } = makeCertificate({ dnsNames: ["*.example"] });
    const validation = {
      mode: "AllowInsecureFallback",
      caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }],
    };
    const listeners = [{ name: "https", port, protocol: "HTTPS", tls: { certificateRefs: [{ name: "tls" }] } }];
    const all = joinDocuments(
      gatewayClass,
      manifestText("Gateway", "gw", {
        spec: { gatewayClassName: "gatewright", listeners, tls: { frontend: { default: { validation } } } },
      }),
      manifestText("ConfigMap", "ca", { data: { "ca.crt": issuer.certificate } }),
      manifestText("Secret", "tls", {
        type: "kubernetes.io/tls",
        stringData: { "tls.crt": certificate, "tls.key": privateKey },
      }),
      service("app", [backend]),
      typedFilter("typed", { rbac: { policies: [{ name: "p", principals: [{ spiffeId: id }] }] } }),
      ...Object.entries(opaque).map(([name, rbac]) => httpFilter(name, ["rbac", "RBACPerRoute", { rbac }])),
      ...names.map((name) =>
        httpRoute(
          name,
          `${name}.example`,
          rules({ filters: [filterRef(name)], backendRefs: [{ name: "app", port: 80 }] }),
        ),
      ),
    );
    gateway = await startStandalone({ files: { "all.yaml": all } });
    await poll(
      "Envoy answers",
      async () => /^\d+$/.exec((await askByTls({ port, host: "typed.example" })).answer)?.[0],
      60_000,
    );
  });

  after(async () => {
    await gateway?.close();
    await backend?.close();
  });

  for (const name of names)
    it(`admits only the verified certificate in the form ${name}`, async () => {
      const clients = [{ shows: verified }, { shows: selfSigned }, {}];
      const outcomes = await Promise.all(
        clients.map((client) => askByTls({ port, host: `${name}.example`, ...client })),
      );
      assert.deepEqual(
        outcomes.map(({ answer }) => answer),
        ["200", "403", "403"],
      );
    });
});
