import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import fc from "fast-check";
import {
  type Certificate,
  extensions,
  makeCertificate,
  makeRevocationList,
} from "../../../../test/support/certificates.ts";
import { fuzzSettings } from "../../../../test/support/fuzz.ts";
import { readRevocationLists } from "./revocation-lists.ts";
import { encodedNamesOf } from "./encoding.ts";
import { distributionPointsOf } from "./revocation-scope.ts";
import { crlDeadlines, crlValidityWarning, decideRevocationScope } from "./revocation.ts";

const issuer = makeCertificate({ dnsNames: ["ca"], authority: true, key: { kind: "rsa", bits: 2048 } });
const day = (number: number) => new Date(Date.UTC(2030, 0, number));
const pem = makeRevocationList(issuer, [makeCertificate({ dnsNames: ["a"], issuer })], {
  thisUpdate: day(1),
  nextUpdate: day(9),
});
const read = (text: string) => readRevocationLists(text, [new X509Certificate(issuer.certificate)]);

describe("readRevocationLists()", () => {
  const namesake = makeCertificate({ dnsNames: ["ca"], authority: true });
  for (const [text, message] of [
    ["", "ca.crl contains no PEM revocation list"],
    [issuer.certificate, "ca.crl contains no PEM revocation list"],
    [pem.slice(0, 100), "ca.crl is truncated: PEM block 1 has no end"],
    [issuer.certificate.replaceAll("CERTIFICATE", "X509 CRL"), "list 1 of ca.crl cannot be read"],
    [pem + makeRevocationList(namesake), "list 2 of ca.crl is not signed by the CA that it names"],
  ] as const)
    it(`says: ${message}`, () => assert.equal(read(text), message));

  for (const [name, message] of [
    ["deltaList", /is a delta list/],
    ["indirectList", /is indirect/],
    ["listOfSomeReasons", /only some revocation reasons/],
    ["unknown", /has a critical extension/],
  ] as const)
    it(`rejects what Envoy cannot apply: ${name}`, () =>
      assert.match(
        JSON.stringify(read(makeRevocationList(issuer, [], { extensions: [extensions[name]()] }))),
        message,
      ));

  it("needs a CA that may sign lists", () => {
    const readingWith = (usage: Buffer) => {
      const own = makeCertificate({ dnsNames: ["ca"], authority: true, extensions: [usage] });
      return readRevocationLists(makeRevocationList(own), [new X509Certificate(own.certificate)]);
    };
    assert.equal(
      readingWith(extensions.signsOnlyCertificates()),
      "list 1 of ca.crl is from a CA whose key usage lacks cRLSign",
    );
    assert.equal(typeof readingWith(extensions.signsCertificatesAndLists()), "object");
  });

  it("does not throw for a CA with a key of an unknown kind", () => {
    const der = Buffer.from(new X509Certificate(issuer.certificate).raw);
    der[der.indexOf("2a864886f70d010101", "hex") + 8] = 0x7f;
    assert.match(JSON.stringify(readRevocationLists(pem, [new X509Certificate(der)])), /is not signed by the CA/);
  });

  it("finds the times at which the status changes", () => {
    const lists = read(pem);
    assert.ok(typeof lists !== "string");
    assert.deepEqual(
      crlDeadlines(lists),
      [1, 7, 9].map((number) => day(number).getTime()),
    );
    const ages = [0, 1, 6, 7, 9].map((number) => crlValidityWarning(lists, day(number).getTime())?.split(" 2030")[0]);
    const [early, ending, expired] = ["is not valid before", "expires at", "expired at"].map(
      (age) => `list 1 of ca.crl ${age}`,
    );
    assert.deepEqual(ages, [early, undefined, undefined, ending, expired]);
  });

  it("does not throw for a list with changed bytes", () => {
    const der = Buffer.from(pem.replaceAll(/-----.*-----/g, ""), "base64");
    const change = fc.tuple(fc.nat(der.length - 1), fc.nat(255));
    const property = fc.property(fc.array(change, { maxLength: 3 }), (changes) => {
      const changed = Buffer.from(der);
      for (const [at, byte] of changes) changed[at] = byte;
      const result = read(`-----BEGIN X509 CRL-----\n${changed.toString("base64")}\n-----END X509 CRL-----\n`);
      assert.ok(typeof result === "string" ? !changed.equals(der) : result.length === 1);
    });
    fc.assert(property, fuzzSettings(300));
  });
});

describe("decideRevocationScope()", () => {
  function outcomeOf(authorities: readonly Certificate[], text: string) {
    const certificates = authorities.map(({ certificate }) => new X509Certificate(certificate));
    const lists = readRevocationLists(text, certificates);
    assert.ok(typeof lists !== "string");
    const named = certificates.map((each) => ({
      ...encodedNamesOf(each),
      title: each.subject,
      points: distributionPointsOf(each),
    }));
    return decideRevocationScope(named, lists);
  }

  it("warns of a CA whose list is signed by the other key of its name", () => {
    const { warnings } = outcomeOf([issuer, makeCertificate({ dnsNames: ["ca"], authority: true })], pem);
    assert.match(warnings.join(), /no ca.crl has a revocation list from "CN=ca"/);
  });

  it("checks the chain only if each CA names the distribution point of the list that is for it", () => {
    const scopeWith = (point: string) => {
      const root = makeCertificate({ dnsNames: ["ca"], authority: true, extensions: [extensions.listsAt("urn:a")] });
      return outcomeOf([root], makeRevocationList(root, [], { extensions: [extensions.listAt(point)] })).scope;
    };
    assert.deepEqual([scopeWith("urn:a"), scopeWith("urn:b")], ["chain", "leaf"]);
  });
});
