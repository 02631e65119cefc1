import assert from "node:assert/strict";
import { createExecPlugin } from "./exec-plugin.ts";
import { parseKubeconfig } from "./kubeconfig-file.ts";

describe("a kubeconfig", () => {
  it("means the same with the byte order marks of files that were joined", () => {
    const read = (mark: string) => parseKubeconfig(Buffer.from(`kind: Config\n${mark}current-context: prod\n`), "file");
    assert.deepEqual(read("\uFEFF"), read(""));
    assert.match(JSON.stringify(read("")), /prod/);
  });

  it("has no variable quoted if its plugin cannot start", async () => {
    const env = [{ name: "TOKEN", value: "secret\0" }];
    const plugin = createExecPlugin({ apiVersion: "client.authentication.k8s.io/v1", command: "true", env }, {});
    await assert.rejects(plugin({}, {}), { message: "the plugin true failed (ERR_INVALID_ARG_VALUE)" });
  });
});
