import assert from "node:assert/strict";
import fc from "fast-check";
import { Project, SyntaxKind } from "ts-morph";
import { constant, printSource } from "./source.ts";
import { docsOf, literal, propertyName } from "./text.ts";

const documented = (text: string, tags: readonly string[] = []) =>
  printSource([{ ...constant("a", "1"), docs: docsOf(text, tags) }], "// First.");
const docComment = (text: string, tags?: readonly string[]) =>
  documented(text, tags).slice("// First.\n\n".length, -"export const a = 1;\n".length);

describe("docsOf()", () => {
  it("puts a single line on one line, and several into a block", () => {
    assert.equal(docComment("One line."), "/** One line. */\n");
    assert.equal(
      docComment("First.\n\nSecond.", ["@experimental"]),
      "/**\n * First.\n *\n * Second.\n * @experimental\n */\n",
    );
  });

  it("returns nothing without text", () => {
    assert.equal(docComment("  \n"), "");
    assert.equal(docComment("", ["@experimental"]), "/** @experimental */\n");
  });

  it("converts Go's deprecation to TSDoc's", () => {
    assert.match(docComment("Deprecated: use the other.\nIt is better."), /^ \* @deprecated use the other\.$/m);
  });

  it("escapes tags in untrusted text", () => {
    assert.equal(docComment("@internal"), "/** \\@internal */\n");
    assert.equal(docComment("See {@link x}."), "/** See {\\@link x}. */\n");
  });

  it("is always exactly one comment", () => {
    const project = new Project({ useInMemoryFileSystem: true, skipLoadingLibFiles: true });
    const hostile = fc.array(
      fc.oneof(
        fc.constantFrom(
          "*/",
          "/*",
          "*",
          "/",
          "\u2028",
          "\u2029",
          "\r",
          "\n",
          "\u0000",
          "`",
          "${x}",
          "@",
          "\\",
          "evil()",
        ),
        fc.string(),
      ),
    );
    fc.assert(
      fc.property(hostile, hostile, (text, tag) => {
        const printed = documented(text.join(""), tag.length === 0 ? [] : [tag.join("")]);
        const source = project.createSourceFile("/a.ts", printed, { overwrite: true });
        const statements = source.getStatements();
        assert.equal(statements.length, 1);
        assert.ok(statements[0]?.isKind(SyntaxKind.VariableStatement));
        assert.equal(statements[0].getText(), "export const a = 1;");
      }),
    );
  });
});

describe("literal()", () => {
  it("returns the same value for every string", () => {
    fc.assert(
      fc.property(fc.string({ unit: "binary" }), (text) => {
        const written = literal(text);
        assert.doesNotMatch(written, /[\u2028\u2029\n]/);
        assert.equal(JSON.parse(written), text);
      }),
    );
  });
});

describe("propertyName()", () => {
  it("quotes names that are not identifiers", () => {
    assert.equal(propertyName("name"), "name");
    assert.equal(propertyName("$ref"), "$ref");
    assert.equal(propertyName("@type"), '"@type"');
    assert.equal(propertyName("x-kubernetes"), '"x-kubernetes"');
    assert.equal(propertyName(""), '""');
  });
});
