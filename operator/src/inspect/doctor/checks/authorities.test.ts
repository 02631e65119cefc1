import assert from "node:assert/strict";
import { makeCertificate } from "../../../../../test/support/certificates.ts";
import { belowIntermediate, opensslAuthority, secretDataOf } from "../../../../../test/support/foreign-authorities.ts";
import type { SecretData } from "../../../cluster/identity/index.ts";
import type { ApiServer } from "../../../cluster/kubernetes/index.ts";
import { createFakeApiServer } from "../../../cluster/kubernetes/testing/index.ts";
import { runDoctorChecks } from "../examine.ts";

const controllerName = "gatewright.dev/gateway-controller";
const containers = [{ name: "operator", args: ["--mesh-namespace=mesh"] }];
const ofClass = { metadata: { name: "ours" }, spec: { controllerName, parametersRef: { name: "settings" } } };

/** What the check says of a cluster that has only this CA. */
async function says(data: SecretData, name = "gatewright-ca"): Promise<string> {
  const objects: Readonly<Record<string, object>> = {
    gatewright: { spec: { template: { spec: { containers } } } },
    gatewayclasses: { items: [ofClass] },
    gateways: { items: [] },
    settings: { spec: { mesh: { enabled: true, identity: { trustDomain: "example.com" } } } },
    [name]: { metadata: { namespace: "system", name }, data },
  };
  const api: ApiServer = {
    ...createFakeApiServer(),
    request: async ({ path }) => {
      const body = objects[path.split("/").at(-1) ?? ""];
      return { status: body === undefined ? 404 : 200, body };
    },
  };
  const options = { namespace: "system", mesh: false, kubernetesVersion: "v1.37.2", controllerName, nowMs: Date.now() };
  return (await runDoctorChecks(api, options)).results
    .filter(({ check }) => check === "authorities")
    .map(({ verdict, message }) => `${verdict} ${message}`)
    .join("\n");
}

const inDays = (days: number) => new Date(Date.now() + days * 86_400_000);
const withExtension = (extension: string) =>
  secretDataOf(opensslAuthority({ subject: "/CN=ca", extensions: [extension] }));

describe("the check of the operator's CAs", function () {
  this.timeout(20_000);

  it("names a CA that expires soon, or is not valid", async () => {
    const dated = (dates: object) =>
      says(secretDataOf(makeCertificate({ dnsNames: ["ca"], authority: true, ...dates })));
    assert.match(await dated({ notAfter: inDays(15) }), /^ok/);
    assert.match(
      await dated({ notAfter: inDays(13) }),
      /^warning the CA in the Secret system\/gatewright-ca expires at \S+$/,
    );
    assert.match(await dated({ notAfter: new Date(1_000) }), /^error .* expired at 1970-01-01/);
    assert.match(await dated({ notBefore: inDays(1) }), /^error .* is not valid before/);
  });

  it("finds a CA with which we cannot sign", async () => {
    const cases: readonly (readonly [SecretData, RegExp])[] = [
      [{ ...secretDataOf(opensslAuthority()), "tls.key": btoa(opensslAuthority().privateKey) }, /does not belong/],
      [secretDataOf(opensslAuthority({ key: "ed448" })), /tls\.key is of type ed448/],
      [secretDataOf(opensslAuthority({ key: "rsa:512" })), /do not work: .*small/i],
      [withExtension("keyUsage=digitalSignature"), /lacks keyCertSign/],
      [withExtension("extendedKeyUsage=serverAuth"), /a client's certificate .*INVALID_PURPOSE/],
      [withExtension("extendedKeyUsage=clientAuth"), /a server's certificate .*INVALID_PURPOSE/],
      [withExtension("nameConstraints=permitted;DNS:example.com"), /a server's certificate .*name constraint/],
      [withExtension("1.2.3.4=critical,ASN1:NULL"), /a server's certificate .*critical/],
    ];
    for (const [data, expected] of cases) {
      const result = await says(data);
      assert.match(result, /^error/);
      assert.match(result, expected);
    }
  });

  it("tries the mesh's CA with the mesh's trust domain", async () => {
    const limitedTo = (domain: string) =>
      says(withExtension(`nameConstraints=permitted;URI:${domain}`), "gatewright-mesh-ca");
    assert.match(await limitedTo("example.com"), /^ok/);
    assert.match(await limitedTo("cluster.local"), /^error the CA in the Secret system\/gatewright-mesh-ca signs/);
  });

  it("warns if ca.crt has a CA above the signing one", async () => {
    const root = opensslAuthority({ subject: "/CN=company" });
    const own = opensslAuthority({ issuer: root });
    assert.match(await says(secretDataOf(own, { trusted: root })), /^warning .* issuer CN=company .* any Envoy/);
    assert.match(await says(belowIntermediate(), "gatewright-mesh-ca"), /^warning .* issuer CN=root .* of the mesh$/);
    assert.match(await says(secretDataOf(own, { chain: [root] })), /^ok/);
    assert.match(await says(secretDataOf(root, { trusted: root })), /^ok/);
    assert.match(await says(secretDataOf(root, { trusted: opensslAuthority() })), /^ok/, "as during a rotation");
  });
});
