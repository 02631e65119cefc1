// The API server as a host of the simulated network: its watches, its restarts, and the client that replicas use.
import {
  type ApiRequest,
  type ApiResponse,
  type ApiServer,
  ApiUnreachableError,
} from "../../operator/src/cluster/kubernetes/index.ts";
import { failure } from "../../operator/src/cluster/kubernetes/testing/fake-api-server.ts";
import type { Network, Pipe } from "./network.ts";
import { answer, selectionOf } from "./rest.ts";
import type { Storage, Write } from "./storage.ts";
import { after, type Host, now, on } from "./time.ts";

/** The server's end of a request. */
type Exchange = {
  readonly client: Host;
  readonly down: Pipe;
  readonly line: (type: string, object: unknown) => void;
  readonly finish: (response: ApiResponse) => void;
  readonly reset: () => void;
};

export type Watch = Exchange & { readonly plural: string; readonly end: () => void };

/** What Kubernetes leaves open, and what is found in front of API servers. */
export type Manner = {
  readonly sendsBookmarks: boolean;
  /** Every other list shows the state of this time ago, as with several API servers on one SQL database. */
  readonly listsAreLateMs: number;
  /** A proxy resets a watch that has sent nothing for this time. */
  readonly cutsIdleWatchesMs: number | undefined;
};

export class SimulatedApiServer {
  readonly host: Host = { name: "apiserver", address: "198.18.0.1" };
  readonly watches = new Set<Watch>();
  manner: Manner = { sendsBookmarks: true, listsAreLateMs: 0, cutsIdleWatchesMs: undefined };
  /** Called when the proxy resets a watch that has never sent anything. */
  onIdleCut: (client: Host, plural: string) => void = () => undefined;
  /** Until when new watches of a client and a kind are reset. */
  readonly #brokenUntilMs = new Map<string, number>();
  #downUntilMs = 0;
  readonly #storage: Storage;
  readonly #network: Network;
  /** A server that has restarted has no events from before this revision. */
  #startRevision = 0;

  constructor(storage: Storage, network: Network) {
    this.#storage = storage;
    this.#network = network;
  }

  get isUp(): boolean {
    return now() >= this.#downUntilMs;
  }

  stop(durationMs: number): void {
    this.#downUntilMs = Math.max(this.#downUntilMs, now() + durationMs);
    for (const watch of this.watches) this.breakWatch(watch, 0);
    after(durationMs, () => (this.#startRevision = this.#storage.revision));
  }

  /** Resets a watch, and for a time also the client's new watches of that kind. */
  breakWatch({ client, plural, reset, end }: Watch, durationMs: number): void {
    this.#brokenUntilMs.set(`${client.name} ${plural}`, now() + durationMs);
    reset();
    end();
  }

  /** Replaces a CRD by one without a field. Stored objects lose it, with no new version and no event, and watches end. */
  prune({ plural, group }: { readonly plural: string; readonly group: string }, field: string): void {
    if (!this.isUp) return;
    const objects = this.#storage.all(plural);
    for (const [key, object] of objects) {
      const { [field]: _, ...spec } = Object(object["spec"]);
      objects.set(key, { ...object, spec });
    }
    this.#storage.patch("customresourcedefinitions", `${plural}.${group}`, { spec: { without: field } });
    for (const watch of this.watches) if (watch.plural === plural) this.breakWatch(watch, 0);
  }

  #listedRevision(): number {
    const lateMs = Math.random() < 0.5 ? this.manner.listsAreLateMs : 0;
    return this.#storage.revisionAt(Math.max(0, now() - lateMs)) ?? this.#storage.revision;
  }

  clientFor = (client: Host): ApiServer => ({
    address: `https://${this.host.address}`,
    request: (request) => this.#call(client, request),
    stream: (request, onLine, onOpen) => this.#call(client, request, { onLine, onOpen }),
    close: () => undefined,
  });

  #call(
    client: Host,
    request: ApiRequest,
    stream?: { readonly onLine: (line: string) => void; readonly onOpen: (() => void) | undefined },
  ): Promise<ApiResponse> {
    const { signal, timeoutMs = 30_000, parse = JSON.parse } = request;
    const { promise, resolve, reject } = Promise.withResolvers<ApiResponse>();
    const { up, down } = this.#network.connect(client, this.host);
    let isOver = false;
    let watch: Watch | undefined;
    const fail = (message: string) => settle(() => reject(new ApiUnreachableError(message)));
    const onAbort = () => fail("the request was cancelled");
    const timeout = after(timeoutMs, () => fail(`no answer for ${timeoutMs / 1_000} s`));
    function settle(how: () => void): void {
      isOver = true;
      timeout.close();
      signal?.removeEventListener("abort", onAbort);
      watch?.end();
      how();
    }
    const toClient = (arrive: () => void) =>
      down.send(() => {
        try {
          if (!isOver) arrive();
        } catch (error) {
          settle(() => reject(error));
        }
      });
    const exchange: Exchange = {
      client,
      down,
      line: (type, object) =>
        toClient(() => {
          timeout.refresh();
          stream?.onLine(JSON.stringify({ type, object }));
        }),
      finish: ({ status, body }) =>
        toClient(() => {
          const text = JSON.stringify(body ?? {});
          const response = { status, body: parse(text), bytes: text.length };
          settle(() => resolve(response));
        }),
      reset: () => toClient(() => fail("the connection was reset")),
    };
    if (signal?.aborted) onAbort();
    else signal?.addEventListener("abort", onAbort);
    const sent = { ...request, body: JSON.parse(JSON.stringify(request.body ?? {})) };
    up.send(() => {
      if (isOver) return;
      if (!this.isUp) return exchange.reset();
      if (stream === undefined) return exchange.finish(answer(this.#storage, sent, this.#listedRevision()));
      if (now() < (this.#brokenUntilMs.get(`${client.name} ${selectionOf(sent).plural}`) ?? 0)) return exchange.reset();
      toClient(() => stream.onOpen?.());
      watch = on(this.host, () => this.#watch(sent, exchange));
    });
    return promise;
  }

  /** Like the real server, it accepts a revision that it has not reached, and skips all events up to that one. */
  #watch(request: ApiRequest, exchange: Exchange): Watch | undefined {
    const { plural, includes } = selectionOf(request);
    const { resourceVersion, timeoutSeconds = 1_800 } = request.query ?? {};
    const from = Number(resourceVersion);
    if (!(from >= this.#startRevision)) {
      exchange.line("ERROR", failure(410, "Expired", "too old resource version").body);
      exchange.finish({ status: 200, body: undefined });
      return undefined;
    }
    const { sendsBookmarks, cutsIdleWatchesMs } = this.manner;
    let hasSent = false;
    const cut = () => {
      if (!hasSent) this.onIdleCut(exchange.client, plural);
      exchange.reset();
      watch.end();
    };
    const idle = cutsIdleWatchesMs === undefined ? undefined : after(cutsIdleWatchesMs, cut);
    const send: Exchange["line"] = (type, object) => {
      hasSent = true;
      idle?.refresh();
      exchange.line(type, object);
    };
    const tell = ({ revision, plural: written, before, after: object }: Write) => {
      if (written !== plural || revision <= from) return;
      if (includes(object)) send(includes(before) ? "MODIFIED" : "ADDED", object);
      else if (includes(before))
        send("DELETED", { ...before, metadata: { ...before.metadata, resourceVersion: String(revision) } });
    };
    const bookmark = () => {
      const { revision } = this.#storage;
      if (sendsBookmarks && revision > from) send("BOOKMARK", { metadata: { resourceVersion: String(revision) } });
    };
    const lifeMs = 1_000 * Number(timeoutSeconds);
    const minutes = Array.from({ length: Math.floor(lifeMs / 60_000) }, (_, at) => (at + 1) * 60_000);
    const timers = [
      ...[...minutes, Math.max(0, lifeMs - 2_000)].map((delayMs) => after(delayMs, bookmark)),
      after(lifeMs, () => {
        exchange.finish({ status: 200, body: undefined });
        watch.end();
      }),
    ];
    const watch: Watch = {
      ...exchange,
      plural,
      end: () => {
        for (const timer of [...timers, idle]) timer?.close();
        this.#storage.listeners.delete(tell);
        this.watches.delete(watch);
      },
    };
    for (const write of this.#storage.since(from)) tell(write);
    this.#storage.listeners.add(tell);
    this.watches.add(watch);
    return watch;
  }
}
