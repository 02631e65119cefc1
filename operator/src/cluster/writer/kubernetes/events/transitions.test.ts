import assert from "node:assert/strict";
import { eventsForStatusChange } from "./transitions.ts";

const ours = "gatewright.dev/gateway-controller";
const condition = (type: string, status: string, reason: string, message = "") => ({ type, status, reason, message });
const of = (...conditions: object[]) => ({ conditions });
const route = (controllerName: string, name: string, ...conditions: object[]) => ({
  parents: [{ parentRef: { name, sectionName: "web" }, controllerName, conditions }],
});
const told = (before: object | undefined, after: object) =>
  eventsForStatusChange(before as never, after as never, ours).map(({ type, action, reason, note }) => [
    type,
    action,
    reason,
    note,
  ]);

describe("eventsForStatusChange()", () => {
  it("reports conditions that are or become False, and their recovery", () => {
    const good = of(condition("Programmed", "True", "Programmed"));
    const bad = of(condition("Programmed", "False", "Invalid", "port 80: in use"));
    const warning = ["Warning", "Program", "Invalid", "Programmed is False: port 80: in use"];
    assert.deepEqual(told(good, bad), [warning]);
    assert.deepEqual(told(undefined, bad), [warning]);
    assert.deepEqual(told(bad, bad), []);
    assert.deepEqual(told(bad, good), [["Normal", "Program", "Programmed", "Programmed is no longer False"]]);
    assert.deepEqual(told(undefined, good), []);
  });

  it("reports a fault of Envoys, and its end under a reason of its own", () => {
    const good = condition("Programmed", "True", "Programmed");
    const behind = of(good, condition("EnvoysBehind", "True", "Disconnected", "Envoy a"));
    assert.deepEqual(told(of(good), behind), [["Warning", "Program", "Disconnected", "EnvoysBehind is True: Envoy a"]]);
    assert.deepEqual(told(behind, of(good)), [
      ["Normal", "Program", "EnvoysCurrent", "EnvoysBehind is no longer True"],
    ]);
  });

  it("reports that a module has reached its first Envoy, and then the others", () => {
    const good = of(condition("Programmed", "True", "Programmed", "runs"));
    const first = of(condition("Programmed", "False", "OnFirstEnvoy", "on a"));
    assert.deepEqual(told(good, first), [["Normal", "Program", "OnFirstEnvoy", "on a"]]);
    assert.deepEqual(told(first, first), []);
    assert.deepEqual(told(first, good), [["Normal", "Program", "OnAllEnvoys", "runs"]]);
    assert.equal(told(first, of(condition("Programmed", "False", "FailedInTraffic"))).length, 1);
  });

  it("reports another reason, and another cause under the same reason", () => {
    const bad = (reason: string, message: string) => of(condition("ResolvedRefs", "False", reason, message));
    assert.deepEqual(told(bad("BackendNotFound", "a"), bad("BackendNotFound", "b")), [
      ["Warning", "ResolveReferences", "BackendNotFound", "ResolvedRefs is False: b"],
    ]);
    assert.deepEqual(told(bad("BackendNotFound", "a"), bad("RefNotPermitted", "b")), [
      ["Warning", "ResolveReferences", "RefNotPermitted", "ResolvedRefs is False: b"],
    ]);
  });

  it("reports a warning of a true condition once, such as an expired certificate", () => {
    const message = "Secret shop/old: the certificate expired at 2020-01-01T00:00:00Z";
    const problems = [{ reason: "certificate", field: "spec.listeners[0]", message, isWarning: true }] as const;
    const [good, warned] = ["", `tls: ${message}`].map((text) =>
      of(condition("ResolvedRefs", "True", "Resolved", text)),
    );
    assert.deepEqual(eventsForStatusChange(good, warned, ours, problems), [
      { type: "Warning", action: "Translate", reason: "Certificate", note: `spec.listeners[0]: ${message}` },
    ]);
    assert.deepEqual(eventsForStatusChange(warned, warned, ours, problems), []);
    assert.equal(eventsForStatusChange(good, of(condition("HTTP3", "False", "No", message)), ours, problems).length, 1);
  });

  it("ignores conditions that only need time", () => {
    const pending = of(condition("Programmed", "False", "Pending", "waiting for Envoy"));
    const good = of(condition("Programmed", "True", "Programmed"));
    assert.deepEqual(told(of(condition("Programmed", "Unknown", "Pending")), pending), []);
    assert.deepEqual(told(pending, good), []);
    assert.equal(told(pending, of(condition("Programmed", "False", "Invalid"))).length, 1);
  });

  it("knows which conditions report a problem when True", () => {
    const listener = (...conditions: object[]) => ({ listeners: [{ name: "web", conditions }] });
    const accepted = condition("Accepted", "True", "Accepted");
    const conflicted = listener(accepted, condition("Conflicted", "True", "HostnameConflict", "with api"));
    assert.deepEqual(told(listener(accepted), conflicted), [
      ["Warning", "Translate", "HostnameConflict", "listener web: Conflicted is True: with api"],
    ]);
    const ended = [["Normal", "Translate", "HostnameConflict", "listener web: Conflicted is no longer True"]];
    assert.deepEqual(told(conflicted, listener(accepted)), ended);
    const free = listener(accepted, condition("Conflicted", "False", "NoConflicts"));
    assert.deepEqual(told(conflicted, free)[0]?.[0], "Normal");
    assert.deepEqual(told(conflicted, { listeners: [] }), []);
  });

  it("ignores entries and conditions of other controllers", () => {
    const bad = condition("Accepted", "False", "NoMatchingParent", "no");
    assert.deepEqual(told(undefined, route("example.com/other", "gw", bad)), []);
    assert.deepEqual(told(undefined, of(condition("example.com/Checked", "False", "No"))), []);
    assert.deepEqual(told(undefined, route(ours, "gw", bad)), [
      ["Warning", "Accept", "NoMatchingParent", "gw/web: Accepted is False: no"],
    ]);
  });

  it("names as many similar changes as fit into one event, and counts the rest", () => {
    const notesFor = (...messages: string[]) => {
      const problems = messages.map((message) => ({ reason: "certificate", field: "tls", message, isWarning: true }));
      return eventsForStatusChange(undefined, of(), ours, problems as never).map(({ note }) => note);
    };
    assert.deepEqual(notesFor("a expires soon", "b has expired"), ["tls: a expires soon; tls: b has expired"]);
    const long = "x".repeat(400);
    assert.deepEqual(notesFor(long, long, long, long), [`tls: ${long}; tls: ${long} (and 2 similar)`]);
  });

  it("combines similar changes and keeps to the API's limit", () => {
    const bad = condition("Accepted", "False", "NoMatchingParent", "é".repeat(2_000));
    const parents = [
      ...route(ours, "a", bad).parents,
      ...route(ours, "b", bad).parents,
      ...route(ours, "c", bad).parents,
    ];
    const [first, ...others] = eventsForStatusChange(undefined, { parents }, ours);
    assert.deepEqual(others, []);
    assert.match(first?.note ?? "", /^a\/web: Accepted is False: é+… \(and 2 similar\)$/);
    assert.ok(Buffer.byteLength(first?.note ?? "") <= 1_024);
  });
});
