// Any text in an object is parsed or rejected, in time proportional to its length.
import assert from "node:assert/strict";
import fc from "fast-check";
import { damaged, fuzz, patternTokens, repeated, textOf } from "../../../test/support/fuzz.ts";
import { makeCertificate } from "../../../test/support/certificates.ts";
import { derElements } from "./lib/der.ts";
import { parsePem } from "./lib/pem.ts";
import { printable, printableLines } from "./lib/printable.ts";
import { parseQuantity } from "./kubernetes-facts/quantity.ts";
import { embedRegex, mapPercentEscapes } from "./regex/regex-text.ts";
import { parseRegex } from "./regex/regex.ts";
import { formatProblem } from "./envoy-facts/substitution.ts";
import { readTrustBundle } from "./kubernetes-facts/trust-bundle.ts";

const { certificate } = makeCertificate({ dnsNames: ["ca"], authority: true });

const commands = textOf(
  "%",
  "%%",
  "%REQ(",
  "x-a",
  ")",
  ":5",
  "?",
  ":",
  "%START_TIME",
  "%METADATA(ROUTE",
  "%DYNAMIC_METADATA(",
  "%PROTOCOL%",
  "%FILTER_STATE(",
  "PLAIN",
  "\n",
  "9".repeat(40),
);
const expressions = textOf(...patternTokens, "\\p{Greek}", "%7E");
const certificates = textOf(
  certificate,
  certificate,
  "-----BEGIN CERTIFICATE-----",
  "-----END CERTIFICATE-----",
  "-----BEGIN ",
  "-----",
  "\n",
  "MIIB",
  "a: b",
);
const quantities = textOf("1", "0", ".", "-", "+", "e", "E", "Ki", "m", "n", "9".repeat(400));
const shown = textOf(
  "::",
  "error",
  "##[",
  "##vso[",
  "\n",
  "\t",
  " ",
  "\u001B[0m",
  "\uD800",
  "\u{E0001}",
  "{",
  '"',
  "\\",
);

const withLong = (text: fc.Arbitrary<string>, maxLength?: number) =>
  fc.oneof({ weight: 9, arbitrary: text }, { weight: 1, arbitrary: repeated(text, maxLength) });

describe("parsers of text in objects", function () {
  this.timeout(60_000);
  it("accept or reject any substitution commands", () =>
    fuzz(withLong(commands), (text) => {
      for (const place of ["header", "log"] as const) formatProblem(text, place);
    }));

  it("accept or reject any regular expression", () =>
    // The maximum length that the API allows.
    fuzz(withLong(expressions, 4_096), (text) => {
      const regex = parseRegex(text);
      if (regex.kind === "invalid") return;
      regex.matches("ab".repeat(500));
      // A valid expression stays valid as part of another.
      assert.equal(parseRegex(`(?:x|${embedRegex(text)})`).kind, "regex", text);
      mapPercentEscapes(text, (encoded) => encoded);
    }));

  it("accept or reject any certificates", () => {
    fuzz(withLong(certificates), (text) => {
      parsePem(text);
      readTrustBundle(text);
    });
    const der = Buffer.from(certificate.replaceAll(/-----.*-----|\n/g, ""), "base64");
    fuzz(damaged(fc.constant(der)), (bytes) => {
      for (const { content } of derElements(bytes))
        for (const inner of derElements(content)) derElements(inner.content);
      readTrustBundle(`-----BEGIN CERTIFICATE-----\n${bytes.toString("base64")}\n-----END CERTIFICATE-----`);
    });
  });

  it("accept or reject any quantity", () =>
    fuzz(withLong(quantities), (text) => {
      assert.ok(!Number.isNaN(parseQuantity(text) ?? 0));
    }));

  it("make any text printable", () =>
    fuzz(withLong(shown), (text) => {
      assert.doesNotMatch(printable(text), /[\p{Cc}\p{Cs}]|^\s*::|##\[/u);
      assert.doesNotMatch(printableLines(text), /[^\P{Cc}\n\t]|^[ \t]*::|##\[/mu);
    }));
});
