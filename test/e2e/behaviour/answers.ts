// The answers of `gatewright standalone` to all requests.
import assert from "node:assert/strict";
import type { RequestListener } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";
import { asYaml } from "../../support/backend-objects.ts";
import { freePort } from "../../support/free-port.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { startStandalone } from "../support/standalone.ts";
import { applications } from "./applications.ts";
import { answerTo, authorizer, backend, type Place } from "./client.ts";
import { exampleRequests, objectsOfExample } from "./examples.ts";
import { hostOf, objectsOfApplications } from "./objects.ts";

const freePorts = async () => ({ http: await freePort(), https: await freePort() });

/** Serves the applications and the examples. The answers are by `CONFIGURATION: REQUEST`. */
export async function collectAnswers(): Promise<Readonly<Record<string, string>>> {
  await using closing = new AsyncDisposableStack();
  const start = async (listener: RequestListener) => {
    const { server, port } = closing.adopt(await startHttpServer(listener), ({ close }) => close());
    server.keepAliveTimeout = 0;
    return port;
  };
  const ports = {
    ...(await freePorts()),
    app: await start(backend("app")),
    second: await start(backend("second")),
    neighbour: await start(backend("neighbour")),
    auth: await start(authorizer),
  };
  const objects = [...objectsOfApplications(ports)];
  const sites: (Place & { name: string; requests: string })[] = Object.entries(applications).map(
    ([name, { requests, awaitsCertificate = false }]) => ({
      name,
      requests,
      host: hostOf(name),
      ...ports,
      isSecure: awaitsCertificate,
    }),
  );
  for (const [name, requests] of Object.entries(exampleRequests)) {
    const own = await freePorts();
    const stated = objectsOfExample(
      name,
      new Map([
        [8080, own.http],
        [8443, own.https],
        [3001, ports.app],
        [3002, ports.second],
      ]),
    );
    objects.push(...stated);
    sites.push({ name: `examples/${name}`, requests, host: "localhost", ...own });
  }
  const files = { "objects.yaml": asYaml(objects) };
  const standalone = await startStandalone({ files, args: ["--drain-seconds=0"] });
  closing.defer(standalone.close);

  const answers: Record<string, string> = {};
  for (const { name, requests, ...place } of sites) {
    const lines = requests.split(/\n\s*/);
    // Envoy listens once it has all routes and endpoints. The first application, and each example, has a new Envoy.
    if (!place.isSecure)
      for (let tries = 0; (await answerTo(lines[0] ?? "", place)) === "no response"; tries++) {
        assert.ok(tries < 1_200, `${name} is not served:\n${standalone.output().slice(-4000)}`);
        await sleep(100);
      }
    for (const line of lines) answers[`${name}: ${line}`] = await answerTo(line, place);
  }
  return answers;
}
