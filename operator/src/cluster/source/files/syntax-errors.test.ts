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
  "a tab": [`${head}\tports:\n`, "7:1 Service b/a: tab characters must not be used in indentation"],
  "a tab in a List, which is no object": [
    "apiVersion: v1\nkind: List\nmetadata:\n\tname: a\n",
    "4:1 tab characters must not be used in indentation",
  ],
  "a missing space after a colon, in a lone field": [
    `${head}  ports:\n  - port:80\n`,
    '8 Service b/a: spec.ports[0]: Invalid value: "string": spec.ports[0] in body must be of type object: "string" (a space is missing after the colon)',
  ],
  "a missing space after a dash": [
    `${head}  ports:\n  -port: 80\n`,
    '8 Service b/a: unknown field "spec.-port" (a space is missing after the dash)',
  ],
  "an open bracket": [`${head}  ports: [{port: 80}\n  type: ClusterIP\n`, "8:3 Service b/a: deficient indentation"],
  "a duplicate key": [`${head}  type: A\n  type: B\n`, "8:3 Service b/a: duplicate key type: the last one is used"],
  "a wildcard without quotes": [
    "spec:\n  hostnames: [*.example.com]\n",
    "2:15 unidentified alias: text that begins with * must be in quotes",
  ],
  "a separator without a line break": [
    `${head}  type: A\n---apiVersion: v1\nkind: Service\n`,
    "8:1 Service b/a: `---` must be on a line of its own",
  ],
  "typographic quotes": [
    `${head}  type: \u201cClusterIP\u201d\n  ports: [{port: 80}]\n`,
    '7 Service b/a: spec.type: Unsupported value: "\u201cClusterIP\u201d": supported values: "ClusterIP", "ExternalName", "LoadBalancer", "NodePort" (\u201c is not a quote in YAML: use " or \')',
  ],
  "a template": ["a: {{ .Values.x }}\n", "1:4 this is a template, not YAML: render it first (as `helm template` does)"],
  "a mistake before text that looks like a template": [
    "a: b: c\nd: |\n  {{ e }}\n",
    "1:5 bad indentation of a mapping entry",
  ],
  "a no-break space": ["a: b\nc:\u00A0d\ne: f\n", "2:3 this is a no-break space, U+00A0: YAML takes only plain spaces"],
  "another fault after a harmless no-break space": [
    "# see \u00A0wiki\nx: 1\ny: 2\na: b: c\n",
    "4:5 bad indentation of a mapping entry",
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
      "  a: !12345678%z x\n",
      "  a: &12345678 [*12345678]\n",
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
