import assert from "node:assert/strict";
import { makeCertificate } from "../../../../test/support/certificates.ts";
import { manifest } from "../../../../test/support/manifest.ts";
import { platform, sharedGateway } from "../../../../test/support/team-objects.ts";
import { createWorld } from "../../../../test/support/translation.ts";
import { createTranslation } from "../../gatewayapi/index.ts";
import { quarantineBadSecrets, type SearchContext, tlsContextsOfListener } from "./secret-search.ts";

describe("a search for rejected certificates", () => {
  /** Envoy rejects each dry run. Returns the version of the Secret that the search accuses. */
  function accusedVersions(editsMeanwhile: number): readonly number[] {
    const world = createWorld(createTranslation);
    const { certificate, privateKey } = makeCertificate({ dnsNames: ["shop.test"] });
    const data = { "tls.crt": btoa(certificate), "tls.key": btoa(privateKey) };
    world.apply(sharedGateway([{ protocol: "HTTPS", port: 443 }], undefined));
    world.apply([manifest("Secret", "cert", { type: "kubernetes.io/tls", data }, { namespace: platform })]);
    world.place(`${platform}/gw`);
    world.graph.settle();
    const { ir } = world;
    const listeners = [...ir.listeners.keys()].flatMap((key) => ir.listeners.get(key) ?? []);
    const accused: number[] = [];
    let version = 1;
    const accuse = () => {
      const seen = version;
      return () => void accused.push(seen);
    };
    const search = quarantineBadSecrets(listeners.flatMap(tlsContextsOfListener), {
      ir,
      accuse,
    } as unknown as SearchContext);
    search.next();
    version += editsMeanwhile;
    while (!search.next("unloadable").done);
    return accused;
  }

  it("accuses the version that it has tried, also if the Secret is repaired meanwhile", () => {
    assert.deepEqual([accusedVersions(0), accusedVersions(1)], [[1], [1]]);
  });
});
