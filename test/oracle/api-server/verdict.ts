import { readFileContent } from "../../../operator/src/cluster/source/files/file-content.ts";
import { parseText } from "../../../operator/src/cluster/source/files/parse.ts";
import type { Case } from "./corpus.ts";

/** The result for a text: its JSON, the stored bytes, and any errors. */
export type Verdict = {
  readonly json?: unknown;
  readonly data?: Readonly<Record<string, string | null>>;
  readonly problems: readonly string[];
};

export function ourVerdict({ text, kind }: Case): Verdict {
  if (kind === undefined) {
    const parsed = parseText(text);
    return parsed.kind === "value" ? { json: parsed.value, problems: [] } : { problems: [parsed.message] };
  }
  const { documents } = readFileContent("a.yaml", Buffer.from(text));
  const [reading] = documents.map((document) => document.content);
  const problems = (reading?.problems ?? [])
    .filter(({ severity }) => severity === "error")
    .map(({ message }) => message);
  const object: object = reading?.objects[0]?.object ?? {};
  const data: unknown = Reflect.get(object, kind === "Secret" ? "data" : "binaryData");
  return { problems, ...(isRecord(data) ? { data } : {}) };
}

const isRecord = (value: unknown): value is Readonly<Record<string, string>> =>
  typeof value === "object" && value !== null;

/** The parts of a verdict that must match: the value for plain text; acceptance, bytes and rule messages for objects. */
export function essence(verdict: Verdict, { kind }: Case): unknown {
  const { json, data = {}, problems } = verdict;
  if (kind === undefined) return problems.length > 0 ? "refused" : { json };
  if (problems.length > 0) return { refused: isOfRules(problems) ? problems.map(plain).toSorted() : true };
  return { data: Object.fromEntries(Object.entries(data).map(([key, text]) => [key, text ?? ""])) };
}

/** Only rule messages are compared literally, because schemas and Go types word other errors differently. */
const isOfRules = (problems: readonly string[]): boolean =>
  problems.every((problem) => /^spec\S*: Invalid value: (?!"(?:object|array|string|integer)": spec)/.test(problem)) &&
  problems.every((problem) => !/ in body |RFC 1123|must be|may not|'None'/.test(problem));

/** Go escapes HTML in JSON, and adds examples to errors about names. */
const plain = (problem: string): string =>
  problem
    .replace(/ \(e\.g\. .*$/, "")
    .replaceAll(/\\u00(3c|3e|26)/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));

/** Intended differences: we allow loopback endpoints, and require a name because nothing generates one. */
export const isMeantToDiffer = ({ text }: Case): boolean => /127\.0\.0\.1|"?::1"?|generateName/.test(text);
