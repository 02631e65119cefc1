// One Envoy Gateway serves all cases, each in its own namespace. Its proxies run one after another, since they share their ports.
import { mkdir, writeFile } from "node:fs/promises";
import path from "node:path";
import { parse } from "yaml";
import { fieldsOf, messageOf } from "../../../operator/src/core/lib/index.ts";
import { manifest } from "../../support/manifest.ts";
import { startRateLimitService } from "../../support/rate-limit-service.ts";
import { type ApiBed, startApiBed } from "../cluster/api-bed.ts";
import { type ClusterWriter, createWriter, inParallel, objectPath } from "../cluster/cluster-writer.ts";
import { type Envoy, startEnvoy } from "../cluster/envoy.ts";
import type { KubernetesObject } from "../cluster/objects.ts";
import { hostAddress } from "../cluster/own-network.ts";
import { until } from "../cluster/program.ts";
import { createEnvoyGateway, systemNamespace } from "../cluster/sides/envoy-gateway.ts";
import { definitions } from "../cluster/sides/ours.ts";
import { envoyGateway as dialect } from "../traffic/dialects/envoy-gateway.ts";
import { grpcService } from "../traffic/objects.ts";
import { type Case, hasGlobalLimit, sourceClass, testNamespace } from "./cases.ts";
import { type Observation, observe } from "./client.ts";
import { at, find, mapScalars, ofKind, textAt, textsAt } from "./fields.ts";
import type { Probe } from "./probes.ts";
import type { StandIns } from "./stand-ins.ts";

export type EnvoyGateway = AsyncDisposable & {
  /** The API server's message for each case that it has refused. */
  readonly refused: ReadonlyMap<Case, string>;
  readonly observe: (one: Case, probes: readonly Probe[]) => Promise<readonly Observation[]>;
};

const namespaceOf = ({ name }: Case) => name.toLowerCase().replaceAll("_", "-").slice(0, 63);

export async function startEnvoyGateway(
  cases: readonly Case[],
  standIns: StandIns,
  folder: string,
): Promise<EnvoyGateway> {
  await using started = new AsyncDisposableStack();
  const side = await createEnvoyGateway(console.error, 500);
  const [bed, crds] = await Promise.all([startApiBed(folder, console.error), definitions()]);
  started.defer(bed.stop);
  const writer = createWriter(bed.api);
  await bed.kubectl(["create", "--filename=-"], crds);
  await side.prepare(bed);
  await side.equip?.(bed);
  await writer.create(sourceClass);

  // With all objects stored before its start, the first configuration that it sends is the final one.
  const refused = new Map<Case, string>();
  await inParallel(cases, 4, (one) =>
    store(one, writer, standIns).catch((error: unknown) => void refused.set(one, messageOf(error))),
  );
  const { service, environment } = await dialect.rateLimitService({ bed });
  const limitsPort = 18_090;
  for (const object of grpcService(service.name, limitsPort, { ...service, port: 8081 })) await writer.create(object);
  const extensionApis = { enableLua: true, enableBackend: true, enableEnvoyPatchPolicy: true };
  const program = await side.start(bed, { ...dialect.settings, extensionApis });
  started.defer(() => program.stop(100));
  if (cases.some(hasGlobalLimit)) {
    const where = { GRPC_HOST: hostAddress, GRPC_PORT: String(limitsPort) };
    const limits = await startRateLimitService({
      ...environment,
      ...where,
      HEALTHY_WITH_AT_LEAST_ONE_CONFIG_LOADED: "true",
    });
    started.defer(limits.close);
  }

  const running = started.move();
  return {
    refused,
    observe: async (one, probes) => {
      const observations = new Map<Probe, Observation>();
      for (const [gateway, own] of Map.groupBy(probes, (probe) => probe.gateway)) {
        const envoy = await startProxy(bed, namespaceOf(one), gateway);
        for (const probe of own) {
          const port = probe.port < 1024 ? probe.port + 10_000 : probe.port;
          observations.set(probe, await observe(probe, { host: "127.0.0.1", port }, standIns));
        }
        await envoy?.program.stop(0);
      }
      return probes.map((probe) => observations.get(probe) ?? {});
    },
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}

async function store(one: Case, writer: ClusterWriter, standIns: StandIns): Promise<void> {
  // Host names keep the namespace of the tests, because certificates have them.
  const objects = mapScalars([...one.objects, ...standIns.slicesOf(one)], (value, key) =>
    typeof value === "string" && /^name(?:space)?$/.test(key) ? value.replace(testNamespace, namespaceOf(one)) : value,
  ).filter(({ kind }) => !["Deployment", "Namespace"].includes(kind));
  const namespaces = [...new Set(textsAt(objects, "metadata", "namespace"))].map(
    (name): KubernetesObject => manifest("Namespace", { name }),
  );
  for (const object of [...namespaces, ...objects])
    await writer.create(object).catch((error: unknown) => {
      // Cases share the objects outside of their own namespaces.
      if (!messageOf(error).includes("AlreadyExists")) throw error;
    });
  if (find(objects, "routingType").length === 0) return;
  for (const service of ofKind(objects, "Service"))
    await standIns.serveAt(textAt(await writer.read(objectPath(service)), "spec", "clusterIP"), service);
}

/** Runs Envoy with the bootstrap of the pods that Envoy Gateway has made for a Gateway. There are none if it refuses the Gateway. */
async function startProxy({ api, folder }: ApiBed, namespace: string, gateway: string): Promise<Envoy | undefined> {
  const { read } = createWriter(api);
  const owner = "gateway.envoyproxy.io/owning-gateway";
  const labelSelector = `${owner}-namespace=${namespace},${owner}-name=${gateway}`;
  const owned = async (group: string, plural: string) =>
    at(
      await read(
        `/${group}/namespaces/${systemNamespace}/${plural}?${new URLSearchParams({ labelSelector }).toString()}`,
      ),
      "items",
    );
  let args: readonly string[] = [];
  const isDecided = async () => {
    const workloads = [...(await owned("apis/apps/v1", "deployments")), ...(await owned("apis/apps/v1", "daemonsets"))];
    args = textsAt(find(workloads, "containers")[0], "args");
    if (args.length > 0) return true;
    const stored = await read(`/apis/gateway.networking.k8s.io/v1/namespaces/${namespace}/gateways/${gateway}`);
    return at(stored, "status", "conditions").some(
      (one) => textAt(one, "type") + textAt(one, "status") === "AcceptedFalse",
    );
  };
  await until(`Envoy Gateway has made pods for ${namespace}/${gateway}`, isDecided, { everyMs: 200 });
  if (args.length === 0) return undefined;

  const own = path.join(folder, "proxy");
  const here = (text: string) =>
    text
      .replaceAll("/sds/", `${own}/`)
      .replaceAll("/certs/", `${folder}/proxy-identity/`)
      .replaceAll(/envoy-gateway\.envoy-gateway-system\.svc\.cluster\.local\.?/g, "127.0.0.1");
  await mkdir(own, { recursive: true });
  for (const [file, text] of Object.entries(fieldsOf(at(await owned("api/v1", "configmaps"), "data")[0])))
    await writeFile(path.join(own, file), here(String(text)));
  const flag = (name: string) => args[args.indexOf(name) + 1] ?? "";
  const adminPath = path.join(own, "admin.sock");
  const original = fieldsOf(parse(here(flag("--config-yaml"))));
  const bootstrap = JSON.stringify({
    ...original,
    // Without the listener for metrics, whose port Envoy Gateway's own process has.
    static_resources: { clusters: at(original, "static_resources", "clusters") },
    node: { cluster: flag("--service-cluster") },
    admin: { address: { pipe: { path: adminPath } } },
  });
  const envoy = await startEnvoy(
    { folder: own, bootstrap, adminPath, nodeId: `${namespace}.${gateway}`, adsCluster: "" },
    1,
  );
  const isReady = async () => (await envoy.stat("listener_manager.workers_started")) === 1;
  await until(`the Envoy of ${namespace}/${gateway} serves`, isReady, { of: envoy.program, withinMs: 20_000 }).catch(
    (error: unknown) => envoy.program.stop(0).then(() => Promise.reject(error)),
  );
  return envoy;
}
