// Gives each Service of an app an endpoint on this machine: its handlers, the developer's server, or an echo.
import { namespaceOf, parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import type { Change } from "../../core/store/index.ts";
import { createStubFor, type ObjectReference, referenceGrantFor } from "../../inspect/overview/index.ts";
import { maxHoldMs } from "./handler-hosts.ts";
import type { ServedPod } from "./local-pods.ts";
import { isListening, loopback } from "./loopback.ts";
import { keyOf, type Manifests, metadataOf } from "./manifests.ts";

type LocalServers = {
  readonly pods: readonly ServedPod[];
  readonly portOfHandler: (pod: string, portName: string) => Promise<number>;
  readonly portOfEcho: (service: string) => Promise<number>;
  /** The ports of the developer's servers, by `name` or `namespace/name` of their Services. */
  readonly backends: Readonly<Record<string, number>>;
};

const serviceLabel = "kubernetes.io/service-name";

/** Adds the Services that the app only names. Their owners would also grant the references to them. */
function addMissingServices({ objects, all }: Manifests, uses: readonly ObjectReference[]): void {
  const present = new Set(all("Service").map(keyOf));
  const missing = uses.filter(({ to }) => !present.has(to.key));
  const changes: readonly Change[] = [
    ...[...Map.groupBy(missing, ({ to }) => to.key)].flatMap(([key, group]) =>
      createStubFor({ kind: "Service", key }, group, ""),
    ),
    ...missing.flatMap(({ from, to }) => referenceGrantFor(from, to)),
  ];
  objects.push(
    ...new Map(changes.map(({ kind, key, object }) => [`${kind} ${key}`, JSON.parse(JSON.stringify(object))])).values(),
  );
}

/** Returns a warning for each Service that gets no endpoint. */
export async function addEndpoints(manifests: Manifests, servers: LocalServers): Promise<readonly string[]> {
  const { objects, all } = manifests;
  const uses = manifests
    .references()
    .filter(({ from, to }) => to.kind === "Service" && !/^spec\.(target|parent)Ref/.test(from.field ?? ""));
  addMissingServices(manifests, uses);
  const unknown = Object.keys(servers.backends).filter(
    (name) => !all("Service").some((each) => [keyOf(each), each.metadata.name].includes(name)),
  );
  const warnings = unknown.map((name) => `the backend ${name} has no effect: the app has no such Service`);
  const hasSlices = new Set(
    all("EndpointSlice").map(({ metadata }) => `${metadata.namespace}/${metadata.labels?.[serviceLabel]}`),
  );
  const usesOf = Map.groupBy(uses, ({ to }) => to.key);
  const local = new Set<string>();
  for (const service of all("Service")) {
    const { metadata, spec = {} } = service;
    const key = keyOf(service);
    const given = servers.backends[key] ?? servers.backends[metadata.name];
    if (hasSlices.has(key) || spec.type === "ExternalName") continue;
    const pod = given === undefined ? servers.pods.find(({ services }) => services.includes(key)) : undefined;
    // An echo says yes to everything, so it would admit everybody for a filter such as `forwardAuth`.
    const asker = usesOf
      .get(key)
      ?.find(({ from }) => from.kind === "HTTPFilter" && !from.field?.startsWith("spec.errorPages"));
    if (asker && !pod && given === undefined) {
      const advice = `run it yourself, and give its port with --backend ${key}=PORT, or with the option \`backends\` of startGateway`;
      warnings.push(`HTTPFilter ${asker.from.key} calls the Service ${key}, which does not run here; ${advice}`);
      continue;
    }
    if (given !== undefined && !(await isListening(given)))
      warnings.push(`the Service ${key} returns 503 until your server listens on ${loopback}:${given}`);
    local.add(key);
    const ports = (spec.ports ?? []).map(async (port) => {
      // An echo speaks only HTTP/1.1, and no local server has the certificate of its Service.
      if (port.appProtocol !== "kubernetes.io/h2c" || (given ?? pod) === undefined) delete port.appProtocol;
      const { name = "", protocol } = port;
      return {
        name,
        protocol,
        port: given ?? (await (pod ? servers.portOfHandler(pod.key, name) : servers.portOfEcho(key))),
      };
    });
    objects.push({
      apiVersion: "discovery.k8s.io/v1",
      kind: "EndpointSlice",
      metadata: Object.assign(metadataOf(`${key}.local`), { labels: { [serviceLabel]: metadata.name } }),
      addressType: "IPv4",
      endpoints: [{ addresses: [loopback] }],
      ports: await Promise.all(ports),
    });
  }
  dropTls(manifests, local);
  allowForHolds(manifests, new Set(servers.pods.flatMap(({ services }) => services)));
  return warnings;
}

function dropTls({ objects, all }: Manifests, services: ReadonlySet<string>): void {
  for (const policy of all("BackendTLSPolicy")) {
    const { metadata, spec } = policy;
    spec.targetRefs = spec.targetRefs.filter(
      ({ kind, name }) => kind !== "Service" || !services.has(`${metadata.namespace}/${name}`),
    );
    if (spec.targetRefs.length === 0) objects.splice(objects.indexOf(policy), 1);
  }
}

/** A call that waits for new code must not time out. The server still enforces the `timeoutMs` of its handler. */
function allowForHolds({ all }: Manifests, services: ReadonlySet<string>): void {
  for (const filter of all("HTTPFilter")) {
    const processor = filter.spec.externalProcessor;
    const { name, namespace = namespaceOf(keyOf(filter)) } = processor?.backendRef ?? {};
    if (processor === undefined || !services.has(`${namespace}/${name}`)) continue;
    processor.timeout = `${Math.ceil(((parseDurationMs(processor.timeout ?? "1s") ?? 0) + maxHoldMs) / 1000)}s`;
  }
}
