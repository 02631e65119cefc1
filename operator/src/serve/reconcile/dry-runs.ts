// Runs the searches for the cause of a NACK. A dry run is a test listener or cluster that ends in a deliberate error
// with a random marker. Envoy never serves it, and a NACK that names the marker shows that the rest is valid.
import { randomBytes } from "node:crypto";
import type { ConfigurationKey } from "../../core/ir/index.ts";
import { errorOfListener, type XdsAck, type XdsResource } from "../../core/envoy-facts/index.ts";
import { splitInHalves } from "../../core/lib/index.ts";
import { dryRunName } from "../../xds/index.ts";
import type { Publisher } from "./publisher.ts";

export type DryRunRequest = {
  readonly type: "listener" | "cluster";
  readonly build: (marker: string) => Omit<XdsResource, "name">;
};

/** A search yields dry runs, and gets Envoy's error for each, or undefined if it has passed. It runs between rounds. */
export type DryRunSearch<Result = void> = Generator<DryRunRequest, Result, string | undefined>;

export type DryRuns = {
  /** Queues a search behind those of its configuration. It replaces a waiting one of the same name. */
  readonly add: (proxy: ConfigurationKey, name: string, search: DryRunSearch) => void;
  /** Continues a search with the NACK of its dry run. Returns false if the ACK or NACK is about something else. */
  readonly handle: (ack: XdsAck) => boolean;
  /** Call it after each publication. It ends the searches of configurations that have been removed. */
  readonly published: () => void;
};

type SearchQueue = {
  readonly waiting: Map<string, DryRunSearch>;
  running?: DryRunSearch | undefined;
  sent?: { readonly type: DryRunRequest["type"]; readonly version: string; readonly mark: string };
};

/** Runs one search at a time in each configuration. An unanswered dry run stays published for the next Envoy. */
export function createDryRuns(
  publish: Publisher["publish"],
  isPublished: (proxy: ConfigurationKey) => boolean,
): DryRuns {
  const queues = new Map<ConfigurationKey, SearchQueue>();

  function advance(proxy: ConfigurationKey, queue: SearchQueue, error?: string): void {
    const next = nextDryRun(queue, error);
    if (queue.sent !== undefined && queue.sent.type !== next?.type)
      publish(proxy, [{ type: queue.sent.type, name: dryRunName, resource: undefined }]);
    if (next === undefined) return void queues.delete(proxy);
    // No user's text can imitate the marker, and Envoy is never sent the same content twice.
    const marker = `${randomBytes(12).toString("hex")}.invalid`;
    const resource = { ...next.build(marker), name: dryRunName, isSentAlone: true } as const;
    queue.sent = { type: next.type, version: resource.version, mark: marker };
    publish(proxy, [{ type: next.type, name: dryRunName, resource }]);
  }

  return {
    add: (proxy, name, search) => {
      if (!isPublished(proxy)) return;
      const running = queues.get(proxy);
      if (running !== undefined) return void running.waiting.set(name, search);
      const queue = { waiting: new Map([[name, search]]) };
      queues.set(proxy, queue);
      advance(proxy, queue);
    },
    handle: ({ kind, proxy, type, resources: [resource], message }) => {
      if (resource?.name !== dryRunName) return false;
      const queue = queues.get(proxy);
      if (queue?.sent?.type !== type || queue.sent.version !== resource.version) return true;
      const hasPassed = kind === "accepted" || message.includes(queue.sent.mark);
      advance(proxy, queue, hasPassed ? undefined : errorOfListener(message, dryRunName));
      return true;
    },
    published: () => {
      for (const proxy of queues.keys()) if (!isPublished(proxy)) queues.delete(proxy);
    },
  };
}

function nextDryRun(queue: SearchQueue, error: string | undefined): DryRunRequest | undefined {
  let step = queue.running?.next(error);
  while (step?.done !== false) {
    const [first] = queue.waiting;
    if (first === undefined) return undefined;
    queue.waiting.delete(first[0]);
    queue.running = first[1];
    step = queue.running.next();
  }
  return step.value;
}

/** Bisects `parts` to find each one that fails on its own, and passes that to `onFailing`. Returns whether any does. */
export function* findFailingParts<Part>(
  parts: readonly Part[],
  dryRunOf: (parts: readonly Part[]) => DryRunRequest,
  onFailing: (part: Part, error: string) => void,
): DryRunSearch<boolean> {
  const [first, second] = parts;
  const error = first === undefined ? undefined : yield dryRunOf(parts);
  if (first === undefined || error === undefined) return false;
  if (second === undefined) {
    onFailing(first, error);
    return true;
  }
  let hasFound = false;
  for (const half of splitInHalves(parts)) hasFound = (yield* findFailingParts(half, dryRunOf, onFailing)) || hasFound;
  return hasFound;
}
