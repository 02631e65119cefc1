// Any kubeconfig is either read or rejected, and errors never contain its secrets.
import assert from "node:assert/strict";
import fc from "fast-check";
import { damaged, fuzzSettings, textOf } from "../../../../test/support/fuzz.ts";
import { ClusterError } from "./cluster-error.ts";
import { parseKubeconfig } from "./kubeconfig-file.ts";

const secret = "s3cr3t";
const scalar = fc.constantFrom(
  secret,
  "yes",
  "0123",
  "",
  null,
  true,
  12,
  1.5,
  [secret],
  { [secret]: secret },
  "Config",
  "v1",
  "c3Q=",
);
const fields = (...names: readonly string[]) => fc.dictionary(fc.constantFrom(...names), scalar, { maxKeys: 5 });
const named = (content: string, value: fc.Arbitrary<unknown>) =>
  fc.array(fc.record({ name: scalar, [content]: fc.oneof(value, scalar) }, { requiredKeys: [] }), { maxLength: 3 });
const user = fc.oneof(
  fields(
    "token",
    "tokenFile",
    "username",
    "password",
    "client-key",
    "client-key-data",
    "as",
    "as-groups",
    "as-user-extra",
  ),
  fc.record({ exec: fields("command", "args", "env", "apiVersion", "provideClusterInfo") }),
  fc.record({ "auth-provider": fields("name", "config") }),
);
const config = fc
  .record(
    {
      kind: scalar,
      "current-context": scalar,
      users: named("user", user),
      clusters: named(
        "cluster",
        fields("server", "certificate-authority-data", "insecure-skip-tls-verify", "extensions"),
      ),
      contexts: named("context", fields("cluster", "user", "namespace")),
    },
    { requiredKeys: [] },
  )
  .map((value) => Buffer.from(JSON.stringify(value, undefined, 1)));
const text = textOf(
  "users:",
  "\n",
  "- name: me",
  "  user:",
  "  ",
  "token: ",
  secret,
  "\t",
  "*",
  "&",
  "!",
  "!!int ",
  "%",
  "'",
  '"',
  "|",
  "{",
  "}",
  "[",
  "]",
  ": ",
  "---",
  "<<: ",
  "#",
  "\\",
);

describe("a random kubeconfig", () => {
  it("is read or rejected, without a secret in the error", () => {
    const inputs = fc.oneof(
      config,
      damaged(config),
      text.map((words) => Buffer.from(words)),
    );
    const property = fc.property(inputs, (bytes) => {
      try {
        parseKubeconfig(bytes, "config");
      } catch (error) {
        assert.ok(error instanceof ClusterError, String(error));
        assert.ok(!error.message.includes(secret), error.message);
      }
    });
    fc.assert(property, fuzzSettings(500));
  });
});
