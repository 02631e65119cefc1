import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Explanation, ExplanationStep, LosingRoute } from "../src/inspect/explain/explanation.ts";
import { describeFailure, get } from "./api.ts";
import { Filter, Paged, State } from "./controls.tsx";
import type { Tables } from "./live.ts";
import type { Question } from "./question.tsx";
import { distinct, formatNumber } from "./words.ts";

const methods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"];

type ExplainProps = { readonly tables: Tables; readonly question?: Question };

/** An explanation beside the view that it was opened from. */
export function ExplainDialog({ onClose, ...props }: ExplainProps & { readonly onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} aria-label="Explanation" closedby="any" onClose={onClose}>
      <div class="toolbar">
        <h2>Explain</h2>
        <button type="button" onClick={() => dialog.current?.close()}>
          Close
        </button>
      </div>
      <Explain {...props} />
    </dialog>
  );
}

export function Explain({ tables, question }: ExplainProps) {
  const [draft, setDraft] = useState<Question>({ line: "", ...question, remark: "" });
  const [asked, setAsked] = useState(question);
  const answer = useAnswer(asked);
  const { line, method = "GET", headers, gateway = "" } = draft;
  const edit = (change: Partial<Question>) => setDraft({ ...draft, ...change });
  return (
    <>
      <form
        class="toolbar"
        onSubmit={(event) => {
          event.preventDefault();
          setAsked({ ...draft });
        }}
      >
        <select
          aria-label="Method"
          value={method}
          onChange={({ currentTarget }) => edit({ method: currentTarget.value })}
        >
          {[...new Set([...methods, method])].map((each) => (
            <option key={each}>{each}</option>
          ))}
        </select>
        <input
          class="question"
          aria-label="URL, curl command or object"
          placeholder="https://shop.example.com/cart"
          required
          spellcheck={false}
          value={line}
          // Browsers turn the line breaks of a pasted curl command into spaces.
          onInput={({ currentTarget }) => edit({ line: currentTarget.value.replaceAll(/ \\ +/g, " ") })}
        />
        {tables.gateway.size > 1 && (
          <Filter
            label="Gateway"
            value={gateway}
            options={distinct(tables.gateway.keys())}
            onChange={(key) => edit({ gateway: key })}
          />
        )}
        <button
          type="button"
          aria-pressed={headers !== undefined}
          onClick={() => setDraft({ line, method, gateway, ...(!headers && { headers: [] }) })}
        >
          Headers
        </button>
        <button type="submit" class="primary">
          Explain
        </button>
        {headers && (
          <textarea
            aria-label="Headers, one on each line"
            placeholder="x-canary: true"
            spellcheck={false}
            value={headers.join("\n")}
            onInput={({ currentTarget }) => edit({ headers: currentTarget.value.split("\n") })}
          />
        )}
      </form>
      <div aria-live="polite">
        {asked === undefined && (
          <p class="empty">
            Enter a URL, paste a curl command, or name an object such as <code>httproute/shop</code>. No request is
            sent.
          </p>
        )}
        {asked?.remark && <p class="notice">{asked.remark}</p>}
        {typeof answer === "string" ? <p class="notice">{answer}</p> : answer && <Answer explanation={answer} />}
      </div>
    </>
  );
}

/** The explanation, or why there is none yet. */
function useAnswer(question: Question | undefined): Explanation | string | undefined {
  const [answer, setAnswer] = useState<Explanation | string>();
  useEffect(() => {
    if (question === undefined) return undefined;
    const { line, method = "GET", headers = [], gateway = "" } = question;
    // GET is the default, which a curl command may override.
    const query = new URLSearchParams({
      line,
      ...(method !== "GET" && { method }),
      ...(gateway !== "" && { gateway }),
    });
    for (const header of headers) if (header.trim() !== "") query.append("header", header);
    const outdated = new AbortController();
    setAnswer("Explaining…");
    get(`explain?${query}`, outdated.signal)
      .then((response) => response.json())
      .then(setAnswer, (error: unknown) => outdated.signal.aborted || setAnswer(describeFailure(error)));
    return () => outdated.abort();
  }, [question]);
  return answer;
}

function Answer({ explanation }: { readonly explanation: Explanation }) {
  const { summary, place, certainty, on, steps, notes } = explanation;
  const [isCopied, setCopied] = useState(false);
  const text = [summary, ...steps.map((step) => `  ${step.label}: ${step.text} ${step.place ?? ""}`.trimEnd())].join(
    "\n",
  );
  return (
    <article class="answer">
      <div class="toolbar">
        <div>
          <h3>{summary}</h3>
          <p class="facts">
            {certainty === "depends" && <span>depends on: {on.join(", ")}</span>}

            {place && <Place place={place} />}
          </p>
        </div>
        <button type="button" onClick={() => void navigator.clipboard.writeText(text).then(() => setCopied(true))}>
          {isCopied ? "Copied" : "Copy"}
        </button>
      </div>
      <Steps steps={steps} class="steps way" />
      {explanation.kind === "request" ? (
        <OtherRoutes lost={explanation.lost} omitted={explanation.moreLost} />
      ) : (
        <Details
          title="What it serves, in the order of matching"
          steps={explanation.served.map((served) => ({
            ...served,
            label: `${served.host}:${served.port} ${served.route}`,
          }))}
          omitted={0}
        />
      )}
      {notes.map((note) => (
        <p key={note} class="facts">
          {note}
        </p>
      ))}
    </article>
  );
}

/** The closest come first. Those for other hosts can be thousands, and are folded. */
function OtherRoutes({ lost, omitted }: { readonly lost: readonly LosingRoute[]; readonly omitted: number }) {
  // If no route is for this host, its name may have a typo.
  const nearHosts = lost.every(({ by }) => ["host", "port", "gateway"].includes(by)) ? 3 : 0;
  const near = lost.findLastIndex(({ by }) => by !== "host") + 1 + nearHosts;
  const hasFar = lost.length > near + 2;
  return (
    <>
      <Details
        title="Why not the other routes"
        steps={hasFar ? lost.slice(0, near) : lost}
        omitted={hasFar ? 0 : omitted}
      />
      {hasFar && <Details title="Routes for other hosts" steps={lost.slice(near)} omitted={omitted} isClosed />}
    </>
  );
}

type DetailsProps = {
  readonly title: string;
  readonly steps: readonly ExplanationStep[];
  readonly omitted: number;
  readonly isClosed?: true;
};

const Details = ({ title, steps, omitted, isClosed }: DetailsProps) =>
  steps.length > 0 && (
    <details open={!isClosed}>
      <summary>
        {title} ({formatNumber(steps.length + omitted)})
      </summary>
      <Paged items={steps} empty="">
        {(shown) => <Steps steps={shown} class="steps" />}
      </Paged>
      {omitted > 0 && <p class="facts">and {formatNumber(omitted)} more</p>}
    </details>
  );

const Steps = ({ steps, class: style }: { readonly steps: readonly ExplanationStep[]; readonly class: string }) => (
  <ol class={style}>
    {steps.map(({ label, text, place, isProblem }, index) => (
      <li key={index}>
        <span class="label">{label}</span>
        {isProblem ? <State tone="error">{text}</State> : <span>{text}</span>}
        {place && <Place place={place} />}
      </li>
    ))}
  </ol>
);

const Place = ({ place }: { readonly place: string }) => (
  <code class="place" title={place}>
    {place.slice(place.lastIndexOf("/") + 1)}
  </code>
);
