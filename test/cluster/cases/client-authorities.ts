// A change of the CAs of clients drains the listener, with the flags of a deployed Envoy.
import assert from "node:assert/strict";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { poll } from "../../support/wait.ts";
import { type Certificate, makeCertificate } from "../../support/certificates.ts";
import { manifest } from "../../support/manifest.ts";
import { makePlace, patienceMs, type Place } from "../support/case-places.ts";
import type { FaultLab } from "../support/fault-lab.ts";
import { gateway, httpsListener, route, secret } from "../support/manifests.ts";

const host = "mutual.example";

const trust = (authority: Certificate) =>
  manifest("ConfigMap", { name: "clients" }, { data: { "ca.crt": authority.certificate } });

export function describeClientAuthorities(lab: () => FaultLab): void {
  const old = makeCertificate({ dnsNames: ["old"], authority: true });
  const next = makeCertificate({ dnsNames: ["next"], authority: true });
  let place: Place;
  let folder: string;
  let address: string;

  before(async () => {
    folder = await mkdtemp(join(tmpdir(), "client-authorities-"));
    for (const issuer of [old, next]) {
      const { certificate, privateKey } = makeCertificate({ dnsNames: ["client"], issuer });
      await writeFile(join(folder, issuer.commonName), certificate + privateKey);
    }
    place = await makePlace(lab(), "client-authorities");
    const base = gateway("mutual", [httpsListener(host, "server")]);
    const validation = { caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "clients" }] };
    await place.apply(
      trust(old),
      secret("server", makeCertificate({ dnsNames: [host] })),
      { ...base, spec: { ...base.spec, tls: { frontend: { default: { validation } } } } },
      route("mutual", { gateway: "mutual" }),
    );
    address = await place.serves("mutual");
  });
  after(async () => {
    await place?.delete();
    await rm(folder, { recursive: true });
  });

  /** The status of each request; 000 without a response. curl reuses its connection while it may. */
  async function ask(issuer: Certificate, ...paths: string[]) {
    const { stdout } = await lab().lab.run([
      "curl",
      "--silent",
      "--insecure",
      "--http1.1",
      "--max-time",
      "60",
      "--write-out",
      "%{http_code} ",
      "--cert",
      join(folder, issuer.commonName),
      "--resolve",
      `${host}:443:${address}`,
      ...paths.flatMap((path) => ["--output", "/dev/null", `https://${host}${path}`]),
    ]);
    return stdout.trim();
  }
  const admits = (issuer: Certificate) =>
    poll(`${issuer.commonName} is trusted`, async () => (await ask(issuer, "/")) === "200" || undefined, patienceMs);

  it("finishes the running request of a removed CA's client, and rejects its next one", async () => {
    await admits(old);
    const statuses = ask(old, "/slow?delay=12s", "/");
    await poll("it runs", async () => (await place.kubectl("logs", "deployment/echo")).includes("/slow") || undefined);
    await place.apply(trust(next));
    await admits(next);
    assert.equal(await statuses, "200 000");
  });
}
