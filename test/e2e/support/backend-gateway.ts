// One Envoy for the tests of a file about backends. Each case has a host of its own.
import { rm } from "node:fs/promises";
import { asYaml, httpFilter, routeTo, toService } from "../../support/backend-objects.ts";
import { resolverAt, startDnsServer } from "../../support/dns-server.ts";
import { freePort } from "../../support/free-port.ts";
import { type Answer, eventually, send, type SendOptions } from "../../support/http-client.ts";
import { manifest } from "../../support/manifest.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { startControlPlane, startDataPlane } from "./control-plane.ts";
import { gatewayClass, service } from "./manifests.ts";

export const servicePolicy = (name: string, spec: object) =>
  manifest("ServicePolicy", name, { spec: { targetRefs: [toService(name)], ...spec } });

export const secret = (name: string, entries: Readonly<Record<string, string>>) =>
  manifest("Secret", name, {
    data: Object.fromEntries(Object.entries(entries).map(([key, value]) => [key, btoa(value)])),
  });

/** The Secret and the HTTPFilter `<name>-key`, for a header of the requests to `target`. */
export const headerCredential = (target: { name: string }, header: object, value: string) => {
  const name = `${target.name}-key`;
  const backendCredential = { header: { ...header, valueFrom: { name, key: "key" } } };
  return [secret(name, { key: value }), httpFilter(name, { targetRefs: [target], backendCredential })];
};

export const route = (name: string, rule?: object) => routeTo(name, { name, port: 80 }, rule);

/** `objects` are applied first. `spec` is added to that of the Gateway, and `more` to its listeners. */
export async function startBackendGateway(
  objects: readonly object[] = [],
  spec: object = {},
  more: readonly object[] = [],
) {
  const folder = temporaryFolder("backends");
  const port = await freePort();
  const dns = await startDnsServer();
  const data = await startDataPlane(folder, { alter: resolverAt(dns.port) });
  const control = await startControlPlane(folder);
  const apply = (...all: readonly (object | string)[]) =>
    control.apply(all.map((each) => (typeof each === "string" ? each : asYaml([each]))).join("\n---\n"));
  const at = (name: string) => ({ port, host: `${name}.example.com` });
  const when = (name: string, accept: (answer: Answer) => boolean, path = "/", options: SendOptions = {}) =>
    eventually(at(name), path, accept, { withinMs: 60_000, ...options });
  const listeners = [{ name: "web", port, protocol: "HTTP" }, ...more];
  const gateway = { spec: { gatewayClassName: "gatewright", listeners, ...spec } };
  await apply(gatewayClass, ...objects, manifest("Gateway", "gw", gateway));
  await apply(service("empty", []), route("empty"));
  await when("empty", ({ status }) => status === 503);
  return {
    dns,
    apply,
    at,
    when,
    ask: (name: string, path = "/", options?: SendOptions) => send(at(name), path, options),
    says: (name: string, status: number, path = "/") => when(name, (answer) => answer.status === status, path),
    reaches: (name: string, backend: string) => when(name, ({ echo }) => echo?.backend === backend),
    statusOf: (kind: string, name: string) =>
      JSON.stringify(control.reconciler.statuses.get(`${kind} team-a/${name}`)?.status),
    close: async () => {
      await data.kill();
      await Promise.all([control.close(), dns.close()]);
      await rm(folder, { recursive: true, force: true });
    },
  };
}

export type BackendGateway = Awaited<ReturnType<typeof startBackendGateway>>;
