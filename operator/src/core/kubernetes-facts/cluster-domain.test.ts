import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { findClusterDomain } from "./cluster-domain.ts";

describe("findClusterDomain()", () => {
  const folder = temporaryFolder("resolver");

  const domainIn = async (text: string) => {
    await writeFile(join(folder, "resolv.conf"), text);
    return findClusterDomain(join(folder, "resolv.conf"));
  };

  it("reads what the kubelet wrote", async () => {
    const search = "search infra.svc.k8s.example.org svc.k8s.example.org k8s.example.org corp.example";
    assert.equal(await domainIn(`nameserver 10.96.0.10\n${search}\noptions ndots:5\n`), "k8s.example.org");
  });

  it("finds none outside a cluster", async () => {
    assert.equal(await domainIn("nameserver 192.0.2.1\nsearch corp.example\n"), undefined);
    assert.equal(await findClusterDomain(join(folder, "missing")), undefined);
  });
});
