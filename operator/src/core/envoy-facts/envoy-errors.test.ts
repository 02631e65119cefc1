import assert from "node:assert/strict";
import { errorMentionsName, rejectionMessage } from "./envoy-errors.ts";

describe("rejectionMessage", () => {
  it("removes the resource's text before the reason", () => {
    const text =
      'goo.gle/debugproto  \nname: "bad"\nvirtual_hosts {\n  name: "with a secret"\n}\n: Proto constraint validation failed (ClusterValidationError.ConnectTimeout: value must be greater than 0s)';
    assert.equal(
      rejectionMessage(text),
      "Proto constraint validation failed (ClusterValidationError.ConnectTimeout: value must be greater than 0s)",
    );
  });

  it("removes the resource's text after the reason", () => {
    const text =
      'Unable to unpack as envoy.config.cluster.v3.Cluster: goo.gle/debugstr  \ntype_url: "x"\nvalue: "\\377"\n';
    assert.equal(rejectionMessage(text), "Unable to unpack as envoy.config.cluster.v3.Cluster");
  });

  it("removes a resource's text that Envoy truncated before the reason", () => {
    assert.equal(
      rejectionMessage('goo.gle/debugproto \nprivate_key {\n  inline_string: "---'),
      "rejected without a reason",
    );
  });

  it("returns a single line", () => {
    assert.equal(
      rejectionMessage("Error adding/updating listener(s) a: no\nb: nor\n"),
      "Error adding/updating listener(s) a: no b: nor",
    );
  });

  it("truncates to 512 characters without splitting one", () => {
    const text = `x${"🧨".repeat(400)}`;
    const message = rejectionMessage(text);
    assert.ok(message.length <= 512);
    assert.ok(message.endsWith("🧨…"), "the last character is whole");
    assert.equal(rejectionMessage("y".repeat(512)), "y".repeat(512));
  });
});

describe("errorMentionsName", () => {
  it("finds names that are not part of a longer name", () => {
    const text = "Error adding/updating cluster(s) team-a/app|80: no such thing";
    assert.ok(errorMentionsName(text, "team-a/app|80"));
    assert.ok(!errorMentionsName(text, "app|80"));
    assert.ok(!errorMentionsName(text, "team-a/app|8"));
    assert.ok(!errorMentionsName(text, ""));
    assert.ok(errorMentionsName('route "b", cluster "bb"', "b"));
  });
});
