import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Explanation, ExplanationStep, LosingRoute } from "../src/inspect/explain/explanation.ts";
import { mayHoldCredentials } from "./address.ts";
import { Filter, Paged, State } from "./controls.tsx";
import type { Tables } from "./live.ts";
import { usePolled } from "./polled.ts";
import { ask, type Question, useQuestion } from "./question.tsx";
import { distinct, formatNumber } from "./words.ts";

const methods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"];

type ExplainProps = { readonly tables: Tables };

/** An explanation beside the view that it was opened from. */
export function ExplainDialog({ tables, children }: ExplainProps & { readonly children: ComponentChildren }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current?.showModal(), []);
  return (
    <dialog ref={dialog} aria-label="Explanation" closedby="any" onClose={() => ask({})}>
      <div class="toolbar">
        <h2>Explain</h2>
        <button type="button" onClick={() => dialog.current?.close()}>
          Close
        </button>
      </div>
      {children}
      <Explain tables={tables} />
    </dialog>
  );
}

export function Explain({ tables }: ExplainProps) {
  const asked = useQuestion();
  const [draft, setDraft] = useState(asked);
  const [wantsHeaders, setWantsHeaders] = useState(false);
  useLayoutEffect(() => setDraft(asked), [queryOf(asked)]);
  const { line, headers, gateway, from } = draft;
  const method = draft.method || "GET";
  const hasHeaders = wantsHeaders || headers !== "";
  const edit = (change: Partial<Question>) => setDraft({ ...draft, ...change });
  return (
    <>
      <form
        class="toolbar"
        onSubmit={(event) => {
          event.preventDefault();
          ask({ ...draft, remark: "" });
        }}
      >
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
          class="client"
          aria-label="Client's address"
          placeholder="Client's IP (--from)"
          spellcheck={false}
          value={from}
          onInput={({ currentTarget }) => edit({ from: currentTarget.value.trim() })}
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
          aria-pressed={hasHeaders}
          onClick={() => {
            setWantsHeaders(!hasHeaders);
            edit({ headers: "" });
          }}
        >
          Headers
        </button>
        <button type="submit" class="primary">
          Explain
        </button>
        {hasHeaders && (
          <textarea
            aria-label="Headers, one on each line"
            placeholder="x-canary: true"
            spellcheck={false}
            value={headers}
            onInput={({ currentTarget }) => {
              setWantsHeaders(true);
              edit({ headers: currentTarget.value });
            }}
          />
        )}
      </form>
      <div aria-live="polite">
        {asked.line === "" && (
          <p class="empty">
            Enter a URL, paste a curl command, or name an object such as <code>httproute/shop</code>. No request is
            sent.
          </p>
        )}
        {asked.remark && <p class="notice">{asked.remark}</p>}
        {mayHoldCredentials(asked) && (
          <p class="notice">This question may hold credentials, so the page's address leaves it out.</p>
        )}
        {asked.line !== "" && <LiveAnswer query={queryOf(asked)} tables={tables} />}
      </div>
    </>
  );
}

function queryOf({ line, method, headers, gateway, from }: Required<Question>): string {
  // GET is the default, which a curl command may override.
  const query = new URLSearchParams({ line, method: method === "GET" ? "" : method, gateway, from });
  for (const header of headers.split("\n")) if (header.trim() !== "") query.append("header", header);
  return String(query);
}

function LiveAnswer({ query, tables }: ExplainProps & { readonly query: string }) {
  const answer = usePolled("explain", query) ?? "Explaining…";
  return typeof answer === "string" ? <p class="notice">{answer}</p> : <Answer explanation={answer} tables={tables} />;
}

/** An explanation knows only the configuration. That a backend in it takes no connections shows in Envoy's counters. */
function connectionFailures({ steps }: Explanation, { backend }: Tables): readonly string[] {
  const words = new Set(steps.flatMap(({ text }) => text.split(/[ ,;]/)));
  return [...backend.values()].flatMap(({ id, failing }) => {
    const name = id.replace(/^\w+:/, "");
    if (failing === undefined || !words.has(name)) return [];
    return `When last tried, ${failing} connections to ${name} failed.`;
  });
}

function Answer({ explanation, tables }: ExplainProps & { readonly explanation: Explanation }) {
  const { summary, place, certainty, on, steps, notes } = explanation;
  const failures = connectionFailures(explanation, tables);
  const [copied, setCopied] = useState("");
  const text = [
    summary,
    ...failures,
    ...steps.map((step) => `  ${step.label}: ${step.text} ${step.place ?? ""}`.trimEnd()),
  ].join("\n");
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
        <button type="button" onClick={() => void navigator.clipboard.writeText(text).then(() => setCopied(text))}>
          {copied === text ? "Copied" : "Copy"}
        </button>
      </div>
      {failures.map((failure) => (
        <p key={failure} class="failure">
          <State tone="error">{failure}</State>
        </p>
      ))}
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
