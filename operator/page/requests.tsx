import { useState } from "preact/hooks";
import type { RequestItem } from "../src/inspect/dashboard/items.ts";
import { State, Table } from "./controls.tsx";
import { Latency, slowFromMs } from "./figures.tsx";
import { FilterChip } from "./filters.tsx";
import type { Tables } from "./live.ts";
import { isFound } from "./paths.ts";
import { AskButton, type Question } from "./question.tsx";
import { hidden, keyOf, timeOfDay } from "./words.ts";

const questionOf = ({ url, method, object, time, status, route }: RequestItem): Question => ({
  line: url,
  method,
  gateway: keyOf(object),
  remark:
    `At ${timeOfDay(time)} Envoy answered ${status} ${route === "" ? "without a route" : `by route ${route}`}. ` +
    "Headers and the query are not recorded: add those that routes match on.",
});

export const newestFirst = (requests: Tables["request"]): readonly RequestItem[] =>
  [...requests.values()].toSorted(
    (left, right) => Date.parse(right.time) - Date.parse(left.time) || Number(right.id) - Number(left.id) || 0,
  );

/** Undefined if the backend answered. */
export function outcomeOf({ details = "", refusedBy, reason, isCut, status }: RequestItem): string | undefined {
  if (refusedBy !== undefined) return `refused by ${refusedBy.map(({ name }) => name || "a filter").join(" or ")}`;
  if (reason !== undefined) return `${isCut ? "cut: " : ""}${reason.text.replaceAll("`", "")}`;
  return details === "via_upstream" || details === "" || status === 101 ? undefined : details;
}

const withCode = (text: string) =>
  text.split("`").map((part, at) => (at % 2 === 0 ? part : <code key={at}>{part}</code>));

function causeOf(request: RequestItem) {
  const { reason } = request;
  if (reason === undefined) return outcomeOf(request);
  return (
    <details class="cause">
      <summary>
        {withCode(reason.text)} <span class="facts">{withCode(reason.field ?? "")}</span>
      </summary>
      {withCode(reason.cure)}
    </details>
  );
}

const isNotable = ({ fault, status, durationMs }: RequestItem): boolean =>
  fault !== undefined || status === 0 || durationMs >= slowFromMs;

const textOf = (request: RequestItem): string => {
  const { status, method, url, route, backend, client, reason, requestId } = request;
  return [status, method, url, route, backend, client, outcomeOf(request), reason?.text, reason?.field, requestId].join(
    " ",
  );
};

function answeredBy({ backend, endpoint, refusedBy, attempts }: RequestItem) {
  if (refusedBy !== undefined)
    return refusedBy.map((filter, at) => (
      <p key={at}>
        {at === 0 ? "refused by" : "or"} <FilterChip filter={filter} />{" "}
        <span class="facts">{filter.object && keyOf(filter.object)}</span>
      </p>
    ));
  if (backend === undefined) return undefined;
  return (
    <>
      <p>{backend || hidden}</p>
      <p class="facts">
        {endpoint && <span>{endpoint}</span>}
        {attempts && <span>{attempts} attempts</span>}
      </p>
    </>
  );
}

export function Requests({ tables, isCluster }: { readonly tables: Tables; readonly isCluster: boolean }) {
  const [paused, setPaused] = useState<Tables["request"]>();
  const [search, setSearch] = useState("");
  const [isNarrowed, setNarrowed] = useState(false);
  const all = newestFirst(paused ?? tables.request);
  return (
    <>
      <div class="toolbar">
        <h2>Recent requests {isCluster && <small>that failed, were refused, or took a second or more</small>}</h2>
        <input
          type="search"
          aria-label="Search"
          placeholder="Search"
          value={search}
          onInput={({ currentTarget }) => setSearch(currentTarget.value)}
        />
        {!isCluster && (
          <button type="button" aria-pressed={isNarrowed} onClick={() => setNarrowed(!isNarrowed)}>
            Failed or slow
          </button>
        )}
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
        items={all.filter((request) => (!isNarrowed || isNotable(request)) && isFound(search, textOf(request)))}
        empty={all.length === 0 ? "No requests yet." : "Nothing matches."}
        columns={{
          Time: ({ time }) => timeOfDay(time),
          Status: ({ status, fault, grpcStatus, isCut }) => (
            <>
              <State tone={fault === "server" || status === 0 ? "error" : fault ? "warning" : "ok"}>
                {status || "none"}
              </State>
              <p class="facts">{isCut ? "cut" : grpcStatus}</p>
            </>
          ),
          Request: (request) => (
            <>
              <AskButton question={questionOf(request)}>
                {request.method} {request.url}
              </AskButton>
              <p class="facts">{request.route}</p>
            </>
          ),
          "Backend or filter": answeredBy,
          Reason: causeOf,
          Client: ({ client }) => client,
          Duration: ({ durationMs }) => <Latency ms={durationMs} />,
        }}
      />
    </>
  );
}
