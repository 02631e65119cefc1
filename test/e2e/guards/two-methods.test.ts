// The recipe for a choice of two methods of authentication: docs/guides/login.md
import assert from "node:assert/strict";
import { rule } from "../../review/support/site.ts";
import { useCaseGateway } from "../support/case-gateway.ts";

const removing = (name: string) => ({ type: "RequestHeaderModifier", requestHeaderModifier: { remove: [name] } });

describe("two rules that accept a key or a password", function () {
  this.timeout(120_000);
  const { ask, filter, object, route } = useCaseGateway();
  object("v1", "Secret", "users", { stringData: { ".htpasswd": "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" } });
  object("v1", "Secret", "keys", { stringData: { billing: "example-key" } });
  filter("key", { apiKeyAuth: { keysFrom: { name: "keys" }, forwardClientHeader: "x-client" } });
  filter("password", { basicAuth: { usersFrom: { name: "users" }, forwardUserHeader: "x-user" } });
  const withKey = { headers: [{ name: "x-api-key", type: "RegularExpression", value: ".+" }] };
  route("either", [
    rule(withKey, "app", ["key", removing("X-User")]),
    rule("/", "app", ["password", removing("x-client")]),
  ]);

  const forged = ["x-user", "x_user", "x.user", "x-client", "x_client", "x.client"].map((name) => [name, "admin"]);
  async function identitiesWith(credentials: object) {
    const { echo } = await ask("either", "/", { headers: { ...Object.fromEntries(forged), ...credentials } });
    return Object.entries(echo?.headers ?? {}).filter(([name]) => /^x.(user|client)$/.test(name));
  }

  it("pass on only the header that their own filter sets", async () => {
    assert.deepEqual(await identitiesWith({ "x-api-key": "example-key" }), [["x-client", "billing"]]);
    assert.deepEqual(await identitiesWith({ authorization: `Basic ${btoa("ann:secret")}` }), [["x-user", "ann"]]);
  });
});
