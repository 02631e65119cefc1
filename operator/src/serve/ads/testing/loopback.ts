import assert from "node:assert/strict";
import { silentLogger } from "../../../core/lib/index.ts";
import { PublicationQueue } from "../publications.ts";
import { RejectedResources } from "../rejections.ts";
import type { DeltaRequest } from "../request.ts";
import type { ResourceChange, XdsResource } from "../resource.ts";
import { type ResourceType, typeTraits } from "../resource-types.ts";
import { BisectionCoordinator } from "../searches.ts";
import { Snapshot } from "../snapshot.ts";
import { AdsStream } from "../stream.ts";
import type { ResponseContent } from "../type-session.ts";
import { FakeEnvoy, type WireResponse } from "./fake-envoy.ts";
import { createManualClock } from "./manual-clock.ts";

const loopbackGraceMs = 5_000;
/** Steps have no practical timeout. */
const stepTimeoutMs = 1e9;

/** A snapshot, a stream and a fake Envoy; the test delivers their messages one by one. */
export class Loopback {
  readonly snapshot = new Snapshot();
  readonly rejections = new RejectedResources();
  readonly clock = createManualClock();
  readonly envoy = new FakeEnvoy();
  readonly accepted: string[] = [];
  readonly rejected: string[] = [];
  readonly toClient: WireResponse[] = [];
  readonly toServer: DeltaRequest[] = [];
  #stream: AdsStream | undefined;
  /** How often the client subscribed to a name. */
  readonly #asked = new Map<string, number>();
  /** Whether the client has connected without listeners, and the rejected ones that it has got since. */
  #lacksListeners = false;
  readonly #tried = new Set<XdsResource>();
  #serial = 0;

  readonly #publications = new PublicationQueue();

  /** Publishes changes without running the stream: the test calls `run` later. */
  publish(...changes: readonly ResourceChange[]): void {
    this.#publications.add(this.snapshot.apply(changes));
  }

  run(): void {
    this.#stream?.run();
  }

  connect(): void {
    this.disconnect();
    const { snapshot, rejections, clock } = this;
    this.#stream = new AdsStream({
      snapshot,
      rejections,
      searches: new BisectionCoordinator(clock, stepTimeoutMs, () => undefined),
      publications: this.#publications.open(),
      clock,
      logger: silentLogger,
      graceMs: loopbackGraceMs,
      stepTimeoutMs,
      deliver: (content) => this.#deliver(content),
      onAccepted: (type, resources) => this.accepted.push(...resources.map((one) => spell(type, one))),
      onNack: () => undefined,
      onRejected: (type, resource, message) => {
        if (rejections.has(type, resource)) return;
        this.#stream?.reconsider(type, resource.name);
        rejections.add(type, resource, message);
        this.rejected.push(spell(type, resource));
      },
    });
    this.envoy.connect((request) => this.toServer.push(request));
  }

  disconnect(): void {
    this.#stream?.close();
    this.#stream = undefined;
    this.envoy.disconnect();
    this.toClient.length = 0;
    this.toServer.length = 0;
  }

  /** Delivers one request to the server. */
  stepServer(): boolean {
    const request = this.toServer.shift();
    if (request === undefined) return false;
    for (const name of request.subscribe) this.#asked.set(name, (this.#asked.get(name) ?? 0) + 1);
    if (request.typeUrl === typeTraits.listener.typeUrl && request.nonce === "") {
      this.#lacksListeners = request.initialVersions.size === 0;
      this.#tried.clear();
    }
    this.#stream?.receive(request);
    this.#stream?.run();
    return true;
  }

  /** Delivers one response to the client. */
  stepClient(): boolean {
    const response = this.toClient.shift();
    if (response === undefined) return false;
    this.envoy.receive(response);
    return true;
  }

  /** Delivers messages until there are none. */
  settle(): void {
    for (let turns = 0; this.stepServer() || this.stepClient(); turns++)
      if (turns > 10_000) throw new Error(`client and server never settle:\n${this.envoy.log.slice(-40).join("\n")}`);
  }

  /** Settles, and lets timers run, until nothing more is sent. */
  settleAll(): void {
    for (let quiet = 0; quiet < 3; quiet++) {
      this.settle();
      if (this.clock.waiting() === 0) return;
      this.clock.advance(loopbackGraceMs);
      if (this.toClient.length > 0) quiet = 0;
    }
  }

  /** The undelivered responses, in short form. */
  pending(): string[] {
    return this.toClient.map(({ type, resources, removed }) =>
      [type, ...resources.map(({ name }) => name), ...removed.map((name) => `-${name}`)].join(" "),
    );
  }

  #deliver({ type, resources, removed }: ResponseContent): string {
    for (const resource of resources) {
      if (!this.rejections.has(type, resource)) continue;
      // A client that subscribes to a route table must get one, even if it will reject it: once, and in a response of
      // its own. A client that connects without listeners may try each of them once.
      if (type === "listener" && resources.length === 1 && this.#lacksListeners && !this.#tried.has(resource)) {
        this.#tried.add(resource);
        continue;
      }
      const asked = this.#asked.get(resource.name) ?? 0;
      assert.ok(
        type === "route" && resources.length === 1 && asked > 0,
        `${resource.name} was sent after it was rejected`,
      );
      this.#asked.set(resource.name, asked - 1);
    }
    const nonce = String(++this.#serial);
    this.toClient.push({ type, nonce, resources, removed });
    return nonce;
  }
}

const spell = (type: ResourceType, { name, version }: XdsResource): string => `${type} ${name} ${version}`;
