// The instructions of a request in examples/production, with and without a guard on its rule, in a split table, and with `oidc`.
import assert from "node:assert/strict";
import { Agent } from "node:http";
import { connect } from "node:tls";
import { classWith, joinDocuments, service } from "../../e2e/support/manifests.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { filterRef, manifest } from "../../support/manifest.ts";
import { splitsTables } from "../../support/split-tables.ts";
import { gatewayClass, gatewayName, hostOf, type KubernetesObject } from "../cluster/objects.ts";
import { allOfExample, commonObjects, exampleRoute, ofExample, wildcard, withSpec } from "../production/example.ts";
import { password } from "../production/requests.ts";
import { deniedAddress } from "../production/setups.ts";
import { patience, type startCountedGateway } from "./counted-gateway.ts";
import { countInstructions } from "./instructions.ts";
import { startLogin, warmUpSession } from "./login.ts";

type CountedGateway = Awaited<ReturnType<typeof startCountedGateway>>;

const guard = {
  ...ofExample("HTTPFilter", "limit"),
  metadata: { name: "guard" },
  spec: { rbac: { action: "DENY", policies: [{ name: "range", principals: [{ cidr: `${deniedAddress}/32` }] }] } },
};
const guardRef = filterRef("guard");

const plainClass = gatewayClass("gatewright", "gatewright.dev/gateway-controller");

/** Replaces the example's `basicAuth` by an `oidc` that also tells the backend who the user is. */
function withOidc(object: KubernetesObject, issuer: string): readonly KubernetesObject[] {
  if (object.metadata.name !== "login") return [object];
  const claimsToHeaders = [{ claim: "sub", header: "x-user" }];
  const oidc = { issuer, clientID: "app", clientSecretFrom: { name: "sso" }, claimsToHeaders };
  const secret = manifest("Secret", { name: "sso" }, { stringData: { "client-secret": "secret" } });
  return [withSpec(object, { basicAuth: undefined, oidc }), secret];
}

/** The Gateway keeps the name and namespace of the one that is running, and so its Envoy. */
function manifests(httpPort: number, httpsPort: number, backendPort: number, issuer?: string): string {
  const gateway = ofExample<{ listeners: readonly { protocol: string }[] }>("Gateway", gatewayName);
  const listeners = gateway.spec.listeners.map((each) =>
    Object.assign({}, each, { port: each.protocol === "HTTPS" ? httpsPort : httpPort }),
  );
  const objects: readonly KubernetesObject[] = [
    withSpec(gateway, { listeners }),
    ...["MeshConfig", "HTTPFilter"].flatMap(allOfExample).flatMap((each) => (issuer ? withOidc(each, issuer) : each)),
    ...commonObjects,
    guard,
    exampleRoute("plain", []),
    exampleRoute("guard", [guardRef]),
  ];
  return joinDocuments(
    ...objects.map((each) => JSON.stringify({ ...each, metadata: { ...each.metadata, namespace: "team-a" } })),
    ...["plain", "guard"].map((name) => service(name, [{ port: backendPort }])),
  );
}

/** Replaces the files `class.yaml` and `all.yaml` of a Gateway, since another Envoy under Valgrind is slow to start. */
export async function countRecommended(
  { folder, port: httpPort, backendPort, gateway, stopCounting }: CountedGateway,
  issuer: string,
) {
  const [port, ca] = [await freePort(), wildcard.certificate];
  await stopCounting();
  await gateway.write("class.yaml", JSON.stringify(plainClass));
  await gateway.write("all.yaml", manifests(httpPort, port, backendPort));
  const asUser = { headers: password, ...patience };
  const [plain, guarded] = [hostOf("plain"), hostOf("guard")];
  for (const host of [plain, guarded])
    await eventually({ port, host, tls: { ca } }, "/headers", ({ body }) => body.includes('"x-user":"admin"'), asUser);
  assert.equal((await send({ port, host: guarded, from: deniedAddress, tls: { ca } }, "/", asUser)).status, 403);

  function count(host: string, headers: Readonly<Record<string, string>>): Promise<number> {
    const agent = Object.assign(new Agent({ keepAlive: true, maxSockets: 1 }), {
      createConnection: () => connect({ host: "127.0.0.1", port, servername: host, ca }),
    });
    return countInstructions(folder, { port, host, headers }, agent);
  }
  const counts = { recommended: await count(plain, password), recommendedGuarded: await count(guarded, password) };
  /** Only a part removes this header. */
  const untilSplit = (isSplit: boolean) =>
    eventually(
      { port, host: plain, tls: { ca } },
      "/headers",
      ({ status, body }) => status === 200 && body.includes("x-gatewright-part") !== isSplit,
      { ...asUser, headers: { ...password, "x-gatewright-part": "aa" } },
    );
  await stopCounting();
  await gateway.write("class.yaml", classWith({ proxy: { splitRouteTables: { minHosts: 0 } } }));
  await untilSplit(true);
  const recommendedSplit = await count(plain, password);
  await stopCounting();
  await gateway.write("class.yaml", JSON.stringify(plainClass));
  await untilSplit(splitsTables);
  await gateway.write("all.yaml", manifests(httpPort, port, backendPort, issuer));
  const target = { port, host: plain, tls: { ca } };
  const logIn = await startLogin(target);
  const session = await logIn();
  await warmUpSession(target, session);
  return { ...counts, recommendedSplit, recommendedLoggedIn: await count(plain, session) };
}
