// A login in a cluster, whose operators and Envoys are replaced.
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { addresses } from "../lab/index.ts";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { makeSigningKey } from "../support/key-provider.ts";
import { bareManifest, manifest } from "../support/manifest.ts";
import type { FaultLab } from "./support/fault-lab.ts";
import { route, systemNamespace } from "./support/manifests.ts";
import { useSharedLab } from "./support/shared-lab.ts";

describeInLab("a login in a cluster", function () {
  this.timeout(15 * 60_000);
  describeLogin();
});

const port = 5002;
const issuer = "https://id.invalid";
const oidc = {
  issuer,
  clientID: "app",
  clientSecretFrom: { name: "client" },
  authorizationEndpoint: `${issuer}/authorize`,
  tokenEndpoint: `${issuer}/token`,
  keysURL: `${issuer}/keys`,
  backendRef: { name: "id", port: 80 },
};
const extensionRef = { group: "config.aether.io", kind: "HTTPFilter", name: "sso" };
const objects = [
  bareManifest("Service", "id", { ports: [{ name: "http", port: 80 }] }),
  manifest(
    "EndpointSlice",
    { name: "id", labels: { "kubernetes.io/service-name": "id" } },
    { addressType: "IPv4", ports: [{ name: "http", port }], endpoints: [{ addresses: [addresses.node] }] },
  ),
  manifest("Secret", { name: "client" }, { stringData: { "client-secret": "right" } }),
  bareManifest("HTTPFilter", "sso", { oidc }),
  route("guarded", { gateway: "steady", filters: [{ type: "ExtensionRef", extensionRef }] }),
];

function describeLogin(): void {
  let faults: FaultLab;
  let server: ChildProcess | undefined;

  useSharedLab((lab) => (faults = lab));
  after(() => server?.stdin?.end());

  /** One document serves as key set and as token response, the latter only for the right secret. The server ends with its input. */
  function serveProvider(): ChildProcess {
    const key = makeSigningKey("one");
    const token = key.tokenOf({ iss: issuer, aud: "app", exp: Math.round(Date.now() / 1_000) + 3_600 });
    const body = { keys: [key.jwk], access_token: "access", id_token: token, expires_in: 3_600 };
    const script = `http.createServer(async (request, response) => {
        const isAllowed = request.method === "GET" || /client_secret=right/.test(await request.toArray());
        response.end(isAllowed ? process.argv[1] : "");
      }).listen(${port}, "${addresses.node}");
      process.stdin.resume().on("end", () => process.exit());`;
    const [command = "", ...args] = faults.lab.inside([process.execPath, "-e", script, JSON.stringify(body)]);
    return spawn(command, args, { stdio: ["pipe", "ignore", "inherit"] });
  }

  /** Waits for this status, and returns the head of the response. */
  const headOf = (path: string, status: number, cookie = "") =>
    poll(
      `${status} for ${path}`,
      async () => {
        const headers = ["host: guarded.example", "accept: text/html", `cookie: ${cookie}`].flatMap((each) => [
          "-H",
          each,
        ]);
        const { stdout } = await faults.lab.run([
          "curl",
          "-si",
          "-m",
          "10",
          ...headers,
          `http://${faults.address}${path}`,
        ]);
        return stdout.startsWith(`HTTP/1.1 ${status}`) ? stdout : undefined;
      },
      120_000,
    );
  const cookiesOf = (head: string) => [...head.matchAll(/^set-cookie: ([^;]+)/gm)].map(([, each]) => each).join("; ");

  it("keeps its sessions when all operators and Envoys are replaced", async () => {
    server = serveProvider();
    await faults.apply(...objects);
    const start = await headOf("/", 302);
    const state = /state=([^&\s]+)/.exec(start)?.[1];
    const session = cookiesOf(await headOf(`/oauth2/sso/callback?code=1&state=${state}`, 302, cookiesOf(start)));
    await headOf("/", 200, session);

    await faults.lab.kubectl(["delete", "pods", "--all", `--namespace=${systemNamespace}`]);
    await faults.rollout("deployment/gatewright", systemNamespace);
    await faults.kubectl("delete", "pods", "--selector=gateway.networking.k8s.io/gateway-name=steady");
    await headOf("/", 200, session);
    assert.equal(await faults.ask("guarded.example"), "401");
  });
}
