// Envoy verifies the mesh's certificates, as caller and as receiver, whichever program has made their CA.
import assert from "node:assert/strict";
import {
  type CaTrust,
  issueCertificate,
  parseTrust,
  validityFrom,
} from "../../../operator/src/cluster/identity/index.ts";
import { foreignAuthorities } from "../../support/foreign-authorities.ts";
import { freePort } from "../../support/free-port.ts";
import { send } from "../../support/http-client.ts";
import { runEnvoy } from "../../support/running-envoy.ts";

const typed = (name: string, type: string, config: object) => ({
  name,
  typedConfig: { "@type": `type.googleapis.com/envoy.extensions.${type}`, ...config },
});
const loopback = (portValue: number) => ({ socketAddress: { address: "127.0.0.1", portValue } });

async function socketOf(trust: CaTrust, side: "Upstream" | "Downstream") {
  const subject = { commonName: "gatewright", uris: [`spiffe://cluster.local/${side}`], use: "both" } as const;
  const { certificate, privateKey } = await issueCertificate(
    trust.authority,
    subject,
    validityFrom(Date.now(), 60_000),
  );
  return typed("tls", `transport_sockets.tls.v3.${side}TlsContext`, {
    ...(side === "Downstream" && { requireClientCertificate: true }),
    commonTlsContext: {
      tlsCertificates: [
        { certificateChain: { inlineString: certificate }, privateKey: { inlineString: privateKey.reveal() } },
      ],
      validationContext: { trustedCa: { inlineString: trust.bundle } },
    },
  });
}

const serving = (action: object) =>
  typed("http", "filters.network.http_connection_manager.v3.HttpConnectionManager", {
    statPrefix: "http",
    routeConfig: { virtualHosts: [{ name: "all", domains: ["*"], routes: [{ match: { prefix: "/" }, ...action }] }] },
    httpFilters: [typed("router", "filters.http.router.v3.Router", {})],
  });

describe("a root of the mesh that an admin provides", function () {
  this.timeout(60_000);

  for (const [name, make] of Object.entries(foreignAuthorities))
    it(`signs certificates that Envoy accepts: ${name}`, async () => {
      const reading = parseTrust(await make());
      assert.equal(reading.kind, "usable");
      const [port, receiverPort] = [await freePort(), await freePort()];
      const receiver = {
        filters: [serving({ directResponse: { status: 204 } })],
        transportSocket: await socketOf(reading.trust, "Downstream"),
      };
      const endpoints = [{ lbEndpoints: [{ endpoint: { address: loopback(receiverPort) } }] }];
      const envoy = await runEnvoy({
        staticResources: {
          listeners: [
            { address: loopback(port), filterChains: [{ filters: [serving({ route: { cluster: "receiver" } })] }] },
            { address: loopback(receiverPort), filterChains: [receiver] },
          ],
          clusters: [
            {
              name: "receiver",
              loadAssignment: { clusterName: "receiver", endpoints },
              transportSocket: await socketOf(reading.trust, "Upstream"),
            },
          ],
        },
      });
      assert.equal((await send({ port, host: "cart" }, "/").finally(envoy.stop)).status, 204);
    });
});
