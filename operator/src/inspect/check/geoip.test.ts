import assert from "node:assert/strict";
import { manifest } from "../../../../test/support/manifest.ts";
import { check } from "./check.ts";

const api = "gateway.networking.k8s.io";
const ours = (kind: string, namespace: string, spec: object) => ({
  apiVersion: "config.aether.io/v1",
  kind,
  metadata: { name: "a", namespace },
  spec,
});

/** What `check` says of a class with these databases, and of an HTTPFilter. */
function findingsOf(geoIP: object | undefined, filter: object, ...more: readonly object[]): string {
  const parametersRef = { group: "config.aether.io", kind: "MeshConfig", name: "a", namespace: "gatewright-system" };
  const spec = { controllerName: "gatewright.dev/gateway-controller", parametersRef };
  const objects = [
    { apiVersion: `${api}/v1`, kind: "GatewayClass", metadata: { name: "ours" }, spec },
    ours("MeshConfig", "gatewright-system", { geoIP }),
    ours("HTTPFilter", "shop", { ...filter, targetRefs: [{ group: api, kind: "Gateway", name: "a" }] }),
    {
      ...ours("Gateway", "shop", {
        gatewayClassName: "ours",
        listeners: [{ name: "web", port: 80, protocol: "HTTP" }],
      }),
      apiVersion: `${api}/v1`,
    },
    ...more,
  ];
  const bytes = Buffer.from(objects.map((each) => `---\n${JSON.stringify(each)}\n`).join(""));
  const { findings } = check([{ name: "a.yaml", bytes }], {
    channel: "experimental",
    isComplete: true,
    controllerName: spec.controllerName,
    gatewayClass: "ours",
    rootNamespace: "gatewright-system",
    nowMs: 0,
  });
  return JSON.stringify(findings);
}

describe("check of countries and networks", () => {
  const url = "https://geo.example.com/countries.mmdb";
  const countries = { countryDatabase: { url } };
  const headers = { geoIP: { countryHeader: "x-country" } };
  const allowing = (principal: object) => ({ rbac: { policies: [{ name: "p", principals: [principal] }] } });

  it("finds no error where the class names the database", () => {
    for (const filter of [headers, allowing({ countries: ["DE"] })])
      assert.doesNotMatch(findingsOf(countries, filter), /"severity":"error"/);
  });

  const mistakes: readonly (readonly [string, object | undefined, object, RegExp])[] = [
    ["no database", undefined, headers, /set spec.geoIP.countryDatabase in the MeshConfig of a class/],
    ["only the other database", countries, allowing({ asns: [1] }), /set spec.geoIP.asnDatabase/],
    ["a code in lower case", countries, allowing({ countries: ["de"] }), /principals\[0\].countries\[0\]/],
    ["a code that no database has", countries, allowing({ countries: ["DE", "UK"] }), /countries\[1\].*write GB/],
    ["a header that Envoy sets", countries, { geoIP: { countryHeader: "X_Forwarded_For" } }, /may not be X_Forwarded/],
    ["one header for both", countries, { geoIP: { countryHeader: "x-a", asnHeader: "X_A" } }, /must differ/],
    [
      "a short interval",
      { countryDatabase: { url, refreshInterval: "5ms" } },
      headers,
      /not a duration from 1s to 504h/,
    ],
    ["another scheme", { countryDatabase: { url: "ftp://a.example/b" } }, headers, /countryDatabase.url/],
    [
      "an absent Secret",
      { countryDatabase: { url, credentialsSecret: "maxmind" } },
      headers,
      /countryDatabase.credentialsSecret.*Secret gatewright-system\/maxmind does not exist/,
    ],
    ["plain HTTP", { countryDatabase: { url: "http://a.example/b" } }, headers, /plain HTTP without sha256/],
  ];
  for (const [name, geoIP, filter, message] of mistakes)
    it(`reports ${name}`, () => assert.match(findingsOf(geoIP, filter), message));

  for (const [source, stringData, missing] of [
    [url, { username: "a" }, "password"],
    [url, { username: "a", password: "b" }, undefined],
    ["oci://geo.example.com/countries:1", { username: "a", password: "b" }, ".dockerconfigjson"],
  ] as const)
    it(`finds ${missing ?? "nothing"} missing in the Secret of a database`, () => {
      const metadata = { name: "maxmind", namespace: "gatewright-system" };
      const geoIP = { countryDatabase: { url: source, credentialsSecret: "maxmind" } };
      const findings = findingsOf(geoIP, headers, manifest("Secret", metadata, { stringData }));
      assert.equal(/gatewright-system\/maxmind has no entry \\"([.\w]+)/.exec(findings)?.[1], missing);
      assert.equal(findings.includes('"severity":"error"'), missing !== undefined);
    });
});
