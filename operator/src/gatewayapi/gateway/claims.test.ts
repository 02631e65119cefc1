import assert from "node:assert/strict";
import { createGraph } from "../../core/lib/index.ts";
import { createListenerClaims } from "./claims.ts";
import type { DeclaredListeners } from "./stated-listeners.ts";

type Stated = {
  readonly name: string;
  readonly port?: number;
  readonly protocol?: string;
  readonly hostname?: string;
} & {
  /** Without a usable certificate. */
  readonly waits?: true;
  readonly isRefused?: true;
};

function open(parents: Readonly<Record<string, readonly Stated[]>>) {
  const graph = createGraph();
  const stated = graph.source<DeclaredListeners>("stated");
  const conflictsOf = createListenerClaims(graph, stated);
  const put = (parent: string, listeners: readonly Stated[] | undefined, precedence = parent) =>
    stated.set(
      parent,
      listeners && {
        gateway: "infra/gw",
        precedence: parent === gateway ? "0" : `1 ${precedence}`,
        listeners: listeners.map(({ port = 80, protocol = "HTTP", hostname = "*", waits, isRefused, ...rest }) => ({
          ...rest,
          port,
          protocol,
          hostname,
          supportedKinds: [],
          allowedNamespaces: { kind: "same" },
          certificates: [],
          filters: { requests: [] },
          warnings: [],
          isGuarded: false,
          claims: isRefused === undefined,
          serves: waits === undefined && isRefused === undefined,
        })),
      },
    );
  for (const [parent, listeners] of Object.entries(parents)) put(parent, listeners);
  graph.settle();
  return {
    put: (...change: Parameters<typeof put>) => {
      put(...change);
      graph.settle();
    },
    /** Reasons by parent and name. */
    conflicts: () =>
      Object.fromEntries(
        [...stated.keys()].flatMap((parent) =>
          [...conflictsOf(parent)].map(([name, { reason }]) => [`${parent} ${name}`, reason]),
        ),
      ),
  };
}

const gateway = "infra/gw";
const [first, second, third] = ["ListenerSet a/1", "ListenerSet a/2", "ListenerSet a/3"];

describe("createListenerClaims()", () => {
  it("gives a host to the first parent, and to the next when the first is deleted", () => {
    const { conflicts, put } = open({
      [third]: [{ name: "x" }],
      [second]: [{ name: "x" }],
      [gateway]: [{ name: "x" }],
      [first]: [{ name: "x" }],
    });
    const lost = "HostnameConflict";
    assert.deepEqual(conflicts(), { [`${third} x`]: lost, [`${second} x`]: lost, [`${first} x`]: lost });
    put(gateway, [{ name: "x", port: 81 }]);
    assert.deepEqual(conflicts(), { [`${third} x`]: lost, [`${second} x`]: lost });
    put(first, undefined);
    assert.deepEqual(conflicts(), { [`${third} x`]: lost });
    put(third, [{ name: "x" }], "ListenerSet a/0");
    assert.deepEqual(conflicts(), { [`${second} x`]: lost });
  });

  it("gives a port to the first parent's protocol, without host conflicts for the loser", () => {
    const { conflicts } = open({
      [gateway]: [{ name: "any" }],
      [first]: [{ name: "tcp", protocol: "TCP" }],
      [second]: [{ name: "host", hostname: "a.io" }],
      [third]: [{ name: "tcp", protocol: "TCP" }],
    });
    assert.deepEqual(conflicts(), { [`${first} tcp`]: "ProtocolConflict", [`${third} tcp`]: "ProtocolConflict" });
  });

  it("treats TLS and HTTPS as one protocol, and UDP ports as separate", () => {
    const { conflicts } = open({
      [gateway]: [{ name: "https", protocol: "HTTPS" }],
      [first]: [
        { name: "tls", protocol: "TLS", hostname: "a.io" },
        { name: "udp", protocol: "UDP" },
      ],
    });
    assert.deepEqual(conflicts(), {});
  });

  it("reserves a host for a listener that waits for a certificate, but not for a rejected one", () => {
    const { conflicts } = open({
      [gateway]: [
        { name: "waiting", protocol: "HTTPS", hostname: "a.io", waits: true },
        { name: "refused", protocol: "HTTPS", hostname: "b.io", isRefused: true },
      ],
      [first]: [
        { name: "a", protocol: "HTTPS", hostname: "a.io" },
        { name: "b", protocol: "HTTPS", hostname: "b.io" },
      ],
    });
    assert.deepEqual(conflicts(), { [`${first} a`]: "HostnameConflict" });
  });

  it("lets a serving listener decide the port's protocol before a waiting sibling", () => {
    const { conflicts } = open({
      [gateway]: [{ name: "serves" }, { name: "waits", protocol: "HTTPS", hostname: "a.io", waits: true }],
      [first]: [{ name: "host", hostname: "b.io" }],
    });
    assert.deepEqual(conflicts(), {});
  });

  it("rejects both listeners of a conflict within one parent", () => {
    const { conflicts } = open({
      [first]: [{ name: "a" }, { name: "b" }],
      [second]: [{ name: "a" }],
    });
    assert.deepEqual(conflicts(), {
      [`${first} a`]: "HostnameConflict",
      [`${first} b`]: "HostnameConflict",
      [`${second} a`]: "HostnameConflict",
    });
  });
});
