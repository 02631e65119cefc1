import type { Logger } from "../../../core/lib/index.ts";
import { PublicationQueue } from "../publications.ts";
import { RejectedResources } from "../rejections.ts";
import type { ResourceChange, XdsResource } from "../resource.ts";
import { type ResourceType, typeTraits } from "../resource-types.ts";
import { BisectionCoordinator } from "../searches.ts";
import { Snapshot } from "../snapshot.ts";
import { AdsStream, type AdsStreamOptions } from "../stream.ts";
import type { ResponseContent } from "../type-session.ts";
import { makeResource, type TestContent } from "./content.ts";
import { createManualClock } from "./manual-clock.ts";

export const graceMs = 5_000;
export const stepTimeoutMs = 10_000;

type Asking = { readonly subscribe?: string[]; readonly unsubscribe?: string[]; readonly has?: Record<string, string> };

/** The state that the streams of one proxy share. */
export class ScriptedProxy {
  readonly snapshot = new Snapshot();
  readonly rejections = new RejectedResources();
  readonly clock = createManualClock();
  readonly publications = new PublicationQueue();
  readonly streams: ScriptedStream[] = [];
  readonly searches = new BisectionCoordinator(this.clock, stepTimeoutMs, () => this.run());

  publish(...changes: readonly ResourceChange[]): void {
    this.publications.add(this.snapshot.apply(changes));
    this.run();
  }

  run(): void {
    for (const { stream } of this.streams) stream.run();
  }

  reject(type: ResourceType, resource: XdsResource, message: string): boolean {
    if (this.rejections.has(type, resource)) return false;
    for (const { stream } of this.streams) stream.reconsider(type, resource.name);
    this.rejections.add(type, resource, message);
    return true;
  }

  retry(type: ResourceType, name: string): void {
    const resource = this.snapshot.get(type, name);
    if (resource === undefined) return;
    for (const { stream } of this.streams) stream.reconsider(type, name);
    this.rejections.forget(type, resource);
    this.run();
  }
}

/** A stream whose client is played by the test. */
export class ScriptedStream {
  /** Responses since the last `take`, in short form: `cluster a b -c`. */
  #sent: string[] = [];
  readonly reasons: string[] = [];
  readonly rejected: string[] = [];
  readonly proxy: ScriptedProxy;
  readonly stream: AdsStream;
  readonly #nonces = new Map<ResourceType, string>();
  #serial = 0;

  constructor(proxy = new ScriptedProxy(), openPolicy?: AdsStreamOptions["openPolicy"]) {
    this.proxy = proxy;
    const { snapshot, rejections, searches, publications, clock } = proxy;
    this.stream = new AdsStream({
      snapshot,
      rejections,
      searches,
      publications: publications.open(),
      clock,
      logger: this.#logger(),
      openPolicy,
      graceMs,
      stepTimeoutMs,
      deliver: (content) => this.#deliver(content),
      onAccepted: () => undefined,
      onNack: () => undefined,
      onRejected: (type, resource, message) => {
        if (proxy.reject(type, resource, message)) this.rejected.push(`${type} ${resource.name}`);
      },
    });
    proxy.streams.push(this);
  }

  /** Returns the responses since the last call. */
  take(): string[] {
    const sent = this.#sent;
    this.#sent = [];
    return sent;
  }

  publish(...changes: readonly ResourceChange[]): void {
    this.proxy.publish(...changes);
  }

  ask(type: ResourceType, { subscribe = [], unsubscribe = [], has = {} }: Asking = {}): string {
    return this.#say({
      typeUrl: typeTraits[type].typeUrl,
      subscribe,
      unsubscribe,
      initialVersions: new Map(Object.entries(has)),
      nonce: "",
      error: undefined,
    });
  }

  ack(type: ResourceType, nonce = this.#nonces.get(type) ?? ""): void {
    this.#acknowledge(type, nonce, undefined);
  }

  nack(type: ResourceType, error = "no"): void {
    this.#acknowledge(type, this.#nonces.get(type) ?? "", error);
  }

  #acknowledge(type: ResourceType, nonce: string, error: string | undefined): void {
    const { typeUrl } = typeTraits[type];
    this.#say({ typeUrl, subscribe: [], unsubscribe: [], initialVersions: new Map(), nonce, error });
  }

  #say(request: Parameters<AdsStream["receive"]>[0]): string {
    const outcome = this.stream.receive(request);
    this.stream.run();
    return outcome;
  }

  #deliver({ type, resources, removed }: ResponseContent): string {
    const nonce = `${type}-${++this.#serial}`;
    this.#nonces.set(type, nonce);
    this.#sent.push([type, ...resources.map(({ name }) => name), ...removed.map((name) => `-${name}`)].join(" "));
    return nonce;
  }

  #logger(): Logger {
    const logger: Logger = {
      debug: (_fields, message) => this.reasons.push(message),
      info: () => undefined,
      warn: (_fields, message) => this.reasons.push(message),
      error: () => undefined,
      child: () => logger,
    };
    return logger;
  }
}

export const set = (type: ResourceType, name: string, content: TestContent = {}): ResourceChange => ({
  type,
  name,
  resource: makeResource(type, name, content),
});

export const drop = (type: ResourceType, name: string): ResourceChange => ({ type, name, resource: undefined });

export const versionOfContent = (type: ResourceType, name: string, content: TestContent = {}): string =>
  makeResource(type, name, content).version;
