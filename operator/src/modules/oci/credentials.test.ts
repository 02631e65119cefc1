import assert from "node:assert/strict";
import { Sensitive } from "../../core/lib/index.ts";
import { findCredentials } from "./credentials.ts";

function loginFor(auths: object, registry = "eu-docker.example", repository = "team/v2/app"): string | undefined {
  const found = findCredentials(new Sensitive(JSON.stringify({ auths })), { registry, repository });
  return found?.kind === "password" ? `${found.user}:${found.password.reveal()}` : undefined;
}

const login = (username: string) => ({ username, password: "p" });

describe("findCredentials(), like the kubelet", () => {
  for (const key of ["*-docker.example", "eu-*.*", "https://eu-docker.example/v2/", "eu-docker.example/team/v2/app"])
    it(`uses the entry ${key}`, () => assert.equal(loginFor({ [key]: login("a") }), "a:p"));

  for (const key of ["*", "us-*.example", "eu-*-docker.example", "*.example:5000", "eu-docker.example/team/v1"])
    it(`does not use the entry ${key}`, () => assert.equal(loginFor({ [key]: login("a") }), undefined));

  it("does not match a port by a pattern", () => {
    for (const key of ["a.*", "a.example.*"])
      assert.equal(loginFor({ [key]: login("a") }, "a.example:5000"), undefined);
  });

  it("prefers a host to a pattern in any order of the keys", () => {
    const entries = Object.entries({ "*.example": login("any"), "eu-docker.example": login("own") });
    for (const order of [entries, entries.toReversed()]) assert.equal(loginFor(Object.fromEntries(order)), "own:p");
  });

  it("prefers auth to username and password", () =>
    assert.equal(loginFor({ "*.example": { ...login("old"), auth: btoa("new:a:b") } }), "new:a:b"));

  it("ignores the letter case of members", () =>
    assert.equal(loginFor({ "*.example": { Username: "a", Password: "p" } }), "a:p"));
});
