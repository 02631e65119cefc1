import assert from "node:assert/strict";
import { firstGoProxy, goModuleHash } from "./fetch-go.ts";

// Created with Python's zipfile: `b.txt` deflated, `a.txt` stored.
const archive = Buffer.from(
  "UEsDBBQAAAAIAAAAIQDbYgElBgAAAGQAAAAFAAAAYi50eHRLSqI9AABQSwMEFAAAAAAAAAAhACAwOjYGAAAABgAAAAUAAABhLnR4dGhlbGxvClBLAQIUAxQAAAAIAAAAIQDbYgElBgAAAGQAAAAFAAAAAAAAAAAAAACAAQAAAABiLnR4dFBLAQIUAxQAAAAAAAAAIQAgMDo2BgAAAAYAAAAFAAAAAAAAAAAAAACAASkAAABhLnR4dFBLBQYAAAAAAgACAGYAAABSAAAAAAA=",
  "base64",
);

describe("downloading Go", () => {
  it("computes the hash that Go uses for modules", () => {
    assert.equal(goModuleHash(archive), "h1:XqQ9Q1AITYFJaLgkYEJbwD1ghl5cmZOXqpQ1aRXwnTg=");
    assert.throws(() => goModuleHash(Buffer.from("no archive, but longer than its end")), /not a ZIP archive/);
  });

  it("uses the first proxy in GOPROXY", () => {
    assert.equal(firstGoProxy(undefined), "https://proxy.golang.org");
    assert.equal(firstGoProxy("direct"), "https://proxy.golang.org");
    assert.equal(
      firstGoProxy("https://goproxy.example.com/|https://proxy.golang.org,direct"),
      "https://goproxy.example.com",
    );
  });
});
