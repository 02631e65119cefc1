// The instructions that each kind of request takes in Envoy.
import { once } from "node:events";
import { createServer } from "node:http2";
import type { AddressInfo } from "node:net";
import { allowingClass, rules, typedFilter } from "../../e2e/support/filters.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../../e2e/support/manifests.ts";
import { eventually } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { makeSigningKey } from "../../support/key-provider.ts";
import { providerDocument } from "../filtered-hosts.ts";
import { patience, startCountedGateway } from "./counted-gateway.ts";
import { startLogin, warmUpSession } from "./login.ts";
import { countRecommended } from "./recommended.ts";

export type RequestKind =
  | "bare"
  | "plain"
  | "besideLogin"
  | "guarded"
  | "behindListener"
  | "withToken"
  | "loggedIn"
  | "traced"
  | "tracedWithParent"
  | "recommended"
  | "recommendedGuarded"
  | "recommendedSplit"
  | "recommendedLoggedIn";

function manifests(port: number, backendPort: number, issuer: string): string {
  const filters = {
    guard: { rbac: { action: "DENY", policies: [{ name: "range", principals: [{ cidr: "192.0.2.0/24" }] }] } },
    token: { jwt: { providers: [{ name: "main", issuer, audiences: ["app"] }] } },
    login: { oidc: { issuer, clientID: "app", clientSecretFrom: { name: "sso" } } },
  };
  // The other rules to a login's backend remove its identity headers, so the login has a Service of its own.
  const backendOf = (name: string) => ({ name: name.endsWith("login") ? "members" : "app", port: 80 });
  const route = (name: string, ...refs: readonly object[]) =>
    httpRoute(name, `${name}.test`, rules({ filters: refs, backendRefs: [backendOf(name)] }));
  const metadata = { name: "sso", namespace: "team-a" };
  return joinDocuments(
    `${httpGateway(port)}\n  - {name: guarded, port: ${port}, protocol: HTTP, hostname: listener.test}`,
    typedFilter("of-listener", {
      ...filters.guard,
      targetRefs: [{ name: "gw", kind: "Gateway", group: "gateway.networking.k8s.io", sectionName: "guarded" }],
    }),
    route("listener"),
    ...["app", "members"].map((name) => service(name, [{ port: backendPort }])),
    manifestText("Secret", metadata, { stringData: { "client-secret": "secret" } }),
    route("plain"),
    route("beside-login"),
    ...Object.entries(filters).flatMap(([name, spec]) => [typedFilter(name, spec), route(name, filterRef(name))]),
  );
}

/** What each request pays so that some can be sampled. The span of one that is would be sent at any later time. */
function tracingClass(collectorPort: number): string {
  const provider = { backendRef: { name: "collector", port: 80 } };
  const tracing = { mode: "Enabled", provider, samplingRate: { numerator: 1, denominator: 1_000_000 } };
  return joinDocuments(
    allowingClass([], { telemetry: { tracing } }),
    service("collector", [{ port: collectorPort }], "gatewright-system"),
  );
}

/** One document serves for discovery, keys and tokens. Each login is that of another user. */
async function startProvider() {
  const key = makeSigningKey("one", "RS256");
  const exp = Math.round(Date.now() / 1_000) + 86_400;
  let users = 0;
  const newToken = () => key.tokenOf({ iss: issuer, aud: "app", sub: `${users++}`.padStart(3, "0"), exp });
  const server = await startHttpServer((_, response) => {
    const token = newToken();
    const tokens = { access_token: token, id_token: token, refresh_token: "refresh", expires_in: 86_400 };
    response.end(JSON.stringify({ ...providerDocument(issuer, [key.jwk]), ...tokens }));
  });
  const issuer: string = `http://127.0.0.1:${server.port}`;
  return { issuer, token: newToken(), close: server.close };
}

/** Takes spans, and drops them. */
async function startCollector(started: AsyncDisposableStack): Promise<number> {
  const server = createServer(({ stream }) => {
    const status = { "content-type": "application/grpc", "grpc-status": "0" };
    stream.resume().on("end", () => stream.destroyed || stream.respond(status, { endStream: true }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  started.defer(() => void server.close());
  return (server.address() as AddressInfo).port;
}

/** Measures the sources of `commit`, or else these. With more `users` than one, it also counts their logged-in requests. */
export async function countRequests(commit?: string, users = 1): Promise<Readonly<Record<string, number>>> {
  await using started = new AsyncDisposableStack();
  const provider = await startProvider();
  started.defer(provider.close);
  const collectorPort = await startCollector(started);
  const filesFor = (port: number, backendPort: number) => ({
    "class.yaml": allowingClass([]),
    "all.yaml": manifests(port, backendPort, provider.issuer),
  });
  const counted = await startCountedGateway(started, filesFor, commit);
  const { port, gateway, count, countBare, stopCounting } = counted;
  const answer = (host: string, path: string, status: number, headers: Record<string, string>) =>
    eventually({ port, host }, path, (got) => got.status === status, { headers, ...patience });

  const logIn = await startLogin({ port, host: "login.test" });
  const sessions = [];
  while (sessions.length < users) sessions.push(await logIn());
  for (const session of sessions) await answer("login.test", "/", 200, session);
  const bearer = { authorization: `Bearer ${provider.token}` };
  await answer("token.test", "/", 200, bearer);
  const withoutLogin = {
    bare: await countBare(),
    plain: await count("plain.test"),
    besideLogin: await count("beside-login.test"),
    guarded: await count("guard.test"),
    behindListener: await count("listener.test"),
    withToken: await count("token.test", { headers: bearer }),
  };
  await stopCounting();
  await warmUpSession({ port, host: "login.test" }, sessions[0] ?? {});
  const counts = {
    ...withoutLogin,
    ...(users > 1 && { [`loggedIn, ${users} users`]: await count("login.test", { headers: sessions }) }),
    loggedIn: await count("login.test", { headers: sessions.slice(0, 1) }),
  };
  await stopCounting();
  await gateway.write("class.yaml", tracingClass(collectorPort));
  await eventually({ port, host: "plain.test" }, "/headers", ({ body }) => body.includes("traceparent"), patience);
  const headers = { traceparent: `00-${"a".repeat(32)}-${"b".repeat(16)}-01` };
  const traced = { traced: await count("plain.test"), tracedWithParent: await count("plain.test", { headers }) };
  // A `commit` may lack the example's fields.
  return { ...counts, ...traced, ...(commit === undefined && (await countRecommended(counted, provider.issuer))) };
}
