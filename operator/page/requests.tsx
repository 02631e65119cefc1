import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { RequestItem } from "../src/inspect/dashboard/items.ts";
import { useParameter } from "./address.ts";
import { State, Table } from "./controls.tsx";
import { Latency, slowFromMs } from "./figures.tsx";
import { FilterChip } from "./filters.tsx";
import type { Tables, ViewProps } from "./live.ts";
import { AskButton, type Question, useQuestion } from "./question.tsx";
import { isFound, SearchBox, targetOf } from "./search.tsx";
import { hidden, keyOf, timeOfDay } from "./words.ts";

const questionOf = ({ url, method, object, time, status, route, client = "" }: RequestItem): Question => ({
  line: url,
  method,
  gateway: keyOf(object),
  from: client,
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
        {withCode(reason.text)} {reason.field && <span class="facts">see {withCode(reason.field)}</span>}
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

const isRequestFound = (search: string, request: RequestItem): boolean =>
  isFound(search, textOf(request), ({ host, path }) => {
    const own = targetOf(request.url);
    return own?.host === host && own.path.startsWith(path);
  });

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

/** Holds the list while a row is open, focused or being explained, since new requests would push that row away. */
function useHold(requests: Tables["request"]) {
  const list = useRef<HTMLDivElement>(null);
  const [held, setHeld] = useState<Tables["request"]>();
  const isExplaining = useQuestion().line !== "";
  function update(): void {
    const isInUse = document.activeElement?.closest("tbody") ?? list.current?.querySelector("details[open]");
    setHeld((last) => (isInUse ? (last ?? requests) : isExplaining ? last : undefined));
  }
  useLayoutEffect(update);
  // While the focus moves from one row to the next, no element has it; and a row opens only after its click.
  const updateLater = () => void setTimeout(update);
  return { held, listProps: { ref: list, onFocusIn: update, onFocusOut: updateLater, onClick: updateLater } };
}

export function Requests({ tables, isCluster }: ViewProps) {
  const [paused, setPaused] = useState<Tables["request"]>();
  const [search] = useParameter("search");
  const [only, setOnly] = useParameter("only");
  const { held, listProps } = useHold(tables.request);
  const isNarrowed = only === "notable";
  const all = newestFirst(paused ?? held ?? tables.request);
  return (
    <>
      <div class="toolbar">
        <h2>Recent requests {isCluster && <small>that failed, were refused, or took a second or more</small>}</h2>
        <SearchBox />
        {!isCluster && (
          <button type="button" aria-pressed={isNarrowed} onClick={() => setOnly(isNarrowed ? "" : "notable")}>
            Failed or slow
          </button>
        )}
        <button
          type="button"
          aria-pressed={paused !== undefined}
          onClick={() => setPaused(paused ? undefined : (held ?? tables.request))}
        >
          Pause
        </button>
      </div>
      <p class="facts hold">{held ? "Paused while a row is open or focused." : "The newest come first."}</p>
      <div {...listProps}>
        <Table
          label="Recent requests"
          items={all.filter((request) => (!isNarrowed || isNotable(request)) && isRequestFound(search, request))}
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
      </div>
    </>
  );
}
