import assert from "node:assert/strict";
import { hash } from "node:crypto";
import type { ApiServer } from "../cluster/kubernetes/index.ts";
import { createFakeApiServer, createManualTime } from "../cluster/kubernetes/testing/index.ts";
import { silentLogger } from "../core/lib/index.ts";
import type { Change } from "../core/store/index.ts";
import type { TrialRecord } from "../serve/delivery/index.ts";
import { createModuleRecords } from "./module-records.ts";

const hashes = `system/gatewright-modules-${hash("sha256", "c").slice(0, 8)}`;
const served = (settings: string) => ({ url: "u", sha256: "s", use: "http", settings, sinceMs: 1 }) as const;

/** A replica that reads what it writes. The API server refuses more than 1 MiB, as a real one does. */
function open() {
  const clock = createManualTime();
  const configMaps = new Map<string, unknown>();
  const state = {
    own: new Map<string, TrialRecord>(),
    read: new Map<string, TrialRecord>(),
    isLeader: false,
    wasEmpty: false,
  };
  const put = (key: string, object: unknown): void => {
    if (object === undefined) configMaps.delete(key);
    else configMaps.set(key, object);
    state.wasEmpty ||= configMaps.size === 0;
    records.observe([{ kind: "ConfigMap", key, object } as Change]);
  };
  const request: ApiServer["request"] = async ({ path, body }) => {
    await Promise.resolve();
    if (JSON.stringify(body ?? "").length > 2 ** 20) return { status: 422, body: {} };
    put(`system/${path.split("/").at(-1)}`, body);
    return { status: 200, body: {} };
  };
  const records = createModuleRecords({
    api: { ...createFakeApiServer(), request },
    namespace: "system",
    controllerName: "c",
    logger: silentLogger,
    clock,
    isLeader: () => state.isLeader,
    isServing: () => true,
    modules: {
      records: () => new Map(),
      restore: () => undefined,
      trials: { records: () => state.own, restore: (read) => void (state.read = new Map(read)) },
    },
  });
  const save = (own: Iterable<readonly [string, TrialRecord]>) => {
    Object.assign(state, { own: new Map(own), isLeader: true });
    records.update();
    return clock.settle();
  };
  return { state, configMaps, put, save };
}

describe("the records of modules", () => {
  it("hold six configurations of 60 kB with three revisions each, and end with their extensions", async () => {
    const { state, configMaps, save } = open();
    const record = { served: ["a", "b", "c"].map((letter) => served(letter.repeat(60_000))) };
    await save(["1", "2", "3", "4", "5", "6"].map((key) => [key, record]));
    assert.deepEqual(
      [...state.read.values()].map((each) => each.served),
      Array.from({ length: 6 }, () => record.served),
    );
    await save([]);
    assert.equal(configMaps.size, 0);
  });

  it("leave out the oldest revisions that do not fit", async () => {
    const { state, save } = open();
    await save([["x", { served: ["a", "b", "c"].map((letter) => served(letter.repeat(400_000))) }]]);
    assert.deepEqual(
      state.read.get("x")?.served.map(({ settings }) => settings[0]),
      ["a", "b"],
    );
  });

  it("are read in the form of 0.2.0, and saved in ours before that is removed", async () => {
    const { state, configMaps, put, save } = open();
    const withdrawal = { reason: "Crashed", message: "SIGSEGV", edit: "e", revisions: ["r"] };
    const earlier = { served: [served("x".repeat(9_000))], withdrawal, verdicts: { id: { untried: "no pod" } } };
    const text = JSON.stringify({ "class a/b": earlier });
    put(hashes, { data: { "trials-0": text.slice(0, 8_000), "trials-1": text.slice(8_000) } });
    assert.deepEqual([...state.read], [["class a/b", earlier]]);
    await save(state.read);
    assert.deepEqual([[...state.read], configMaps.size, configMaps.has(hashes)], [[["class a/b", earlier]], 1, false]);
    assert.equal(state.wasEmpty, false);
  });

  it("come from the ConfigMap of an extension rather than its copy, unless 0.2.0 has led since", async () => {
    const { state, put, save } = open();
    await save([["x", { edit: "e", served: [served("new")] }]]);
    state.isLeader = false;
    const settingsAfter = (record: object) => {
      put(hashes, { data: { "trials-0": JSON.stringify({ x: record }) } });
      return state.read.get("x")?.served[0]?.settings;
    };
    assert.equal(settingsAfter({ edit: "d", served: [served("stale")] }), "new");
    assert.equal(settingsAfter({ served: [served("rolled back")] }), "rolled back");
  });
});
