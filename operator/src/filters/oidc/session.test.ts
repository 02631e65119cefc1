import assert from "node:assert/strict";
import { Sensitive } from "../../core/lib/index.ts";
import type { FilterDefinition } from "../kit/index.ts";
import { oidc } from "./index.ts";

describe("the sessions of a login", () => {
  it("keep the cookie names and the key of release 0.2.0", () => {
    const login: FilterDefinition = oidc;
    const config = { issuer: "https://id.example.com", clientId: "a+b", rootKey: new Sensitive("root") };
    const filter = { filter: "oidc", config, origin: { kind: "HTTPFilter", namespace: "a", name: "sso" } } as const;
    assert.deepEqual(
      [login.cookiePrefixOf?.(filter), login.secretsOf?.(filter).map(({ value }) => value.reveal())],
      ["oidc-a4cadfb9cd-", ["GiI0WtpdS1DcFPTxZXy7MYXzxgjEcGc37bA3hteNAKI="]],
    );
  });
});
