// Simulates a request as `gatewright explain` does, and converts the result to the `Outcome` of the public API.
import {
  appliedFilters,
  backendShares,
  explain,
  type ExplainOptions,
  formatExplanation,
  parseQuestion,
  type TranslationTables,
} from "../../operator/src/inspect/explain/index.ts";
import type { ObjectId, Outcome, Request } from "./api.ts";

function idOf(kind: string, key: string): ObjectId {
  const [namespace = "", name = ""] = key.split("/");
  return { kind, namespace, name };
}

/** Parses a text such as `HTTPRoute demo/shop`. */
function parseId(object: string): ObjectId {
  const [kind = "", key = ""] = object.split(" ");
  return idOf(kind, key);
}

/** The rule in a text such as `demo/shop/cart/0`. */
function parseRuleId(route = ""): { readonly rule?: string | number } {
  const rule = route.split("/")[2];
  return rule === undefined ? {} : { rule: /^\d+$/.test(rule) ? Number(rule) : rule };
}

const options: ExplainOptions = {
  // Only a cluster has pods and their EndpointSlices. What cannot be read is assumed to be ready.
  isUnread: (kind) => kind === "EndpointSlice" || kind === "Pod",
};

export function outcomeOf(
  tables: TranslationTables,
  { url, headers = {}, ...request }: Request,
  locateObject: (kind: string, key: string) => string | undefined,
  notes: readonly string[],
): Outcome {
  if (!/^[a-z]+:\/\//i.test(url)) throw new TypeError(`${url} is no URL such as https://shop.example.com/cart`);
  const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}`);
  const question = parseQuestion(url, { ...request, headers: lines });
  function explainWith(maxLost: number) {
    const result =
      question.kind === "invalid" ? question : explain(tables, question, { ...options, maxLost, place: locateObject });
    if (result.kind === "request") return result;
    throw new TypeError(`${url}: ${result.kind === "invalid" ? result.message : "no URL"}`);
  }
  const explanation = explainWith(0);
  let lost: Outcome["lost"] | undefined;
  const { object = "", route, response, backends, path, certainty } = explanation;
  const [status, ...otherStatuses] = new Set((response ? [response] : backends).map((each) => each.status));
  return {
    isKnown: certainty !== "unknown",
    ...(/^\w+Route /.test(object) && { route: parseId(object), ...parseRuleId(route) }),
    backends: backendShares(tables, explanation).map(({ kind, key, ...share }) => ({ ...idOf(kind, key), ...share })),
    filters: appliedFilters(tables, explanation).map(({ kind, key }) => idOf(kind, key)),
    ...(status !== undefined && otherStatuses.length === 0 && { status }),
    ...(response?.location !== undefined && { location: response.location }),
    ...(path !== undefined && { path }),
    alternatives: explanation.branches.map(({ text }) => text),
    // This takes a look at every route, and only a failed expectation needs it.
    get lost() {
      return (lost ??= explainWith(Infinity).lost.map((each) => ({
        route: parseId(each.object ?? ""),
        ...parseRuleId(each.route),
        reason: each.text,
      })));
    },
    text: formatExplanation({ ...explanation, notes: [...explanation.notes, ...notes] }),
  };
}
