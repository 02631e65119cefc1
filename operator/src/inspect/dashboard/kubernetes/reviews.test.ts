import assert from "node:assert/strict";
import { createAuthenticator } from "./reviews.ts";

type Spec = {
  readonly token?: string;
  readonly audiences?: readonly string[];
  readonly groups?: readonly string[];
  readonly resourceAttributes?: { readonly namespace: string };
};

function setUp() {
  const cluster = { nowMs: 0, status: 201, allowed: ["a"], reviews: 0 };
  const statusOf = ({ token, audiences, groups, resourceAttributes }: Spec) =>
    resourceAttributes === undefined
      ? { authenticated: token === (audiences ? "for-others" : "good"), user: { username: "u", groups: ["g"] } }
      : { allowed: groups?.includes("g") && cluster.allowed.includes(resourceAttributes.namespace) };
  const authenticate = createAuthenticator(
    {
      request: async ({ body }) => {
        cluster.reviews++;
        return { status: cluster.status, body: { status: statusOf((body as { spec: Spec }).spec) } };
      },
    },
    () => cluster.nowMs,
  );
  const visible = async (token = "good") =>
    (await authenticate(token))?.see((mayRead) => ["a", "b"].filter((namespace) => mayRead("HTTPRoute", namespace)));
  return { cluster, visible };
}

describe("the rights of a dashboard's viewer", () => {
  it("are kept for a minute", async () => {
    const { cluster, visible } = setUp();
    assert.deepEqual(await visible(), ["a"]);
    Object.assign(cluster, { allowed: ["b"], nowMs: 59_999 });
    assert.deepEqual(await visible(), ["a"]);
    cluster.nowMs = 60_000;
    assert.deepEqual(await visible(), ["b"]);
  });

  it("take one access review if they hold in all namespaces", async () => {
    const { cluster, visible } = setUp();
    cluster.allowed = [""];
    assert.deepEqual(await visible(), ["a", "b"]);
    assert.equal(cluster.reviews, 2);
  });

  it("are none for a wrong token, or one whose audience is not confirmed", async () => {
    for (const token of ["", "wrong", "for-others"]) assert.equal(await setUp().visible(token), undefined);
  });

  it("expire even if the API server fails", async () => {
    const { cluster, visible } = setUp();
    await visible();
    Object.assign(cluster, { status: 500, nowMs: 60_000 });
    await assert.rejects(visible(), /cannot create a TokenReview: 500/);
  });
});
