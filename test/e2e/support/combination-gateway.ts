// One Envoy for all inputs of the test of combinations. It serves a round of them at a time, each on a host of its own.
import { generateKeyPairSync, hash, sign } from "node:crypto";
import { rm } from "node:fs/promises";
import { extensionFilterNames } from "../../../operator/src/filters/index.ts";
import { explain, type RequestExplanation } from "../../../operator/src/inspect/explain/index.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { until } from "../../support/wait.ts";
import { asYaml } from "../../support/backend-objects.ts";
import { resolverAt, startDnsServer } from "../../support/dns-server.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually } from "../../support/http-client.ts";
import { manifest, type Manifest } from "../../support/manifest.ts";
import { toChange } from "../../support/translation.ts";
import { startSharedServers } from "./combination-servers.ts";
import type { Combination } from "./combinations.ts";
import { changesOf, startControlPlane, startDataPlane } from "./control-plane.ts";
import { issuer } from "./features.ts";
import { allowingClass, rules } from "./filters.ts";
import { httpRoute, joinDocuments, service } from "./manifests.ts";

const { publicKey, privateKey } = generateKeyPairSync("ed25519");
const claims = [{ alg: "EdDSA" }, { iss: issuer }].map((part) =>
  Buffer.from(JSON.stringify(part)).toString("base64url"),
);
const token = [...claims, sign(null, Buffer.from(claims.join(".")), privateKey).toString("base64url")].join(".");

/** The headers with which a client passes a login, by the name of its feature. */
export const logins: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  apiKeyAuth: { "x-api-key": "value" },
  basicAuth: { authorization: `Basic ${btoa("ann:word")}` },
  jwt: { authorization: `Bearer ${token}` },
};

/** The Secrets and ConfigMaps that the features refer to. */
export const values = [
  manifest("Secret", "values", { data: { key: btoa("value") } }),
  manifest("ConfigMap", "values", { data: { key: "value" } }),
  manifest("Secret", "users", { data: { ".htpasswd": btoa(`ann:{SHA}${hash("sha1", "word", "base64")}`) } }),
  manifest("ConfigMap", "keys", {
    data: { keys: JSON.stringify({ keys: [publicKey.export({ format: "jwk" })] }) },
  }),
];

const settings = { trafficExtensions: { luaNamespaces: ["team-a"] }, rateLimitService: { name: "limits", port: 80 } };

const gatewayAt = (port: number): Manifest =>
  manifest("Gateway", "gw", {
    spec: {
      gatewayClassName: "gatewright",
      allowedListeners: { namespaces: { from: "Same" } },
      listeners: [{ name: "web", port, protocol: "HTTP" }],
    },
  });

/** Matches the result of `statusOf` if an object, or a part of it, is not in effect. */
export const isRed = /"(?:Accepted|ResolvedRefs|Programmed)","status":"False"|"PartiallyInvalid"/;

/** The statuses with which Envoy may answer by itself. No server of a filter fails here, so those branches do not count. */
export const statusesIn = ({ response, backends, branches }: RequestExplanation): readonly number[] =>
  [response, ...backends, ...branches.filter(({ on }) => on !== "server")].flatMap((each) => each?.status ?? []);

type Endpoint = { readonly port: number };
type Input = {
  readonly combination: Pick<Combination, "name" | "objects">;
  readonly main: Endpoint;
  readonly others?: readonly Endpoint[];
};

export type CombinationGateway = Awaited<ReturnType<typeof startCombinationGateway>>;

export async function startCombinationGateway() {
  const folder = temporaryFolder("combinations");
  // The DNS server knows no name, so no feature can make Envoy call another host.
  const [port, servers, dns] = await Promise.all([freePort(), startSharedServers(), startDnsServer()]);
  const data = await startDataPlane(folder, { alter: resolverAt(dns.port) });
  const control = await startControlPlane(folder);
  const { reconciler } = control;
  await control.apply(
    joinDocuments(
      allowingClass(extensionFilterNames, settings),
      asYaml([gatewayAt(port), ...values]),
      service("limits", [servers.limits], "gatewright-system"),
      ...Object.entries(servers).map(([name, server]) => service(name, [server])),
    ),
  );
  let round = 0;
  let written: ReturnType<typeof changesOf> = [];

  return {
    port,
    servers,

    /** Replaces the further settings of the class's MeshConfig, and resolves when Envoy has applied them. */
    async configure(more: object) {
      await control.apply(allowingClass(extensionFilterNames, { ...settings, ...more }), ++round);
      await until(control.ads.barrier("team-a/gw"), 120_000);
    },

    /** Replaces the inputs of the last call, and resolves when Envoy serves them. `main` is the endpoint of an input. */
    async serve(inputs: readonly Input[]) {
      const removals = written.map(({ kind, key }) => ({ kind, key, object: undefined }));
      written = inputs.flatMap(({ combination: { name, objects }, main, others = [] }) => [
        ...changesOf(service(name, [main, ...others])),
        ...objects.map((each) => toChange(each)),
      ]);
      reconciler.apply([...removals, ...written]);
      await reconciler.settled();
      // This host arrives no earlier than the others.
      const host = `round-${++round}.test`;
      await control.apply(httpRoute("round", host, rules({ backendRefs: [{ name: "canary", port: 80 }] })), round);
      await eventually({ port, host }, "/", ({ status }) => status === 200, { withinMs: 120_000 });
    },

    explain: (
      url: string,
      method: string,
      headers: Readonly<Record<string, string>>,
      from = "127.0.0.1",
    ): Promise<RequestExplanation> =>
      reconciler.read(() => {
        const { translation, store, xds } = reconciler;
        const lines = Object.entries(headers).map(([name, value]) => `${name}: ${value}`);
        const question = { kind: "request", url, method, headers: lines, from } as const;
        const answer = explain({ ...translation, store, xds }, question, { maxLost: 0 });
        if (answer.kind !== "request") throw new Error(JSON.stringify(answer));
        return answer;
      }),

    /** The statuses of these objects, as JSON. */
    statusOf: (objects: readonly Manifest[]): Promise<string> =>
      reconciler.read(() =>
        JSON.stringify(
          objects.map(({ kind, metadata }) => reconciler.statuses.get(`${kind} team-a/${metadata.name}`)?.status),
        ),
      ),

    close: async () => {
      await data.kill();
      for (const server of Object.values(servers)) await server.close();
      await Promise.all([control.close(), dns.close()]);
      await rm(folder, { recursive: true, force: true });
    },
  };
}
