import assert from "node:assert/strict";
import { proxyFor } from "./forward-proxy.ts";

const of = (server: string, env: Readonly<Record<string, string>>) => proxyFor(new URL(server), env);

describe("proxyFor()", () => {
  it("reads the proxy of the URL's scheme, lowercase variables first", () => {
    const env = {
      HTTPS_PROXY: "http://big",
      https_proxy: "small:3128",
      HTTP_PROXY: "socks5://plain",
      ALL_PROXY: "http://all",
    };
    assert.equal(of("https://api.example", env), "http://small:3128");
    assert.equal(of("http://api.example", env), "socks5://plain");
    assert.equal(of("https://api.example", { HTTP_PROXY: "http://x", https_proxy: "" }), undefined);
  });

  it("never proxies local addresses", () => {
    for (const host of ["localhost", "127.0.0.1", "127.8.9.1", "[::1]"])
      assert.equal(of(`https://${host}:6443`, { HTTPS_PROXY: "http://x" }), undefined, host);
  });

  for (const [entry, covered, others] of [
    ["*", ["a.example", "10.0.0.1"], []],
    ["example", ["example", "a.example", "a.b.example"], ["anexample", "example.org", "10.0.0.1"]],
    [".example", ["a.example"], ["example"]],
    ["*.Example", ["a.example"], ["example"]],
    ["a.example:6443", ["a.example"], []],
    ["a.example:443", [], ["a.example"]],
    ["10.0.0.0/8", ["10.1.2.3"], ["11.0.0.1", "10.example"]],
    ["10.0.0.1", ["10.0.0.1"], ["10.0.0.2", "[::a00:1]"]],
    ["10.0.0.1:6443", ["10.0.0.1"], []],
    ["fd00::/8", ["[fd12::1]"], ["[fe80::1]"]],
    ["fd00:0::1", ["[fd00::1]"], ["[fd00::2]"]],
    ["[fd00::1]:443", [], ["[fd00::1]"]],
    [" x , ,a.example ", ["a.example"], ["b.example"]],
    ["10.0.0.0/x, 10.0.0.0/99, :6443, /, :", [], ["10.0.0.1", "a.example"]],
  ] as const)
    it(`excludes hosts by NO_PROXY=${entry}`, () => {
      const isAsked = (host: string) =>
        of(`https://${host}:6443`, { HTTPS_PROXY: "http://x", NO_PROXY: entry }) !== undefined;
      assert.deepEqual(covered.filter(isAsked), []);
      assert.deepEqual(others.filter(isAsked), others);
    });
});
