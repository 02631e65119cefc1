// examples/production on a real Envoy with two workers and the heap limit of a pod.
import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { connect as connectTcp, type Socket } from "node:net";
import { connect, createSecureContext } from "node:tls";
import { promisify } from "node:util";
import { containerMemory } from "../../../operator/src/cluster/infra/index.ts";
import { classWith, joinDocuments, service } from "../../e2e/support/manifests.ts";
import { startCgroupStandIn, startMeasuredGateway } from "../../e2e/support/measured-gateway.ts";
import { freePort } from "../../support/free-port.ts";
import { ignoringErrors } from "../../support/paused-clients.ts";

export const mebibyte = 2 ** 20;
export const authorization = `Basic ${btoa("admin:secret")}`;

const fileOf = (name: string) =>
  readFile(new URL(`../../../examples/production/${name}.yaml`, import.meta.url), "utf8");
const secureContext = createSecureContext();

export async function startProduction(
  started: AsyncDisposableStack,
  backend: { readonly port: number },
  { limitMiB = 2048, watchesCgroup = true, clients = {}, more = [] as readonly string[] } = {},
) {
  const [plainPort, port] = [await freePort(), await freePort()];
  const files = await Promise.all(["certificate", "filter", "gateway", "route", "settings"].map(fileOf));
  const example = joinDocuments(...files)
    .replaceAll(/\bname: web\b(?!-)/g, "name: gw")
    .replaceAll("metadata: {", "metadata: {namespace: team-a, ")
    .replaceAll("port: 8080", `port: ${plainPort}, allowedRoutes: {namespaces: {from: All}}`)
    .replaceAll("port: 8443", `port: ${port}`);
  const { alter, use } = await startCgroupStandIn(started);
  const maxHeapBytes = Math.floor(limitMiB * mebibyte * containerMemory.heapShare);
  const gateway = await startMeasuredGateway(
    started,
    joinDocuments(classWith({ clients }), example, service("app", [backend]), ...more),
    { workers: 2, alter, limits: { maxHeapBytes, watchesCgroup } },
  );
  let opened = 0;
  /** The example limits the rate of each address, so connections take turns among 250. */
  function open(protocol: "h2" | "http/1.1"): Socket {
    const socket = ignoringErrors(
      connectTcp({ host: "127.0.0.1", port, localAddress: `127.0.1.${1 + (opened++ % 250)}` }),
    );
    started.defer(() => void socket.resetAndDestroy());
    return ignoringErrors(
      connect({ socket, secureContext, servername: "localhost", ALPNProtocols: [protocol], rejectUnauthorized: false }),
    );
  }
  /** What the kernel holds in Envoy's TCP sockets to clients and to the backend. */
  const socketMiB = async () => ({
    clients: (await socketBytes(`sport = :${port}`)) / mebibyte,
    backend: (await socketBytes(`dport = :${backend.port}`)) / mebibyte,
  });
  return { ...gateway, port, plainPort, open, socketMiB, tellCgroup: (usedMiB: number) => use(usedMiB / limitMiB) };
}

const socketBytes = async (filter: string): Promise<number> =>
  (await promisify(execFile)("ss", ["-Htmn", filter], { maxBuffer: 64 * mebibyte })).stdout
    .matchAll(/skmem:\(r(\d+),.*?,w(\d+)/g)
    .reduce((sum, [, received, queued]) => sum + Number(received) + Number(queued), 0);
