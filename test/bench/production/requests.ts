// The client and the backend of the production workload, and the requests that show its features to be in effect.
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { readFile } from "node:fs/promises";
import { Agent, createServer } from "node:http";
import path from "node:path";
import { connect } from "node:tls";
import { type Answer, send } from "../../support/http-client.ts";
import { hostOf, httpPort, httpsPort, routeName, versionHeader } from "../cluster/objects.ts";
import { hostAddress } from "../cluster/own-network.ts";
import { until } from "../cluster/program.ts";
import type { Session } from "../cluster/session.ts";
import { podPort } from "../traffic/objects.ts";
import { patience } from "../traffic/serve.ts";
import { wildcard } from "./example.ts";
import { deniedAddress, filteredEvery, neverReached, setupOf } from "./setups.ts";

export const password = { authorization: `Basic ${btoa("admin:secret")}` };
export const acceptingGzip = { ...password, "accept-encoding": "gzip" };

const ca = wildcard.certificate;
/** 1 kB. */
const document = JSON.stringify(Array.from({ length: 40 }, (_, id) => ({ id, name: `item ${id}` })));

/** `/headers` returns those of the request. The first request for each path below `/reset/` loses its connection. */
export async function serveBackend(started: AsyncDisposableStack): Promise<void> {
  const reset = new Set<string>();
  const server = createServer({ keepAliveTimeout: 0 }, ({ url = "", headers, socket }, response) => {
    if (url.startsWith("/reset/") && !reset.has(url)) {
      reset.add(url);
      socket.destroy();
      return;
    }
    response.setHeader("content-type", "application/json").end(url === "/headers" ? JSON.stringify(headers) : document);
  });
  started.defer(() => server.close().closeAllConnections());
  await once(server.listen(podPort, hostAddress), "listening");
}

/** Keeps one TLS connection for all hosts, so that no handshakes are measured. */
export const createTlsAgent = (): Agent =>
  Object.assign(new Agent({ keepAlive: true, maxSockets: 1 }), {
    createConnection: () => connect({ host: "127.0.0.1", port: httpsPort, servername: hostOf(routeName(0)), ca }),
  });

const agent = createTlsAgent();

export const askAsUser = (name: string, where = "/"): Promise<Answer> =>
  send({ port: httpsPort, host: hostOf(name) }, where, { agent, headers: password });

const askFrom = (from: string, name: string, headers: Readonly<Record<string, string>>, where = "/") =>
  send({ port: httpsPort, host: hostOf(name), from, tls: { ca } }, where, { headers, timeoutMs: patience.withinMs });

/** Fails unless the routes with these indexes have all features but the limit. A missing feature would be cheap. */
export async function verifyRoutes({ bed }: Session, indexes: readonly number[]): Promise<void> {
  const logged: string[] = [];
  for (const index of indexes) {
    const name = routeName(index);
    const ask = askFrom.bind(undefined, "127.0.0.1", name);
    const resetPath = `/reset/${randomUUID()}`;
    const { status, headers } = await ask(acceptingGzip);
    assert.equal(status, 200, `${name} returns ${status}`);
    const received = JSON.parse((await ask({ ...password, "x-real-ip": "192.0.2.1" }, "/headers")).body);
    const isFiltered = index % filteredEvery === 0;
    const features = {
      "the redirect": (await send({ port: httpPort, host: hostOf(name) }, "/")).status === 308,
      authentication: (await ask({})).status === 401 && received["x-user"] === "admin",
      "removal of the password": received.authorization === undefined,
      "removal of forged headers": received["x-real-ip"] === undefined,
      compression: headers["content-encoding"] === "gzip",
      retries: (await ask(password, resetPath)).status === 200,
      "its own guard": (await askFrom(deniedAddress, name, password)).status === (isFiltered ? 403 : 200),
      "its own header": versionHeader in headers === isFiltered,
    };
    for (const [feature, isRight] of Object.entries(features))
      assert.ok(isRight, `${name} fails the check of ${feature}`);
    logged.push(resetPath);
  }
  const isLogged = async () => {
    // Envoy writes its log when 64 KiB have gathered, or else only after ten seconds.
    await askAsUser(routeName(0), `/${"x".repeat(8_000)}`);
    const log = await readFile(path.join(bed.folder, "envoy.log"), "utf8");
    return logged.every((text) => log.includes(text));
  };
  await until("the access log has the requests", isLogged);
}

/** Lowers the limit until it stops one client that has no password, and then raises it out of reach. */
export async function verifyLimit({ side, writer }: Session, name: string): Promise<void> {
  const requests = 3;
  const statusFor = async (client: string) => (await askFrom(client, name, {})).status;
  await writer.merge(setupOf(side).limit(requests));
  await until("the limit stops a client", async () => (await statusFor("127.0.0.2")) === 429, patience);
  assert.equal(await statusFor("127.0.0.3"), 401, "the limit also stops other clients");
  await writer.merge(setupOf(side).limit(neverReached));
  let passed = 0;
  const isRaised = async () => {
    passed = (await statusFor("127.0.0.2")) === 401 ? passed + 1 : 0;
    return passed > 3 * requests;
  };
  await until("the limit is raised", isRaised, patience);
}
