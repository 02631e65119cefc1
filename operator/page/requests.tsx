import { useState } from "preact/hooks";
import type { RequestItem } from "../src/inspect/dashboard/items.ts";
import { State, Table } from "./controls.tsx";
import type { Tables } from "./live.ts";
import { AskButton, type Question } from "./question.tsx";
import { keyOf, timeOfDay } from "./words.ts";

const questionOf = ({ url, method, object, time, status, route }: RequestItem): Question => ({
  line: url,
  method,
  gateway: keyOf(object),
  remark:
    `At ${timeOfDay(time)} Envoy answered ${status} ${route === "" ? "without a route" : `by route ${route}`}. ` +
    "Headers are not recorded: add those that routes match on.",
});

export function Requests({ tables }: { readonly tables: Tables }) {
  const [paused, setPaused] = useState<Tables["request"]>();
  return (
    <>
      <div class="toolbar">
        <h2>Recent requests</h2>
        <button
          type="button"
          aria-pressed={paused !== undefined}
          onClick={() => setPaused(paused ? undefined : tables.request)}
        >
          Pause
        </button>
      </div>
      <Table
        label="Recent requests"
        items={[...(paused ?? tables.request).values()].toSorted((left, right) => Number(right.id) - Number(left.id))}
        empty="No requests yet."
        columns={{
          Time: ({ time }) => timeOfDay(time),
          Status: ({ status }) => (
            <State tone={status >= 500 || status === 0 ? "error" : status >= 400 ? "warning" : "ok"}>
              {status || "none"}
            </State>
          ),
          Request: (request) => (
            <AskButton question={questionOf(request)}>
              {request.method} {request.url}
            </AskButton>
          ),
          Route: ({ route }) => route || "none",
          Duration: ({ durationMs }) => `${durationMs} ms`,
        }}
      />
    </>
  );
}
