// These tests open no connection, and their DNS is a table.
import assert from "node:assert/strict";
import { inspect } from "node:util";
import { messageOf } from "../../core/lib/index.ts";
import { createDestinationResolver, type DestinationRules } from "./destination.ts";

const env = { HTTPS_PROXY: "ann:secret@proxy.example:3128", HTTP_PROXY: "proxy.example", NO_PROXY: ".corp.example" };

async function resolve(host: string): Promise<readonly string[]> {
  if (host.startsWith("unknown.")) throw new Error("no such name");
  return [host.startsWith("link.") ? "169.254.0.1" : "192.0.2.1"];
}

const wayTo = (url: string, rules: DestinationRules) =>
  createDestinationResolver({ env, resolve, ...rules })(new URL(url)).then(
    ({ proxy, addresses }) => (proxy ? `proxy gets ${addresses[0] ?? "the host"}` : "direct"),
    messageOf,
  );

describe("destinations behind a forward proxy", () => {
  const blocking = { addresses: { refused: ["10.0.0.0/8"] } };
  const cases: readonly (readonly [string, DestinationRules, RegExp])[] = [
    ["https://unknown.example", {}, /^proxy gets the host/],
    ["https://known.example", {}, /^proxy gets the host/],
    ["https://registry.corp.example", {}, /^direct/],
    ["https://registry", {}, /^direct/],
    ["https://registry.tools.svc", {}, /^direct/],
    ["https://registry.tools.svc.cluster.local.", {}, /^direct/],
    ["https://link.example", { proxiedHosts: ["*"] }, /is a link-local address/],
    ["https://[fe80::1]", { proxiedHosts: ["*"] }, /is a link-local address/],
    ["https://unknown.metadata.goog.", { proxiedHosts: ["*"] }, /metadata service/],
    ["https://unknown.localdomain", {}, /the forward proxy itself/],
    ["https://10.0.0.1", blocking, /the administrator has blocked/],
    ["https://known.example", blocking, /^proxy gets 192/],
    ["https://unknown.example", blocking, /add unknown.example to spec.modules.fetch.proxiedHosts/],
    ["https://unknown.example", { ...blocking, proxiedHosts: [".example"] }, /^proxy gets the host/],
    ["https://unknown.example", { insecureHosts: ["*"] }, /proxiedHosts/],
    ["http://known.example", {}, /^proxy gets 192/],
    ["http://unknown.example", {}, /proxiedHosts/],
    ["http://unknown.example", { insecureHosts: ["unknown.example"] }, /^proxy gets the host/],
  ];
  for (const [url, rules, expected] of cases)
    it(`${url} with ${JSON.stringify(rules)}: ${expected.source}`, async () =>
      assert.match(await wayTo(url, rules), expected));

  it("never shows the password", async () => {
    const destination = await createDestinationResolver({ env, resolve })(new URL("https://known.example"));
    assert.equal(destination.proxy?.authorization?.reveal(), `Basic ${btoa("ann:secret")}`);
    assert.doesNotMatch(inspect(destination), /secret|Basic/);
    for (const url of ["socks5://ann:secret@proxy", "http://ann:12/secret@proxy", "http://ann:secret#@proxy"])
      assert.match(
        await wayTo("https://known.example", { env: { HTTPS_PROXY: url } }),
        /^(?!.*secret).*HTTPS_PROXY must be/,
      );
  });
});
