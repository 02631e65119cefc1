// An operator whose machine sleeps: its timers stand still, and its certificates expire meanwhile.
import { createTrust, trustToSecretData } from "../../../operator/src/cluster/identity/trust.ts";
import { installGatewright } from "../../conformance/installation.ts";
import { ownLab } from "../../lab/testing/own-lab.ts";
import { shellImage } from "../../lab/testing/pod.ts";
import { poll } from "../../support/wait.ts";
import { systemNamespace } from "./manifests.ts";
import { client, matches, shopOf } from "./mtls-shop.ts";

const dayMs = 24 * 3_600_000;

/** Envoy's clock cannot be moved. So a first signal sets the operator's back by eight days, and a second corrects it. */
const movableClock = `
const { now } = Date;
let behindMs = 0;
process.on("SIGUSR2", () => (behindMs = ${8 * dayMs} - behindMs));
Date.now = () => now() - behindMs;`;

/** `shop` has the Gateway `edge`, whose route leads to the Service `cart` with mTLS. */
export function describeSleep(shop: string): void {
  const { lab, folder, startLab, removeLab } = ownLab("sleep");
  const { kubectl, apply, field, curl, programmed } = shopOf(lab);
  const inSystem = `--namespace=${systemNamespace}`;
  const moveClock = () =>
    lab.kubectl([inSystem, "exec", "deployment/gatewright", "--", "node", "--eval", "process.kill(1, 'SIGUSR2')"]);

  before(async () => {
    await startLab();
    await lab.addImage(shellImage);
    for (const namespace of [systemNamespace, "shop"]) await lab.kubectl(["create", "namespace", namespace]);
    // The CAs must be valid by both clocks.
    for (const name of ["gatewright-ca", "gatewright-mesh-ca"]) {
      const data = trustToSecretData(await createTrust(Date.now() - 30 * dayMs));
      const metadata = { name, labels: { "app.kubernetes.io/managed-by": "gatewright" } };
      const secret = { apiVersion: "v1", kind: "Secret", type: "kubernetes.io/tls", metadata, data };
      await lab.kubectl([inSystem, "create", "--filename=-"], JSON.stringify(secret));
    }
    const environment = { NODE_OPTIONS: `--import=data:text/javascript;base64,${btoa(movableClock)}` };
    await installGatewright(lab, { folder, replicas: 1, version: "v0", mesh: true, environment });
    await poll("the default account", () => apply([shop, client("web", "node")].join("---")));
    await programmed(/the nodes of all pods enforce mTLS/);
  });

  after(removeLab);

  it("replaces the expired keys within a minute, and serves a new Envoy", async () => {
    const ask = curl("web", `http://${await matches(field("gateway/edge", ".status.addresses[0].value"), /\d/)}/`);
    const served = /^HTTP\/1.1 200.*spiffe/s;
    await matches(ask, served, 180_000);
    await moveClock();
    await matches(ask, /^HTTP\/1.1 503/, 180_000);
    await moveClock();
    await matches(ask, served, 60_000);
    await kubectl("rollout", "restart", "deployment/edge-gatewright");
    await kubectl("rollout", "status", "deployment/edge-gatewright", "--timeout=120s");
    await matches(ask, served);
  });
}
