import assert from "node:assert/strict";
import { readFileContent } from "./file-content.ts";

const head = "apiVersion: v1\nkind: Service\nmetadata:\n  name: a\n  namespace: b\nspec:\n";

/** The first problem reported for a text. */
function saidOf(text: string | Uint8Array): string {
  const { problems, documents } = readFileContent("a.yaml", Buffer.from(text));
  const [first] = [
    ...problems,
    ...documents.flatMap(({ linesBefore, content }) =>
      content.problems.map((problem) => ({ ...problem, line: linesBefore + problem.line })),
    ),
  ];
  if (first === undefined) return "nothing";
  const place = [first.line, first.column].filter((part) => part !== undefined).join(":");
  return `${place} ${first.object === undefined ? "" : `${first.object}: `}${first.message}`;
}

const mistakes: Readonly<Record<string, readonly [text: string, said: string]>> = {
  "a directive": [`%YAML 1.2\n---\n${head}`, "1:1 kubectl takes no directives such as %YAML: remove this line"],
  "a tab": [`${head}\tports:\n`, "7:1 Service b/a: a tab indents this line: YAML takes only spaces"],
  "a tab in a List, which is no object": [
    "apiVersion: v1\nkind: List\nmetadata:\n\tname: a\n",
    "4:1 a tab indents this line: YAML takes only spaces",
  ],
  "a tab after spaces": [
    `${head}  ports:\n \t- port: 80\n`,
    "8:2 Service b/a: a tab indents this line: YAML takes only spaces",
  ],
  "a missing colon": [`${head}  ports\n  - port: 80\n`, "7:3 Service b/a: a colon is missing in this line"],
  "a missing colon before a value": [
    "apiVersion: v1\nkind Service\nmetadata:\n  name: a\n",
    "2:1 a colon is missing in this line",
  ],
  "a missing space after a colon": [
    "apiVersion: v1\nkind:Service\nmetadata:\n  name: a\n",
    "2:1 Service a: a space is missing after the colon",
  ],
  "a missing space after a colon, in a list": [
    `${head}  ports:\n  - port:80\n    name: http\n`,
    "8:5 Service b/a: a space is missing after the colon",
  ],
  "a missing space after a colon, in a lone field": [
    `${head}  ports:\n  - port:80\n`,
    '8 Service b/a: spec.ports[0]: Invalid value: "string": spec.ports[0] in body must be of type object: "string" (a space is missing after the colon)',
  ],
  "a missing space after a dash": [
    `${head}  ports:\n  -port: 80\n`,
    '8 Service b/a: unknown field "spec.-port" (a space is missing after the dash)',
  ],
  "an open double quote": [
    `${head}  ports:\n  - name: "http\n    port: 80\n`,
    '8:11 Service b/a: the " that opens here is not closed',
  ],
  "an open single quote": [
    `${head}  ports:\n  - name: 'http\n    port: 80\n`,
    "8:11 Service b/a: the ' that opens here is not closed",
  ],
  "an open quote and another later": [
    `${head}  externalName: "a\n  ports:\n  - name: "b"\n`,
    '7:17 Service b/a: the " that opens here is not closed',
  ],
  "an open bracket": [
    `${head}  ports: [{port: 80}\n  type: ClusterIP\n`,
    "7:10 Service b/a: the [ that opens here is not closed",
  ],
  "an open brace": [
    `${head}  ports:\n  - {port: 80, name: x\n  - {port: 81}\n`,
    "8:5 Service b/a: the { that opens here is not closed",
  ],
  "an open brace at the end": [`${head}  selector: {app: x\n`, "7:13 Service b/a: the { that opens here is not closed"],
  "an open brace in a bracket": [
    `${head}  ports: [{port: 80]\n`,
    "7:11 Service b/a: the { that opens here is not closed",
  ],
  "an unmatched bracket": [
    `${head}  ports: [{port: 80}]]\n`,
    "7:22 Service b/a: this ] has no matching opening bracket",
  ],
  "a duplicate key": [`${head}  type: A\n  type: B\n`, "8:3 Service b/a: duplicate key type: the last one is used"],
  "a list item too far left": [
    `${head}  ports:\n  - port: 80\n - port: 81\n`,
    "9:2 Service b/a: this list item begins in column 2, but the one before it in column 3",
  ],
  "a key too far right": [
    `${head}  type: A\n   ports: []\n`,
    "8:4 Service b/a: this line begins in column 4, which matches no line above: the previous one begins in column 3",
  ],
  "a key too far left": [
    `${head}    type: A\n  ports: []\n`,
    "8:3 Service b/a: this line begins in column 3, which matches no line above: the previous one begins in column 5",
  ],
  "an alias without an anchor": [
    `${head}  ports: *none\n`,
    "7:10 Service b/a: this alias has no anchor before it; text that begins with * must be in quotes",
  ],
  "a wildcard without quotes": [
    "spec:\n  hostnames: [*.example.com]\n",
    "2:15 a value that begins with * must be in quotes",
  ],
  "a separator without a line break": [
    `${head}  type: A\n---apiVersion: v1\nkind: Service\n`,
    "8:1 Service b/a: `---` must be on a line of its own",
  ],
  "an indented separator": [
    `${head}  type: A\n ---\napiVersion: v1\n`,
    "8:1 Service b/a: `---` must begin in the first column",
  ],
  "a no-break space": [
    `${head}  type:\u00a0A\n  ports: []\n`,
    "7:8 Service b/a: this is a no-break space, U+00A0: YAML takes only plain spaces",
  ],
  "typographic quotes": [
    `${head}  type: \u201cClusterIP\u201d\n  ports: [{port: 80}]\n`,
    '7 Service b/a: spec.type: Unsupported value: "\u201cClusterIP\u201d": supported values: "ClusterIP", "ExternalName", "LoadBalancer", "NodePort" (\u201c is not a quote in YAML: use " or \')',
  ],
  "a reserved character": [
    `${head}  externalName: @home\n`,
    "7:17 Service b/a: a value that begins with @ must be in quotes",
  ],
  "a colon in a value": [
    `${head}  externalName: a: b\n`,
    "7:17 Service b/a: a value with a colon and a space in it must be in quotes",
  ],
  "a template": ["a: {{ .Values.x }}\n", "1:1 this is a template, not YAML: render it first (as `helm template` does)"],
  "a merge conflict": ["<<<<<<< HEAD\na: 1\n=======\na: 2\n>>>>>>> b\n", "1:1 a merge conflict was left in the file"],
  "an unknown escape": ['a: "\\d+"\n', "1:6 a backslash in double quotes must be doubled; or use single quotes"],
  "a missing comma": [
    '{"apiVersion": "v1",\n "kind": "Service"\n "metadata": {}}\n',
    "3:2 a comma is missing before this",
  ],
  "text after the end": [
    "a: 1\n...\nb: 2\n",
    "2:1 kubectl ignores everything from here on: begin the next document with `---`",
  ],
  "an unquoted boolean in place of text": [
    "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: a}\ndata:\n  flag: yes\n",
    '5 ConfigMap a: data.flag: Invalid value: "boolean": data.flag in body must be of type string: "boolean" (without quotes this is a boolean: put it in quotes)',
  ],
};

describe("explanations of YAML mistakes", () => {
  for (const [name, [text, said]] of Object.entries(mistakes)) it(name, () => assert.equal(saidOf(text), said));

  it("never quote text, which may be a password", () => {
    const secrets = [
      "  a: 12345678\n",
      "  a: *12345678\n",
      "  a: |\n    x\n  x12345678\n  b: y\n",
      "  a:x12345678\n",
      "  a: !12345678! x\n",
      '  a: "12345678\\d"\n',
      "  a\n  x12345678: b\n",
      "  a: @12345678\n",
      "  a: 12345678: b\n",
    ];
    for (const text of secrets) {
      const said = saidOf(`apiVersion: v1\nkind: Secret\nmetadata: {name: a}\nstringData:\n${text}`);
      assert.match(said, /^\d/);
      assert.doesNotMatch(said, /12345678/);
    }
  });

  it("name the line that is in another encoding", () => {
    const inWindows = Buffer.concat([Buffer.from("a: é\nb: Stra"), Buffer.of(0xdf), Buffer.from("e\n")]);
    assert.match(saidOf(inWindows), /^2 the file is not UTF-8/);
    const wide = () => Buffer.from("a: 1\n", "utf16le");
    for (const bytes of [wide(), wide().swap16()]) assert.match(saidOf(bytes), /^1 the file is not UTF-8/);
  });
});
