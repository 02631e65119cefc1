import type { EnvoyItem } from "../src/inspect/dashboard/items.ts";
import { State, Table, type Tone } from "./controls.tsx";
import { Costs } from "./costs.tsx";
import type { Tables } from "./live.ts";
import { keyOf, sortedBy } from "./words.ts";

const states = {
  current: { tone: "ok", text: "up to date" },
  behind: { tone: "waiting", text: "behind" },
  rejected: { tone: "error", text: "rejected a part" },
  disconnected: { tone: "error", text: "not connected" },
} as const;

function stateOf({ state, lag, isSilent }: EnvoyItem): { readonly tone: Tone; readonly text: string } {
  const known =
    isSilent && state === "current" ? ({ tone: "warning", text: "does not answer" } as const) : states[state];
  return lag === undefined ? known : { ...known, tone: "error" };
}

const needsAttention = (item: EnvoyItem): boolean => item.isSilent ?? stateOf(item).tone === "error";

export const failingEnvoys = ({ envoy }: Tables): number => [...envoy.values()].filter(needsAttention).length;

export const Envoys = ({ tables }: { readonly tables: Tables }) => (
  <>
    <h2>Envoys</h2>
    <Table
      label="Envoys"
      items={sortedBy(tables.envoy.values(), (item) => `${needsAttention(item) ? 0 : 1} ${item.id}`)}
      empty="There are no Envoys that you may see."
      columns={{
        Gateway: ({ object }) => (object.kind === "Nodes" ? "Mesh" : keyOf(object)),
        Envoy: ({ name, replica }) => (
          <>
            {name || "none"}
            {replica && <p class="facts">connected to {replica}</p>}
          </>
        ),
        Configuration: (item) => (
          <>
            <State tone={stateOf(item).tone}>{stateOf(item).text}</State>
            {item.lag && <p>{item.lag}</p>}
            {item.rejected.map(({ what, message }, index) => (
              <p key={index}>
                Left out: {what} <code class="facts">{message}</code>
              </p>
            ))}
          </>
        ),
      }}
    />
    <Costs tables={tables} />
  </>
);
