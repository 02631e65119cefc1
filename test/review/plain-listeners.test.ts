import assert from "node:assert/strict";
import { basicAuth, filter, gatewayWith, listener, parentRefs, route, rule } from "./support/site.ts";
import { findingsOf } from "./support/versions.ts";

const gateway = gatewayWith([listener("HTTP", 80), listener("HTTPS", 443)]);
const login = (sectionName?: string, more: object = {}) =>
  filter("login", { ...basicAuth, targetRefs: [{ kind: "Gateway", name: "web", sectionName }], ...more }).replace(
    /namespace"?: ?"?shop/,
    (text) => text.replace("shop", "edge"),
  );
const at = (sectionName: string) => ({ parentRefs: [{ ...parentRefs[0], sectionName }] });
const toHttps = [rule("/", "", [{ type: "RequestRedirect", requestRedirect: { scheme: "https" } }])];
const redirect = route("edge/redirect", toHttps, "shop.io", at("http-80"));
const shop = (path: string, more: object = {}) => route("shop/shop", [rule(path)], "shop.io", more);

describe("check() of a plain listener beside one for HTTPS", () => {
  const cases: Record<string, readonly [text: string, ...rules: string[]]> = {
    "a password before the redirect": [login() + redirect + shop("/", at("https-443")), "plain-password"],
    "a password after the redirect": [login("https-443") + redirect + shop("/", at("https-443"))],
    "a password that the host skips": [login(undefined, { except: [{ hostnames: ["shop.io"] }] }) + redirect],
    "a route without its guard over HTTP": [login("https-443") + shop("/"), "open-over-http"],
    "a route that takes requests from the redirect": [login("https-443") + redirect + shop("/a"), "open-over-http"],
    "a route that loses all requests to the redirect": [login("https-443") + redirect + shop("/")],
    "a route without any guard": [shop("/")],
  };
  for (const [title, [text, ...expected]] of Object.entries(cases))
    it(`${expected.length > 0 ? "warns of" : "accepts"} ${title}`, () => {
      const found = findingsOf(gateway + text).map(({ rule: id }) => id);
      assert.deepEqual(
        found.filter((id) => id === "plain-password" || id === "open-over-http"),
        expected,
      );
    });
});
