import assert from "node:assert/strict";
import type { Pod } from "@gatewright/crd-types/core/v1";
import { manifest } from "../../../test/support/manifest.ts";
import type { ApiRequest, ApiResponse, ApiServer } from "../cluster/kubernetes/index.ts";
import { createFakeApiServer } from "../cluster/kubernetes/testing/index.ts";
import type { TrialCandidate } from "../serve/delivery/index.ts";
import { createPodTestLoader } from "./pod-trials.ts";
import { findEnvoyCrashes, runtimeOf } from "./proxy-crashes.ts";

const candidate: TrialCandidate = {
  use: "http",
  sha256: "0".repeat(64),
  path: "",
  filterName: "door",
  config: "{}",
  doNotClose: false,
  loadGlobally: false,
  wanted: {
    request: { kind: "native", use: "http", url: "", requester: "" },
    policy: { delivery: "Mirror", enforceEnvoyVersion: true, maxBytes: 1, envoyVersion: "1.40" },
    proxies: ["a/gw"],
  },
};

describe("the pod of a trial", () => {
  let requests: ApiRequest[];
  const envoy = (state: object) => ({ containerStatuses: [{ name: "envoy", state }] });

  const passed = envoy({ terminated: { exitCode: 0 } });
  const podWith = (status: object) => manifest("Pod", { name: "trial" }, { status });
  const quota = { status: 403, body: { message: "exceeded quota" } };
  let nowMs: number;
  let waits: string[];

  /** Time passes only in pauses, and where `answer` adds to it. */
  function open(answer: (request: ApiRequest) => ApiResponse, deployment = {}) {
    [requests, waits, nowMs] = [[], [], 0];
    const request: ApiServer["request"] = async (each) => {
      requests.push(each);
      return each.path.endsWith("/log") ? { status: 200, body: "Caught Segmentation fault" } : answer(each);
    };
    const after = (delayMs: number, action: () => void) => {
      nowMs += delayMs;
      queueMicrotask(action);
      return () => undefined;
    };
    const tryModule = createPodTestLoader({
      api: { ...createFakeApiServer(), request },
      namespace: "system",
      controllerName: "ours",
      identity: { proxySecretData: async () => ({}) },
      operator: { image: "operator", adsName: "ads", adsPort: 1 },
      owner: undefined,
      assignsUsers: false,
      deploymentOf: () => deployment,
      clock: { after, now: () => nowMs },
    });
    return (signal = new AbortController().signal, requester = "") => {
      const wanted = { ...candidate.wanted, request: { ...candidate.wanted.request, requester } };
      return tryModule({ ...candidate, wanted }, signal, (what) => waits.push(what));
    };
  }

  const attempt = (status: object, { created = 201, deployment = {} } = {}) =>
    open(
      ({ method }) => (method === "POST" ? { ...quota, status: created } : { status: 200, body: podWith(status) }),
      deployment,
    )();

  for (const [status, limitMs, end] of [
    [{}, 90_000, /not started: it has not been scheduled to a node/],
    [envoy({ running: {} }), 20_000, /after 20 s/],
  ] as const)
    it(`has a limit of ${limitMs / 1000} s, however slowly the API server answers`, async () => {
      const outcome = await open(({ method }) => {
        if (method === "GET") nowMs += 3_000;
        return { status: 200, body: podWith(status) };
      })().then((failure) => failure?.message, String);
      assert.match(outcome ?? "", end);
      assert.ok(nowMs > limitMs && nowMs < limitMs + 10_000, `${nowMs} ms`);
    });

  it("says what it waits for", async () => {
    await assert.rejects(attempt(envoy({ waiting: { message: "pulling" } })));
    assert.deepEqual([...new Set(waits)], ["its pod to start: pulling"]);
  });

  for (const refusal of [429, 500, 503, 409, quota, new Error("reset")])
    it(`is asked for again after ${JSON.stringify(refusal instanceof Error ? refusal.message : refusal)}`, async () => {
      const refused = new Set<string>();
      const failure = await open(({ method, path }) => {
        if (method !== "POST" || refused.has(path))
          return { status: 200, body: podWith(envoy({ terminated: { exitCode: 139 } })) };
        refused.add(path);
        if (refusal instanceof Error) throw refusal;
        return typeof refusal === "number" ? { status: refusal, body: {} } : refusal;
      })();
      assert.equal(failure?.reason, "Crashed");
      assert.match(waits[0] ?? "", /^the API server to accept its pod: /);
    });

  it("is not asked for again if the operator lacks the right", async () => {
    await assert.rejects(open(() => ({ status: 403, body: { message: "cannot create" } }))(), /cannot create/);
    assert.equal(requests.filter(({ method }) => method === "POST").length, 1);
  });

  for (const [allowed, most] of [
    [100, 3],
    [1, 1],
  ] as const)
    it(`runs for each of twenty modules, ${most} at a time under a quota of ${allowed}`, async () => {
      const polls = new Map<string, number>();
      let peak = 0;
      const start = open(({ method, path, body }) => {
        if (!path.includes("/pods")) return { status: 200, body: {} };
        if (method === "POST" && polls.size >= allowed) return quota;
        if (method === "POST") polls.set(`${path}/${(body as Pod).metadata.name}`, 0);
        if (method === "DELETE") polls.delete(path);
        if (method === "GET") polls.set(path, (polls.get(path) ?? 0) + 1);
        peak = Math.max(peak, polls.size);
        return { status: 200, body: podWith(polls.get(path) === 4 ? passed : {}) };
      });
      const cancelled = new AbortController();
      const trials = Array.from({ length: 20 }, () => start());
      const left = start(cancelled.signal);
      cancelled.abort();
      await assert.rejects(left);
      assert.deepEqual(new Set(await Promise.all(trials)), new Set([undefined]));
      assert.equal(peak, most);
      assert.ok(waits.includes("other trials to end"));
    });

  it("does not wait for all that other namespaces have asked for earlier", async () => {
    const start = open(() => ({ status: 200, body: podWith(passed) }));
    const tenants = Array.from({ length: 40 }, (_, at) => `TrafficExtension tenant-${at % 4}/${at}`);
    const ended: string[] = [];
    const last = "TrafficExtension platform/guard";
    await Promise.all([...tenants, last].map((each) => start(undefined, each).then(() => ended.push(each))));
    assert.ok(ended.indexOf(last) < 10, `it is number ${ended.indexOf(last)} of ${ended.length}`);
  });

  it("gives Envoy no credentials, and is deleted with its Secret", async () => {
    assert.equal(await attempt(envoy({ terminated: { exitCode: 0 } })), undefined);
    const { spec } = (requests[1]?.body ?? {}) as Pod;
    const mounted = spec?.containers.flatMap(({ volumeMounts = [] }) => volumeMounts.map(({ name }) => name));
    const secrets = spec?.volumes?.flatMap(({ name, secret }) => (mounted?.includes(name) && secret) || []);
    assert.deepEqual(
      secrets?.map(({ items }) => items?.map(({ key }) => key)),
      [["envoy.json"]],
    );
    assert.equal(spec?.automountServiceAccountToken, false);
    assert.equal(requests.filter(({ method }) => method === "DELETE").length, 2);
  });

  it("blames the module for a crash or a hang", async () => {
    assert.match((await attempt(envoy({ terminated: { exitCode: 139 } })))?.message ?? "", /Segmentation fault/);
    assert.equal((await attempt(envoy({ running: {} })))?.reason, "TimedOut");
  });

  it("does not blame it for what the cluster does", async () => {
    await assert.rejects(attempt({}, { created: 403 }), /cannot be created.*exceeded quota/);
    await assert.rejects(attempt(envoy({ waiting: { message: "no such image" } })), /not started: no such image/);
    const evicted = { phase: "Failed", message: "evicted", ...envoy({ terminated: { exitCode: 137 } }) };
    await assert.rejects(attempt(evicted), /has failed: evicted/);
  });

  it("never runs the image that the owner of a Gateway has chosen", async () => {
    await assert.rejects(attempt({}, { deployment: { image: "theirs" } }), /another image/);
    assert.deepEqual(requests, []);
  });
});

describe("findEnvoyCrashes()", () => {
  const finishedAt = "2026-01-01T00:00:00Z";
  const labels = { "gateway.networking.k8s.io/gateway-name": "gw" };
  const metadata = { namespace: "a", name: "pod", resourceVersion: "1", labels };

  function crashesOf(exitCodes: readonly number[], spec: object) {
    const events = exitCodes.map((exitCode) => {
      const status = { containerStatuses: [{ name: "envoy", lastState: { terminated: { exitCode, finishedAt } } }] };
      const object = manifest("Pod", metadata, { spec, status });
      return { kind: "present", key: "a/pod", object } as const;
    });
    return findEnvoyCrashes(
      events,
      () => ["b/gw", "a/gw"],
      (_, own) => runtimeOf(own),
    );
  }

  it("takes an abort for a possible hang, also that of a first process", () => {
    const hangs = (spec: object) => crashesOf([134, 139, 136], spec).map(({ mayBeHang }) => mayBeHang);
    assert.deepEqual(hangs({ shareProcessNamespace: true }), [true, false, false]);
    assert.deepEqual(hangs({}), [true, true, false]);
  });

  it("finds the faults of Envoy in a pod's status, and no kills", () => {
    assert.deepEqual(
      crashesOf([139, 137, 0], { shareProcessNamespace: true }).map(({ proxy, atMs, message }) => ({
        proxy,
        atMs,
        message,
      })),
      [
        {
          proxy: "a/gw",
          atMs: Date.parse(finishedAt) + 999,
          message: "SIGSEGV; see kubectl logs --previous -n a pod, which may show the credentials of a request",
        },
      ],
    );
  });

  it("reads what the pod runs from the pod itself", () => {
    const podOf = (container: object) =>
      crashesOf([2], { containers: [{ name: "envoy", image: "x", ...container }] })[0]?.pod;
    const env = [
      { name: "POD_NAME", valueFrom: {} },
      { name: "A", value: "b" },
    ];
    assert.deepEqual(podOf({ env }), { envoy: "a/pod", startedMs: 0, runtime: { image: "x", env: { A: "b" } } });
    for (const container of [{ command: ["sh"] }, { envFrom: [{}] }, { env: [{ name: "A", valueFrom: {} }] }])
      assert.equal(podOf(container)?.runtime, undefined);
  });

  it("names both signals where Envoy is the first process, which cannot end by SIGABRT", () => {
    assert.deepEqual(
      crashesOf([139, 133, 135], {}).map(({ message }) => message.split(";")[0]),
      ["SIGSEGV or SIGABRT", "SIGTRAP or SIGABRT", "SIGBUS"],
    );
  });
});
