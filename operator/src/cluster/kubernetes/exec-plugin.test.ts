import assert from "node:assert/strict";
import type { RequestOptions } from "node:https";
import { createExecPlugin } from "./exec-plugin.ts";

const apiVersion = "client.authentication.k8s.io/v1";
const printing = (status: object, more: object = {}) => `echo '${JSON.stringify({ apiVersion, status, ...more })}'`;

function pluginOf(script: string, env = {}) {
  const args = ["-c", script];
  const ask = createExecPlugin({ command: "/bin/sh", args, apiVersion, env: [{ name: "OWN", value: "own" }] }, env);
  return async () => {
    const request: RequestOptions = {};
    await ask(request, {});
    return request;
  };
}

describe("createExecPlugin()", () => {
  it("gives the plugin its variables and no input, and keeps its credentials until they expire", async () => {
    const token = "'$OWN-$OUTER-$(/bin/cat)-$$'";
    const lasting = pluginOf(printing({ token }), { OUTER: "outer" });
    const first = await lasting();
    assert.match(JSON.stringify(first.headers), /"Bearer own-outer--\d+"/);
    assert.deepEqual(await lasting(), first);
    const expired = pluginOf(printing({ token, expirationTimestamp: "2020-01-01T00:00:00Z" }));
    assert.notDeepEqual(await expired(), await expired());
  });

  it("takes a client certificate", async () => {
    assert.deepEqual(await pluginOf(printing({ clientCertificateData: "c", clientKeyData: "k" }))(), {
      cert: "c",
      key: "k",
    });
  });

  const failures: Readonly<Record<string, string>> = {
    "echo s3cr3t": "invalid output of the plugin /bin/sh: it is not JSON",
    [printing({ token: "s3cr3t" }, { apiVersion: "v0" })]:
      `invalid output of the plugin /bin/sh: its apiVersion is not ${apiVersion}`,
    [printing({ clientKeyData: "s3cr3t" })]:
      "invalid output of the plugin /bin/sh: it has a certificate or a key, not both",
    [printing({}, { status: null })]: "invalid output of the plugin /bin/sh: it has neither a token nor a certificate",
    [printing({ token: 7 })]: "invalid output of the plugin /bin/sh: it has neither a token nor a certificate",
    "echo s3cr3t; exit 3": "the plugin /bin/sh failed (3)",
  };
  for (const [script, message] of Object.entries(failures))
    it(`says each time: ${message}`, async () => {
      const ask = pluginOf(script);
      await assert.rejects(ask(), { message });
      await assert.rejects(ask(), { message });
    });
});
