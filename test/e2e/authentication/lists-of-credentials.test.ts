// One entry of a list of keys or users does not lock out the others.
import assert from "node:assert/strict";
import { rule } from "../../review/support/site.ts";
import { useCaseGateway } from "../support/case-gateway.ts";

describe("a list of credentials", function () {
  this.timeout(120_000);
  const { ask, filter, object, route, status } = useCaseGateway();
  const statusOf = async (name: string) => JSON.stringify(await status("HTTPFilter", name));
  const guarded = (name: string, spec: object, stringData: object) => {
    object("v1", "Secret", name, { stringData });
    filter(name, spec);
    route(name, [rule("/", "app", [name])]);
  };

  guarded(
    "keys",
    { apiKeyAuth: { keysFrom: { name: "keys" }, forwardClientHeader: "x-client" } },
    {
      acme: "# until May\r\nold-key\r\n\r\nnew-key\r\n",
      "ca.crt": "-----BEGIN CERTIFICATE-----\nMIIBszCCAVmgAwIBAgIU\n-----END CERTIFICATE-----\n",
      wrapped: "MIIBszCCAVmgAwIBAgIV\nZg==\n",
      single: "a b\n",
    },
  );
  async function clientOf(key: string) {
    const answer = await ask("keys", "/", { headers: { "x-api-key": key } });
    return answer.status === 200 ? String(JSON.parse(answer.body).headers["x-client"]) : answer.status;
  }

  it("has a key of the client on each line of an entry", async () => {
    assert.deepEqual(await Promise.all(["old-key", "new-key", "a b"].map(clientOf)), ["acme", "acme", "single"]);
  });

  it("takes no comment, and no line of another kind of file, for a key", async () => {
    for (const key of ["# until May", "-----BEGIN CERTIFICATE-----", "MIIBszCCAVmgAwIBAgIU", "Zg=="])
      assert.equal(await clientOf(key), 401, key);
    assert.match(await statusOf("keys"), /ca.crt\W+ admits nobody.*wrapped\W+ admits nobody/);
  });

  const sha = "{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=";
  const apr1 = "$apr1$salt$VEpBc9VHGUKwI9.yg13Iu0";
  const users = (name: string, ...lines: readonly string[]) =>
    guarded(name, { basicAuth: { usersFrom: { name } } }, { ".htpasswd": lines.join("\r") });
  users("mixed", `ann:${sha}`, `bob:${apr1}`, `eve:$2y$05$${"a".repeat(53)}`, `bob:${sha}`);
  users("unread", `bob:${apr1}`);
  const logIn = async (host: string, user: string) =>
    (await ask(host, "/", { headers: { authorization: `Basic ${btoa(`${user}:secret`)}` } })).status;

  it("locks out only the users whose hashes Envoy cannot read, and says so", async () => {
    assert.deepEqual(await Promise.all(["ann", "bob", "eve"].map((user) => logIn("mixed", user))), [200, 401, 401]);
    assert.match(await statusOf("mixed"), /line 2 has no \{SHA\} hash.* its user and 1 more get 401/);
    assert.doesNotMatch(await statusOf("mixed"), /VEpBc9/);
  });

  it("is invalid if Envoy can read no hash", async () => {
    assert.equal(await logIn("unread", "bob"), 500);
    assert.match(await statusOf("unread"), /line 1 has no \{SHA\} hash/);
  });
});
