import assert from "node:assert/strict";
import type { DashboardItem } from "./items.ts";
import { redact } from "./redact.ts";

const own = { id: "1", object: { kind: "Gateway", namespace: "own", name: "x" } };
const foreign = { kind: "HTTPFilter", namespace: "foreign", name: "hidden" };
const login = { name: "hidden", role: "login", object: foreign } as const;
const problem = (message: string): DashboardItem => ({
  ...own,
  type: "problem",
  severity: "error",
  field: "",
  message,
});

const items: Readonly<Record<string, DashboardItem>> = {
  "the Gateway of a listener": {
    ...own,
    type: "listener",
    gateway: "foreign/hidden",
    name: "a",
    protocol: "HTTP",
    port: 80,
    attachedRoutes: 0,
  },
  "the filters of a listener": {
    ...own,
    type: "listener",
    gateway: "",
    name: "a",
    protocol: "HTTP",
    port: 80,
    attachedRoutes: 0,
    filters: [foreign],
  },
  "parents and backends": {
    ...own,
    type: "route",
    attachments: [{ listener: "Gateway foreign/hidden hidden", protocol: "HTTP", port: 80, hosts: ["*"] }],
    rules: [{ name: "0", matches: [], backends: [{ id: "foreign/hidden:80", share: 1 }] }],
  },
  "the filters of a route and its listener": {
    ...own,
    type: "route",
    attachments: [{ listener: "Gateway own/x a", protocol: "HTTP", port: 80, hosts: ["*"], filters: [login] }],
    rules: [{ name: "0", matches: [], backends: [], filters: [login] }],
  },
  "the Gateway, backend and filter of a request": {
    type: "request",
    id: "1",
    object: { ...foreign, kind: "Gateway" },
    owner: { ...own.object, kind: "HTTPRoute" },
    time: "",
    method: "GET",
    url: "http://a.io:80/",
    status: 401,
    route: "own/x/0/0",
    durationMs: 1,
    backend: "foreign/hidden:80",
    endpoint: "hidden",
    refusedBy: [login],
  },
  "what Envoy rejects": {
    ...own,
    type: "envoy",
    name: "",
    replica: "",
    state: "rejected",
    rejected: [
      { what: "HTTPFilter foreign/hidden", object: foreign, message: "hidden" },
      { what: "cluster foreign/hidden|80", message: "hidden" },
    ],
  },
  "the Secret of a certificate": {
    ...own,
    type: "certificate",
    content: { kind: "served", secret: "foreign/hidden", hostnames: [], validFromMs: 0, expiresMs: 0 },
    listeners: [],
  },
  "the Secret that a listener lacks": {
    ...own,
    type: "certificate",
    content: { kind: "unusable", message: "Secret foreign/hidden does not exist" },
    listeners: [],
  },
  "a competing route": problem("duplicate of the match in GRPCRoute foreign/a.hidden spec.rules[0].matches[0], which"),
  "a competing listener": problem("a.io is owned by listener hidden of ListenerSet foreign/hidden."),
};

describe("redact", () => {
  for (const [what, item] of Object.entries(items))
    it(`hides ${what} only from those who may not list it`, () => {
      assert.doesNotMatch(JSON.stringify(redact(item, (_, namespace) => namespace === "own")), /foreign|hidden/);
      assert.deepEqual(
        redact(item, () => true),
        item,
      );
      assert.equal(
        redact(item, (_, namespace) => namespace === "foreign"),
        undefined,
      );
    });
});
