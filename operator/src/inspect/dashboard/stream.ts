import { setTimeout } from "node:timers/promises";
import { deepEqual } from "../../core/lib/index.ts";
import type { DashboardItem, DashboardUpdate } from "./items.ts";
import type { DashboardModel } from "./model/model.ts";
import { redact } from "./redact.ts";
import type { Viewer } from "./viewer.ts";

/** How long the stream waits after it has sent an update, and after it has found nothing to send. */
const delayMs = { sent: 250, idle: 100 };
/** How often an update is sent even without changes, to tell the page that it is up to date. */
const heartbeatMs = 1_000;

type SentSection = {
  readonly section: readonly DashboardItem[];
  readonly viewer: Viewer;
  readonly items: ReadonlyMap<string, DashboardItem>;
};

/**
 * Yields all that a viewer may see, and then what changes, until their token is no longer valid. Nothing queues up for
 * a slow reader: each update is the difference between what the reader already has and the current state.
 */
export async function* streamUpdates(
  model: Pick<DashboardModel, "snapshot">,
  authenticateViewer: () => Promise<Viewer | undefined>,
): AsyncGenerator<DashboardUpdate> {
  const sent: SentSection[] = [];
  let sentAtMs = Number.NEGATIVE_INFINITY;
  for (let viewer = await authenticateViewer(); viewer !== undefined; viewer = await authenticateViewer()) {
    const { sections, ...coverage } = await model.snapshot();
    const put: DashboardItem[] = [];
    const remove: DashboardUpdate["remove"][number][] = [];
    for (const [index, section] of sections.entries()) {
      const lastSent = sent[index];
      if (lastSent?.section === section && lastSent.viewer === viewer) continue;
      const visible = await viewer.see((mayRead) => section.flatMap((item) => redact(item, mayRead) ?? []));
      const items = new Map(visible.map((item) => [`${item.type} ${item.id}`, item]));
      for (const [key, item] of items) if (!deepEqual(lastSent?.items.get(key), item)) put.push(item);
      for (const [key, { type, id }] of lastSent?.items ?? []) if (!items.has(key)) remove.push({ type, id });
      sent[index] = { section, viewer, items };
    }
    const isDue = put.length + remove.length > 0 || performance.now() - sentAtMs >= heartbeatMs;
    if (isDue) {
      yield { asOfMs: Date.now(), ...(viewer.user !== undefined && { user: viewer.user }), ...coverage, put, remove };
      sentAtMs = performance.now();
    }
    await setTimeout(isDue ? delayMs.sent : delayMs.idle, undefined, { ref: false });
  }
}
