// Lets `explain` answer about manifests in which samples stand for placeholders such as `${DOMAIN}`.
import { formatPlaceholder } from "@gatewright/crd-types/internal";
import type { Explanation, InvalidInput, Question } from "../../inspect/explain/index.ts";
import type { Unfilled } from "./unfilled.ts";

export type Ask = (question: Question, maxLost: number) => Promise<Explanation | InvalidInput>;

export const askWithSamples =
  (ask: Ask, { decidingFor, restore }: Unfilled): Ask =>
  async (question, maxLost) => {
    const answer = restore(await ask(question, maxLost));
    if (question.kind !== "request" || answer.kind !== "request" || answer.certainty === "unknown") return answer;
    const hostHeader = question.headers.map((header) => /^host: *([^:]*)/i.exec(header)?.[1]);
    const hosts = [URL.parse(question.url)?.hostname, question.sni, ...hostHeader].filter((host) => host !== undefined);
    const names = [...new Set(hosts.flatMap(decidingFor))].map(formatPlaceholder);
    const on = [...answer.on, "assumption" as const];
    if (names.length === 0) return { ...answer, certainty: "depends", on };
    const summary = `Cannot say: the answer may depend on the value of ${names.join(", ")}. With what is assumed: ${answer.summary}`;
    return { ...answer, certainty: "unknown", on, summary };
  };
