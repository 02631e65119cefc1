// Requests in which every name, token, cookie, key and client address is new, through each filter that keeps state in Envoy.
import { randomInt, randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { silentLogger } from "../../../operator/src/core/lib/index.ts";
import { createProviderStore } from "../../../operator/src/providers/index.ts";
import { classWith, httpGateway, httpRoute, joinDocuments, service } from "../../e2e/support/manifests.ts";
import { startMeasuredGateway } from "../../e2e/support/measured-gateway.ts";
import { freePort } from "../../support/free-port.ts";
import { type Answer, eventually, send } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { makeSigningKey } from "../../support/key-provider.ts";
import { manifestText } from "../../support/manifest.ts";
import { startStrictProvider } from "../../support/strict-provider.ts";
import { slopeOf } from "../cluster/slope.ts";
import { memory } from "../process-usage.ts";
import { httpFilter, usingFilter } from "./objects.ts";

const issuer = "https://id.test";
const key = makeSigningKey("key");

const secret = (name: string, entries: Readonly<Record<string, string>>) =>
  manifestText(
    "Secret",
    { name, namespace: "team-a" },
    { data: Object.fromEntries(Object.entries(entries).map(([entry, value]) => [entry, btoa(value)])) },
  );

const filtersWith = (loginIssuer: string) => ({
  address: { localRateLimit: { requests: 10, perClient: { ipv6PrefixLength: 64 } } },
  header: { localRateLimit: { requests: 10, keys: { headers: ["x-key"] } } },
  jwt: { jwt: { providers: [{ name: "p", issuer, audiences: ["app"], keysFrom: { name: "secrets", key: "jwks" } }] } },
  oidc: { oidc: { issuer: loginIssuer, clientID: "app", backendRef: { name: "provider", port: 80 } } },
  basic: { basicAuth: { usersFrom: { name: "secrets" } } },
  key: { apiKeyAuth: { keysFrom: { name: "keys" }, header: "x-key" } },
  cache: { cache: {} },
});

const cookiesOf = ({ headers }: Answer) =>
  [headers["set-cookie"] ?? []]
    .flat()
    .map((line) => line.split(";")[0])
    .join("; ");

/** Logs in once, to learn the name of the cookie with the refresh token. */
async function refreshCookieName(port: number): Promise<string> {
  const target = { port, host: "oidc.test" };
  const first = await eventually(target, "/", ({ status }) => status === 302, { headers: { accept: "text/html" } });
  const { headers } = await fetch(String(first.headers["location"]), { redirect: "manual" });
  const { pathname, search } = new URL(headers.get("location") ?? "");
  const cookies = cookiesOf(await send(target, pathname + search, { headers: { cookie: cookiesOf(first) } }));
  const [name] = /[\w-]+-refresh(?==)/.exec(cookies) ?? [];
  if (name === undefined) throw new Error("the login has set no refresh token");
  return name;
}

async function start(started: AsyncDisposableStack) {
  const backend = await startHttpServer((_, response) =>
    response.setHeader("cache-control", "public, max-age=3600").end("a".repeat(10_000)),
  );
  started.defer(backend.close);
  const provider = await startStrictProvider({ realm: { needsNoUserAgent: true } });
  started.defer(provider.close);
  const providers = createProviderStore({
    logger: silentLogger,
    memory: { read: () => undefined, write: () => undefined },
    allowsLoopback: true,
  });
  started.defer(providers.close);
  const [port, filters] = [await freePort(), Object.entries(filtersWith(provider.issuerOf("realm")))];
  const sticky = "  rules: [{backendRefs: [{name: app, port: 80}], sessionPersistence: {cookie: {name: session}}}]";
  const objects = joinDocuments(
    classWith({ telemetry: { routeMetrics: true }, cache: { maxSize: "1Mi" } }),
    httpGateway(port),
    service("app", [backend]),
    service("provider", [provider]),
    secret("secrets", {
      jwks: JSON.stringify({ keys: [key.jwk] }),
      ".htpasswd": "a:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=",
    }),
    secret("keys", { ann: "key-of-ann" }),
    httpRoute("session", "*.session.test", sticky),
    ...filters.flatMap(([name, spec]) => [httpFilter(name, spec), usingFilter(name)]),
  );
  const gateway = await startMeasuredGateway(started, objects, { workers: 2 }, { providers });
  const refreshCookie = await refreshCookieName(port);
  function ask(name: string): Promise<Answer> {
    const fresh = randomUUID();
    const headersOf: Readonly<Record<string, () => Record<string, string>>> = {
      jwt: () => ({ authorization: `Bearer ${key.tokenOf({ iss: issuer, aud: "app", sub: fresh, exp: 4e9 })}` }),
      basic: () => ({ authorization: `Basic ${btoa(`${fresh}:${fresh}`)}` }),
      oidc: () => ({ cookie: `${refreshCookie}=${fresh}` }),
      session: () => ({ cookie: `session=${fresh}` }),
    };
    const host = ["session", "unknown"].includes(name) ? `${fresh}.${name}.test` : `${name}.test`;
    const from = `127.${randomInt(1, 255)}.${randomInt(256)}.${randomInt(1, 255)}`;
    return send({ port, host, from }, `/${fresh}`, { headers: { "x-key": fresh, ...headersOf[name]?.() } });
  }
  return { ...gateway, ask, names: [...filters.map(([name]) => name), "session", "unknown"] };
}

/** More than a backstop remembers. At the rate of the soak, its tables would still be growing after an hour. */
const clientsToFill = 110_000;

export async function benchSoak([seconds = "3600", roundsPerSecond = "20"]: readonly string[]): Promise<boolean> {
  await using started = new AsyncDisposableStack();
  const { ask, names, admin, pid } = await start(started);
  const heapBytes = async () => Number(JSON.parse(await admin("/memory")).allocated);
  const emptyBytes = await heapBytes();
  console.log(`filling the tables of two limits with ${clientsToFill} clients each`);
  for (let done = 0; done < clientsToFill; done += 5)
    await Promise.all(Array.from({ length: 5 }, () => [ask("address"), ask("header")]).flat());
  console.log(`each takes ${Math.round(((await heapBytes()) - emptyBytes) / 2 / 2 ** 20)} MiB`);
  const answers: Record<string, number> = {};
  const samples = [];
  const startMs = performance.now();
  let requests = 0;
  for (let part = 1; part <= 20; part++) {
    while (performance.now() < startMs + 50 * Number(seconds) * part) {
      const round = names.map(async (name) => {
        const outcome = `${name} ${(await ask(name)).status}`;
        answers[outcome] = (answers[outcome] ?? 0) + 1;
      });
      await Promise.all([...round, sleep(1000 / Number(roundsPerSecond))]);
      requests += names.length;
    }
    samples.push({
      requests,
      heapBytes: await heapBytes(),
      residentBytes: (await memory(pid)).residentMiB * 2 ** 20,
      series: (await admin("/stats")).split("\n").length,
    });
  }
  console.table(samples);
  console.log(answers);
  const secondHalf = samples.slice(10);
  for (const figure of ["heapBytes", "residentBytes", "series"] as const) {
    const line = slopeOf(secondHalf.map((sample) => ({ x: sample.requests, y: sample[figure] })));
    console.log(`${figure} in the second half: ${line?.slope.toFixed(3)} ± ${line?.noise.toFixed(3)} for each request`);
  }
  return !Object.keys(answers).some((outcome) => / 5\d\d$/.test(outcome));
}
