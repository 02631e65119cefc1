import { useEffect, useState } from "preact/hooks";
import type { Explanation } from "../src/inspect/explain/explanation.ts";
import type { Exposure } from "../src/inspect/review/results.ts";
import { describeFailure, get } from "./api.ts";

type Answers = { readonly explain: Explanation; readonly exposure: Exposure };

const refreshMs = 3_000;

/** Asks again and again, so that the answer follows edits. A text says why that has failed. */
export function usePolled<K extends keyof Answers>(name: K, query = ""): Answers[K] | string | undefined {
  const path = `${name}?${query}`;
  const [last, setLast] = useState<{ readonly path: string; readonly answer: Answers[K] | string }>();
  useEffect(() => {
    const closing = new AbortController();
    let timer: number | undefined;
    async function refresh(): Promise<void> {
      const answer: Answers[K] | string = await get(path, closing.signal)
        .then((response) => response.json())
        .catch(describeFailure);
      if (closing.signal.aborted) return;
      setLast({ path, answer });
      timer = setTimeout(() => void refresh(), refreshMs);
    }
    void refresh();
    return () => {
      closing.abort();
      clearTimeout(timer);
    };
  }, [path]);
  return last?.path === path ? last.answer : undefined;
}
