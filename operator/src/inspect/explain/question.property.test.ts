import assert from "node:assert/strict";
import fc from "fast-check";
import { fuzz, repeated, textOf } from "../../../../test/support/fuzz.ts";
import { parseCases } from "./cases.ts";
import { parseCurl } from "./curl.ts";
import { parseQuestion, readQuestion } from "./question.ts";

const text = textOf(
  "curl ",
  "http://",
  "a.io",
  ":80",
  "/",
  "%",
  "?",
  " -H ",
  " -d ",
  "'",
  '"',
  "$'",
  "\\",
  "\n",
  "- ",
  "request: ",
  "[",
  "]",
  "{",
  " ",
);
const inputs = fc
  .tuple(fc.constantFrom("", "curl ", "http://a.io/"), fc.oneof(text, repeated(text, 20_000)))
  .map((parts) => parts.join(""));

describe("the parsers of explain", () => {
  it("return an error, or a question that survives JSON", () =>
    fuzz(inputs, (line) => {
      const question = parseQuestion(line);
      if (question.kind !== "invalid") assert.deepEqual(readQuestion(JSON.parse(JSON.stringify(question))), question);
    }));

  it("return an error or at least one request for any file", () =>
    fuzz(inputs, (content) => {
      const parsed = parseCases(content, { file: "requests", defaults: {}, ports: [] });
      assert.ok(parsed.kind === "invalid" || parsed.cases.length > 0);
    }));

  it("derive method, query and headers as curl does", () => {
    const requests = {
      "-sSXPUT a.io": ["PUT", "http://a.io"],
      "-I --url a.io -H 'x-a;'": ["HEAD", "http://a.io", "x-a:"],
      "-G a.io/?a=1 --data-urlencode 'q=red shoe'": ["GET", "http://a.io/?a=1&q=red+shoe"],
      [String.raw`a.io --json "{\"a\": 1}" -b $'a=\'b' -u a:b`]: [
        "POST",
        "http://a.io",
        "content-type: application/json",
        "content-length: 8",
        "cookie: a='b",
        "authorization: Basic YTpi",
      ],
    };
    for (const [line, [method, url, ...headers]] of Object.entries(requests))
      assert.deepEqual(parseCurl(`curl -H accept: -A '' ${line}`), {
        kind: "curl",
        method,
        url,
        headers,
        httpVersion: "1.1",
      });
  });
});
