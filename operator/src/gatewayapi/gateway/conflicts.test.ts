import assert from "node:assert/strict";
import { type ContendingListener, findListenerConflicts } from "./conflicts.ts";

const contender = (name: string, port: number, protocol = "HTTP", hostname = "*"): ContendingListener => ({
  name,
  port,
  protocol,
  hostname,
});

const conflictsOf = (...contenders: readonly ContendingListener[]) =>
  Object.fromEntries([...findListenerConflicts(contenders)].map(([name, { reason }]) => [name, reason]));

describe("findListenerConflicts()", () => {
  it("lets listeners with different hostnames share a port", () => {
    const listeners = ["*", "*.example.com", "a.example.com"].map((host) => contender(host, 80, "HTTP", host));
    assert.deepEqual(conflictsOf(...listeners), {});
  });

  it("lets listeners with different ports share a hostname", () => {
    assert.deepEqual(conflictsOf(contender("a", 80), contender("b", 8080)), {});
  });

  it("rejects exactly the listeners with the same port and hostname", () => {
    const conflicts = conflictsOf(
      contender("a", 80, "HTTP", "x.example.com"),
      contender("b", 80, "HTTP", "x.example.com"),
      contender("c", 80, "HTTP", "y.example.com"),
    );
    assert.deepEqual(conflicts, { a: "HostnameConflict", b: "HostnameConflict" });
  });

  it("refuses all of a port that expect different protocols, whatever their hostnames", () => {
    const conflicts = conflictsOf(
      contender("a", 80, "HTTP", "a.example.com"),
      contender("b", 80, "HTTPS", "b.example.com"),
      contender("c", 80, "HTTP", "c.example.com"),
      contender("d", 443, "HTTPS"),
    );
    assert.deepEqual(conflicts, { a: "ProtocolConflict", b: "ProtocolConflict", c: "ProtocolConflict" });
  });

  it("treats TLS and HTTPS as one wire protocol", () => {
    assert.deepEqual(conflictsOf(contender("a", 443, "HTTPS", "a.io"), contender("b", 443, "TLS", "b.io")), {});
  });

  it("names the rivals", () => {
    const conflicts = findListenerConflicts([
      contender("a", 80),
      contender("b", 80, "HTTPS"),
      contender("c", 80, "TLS", "x"),
    ]);
    assert.equal(conflicts.get("a")?.message, "port 80 conflicts with b (HTTPS), c (TLS)");
  });
});
