/*! Contains Preact, under the MIT License: see NOTICE. */
import { type FunctionComponent, render } from "preact";
import { useMemo } from "preact/hooks";
import { followAddress, useAddress } from "./address.ts";
import { Certificates, certificateAlerts } from "./certificates.tsx";
import { State } from "./controls.tsx";
import { Envoys, failingEnvoys } from "./envoys.tsx";
import { Explain, ExplainDialog } from "./explain.tsx";
import { ExposureView } from "./exposure.tsx";
import { type Tables, useLive, type ViewProps } from "./live.ts";
import { MapView } from "./map.tsx";
import { Problems } from "./problems.tsx";
import { Requests } from "./requests.tsx";
import { formatNumber, timeOfDay } from "./words.ts";

type Tab = {
  readonly name: string;
  readonly View: FunctionComponent<ViewProps>;
  /** How many things in it need attention. */
  readonly alerts?: (tables: Tables) => number;
};

const ExplainView: Tab["View"] = ({ tables }) => (
  <>
    <h2>Which route takes a request?</h2>
    <Explain tables={tables} />
  </>
);

const tabs: readonly [Tab, ...Tab[]] = [
  { name: "Map", View: MapView },
  { name: "Explain", View: ExplainView },
  { name: "Exposure", View: ExposureView },
  { name: "Problems", View: Problems, alerts: ({ problem }) => problem.size },
  { name: "Requests", View: Requests },
  { name: "Envoys", View: Envoys, alerts: failingEnvoys },
  { name: "Certificates", View: Certificates, alerts: certificateAlerts },
];

const idOf = ({ name }: Tab) => name.toLowerCase();

function App() {
  const { tables, asOfMs, user, gaps = [], recentSeconds, failure } = useLive();
  const address = useAddress();
  const current = tabs.find((tab) => idOf(tab) === address.view) ?? tabs[0];
  const hasGaps = gaps.length > 0;
  // Without changes, a view is rendered once a minute, for the days that certificates have left.
  const view = useMemo(
    () => (
      <current.View tables={tables} isCluster={user !== undefined} recentSeconds={recentSeconds} hasGaps={hasGaps} />
    ),
    [current, tables, user, recentSeconds, hasGaps, Math.floor(Date.now() / 60_000)],
  );
  const outage = failure && (
    <p class="notice outage" role="alert">
      <State tone="warning">
        {asOfMs !== undefined && `Not live: this is how it was at ${timeOfDay(asOfMs)}. `}
        {failure}
      </State>
    </p>
  );
  return (
    <div class={failure && "stale"}>
      <header>
        <h1>
          <svg viewBox="0 0 20 20" aria-hidden="true">
            <path d="M3 18V9a7 7 0 0 1 14 0v9M10 18v-5m0 0L7 9m3 4 3-4" />
          </svg>
          Gatewright
        </h1>
        <nav>
          {tabs.map((tab) => {
            const alerts = tab.alerts?.(tables) ?? 0;
            return (
              <a key={tab.name} href={`#${idOf(tab)}`} aria-current={tab === current && "page"}>
                {tab.name} {alerts > 0 && <span class="badge">{formatNumber(alerts)}</span>}
              </a>
            );
          })}
        </nav>
        {asOfMs !== undefined && (
          <p class="facts">
            <span>{user ?? "standalone"}</span>
            <State tone={failure ? "warning" : "ok"}>{failure ? "not live" : "live"}</State>
            <span>as of {timeOfDay(asOfMs)}</span>
          </p>
        )}
      </header>
      <main>
        {outage ||
          gaps.map((text) => (
            <p key={text} class="notice" role="alert">
              <State tone="warning">{text}</State>
            </p>
          ))}
        {asOfMs === undefined ? !failure && <p class="empty">Loading…</p> : view}
        {address.line && current.View !== ExplainView && <ExplainDialog tables={tables}>{outage}</ExplainDialog>}
      </main>
    </div>
  );
}

followAddress();
render(<App />, document.body);
