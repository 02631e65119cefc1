import assert from "node:assert/strict";
import type { Gateway, GatewayClass } from "@gatewright/crd-types/gateway/v1";
import { createFakeApiServer, createManualTime, failure } from "../../../kubernetes/testing/index.ts";
import { createClassFinalizers } from "./class-finalizers.ts";
import { createRecordingLogger, type LogLine } from "../testing/status-world.ts";

const finalizer = "gateway-exists-finalizer.gateway.networking.k8s.io";
const controllerName = "example.com/ours";
const pathOf = (name: string) => `/apis/gateway.networking.k8s.io/v1/gatewayclasses/${name}`;

/** An API server with GatewayClasses, whose changes are observed. */
function begin({ leads = true } = {}) {
  const api = createFakeApiServer();
  const time = createManualTime();
  const log: LogLine[] = [];
  const state = { leads };
  const finalizers = createClassFinalizers({
    api,
    controllerName,
    isLeader: () => state.leads,
    logger: createRecordingLogger(log),
    clock: time,
  });
  api.onChange((path, object) =>
    finalizers.observe([
      {
        kind: "GatewayClass",
        key: path.slice(pathOf("").length),
        object: object as unknown as GatewayClass | undefined,
      },
    ]),
  );
  const makeClass = (name: string, metadata: object = {}, controller = controllerName) =>
    api.put(pathOf(name), { metadata: { name, ...metadata }, spec: { controllerName: controller } });
  const makeGateway = (name: string, gatewayClassName: string | undefined) =>
    finalizers.observe([
      {
        kind: "Gateway",
        key: `default/${name}`,
        object:
          gatewayClassName === undefined
            ? undefined
            : ({ metadata: { name }, spec: { gatewayClassName, listeners: [] } } as unknown as Gateway),
      },
    ]);
  const finalizersOf = (name: string) => api.get(pathOf(name))?.metadata["finalizers"] ?? [];
  const writes = () => api.requests.filter(({ method }) => method !== "GET").length;
  return { api, time, log, state, finalizers, makeClass, makeGateway, finalizersOf, writes };
}

describe("the finalizer of a GatewayClass in use", () => {
  it("is added for the first Gateway and removed after the last, without changing other finalizers", async () => {
    const { time, finalizers, makeClass, makeGateway, finalizersOf, writes } = begin();
    makeClass("used", { finalizers: ["example.com/theirs"] });
    makeClass("idle");
    makeGateway("one", "used");
    finalizers.compareAll();
    await time.settle();
    assert.deepEqual(finalizersOf("used"), ["example.com/theirs", finalizer]);
    makeGateway("two", "used");
    makeGateway("one", undefined);
    await time.settle();
    assert.deepEqual(finalizersOf("used"), ["example.com/theirs", finalizer]);
    makeGateway("two", "idle");
    await time.settle();
    assert.deepEqual([finalizersOf("used"), finalizersOf("idle")], [["example.com/theirs"], [finalizer]]);
    assert.equal(writes(), 3);
  });

  it("is not changed on classes of other controllers", async () => {
    const { time, finalizers, makeClass, makeGateway, writes } = begin();
    makeClass("theirs", { finalizers: [finalizer] }, "example.com/theirs");
    makeClass("also-theirs", {}, "example.com/theirs");
    makeGateway("one", "also-theirs");
    finalizers.compareAll();
    await time.settle();
    assert.equal(writes(), 0);
  });

  it("is not added to a class that is being deleted, and is removed from it after the last Gateway", async () => {
    const { time, finalizers, makeClass, makeGateway, finalizersOf, writes } = begin();
    const deletionTimestamp = "2026-01-01T00:00:00Z";
    makeClass("late", { deletionTimestamp, finalizers: ["example.com/theirs"] });
    makeClass("used", { deletionTimestamp, finalizers: [finalizer] });
    makeGateway("one", "late");
    makeGateway("two", "used");
    finalizers.compareAll();
    await time.settle();
    assert.equal(writes(), 0);
    makeGateway("two", undefined);
    await time.settle();
    assert.deepEqual(finalizersOf("used"), []);
  });

  it("is written by the leader only, and only when all Gateways are known", async () => {
    const { time, state, finalizers, makeClass, makeGateway, finalizersOf, writes } = begin({ leads: false });
    makeClass("used", { finalizers: [finalizer] });
    makeGateway("one", "used");
    makeGateway("one", undefined);
    await time.settle();
    state.leads = true;
    makeClass("another");
    await time.settle();
    assert.equal(writes(), 0);
    finalizers.compareAll();
    await time.settle();
    assert.deepEqual(finalizersOf("used"), []);
  });

  it("does not undo concurrent changes, and is retried", async () => {
    const { api, time, finalizers, makeClass, makeGateway, finalizersOf } = begin();
    makeClass("used");
    const end = api.intercept(({ method }) => {
      if (method !== "PATCH") return undefined;
      end();
      makeClass("used", { finalizers: ["example.com/theirs"] });
      return undefined;
    });
    makeGateway("one", "used");
    finalizers.compareAll();
    await time.advance(10_000);
    assert.deepEqual(finalizersOf("used"), ["example.com/theirs", finalizer]);
  });

  it("is missing without the permission, which is logged once", async () => {
    const { api, time, log, finalizers, makeClass, makeGateway, finalizersOf } = begin();
    const end = api.intercept(({ method }) =>
      method === "PATCH" ? failure(403, "Forbidden", "gatewayclasses is forbidden") : undefined,
    );
    makeClass("used");
    makeGateway("one", "used");
    finalizers.compareAll();
    await time.advance(60_000);
    assert.equal(log.length, 1);
    end();
    await time.advance(300_000);
    assert.deepEqual(finalizersOf("used"), [finalizer]);
  });
});
