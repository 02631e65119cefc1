import type { ExplainOptions, TranslationTables } from "./context.ts";
import type { Explanation } from "./explanation.ts";
import { explainObject } from "./object.ts";
import type { Question } from "./question.ts";
import { explainRequest } from "./request.ts";
import type { InvalidInput } from "./target.ts";

/** The engine of `gatewright explain`: says what Envoy does with a request, or what an object affects, offline. */
export function explain(
  tables: TranslationTables,
  question: Question,
  options: ExplainOptions = {},
): Explanation | InvalidInput {
  const context = { ...tables, ...options };
  return question.kind === "request" ? explainRequest(context, question) : explainObject(context, question);
}
