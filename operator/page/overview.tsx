// The top of the map: the totals, and the rules that fail most and answer slowest.
import type { ComponentChildren } from "preact";
import { quantileMs } from "../src/inspect/dashboard/counts.ts";
import { Paged, State } from "./controls.tsx";
import { ErrorShare, Latency, type Period, type Sum, sumOf } from "./figures.tsx";
import type { Tables, ViewProps } from "./live.ts";
import { troubleOf } from "./nodes.tsx";
import type { RuleEnd } from "./paths.ts";
import { newestFirst, outcomeOf } from "./requests.tsx";
import { count, distinct, formatNumber, keyOf, percent } from "./words.ts";

const maxRanked = 4;

type OverviewProps = ViewProps & {
  /** By the id of its traffic. */
  readonly rules: ReadonlyMap<string, RuleEnd>;
  readonly namespace: string;
  readonly period: Period;
  /** Shows a rule on the map. */
  readonly onChoose: (id: string) => void;
};

type Ranked = { readonly id: string; readonly end: RuleEnd; readonly sum: Sum };

export function Overview({ tables, rules, namespace, period, recentSeconds, hasGaps, onChoose }: OverviewProps) {
  if (recentSeconds === undefined) return <p class="totals facts">Reading Envoy's counters…</p>;
  const seen = period === "all" ? "since Envoy started" : `in the last ${count(recentSeconds, "second")}`;
  const traffic = [...tables.traffic.values()].filter(({ object }) => ["", object.namespace].includes(namespace));
  const total = sumOf(traffic, period);
  if (total.requests === 0) return <p class="totals facts">No requests were counted {seen}.</p>;
  const busy = traffic.flatMap((item): readonly Ranked[] => {
    const end = rules.get(item.id);
    const sum = sumOf([item], period);
    return end && sum.requests > 0 ? [{ id: item.id, end, sum }] : [];
  });
  const failing = busy
    .filter(({ sum }) => sum.serverErrors > 0)
    .toSorted((left, right) => right.sum.serverErrors - left.sum.serverErrors);
  const slowest = busy
    .filter(({ sum }) => sum.p95Ms !== undefined)
    .toSorted(
      (left, right) =>
        Math.round((right.sum.p95Ms ?? 0) - (left.sum.p95Ms ?? 0)) || right.sum.requests - left.sum.requests,
    );
  const totals = {
    Requests: total.volume,
    "Failed (5xx or cut)": <ErrorShare sum={total} />,
    "Client errors (4xx)": percent(total.clientErrors / total.requests),
    "Latency, median": <Latency ms={quantileMs(total.durations ?? [], 0.5)} />,
    "Latency, p95": <Latency ms={total.p95Ms} />,
    "Rules with requests": formatNumber(busy.length),
  };
  return (
    <>
      <p class="facts period">
        Counted {seen}
        {period === "recent" && ". Counting begins when the dashboard is opened"}.
      </p>
      <dl class="totals">
        {Object.entries(totals).map(([name, value]) => (
          <div key={name}>
            <dt>{name}</dt>
            <dd>{value}</dd>
          </div>
        ))}
      </dl>
      <div class="rankings">
        <Ranking
          title="Failing"
          remark={failing.length > 0 && `${count(failing.length, "rule")}, most failures first`}
          empty={
            hasGaps ? (
              <State tone="warning">Not known for the Envoys that do not answer.</State>
            ) : (
              <State tone="ok">No rule has had a 5xx or a cut response {seen}.</State>
            )
          }
          ranked={failing}
          note={(each) => <span class="why">{causeOf(each, tables)}</span>}
          figure={({ sum }) => [
            <ErrorShare sum={sum} />,
            `${formatNumber(sum.serverErrors)} of ${formatNumber(sum.requests)}`,
          ]}
          onChoose={onChoose}
        />
        <Ranking
          title="Slowest"
          remark="by p95"
          empty="Envoy reports durations every five seconds."
          ranked={slowest.slice(0, maxRanked)}
          note={({ end }) => end.rule.backends.map(({ id }) => id).join(", ")}
          figure={({ sum }) => [<Latency ms={sum.p95Ms} />, count(sum.requests, "request")]}
          onChoose={onChoose}
        />
      </div>
    </>
  );
}

/** What is wrong with a backend, or else what happened to the last failed request. */
function causeOf({ id, end }: Ranked, tables: Tables): string {
  const troubles = end.rule.backends.flatMap((backend) => {
    const trouble = troubleOf(backend, tables);
    return trouble === undefined ? [] : [`${backend.id} ${trouble}`];
  });
  const last = newestFirst(tables.request).find(({ route, fault }) => fault === "server" && route.startsWith(`${id}/`));
  return troubles[0] ?? (last ? `${last.grpcStatus ?? last.status}, ${outcomeOf(last) ?? "from the backend"}` : "");
}

type RankingProps = Pick<OverviewProps, "onChoose"> & {
  readonly title: string;
  readonly remark: ComponentChildren;
  readonly empty: ComponentChildren;
  readonly ranked: readonly Ranked[];
  readonly note: (rule: Ranked) => ComponentChildren;
  readonly figure: (rule: Ranked) => readonly [value: ComponentChildren, basis: string];
};

const Ranking = ({ title, remark, empty, ranked, note, figure, onChoose }: RankingProps) => (
  <section class="ranking" aria-label={title}>
    <h3>
      {title} <small>{remark}</small>
    </h3>
    {ranked.length === 0 ? (
      <p class="facts">{empty}</p>
    ) : (
      <Paged items={ranked} empty="" first={maxRanked}>
        {(shown) =>
          shown.map((each) => {
            const { route, rule } = each.end;
            const [host = "", ...others] = distinct(route.attachments.flatMap(({ hosts }) => hosts));
            const [value, basis] = figure(each);
            return (
              <button key={each.id} type="button" onClick={() => onChoose(each.id)}>
                <span>
                  <b>{host === "*" ? "any host" : host}</b> {others.length > 0 && `and ${others.length} more `}
                  <code>{rule.matches.join(", ")}</code>
                </span>{" "}
                <b>{value}</b>{" "}
                <span class="facts">
                  <span>{keyOf(route.object)}</span> <span>{note(each)}</span>
                </span>{" "}
                <span class="facts">{basis}</span>
              </button>
            );
          })
        }
      </Paged>
    )}
  </section>
);
