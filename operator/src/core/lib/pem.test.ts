import assert from "node:assert/strict";
import { parsePem } from "./pem.ts";

const block = (label: string, body = "AAAA") => `-----BEGIN ${label}-----\n${body}\n-----END ${label}-----`;

describe("parsePem()", () => {
  it("finds blocks in order and ignores the text between them", () => {
    const text = `subject: x\n${block("EC PARAMETERS")}\njunk - with ---- dashes\n${block("PRIVATE KEY")}\n`;
    assert.deepEqual(parsePem(text), [
      { label: "EC PARAMETERS", text: block("EC PARAMETERS") },
      { label: "PRIVATE KEY", text: block("PRIVATE KEY") },
    ]);
  });

  it("keeps headers within a block", () => {
    const encrypted = block("RSA PRIVATE KEY", "Proc-Type: 4,ENCRYPTED\nDEK-Info: AES-256-CBC,00\n\nAAAA");
    assert.equal(parsePem(encrypted)[0]?.text, encrypted);
  });

  it("finds none in other text", () => assert.deepEqual(parsePem("Hello world\n"), []));

  const broken = {
    "does not end": ["-----BEGIN CERTIFICATE-----\nAAAA\n"],
    "has another label at its end": ["-----BEGIN CERTIFICATE-----\nAAAA\n-----END PRIVATE KEY-----"],
    "ends within its first line": ["-----BEGIN CERTIFICATE"],
    "does not end before the next": ["-----BEGIN CERTIFICATE-----\nAAAA\n", block("CERTIFICATE")],
  };
  for (const [title, [cut = "", rest = ""]] of Object.entries(broken))
    it(`marks a block that ${title}`, () => {
      const [first, ...others] = parsePem(cut + rest);
      assert.deepEqual({ text: first?.text, isCut: first?.isCut }, { text: cut, isCut: true });
      assert.deepEqual(others, rest === "" ? [] : [{ label: "CERTIFICATE", text: rest }]);
    });
});
