// Gateways in (`infra/*.in.yaml`), what they need in the cluster out (`infra/*.out.yaml`).
import assert from "node:assert/strict";
import { meshDefaults } from "../../charts/src/mesh-nodes.ts";
import { desiredInfra } from "../../operator/src/cluster/infra/desired-infra.ts";
import { bootstrapRequirementsOf, type DesiredObject } from "../../operator/src/cluster/infra/index.ts";
import { proxyFiles } from "../../operator/src/operator/proxy-files.ts";
import type { Proxy } from "../../operator/src/core/ir/index.ts";
import { envoyVersion } from "../../operator/src/serve/envoy/envoy-pin.ts";
import { checkGolden, checkOrphans, goldenCases } from "../support/golden.ts";
import { openCase } from "../support/translation-case.ts";

const shortFiles = (proxy: Proxy): ReturnType<typeof proxyFiles> => ({
  "bootstrap.json": JSON.stringify(bootstrapRequirementsOf(proxy)),
});

function infraOf(documents: readonly unknown[], filesOf = shortFiles): readonly DesiredObject[] {
  const { proxies } = openCase(documents).ir;
  return [...proxies.keys()].sort().flatMap((key) => {
    const proxy = proxies.get(key);
    assert.ok(proxy);
    return desiredInfra(proxy, {
      controllerName: "gatewright.dev/gateway-controller",
      files: filesOf(proxy),
      ...(proxy.hasAgent && {
        agent: { image: "gatewright/operator", adsName: "gatewright.gatewright-system.svc", adsPort: 18_000 },
      }),
      identity: { "ca.crt": "Y2E=", "tls.crt": "Y3J0", "tls.key": "a2V5" },
    });
  });
}

describe("golden: infra", () => {
  for (const { name, documents } of goldenCases("infra")) {
    it(name, () => {
      const objects = infraOf(documents);
      const shown = objects.map((object): [string, object] => [`${object.kind} ${object.metadata.name}`, object]);
      checkGolden("infra", name, Object.fromEntries(shown));
    });
  }

  it("deploys the Envoy that everything is tested with", () => {
    const text = JSON.stringify(infraOf(goldenCases("infra").find(({ name }) => name === "defaults")?.documents ?? []));
    assert.match(text, new RegExp(`"image":"docker.io/envoyproxy/envoy:distroless-v${envoyVersion}"`));
    assert.equal(meshDefaults.envoyImage, `docker.io/envoyproxy/envoy:v${envoyVersion}`);
  });

  // Any change of the bootstrap, or of a script in it, replaces all Envoys at the upgrade, and ends their connections.
  it("keeps the hash of the startup files", () => {
    const { documents = [] } = goldenCases("infra").find(({ name }) => name === "defaults") ?? {};
    const objects = infraOf(documents, (proxy) => proxyFiles(proxy, { name: "operator", port: 18_000 }));
    assert.equal(/"gatewright.dev\/config":"(\w+)"/.exec(JSON.stringify(objects))?.[1], "7ff15df72f398c14");
  });

  it("has no outputs left over", () => checkOrphans("infra"));
});
