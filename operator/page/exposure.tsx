import { useEffect, useState } from "preact/hooks";
import type { AccessLevel, Exposure, ExposureLine } from "../src/inspect/review/results.ts";
import { describeFailure, get } from "./api.ts";
import { State, Table, type Tone } from "./controls.tsx";
import { isFound } from "./paths.ts";
import { hidden, listSome } from "./words.ts";

const refreshMs = 3_000;

const states: Readonly<Record<AccessLevel, readonly [Tone, string]>> = {
  guarded: ["ok", "guarded"],
  open: ["warning", "open"],
  "cannot-say": ["warning", "cannot say"],
  "no-backend": ["waiting", "no backend"],
};

const pathTypes = { PathPrefix: [], Exact: ["exact path"], RegularExpression: ["regular expression"] };

/** Fetches the table for as long as the view is open. A text says why that has failed. */
function useExposure(): Exposure | string | undefined {
  const [exposure, setExposure] = useState<Exposure | string>();
  useEffect(() => {
    const closing = new AbortController();
    let timer: number | undefined;
    async function refresh(): Promise<void> {
      const answer: Exposure | string = await get("exposure", closing.signal)
        .then((response) => response.json())
        .catch(describeFailure);
      if (closing.signal.aborted) return;
      setExposure(answer);
      timer = setTimeout(() => void refresh(), refreshMs);
    }
    void refresh();
    return () => {
      closing.abort();
      clearTimeout(timer);
    };
  }, []);
  return exposure;
}

const noticesOf = ({ partlyGuarded, sharedHosts, leftOut }: Exposure): readonly string[] => [
  ...partlyGuarded.map(
    ({ backend, guarded, unguarded }) =>
      `${backend} is reached without a guard at ${listSome(unguarded)}, and with one at ${listSome(guarded)}.`,
  ),
  ...sharedHosts.map(({ host, namespaces }) => `The namespaces ${listSome(namespaces)} share the host ${host}.`),
  ...(leftOut ? [`${leftOut.count} more lines are left out; gatewright exposure lists them.`] : []),
];

const textOf = ({ access, url, answer, guards, otherGuards, rule }: ExposureLine): string =>
  [states[access][1], url, answer, ...guards, ...otherGuards, rule].join(" ");

export function ExposureView() {
  const exposure = useExposure();
  const [search, setSearch] = useState("");
  if (typeof exposure !== "object") return <p class="empty">{exposure ?? "Loading…"}</p>;
  const lines = exposure.lines.map((line, index) => ({ ...line, id: String(index) }));
  const notices = noticesOf(exposure).filter((text) => isFound(search, text));
  return (
    <>
      <div class="toolbar">
        <h2>What is served, and what is open</h2>
        <input
          type="search"
          aria-label="Search"
          placeholder="Search"
          value={search}
          onInput={({ currentTarget }) => setSearch(currentTarget.value)}
        />
      </div>
      {notices.slice(0, 10).map((text) => (
        <p key={text} class="notice">
          <State tone="warning">{text}</State>
        </p>
      ))}
      {notices.length > 10 && <p class="facts">{notices.length - 10} more such notices; search to find them.</p>}
      <Table
        label="Exposure"
        items={lines.filter((line) => isFound(search, textOf(line)))}
        empty={lines.length === 0 ? "Nothing that you may see is served." : "Nothing matches."}
        columns={{
          Access: ({ access }) => <State tone={states[access][0]}>{states[access][1]}</State>,
          Requests: ({ url, pathType = "PathPrefix", when }) => (
            <>
              <p>{url}</p>
              <p class="facts">{[...pathTypes[pathType], ...when].join(", ")}</p>
            </>
          ),
          Backends: ({ answer, remark, causes }) => (causes ? `${answer}: ${causes.join("; ")}` : answer || remark),
          Guards: ({ guards, otherGuards, conditions, reasons }) => (
            <>
              <p>{guards.join(", ")}</p>
              {conditions && <p class="facts">only if {conditions.join(", and ")}</p>}
              <p class="facts">{otherGuards.join(", ")}</p>
              {reasons && <p class="facts">open, because {reasons.join("; ")}</p>}
            </>
          ),
          Rule: ({ rule, gateway }) => (
            <>
              <p>{rule}</p>
              <p class="facts">{gateway === undefined ? hidden : `Gateway ${gateway}`}</p>
            </>
          ),
        }}
      />
    </>
  );
}
