import {
  explain,
  type Explanation,
  type Invalid,
  parseQuestion,
  type Question,
  readQuestion,
} from "../explain/index.ts";
import { parseJson } from "../../core/lib/index.ts";
import { createFieldLocator } from "../../cluster/source/index.ts";
import { HttpError } from "./http.ts";
import type { ModelOptions } from "./model/model.ts";
import type { Viewer } from "./viewer.ts";

/** Explains the configuration that is being served. The query may hold credentials: do not log it. */
export async function answerQuestion(
  query: URLSearchParams,
  viewer: Viewer,
  { reconciler: { translation, store, xds, read }, files }: Pick<ModelOptions, "reconciler" | "files">,
): Promise<Explanation> {
  const question = questionIn(query);
  if (question.kind === "invalid") throw new HttpError(400, question.message);
  const places = files && { place: createFieldLocator(files.place) };
  const answer = await viewer.see((mayRead) =>
    read(() => explain({ ...translation, store, xds }, question, { mayRead, ...places })),
  );
  if (answer.kind === "invalid") throw new HttpError(400, answer.message);
  return answer;
}

/** Reads the question from a request. Programs send a `question` as JSON; the page sends the fields of its form. */
function questionIn(query: URLSearchParams): Question | Invalid {
  const { question, line = "", method, gateway } = Object.fromEntries(query);
  if (question !== undefined) return readQuestion(parseJson(question));
  return parseQuestion(line, {
    headers: query.getAll("header"),
    ...(method && { method }),
    ...(gateway && { gateway }),
  });
}
