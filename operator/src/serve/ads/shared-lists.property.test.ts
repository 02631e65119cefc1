// Through any edits, rejections and reconnects, no host of the client ever uses a list that its table lacks. In the end,
// every host that can use a list of the table does.
import assert from "node:assert/strict";
import fc from "fast-check";
import { fuzzSettings } from "../../../../test/support/fuzz.ts";
import { silentLogger } from "../../core/lib/index.ts";
import type { ResourceChange, XdsResource } from "./resource.ts";
import { type ResourceType, typeTraits } from "./resource-types.ts";
import { AdsStream } from "./stream.ts";
import { graceMs, ScriptedProxy, stepTimeoutMs } from "./testing/scripted.ts";
import type { ResponseContent } from "./type-session.ts";

type Content = { readonly lists: readonly string[]; readonly isBad: boolean };

const [table, hosts] = ["t", ["t/a", "t/b", "t/c"]];
const types = ["route", "virtualHost"] as const;

const contentOf = ({ body }: XdsResource): Content => JSON.parse(Buffer.from(body).toString());

function change(name: string, content: Content | undefined): ResourceChange {
  const type = name === table ? "route" : "virtualHost";
  if (content === undefined) return { type, name, resource: undefined };
  const bodyWith = (lists: readonly string[]) => Buffer.from(JSON.stringify({ ...content, lists }));
  const compact = content.lists.length > 0 && { compact: { lists: content.lists, bodyWith } };
  const version = `${content.lists.join("")}${content.isBad}`;
  return { type, name, resource: { name, version, typeUrl: typeTraits[type].typeUrl, body: bodyWith([]), ...compact } };
}

const anyContent = fc.record({ lists: fc.subarray(["x", "y"]), isBad: fc.nat(15).map((draw) => draw === 7) });
const anyEdit = fc.oneof(
  anyContent.map((content) => change(table, content)),
  fc.tuple(fc.constantFrom(...hosts), fc.option(anyContent, { nil: undefined })).map((each) => change(...each)),
);
const anyStep = fc.oneof(
  { weight: 3, arbitrary: fc.array(anyEdit, { minLength: 1, maxLength: 4 }) },
  { weight: 8, arbitrary: fc.constant("answer" as const) },
  fc.constantFrom("reconnect" as const, "reconnect, hosts first" as const, "time out" as const),
);

/** Plays an Envoy, which applies the responses in the order in which they were sent. */
class Client {
  readonly has = new Map<string, XdsResource>();
  readonly #proxy: ScriptedProxy;
  #stream: AdsStream | undefined;
  #inbox: ResponseContent[] = [];

  constructor(proxy: ScriptedProxy) {
    this.#proxy = proxy;
  }

  connect(order: readonly ResourceType[]): void {
    const { snapshot, rejections, searches, publications, clock } = this.#proxy;
    this.#stream?.close();
    this.#inbox = [];
    const stream: AdsStream = new AdsStream({
      snapshot,
      rejections,
      searches,
      clock,
      graceMs,
      stepTimeoutMs,
      publications: publications.open(),
      logger: silentLogger,
      deliver: (content) => {
        this.#inbox.push(content);
        return content.type;
      },
      onAccepted: () => undefined,
      onNack: () => undefined,
      onRejected: (type, resource, message) => {
        stream.reconsider(type, resource.name);
        rejections.add(type, resource, message);
      },
    });
    this.#stream = stream;
    for (const type of order) {
      const own = [...this.has].filter(([name]) => (name === table) === (type === "route"));
      const initialVersions = new Map(own.map(([name, { version }]) => [name, version]));
      this.#say(type, { subscribe: type === "route" ? [table] : [], initialVersions });
    }
  }

  run(): void {
    this.#stream?.run();
  }

  /** Returns false if there is nothing to answer. */
  answer(): boolean {
    const response = this.#inbox.shift();
    if (response === undefined) return false;
    const isBad = response.resources.some((each) => contentOf(each).isBad);
    for (const name of isBad ? [] : response.removed) this.has.delete(name);
    for (const resource of isBad ? [] : response.resources) this.has.set(resource.name, resource);
    for (const name of hosts)
      for (const list of this.listsOf(name)) assert.ok(this.listsOf(table).includes(list), `${name} lacks ${list}`);
    this.#say(response.type, { nonce: response.type, error: isBad ? "bad" : undefined });
    return true;
  }

  listsOf(name: string): readonly string[] {
    const resource = this.has.get(name);
    return resource ? contentOf(resource).lists : [];
  }

  #say(type: ResourceType, more: object): void {
    const empty = { subscribe: [], unsubscribe: [], initialVersions: new Map(), nonce: "", error: undefined };
    this.#stream?.receive({ typeUrl: typeTraits[type].typeUrl, ...empty, ...more });
    this.run();
  }
}

describe("the lists that hosts share", () => {
  it("are in the client's table whenever a host uses them", () => {
    const property = fc.property(fc.array(anyStep, { maxLength: 60, size: "max" }), (steps) => {
      const proxy = new ScriptedProxy();
      const client = new Client(proxy);
      const publish = (changes: readonly ResourceChange[]) => {
        proxy.publish(...changes);
        client.run();
      };
      const settle = (lists: readonly string[]) => {
        publish([table, ...hosts].map((name) => change(name, { lists, isBad: false })));
        for (let turn = 0; turn < 40; turn++) if (!client.answer()) proxy.clock.advance(stepTimeoutMs);
        assert.ok(!client.answer(), "the stream does not come to rest");
        for (const name of [table, ...hosts]) assert.deepEqual(client.listsOf(name), lists, name);
      };
      client.connect(types);
      settle(["x"]);
      for (const step of steps) {
        if (step === "answer") client.answer();
        else if (step === "time out") proxy.clock.advance(stepTimeoutMs);
        else if (typeof step === "string") client.connect(step === "reconnect" ? types : types.toReversed());
        else publish(step);
      }
      // After a rejection we cannot tell which form a host has, so it may keep its copy until it changes.
      const hasBad = steps
        .flat()
        .some((each) => typeof each === "object" && each.resource && contentOf(each.resource).isBad);
      settle([hasBad ? "z" : "x"]);
    });
    fc.assert(property, fuzzSettings(300));
  });

  it("reach a new client without anybody reading the whole hosts", () => {
    const proxy = new ScriptedProxy();
    const client = new Client(proxy);
    const changes = [table, ...hosts].map((name) => change(name, { lists: ["x"], isBad: false }));
    for (const { name, resource } of changes.slice(1))
      Object.defineProperty(resource, "body", { get: () => assert.fail(`the body of ${name} is read`) });
    proxy.publish(...changes);
    client.connect(types);
    while (client.answer());
    for (const name of hosts) assert.deepEqual(client.listsOf(name), ["x"]);
  });
});
