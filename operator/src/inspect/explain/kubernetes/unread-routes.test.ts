import assert from "node:assert/strict";
import type { RequestExplanation } from "../explanation.ts";
import type { ClusterSnapshot } from "./snapshot.ts";
import { unreadCompetingKinds } from "./unread-routes.ts";

const bySelector = { from: "Selector", selector: { matchLabels: { gateway: "web" } } };

/** What a listener admits, what is unread as `kind namespace`, and the expected kinds. */
const cases: Record<string, [object, string[], string[]]> = {
  "its own namespace, which is read": [{ from: "Same" }, ["HTTPRoute ", "Namespace "], []],
  "its own namespace, which is unread": [{ from: "Same" }, ["HTTPRoute edge"], ["HTTPRoute"]],
  "all namespaces, of which some are unread": [{ from: "All" }, ["HTTPRoute ", "Namespace "], ["HTTPRoute"]],
  "all namespaces, whose routes are read": [{ from: "All" }, ["Namespace "], []],
  "namespaces by unread labels": [bySelector, ["Namespace "], ["Namespace"]],
  "a namespace by its label, which is unread": [bySelector, ["HTTPRoute ", "HTTPRoute shop"], ["HTTPRoute"]],
  "namespaces by a label that the unread one lacks": [bySelector, ["HTTPRoute ", "HTTPRoute blog"], []],
};

describe("unreadCompetingKinds()", () => {
  for (const [name, [namespaces, unread, expected]] of Object.entries(cases))
    it(`finds [${expected.join()}] if a listener admits ${name}`, () => {
      const changes = [
        {
          kind: "Gateway",
          key: "edge/web",
          object: { spec: { listeners: [{ name: "http", allowedRoutes: { namespaces } }] } },
        },
        { kind: "Namespace", key: "shop", object: { metadata: { labels: { gateway: "web" } } } },
        { kind: "Namespace", key: "blog", object: { metadata: {} } },
      ];
      const snapshot = {
        changes,
        isUnread: (kind: string, namespace: string) => unread.includes(`${kind} ${namespace}`),
      };
      const question = { kind: "request", url: "http://shop.example.com/", method: "GET", headers: [] } as const;
      for (const answer of [{ gateway: "edge/web", listener: "http" }, {}])
        assert.deepEqual(
          unreadCompetingKinds(snapshot as unknown as ClusterSnapshot, question, answer as RequestExplanation),
          expected,
        );
    });
});
