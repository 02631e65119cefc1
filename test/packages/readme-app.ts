// Serves the cdk8s app of the README. Only its port changes.
import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { blocksIn, openReader, type Place, root } from "../examples/reader.ts";
import { makeCertificate } from "../support/certificates.ts";
import { freePort } from "../support/free-port.ts";
import { eventually, send } from "../support/http-client.ts";
import { needProgram } from "../support/needs.ts";
import { startRegistry } from "../support/registry.ts";
import { startTlsBackend } from "../support/tls-backend.ts";

const endpoints = (port: number) => ({
  apiVersion: "discovery.k8s.io/v1",
  kind: "EndpointSlice",
  metadata: { name: "pay", namespace: "shop", labels: { "kubernetes.io/service-name": "shop-pay" } },
  addressType: "IPv4",
  endpoints: [{ addresses: ["127.0.0.1"] }],
  ports: [{ port }],
});

/** `folder` is a project with our packages, and `environment` has the command `gatewright` in its PATH. */
export async function serveReadmeApp({ folder, environment }: Required<Pick<Place, "folder" | "environment">>) {
  await using closing = new AsyncDisposableStack();
  const compiler = needProgram("cc");
  const registry = await startRegistry();
  closing.defer(registry.remove);
  const registryHost = `127.0.0.1:${await registry.serveOpenly({}, "TLS")}`;
  const ca = makeCertificate({ dnsNames: ["CA of the shop"], authority: true });
  const backend = await startTlsBackend(makeCertificate({ dnsNames: ["pay.example.com"], issuer: ca }));
  closing.defer(backend.close);
  await writeFile(path.join(folder, "ca.pem"), ca.certificate);
  await writeFile(path.join(folder, "registry.pem"), registry.authority);
  await writeFile(path.join(folder, "endpoints.json"), JSON.stringify(endpoints(backend.port)));

  const port = await freePort();
  const reader = await openReader({
    folder,
    environment: { ...environment, NODE_EXTRA_CA_CERTS: path.join(folder, "registry.pem") },
    adapt: (text) => text.replace("port: 8080", `port: ${port}`),
  });
  closing.defer(reader.close);
  const commands = `${compiler} -shared -fPIC -DGREETING='"hello"' -o libgreeting.so ${root}/examples/native-module/greeting.c
    gatewright module push ${registryHost}/greeting:1 libgreeting.so --out greeting.yaml
    node main.ts`;
  await reader.follow(
    ...(await blocksIn("README.md")).filter(({ language }) => language === "ts"),
    { language: "sh", marks: [], text: commands, line: 0 },
    { language: "console", marks: ["terminal"], text: "$ gatewright standalone dist endpoints.json\n", line: 0 },
  );

  const target = { port, host: "shop.example.com" };
  const greeted = await eventually(target, "/", ({ headers }) => headers["x-greeting"] === "hello", {
    withinMs: 120_000,
  });
  assert.equal(greeted.status, 200, greeted.body);
  const post = async (origin: string) => (await send(target, "/", { method: "POST", headers: { origin } })).status;
  assert.deepEqual([await post("http://shop.example.com"), await post("http://other.example.com")], [200, 403]);
  assert.equal(backend.plaintext(), 0);
}
