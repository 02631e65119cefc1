// The first task of docs/guides/revoke-access.md, with a real Envoy.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { type AddressInfo, connect } from "node:net";
import path from "node:path";
import { blocksOf } from "../../docs/examples.ts";
import { poll } from "../../support/wait.ts";
import { extensionClass } from "../../support/extension-manifests.ts";
import { freePort } from "../../support/free-port.ts";
import { type Answer, eventually, send } from "../../support/http-client.ts";
import { manifestText } from "../../support/manifest.ts";
import { startStrictProvider } from "../../support/strict-provider.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { startStandalone } from "../support/standalone.ts";

const cookiesOf = ({ headers }: Answer) =>
  [headers["set-cookie"] ?? []]
    .flat()
    .map((line) => line.split(";")[0])
    .join("; ");

const upgrade = "connection: upgrade\r\nupgrade: websocket\r\n\r\n";

describe("somebody who has left the company", function () {
  this.timeout(120_000);

  it("loses a busy WebSocket at clients.maxStreamAge, and cannot open another", async () => {
    await using started = new AsyncDisposableStack();
    const [patch] = await blocksOf(path.join(import.meta.dirname, "../../../docs/guides/revoke-access.md"));
    const { spec } = JSON.parse(/'(.*)'/.exec(patch?.text.replace("1h", "2s") ?? "")?.[1] ?? "") as { spec: object };
    const account: { onRefresh: object; refusal?: object } = { onRefresh: { expires_in: 1 } };
    const provider = await startStrictProvider({ staff: account });
    started.defer(provider.close);
    const app = createServer().on("upgrade", (_, socket) => {
      socket.on("error", () => undefined);
      socket.pipe(socket).write(`HTTP/1.1 101 Switching Protocols\r\n${upgrade}`);
    });
    await once(app.listen(0, "127.0.0.1"), "listening");
    started.defer(() => void app.close());
    const target = { port: await freePort(), host: "app.localhost" };
    const oidc = { issuer: provider.issuerOf("staff"), clientID: "app" };
    const gateway = await startStandalone({
      files: {
        "all.yaml": joinDocuments(
          extensionClass(spec),
          httpGateway(target.port),
          httpRoute("app", target.host, "  rules: [{backendRefs: [{name: app, port: 80}]}]"),
          service("app", [app.address() as AddressInfo]),
          manifestText("HTTPFilter", "sso", {
            spec: { targetRefs: [{ kind: "Gateway", name: "gw" }], oidc },
          }),
        ),
      },
    });
    started.defer(gateway.close);
    const asked = await eventually(target, "/", ({ status }) => status === 302, { headers: { accept: "text/html" } });
    const granted = await fetch(String(asked.headers["location"]), { redirect: "manual" });
    const { pathname, search } = new URL(granted.headers.get("location") ?? "");
    const session = cookiesOf(await send(target, pathname + search, { headers: { cookie: cookiesOf(asked) } }));
    // The user's tokens have expired, so each request asks the provider.
    const [cookie = ""] = /[\w-]+-refresh=[^;]+/.exec(session) ?? [];
    async function open() {
      const socket = connect(target.port, "127.0.0.1").on("error", () => undefined);
      started.defer(() => void socket.destroy());
      socket.write(`GET / HTTP/1.1\r\nhost: ${target.host}\r\ncookie: ${cookie}\r\n${upgrade}`);
      return { socket, status: String(await once(socket, "data")).split(" ")[1] };
    }

    const { socket, status } = await open();
    assert.equal(status, "101");
    account.refusal = { error: "invalid_grant" };
    await poll("the end of the WebSocket", async () => socket.resume().closed || void socket.write("ping"));
    assert.equal((await open()).status, "401");
  });
});
