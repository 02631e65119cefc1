// docs/guides/certificates.md with cert-manager and Pebble.
import assert from "node:assert/strict";
import { X509Certificate } from "node:crypto";
import { rm } from "node:fs/promises";
import { blocksIn } from "../examples/reader.ts";
import { certManagerProgram } from "../lab/index.ts";
import { poll } from "../support/wait.ts";
import { installCertManager, renew } from "./support/cert-manager.ts";
import { useCluster } from "./support/cluster.ts";
import { answersOf, patienceMs, startTraffic } from "./support/traffic.ts";

const host = "shop.example.com";

/** The edits of the example that the guide asks for. */
const adapt = (text: string) =>
  text
    .replace("port: 8080", "port: 80")
    .replace("port: 8443", "port: 443")
    .replace("hostname: localhost", `hostname: ${host}`);

describe("the guide to certificates", function () {
  this.timeout(15 * 60_000);
  const cluster = useCluster("acme", [certManagerProgram]);
  const { lab, field } = cluster;

  it("gets a certificate and renews it, while the guard and the redirect hold", async () => {
    await cluster.startLab();
    await cluster.install();
    await using closing = new AsyncDisposableStack();
    const reader = closing.adopt(await cluster.openReader({ adapt }), ({ close }) => close());
    const [helm, apply, issuer, request] = await blocksIn("docs/guides/certificates.md");
    assert.ok(helm && apply && issuer && request);
    const certManager = await installCertManager(cluster, reader);
    assert.match(helm.text, /--set config.gatewayAPI.enabled=true\n/);
    await certManager.start({ gatewayAPI: { enabled: true } });

    await rm(`${reader.folder}/examples/production/certificate.yaml`);
    await reader.follow(apply);
    const address = await cluster.gatewayAddress();
    await certManager.startPebble(address);
    await lab.kubectl(["rollout", "status", "deployment/app", "deployment/web-gatewright", "--timeout=240s"]);
    const traffic = closing.use(startTraffic(lab, { address, host, ports: [80, 443] }));
    await traffic.settles({ "plain HTTP": "308" });

    const isServed = async () => {
      const { serialNumber } = new X509Certificate(atob(await field("secret/web-tls", ".data.tls\\.crt")));
      const curl = ["curl", `--config`, `${cluster.folder}/.curlrc`, "-so", "/dev/null", "-w", "%{certs}"];
      const { stdout, code } = await lab.run([...curl, `https://${host}/`]);
      return (code === 0 && new X509Certificate(stdout).serialNumber === serialNumber) || undefined;
    };
    const finish = async () => {
      await poll("Envoy serves the Secret's certificate", isServed, patienceMs);
      await lab.kubectl(["wait", "httproutes", "--selector=acme.cert-manager.io/http01-solver", "--for=delete"]);
      await traffic.serves("app");
    };

    // Nobody can connect before the first certificate, so only the answers count.
    const issuance = await traffic.during("the first certificate", async () => {
      await reader.follow(certManager.withPebble(issuer), request);
      await finish();
    });
    assert.deepEqual(answersOf(issuance.visits["user"]?.filter(({ status }) => status !== 0)), ["200 app"]);

    const renewal = await traffic.during("a renewal", () => renew(lab, "web-tls").then(finish));
    assert.deepEqual([renewal.users, renewal.strangers], [["200 app"], ["401"]]);
    assert.equal(new Set(renewal.visits["user, reconnecting"]?.map(({ certificate }) => certificate)).size, 2);
  });
});
