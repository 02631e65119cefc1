import assert from "node:assert/strict";
import { createObservedProxies } from "./proxy-parts.ts";

const kind = { kind: "Service", group: "", version: "v1", plural: "services" } as const;
const at = (resourceVersion: string) => ({ metadata: { namespace: "edge", name: "web", uid: "1", resourceVersion } });
const present = (version: string) => [{ kind: "present", key: "edge/web", object: at(version) }] as const;

describe("the observed objects of Gateways", () => {
  function knowing(version: string) {
    const ahead: string[] = [];
    const observed = createObservedProxies(
      "ours",
      () => undefined,
      (ref) => ahead.push(ref),
    );
    observed.takeResponse("Service", at(version));
    return { ...observed, ahead, version: () => observed.get("Service edge/web")?.metadata.resourceVersion };
  }

  it("ignore a watch that lags behind a response, and a response that lags behind the watch", () => {
    const { take, takeResponse: takeAnswer, version } = knowing("100");
    take(kind, present("99"), "watch");
    takeAnswer("Service", at("98"));
    assert.equal(version(), "100");
  });

  it("report each write and deletion that the watch has yet to report", () => {
    const { takeResponse: takeAnswer, forget, ahead } = knowing("100");
    takeAnswer("Service", at("99"));
    forget("Service edge/web");
    forget("Service edge/web");
    assert.deepEqual(ahead, ["Service edge/web", "Service edge/web"]);
  });

  it("report a write again after the watch has reported an earlier version", () => {
    const { take, ahead } = knowing("100");
    take(kind, present("99"), "watch");
    take(kind, present("100"), "watch");
    assert.equal(ahead.length, 2);
  });

  it("follow a list back to lower versions after a restore of etcd", () => {
    const { take, version } = knowing("100");
    take(kind, present("40"));
    take(kind, present("41"), "watch");
    assert.equal(version(), "41");
  });
});
