import type { AccessLevel, Exposure, ExposureLine } from "../src/inspect/review/results.ts";
import { useParameter } from "./address.ts";
import { State, Table, type Tone } from "./controls.tsx";
import { usePolled } from "./polled.ts";
import { isFound, mayServe, SearchBox, targetOf } from "./search.tsx";
import { hidden, listSome } from "./words.ts";

const states: Readonly<Record<AccessLevel, readonly [Tone, string]>> = {
  guarded: ["ok", "guarded"],
  open: ["warning", "open"],
  "cannot-say": ["warning", "cannot say"],
  "no-backend": ["waiting", "no backend"],
};

const pathTypes = { PathPrefix: [], Exact: ["exact path"], RegularExpression: ["regular expression"] };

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

const isLineFound = (search: string, line: ExposureLine): boolean =>
  isFound(search, textOf(line), (target) => {
    const own = targetOf(line.url);
    return own !== undefined && mayServe(own.host, [line.pathType === "RegularExpression" ? "/" : own.path], target);
  });

export function ExposureView() {
  const exposure = usePolled("exposure");
  const [search] = useParameter("search");
  if (typeof exposure !== "object") return <p class="empty">{exposure ?? "Loading…"}</p>;
  const lines = exposure.lines.map((line, index) => ({ ...line, id: String(index) }));
  const notices = noticesOf(exposure).filter((text) => isFound(search, text));
  return (
    <>
      <div class="toolbar">
        <h2>What is served, and what is open</h2>
        <SearchBox />
      </div>
      {notices.slice(0, 10).map((text) => (
        <p key={text} class="notice">
          <State tone="warning">{text}</State>
        </p>
      ))}
      {notices.length > 10 && <p class="facts">{notices.length - 10} more such notices; search to find them.</p>}
      <Table
        label="Exposure"
        items={lines.filter((line) => isLineFound(search, line))}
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
