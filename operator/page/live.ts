import { useLayoutEffect, useState } from "preact/hooks";
import type { DashboardItem, DashboardUpdate } from "../src/inspect/dashboard/items.ts";
import { describeFailure, get } from "./api.ts";

/** Items by type and id. A table stays the same object until one of its items changes. */
export type Tables = {
  readonly [T in DashboardItem["type"]]: ReadonlyMap<string, Extract<DashboardItem, { type: T }>>;
};

export type Live = Partial<Pick<DashboardUpdate, "asOfMs" | "user" | "gaps" | "recentSeconds">> & {
  readonly tables: Tables;
  /** Why the tables are no longer updated. */
  readonly failure?: string;
};

export type ViewProps = {
  readonly tables: Tables;
  readonly isCluster: boolean;
  readonly recentSeconds: number | undefined;
  /** Whether the figures of some Envoys are missing. */
  readonly hasGaps: boolean;
};

const none = new Map<string, never>();
const empty: Tables = {
  gateway: none,
  listener: none,
  route: none,
  backend: none,
  problem: none,
  envoy: none,
  certificate: none,
  traffic: none,
  request: none,
};

const retryMs = 1_000;
/** The server sends a line each second. */
const silenceMs = 20_000;

/** Follows the stream of updates, and reconnects when it ends. */
export function useLive(): Live {
  const [live, setLive] = useState<Live>({ tables: empty });
  useLayoutEffect(() => {
    async function follow(): Promise<void> {
      let tables = empty;
      for await (const { put, remove, ...state } of updates()) {
        if (put.length + remove.length > 0) tables = apply(tables, { put, remove });
        setLive({ ...state, tables });
        // Browsers open six connections to a server, so streams of hidden tabs would block the visible one.
        if (document.hidden) return document.addEventListener("visibilitychange", connect, { once: true });
      }
      reconnect(undefined);
    }
    function reconnect(error: unknown): void {
      setLive((last) => ({ ...last, failure: describeFailure(error) }));
      setTimeout(connect, retryMs);
    }
    const connect = () => void follow().catch(reconnect);
    connect();
  }, []);
  return live;
}

async function* updates(): AsyncGenerator<DashboardUpdate> {
  const silence = new AbortController();
  const { body } = await get("stream", silence.signal);
  if (!body) return;
  const reader = body.pipeThrough(new TextDecoderStream()).getReader();
  try {
    for (let rest = ""; ;) {
      const timer = setTimeout(() => silence.abort(), silenceMs);
      const { value } = await reader.read().finally(() => clearTimeout(timer));
      if (value === undefined) return;
      const [first = "", ...others] = value.split("\n");
      const lines = [rest + first, ...others];
      rest = lines.pop() ?? "";
      for (const line of lines) yield JSON.parse(line);
    }
  } finally {
    silence.abort();
  }
}

function apply(tables: Tables, { put, remove }: Pick<DashboardUpdate, "put" | "remove">): Tables {
  const changed: Record<string, Map<string, DashboardItem>> = {};
  const copyOf = (type: DashboardItem["type"]) => (changed[type] ??= new Map<string, DashboardItem>(tables[type]));
  for (const { type, id } of remove) copyOf(type).delete(id);
  for (const item of put) copyOf(item.type).set(item.id, item);
  return { ...tables, ...changed };
}
