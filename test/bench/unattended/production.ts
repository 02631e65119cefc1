// examples/production on a real Envoy with two workers and the heap limit of a pod.
import { execFileSync } from "node:child_process";
import { readFile } from "node:fs/promises";
import { connect as connectTcp, type Socket } from "node:net";
import { connect, createSecureContext } from "node:tls";
import { containerMemory } from "../../../operator/src/cluster/infra/index.ts";
import { joinDocuments, service } from "../../e2e/support/manifests.ts";
import { classWithDefaults, startMeasuredGateway } from "../../e2e/support/measured-gateway.ts";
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
  { limitMiB = 2048, clients = {} } = {},
) {
  const [plainPort, port] = [await freePort(), await freePort()];
  const files = await Promise.all(["certificate", "filter", "gateway", "route", "settings"].map(fileOf));
  const example = joinDocuments(...files)
    .replaceAll(/\bname: web\b(?!-)/g, "name: gw")
    .replaceAll("metadata: {", "metadata: {namespace: team-a, ")
    .replaceAll("port: 8080", `port: ${plainPort}`)
    .replaceAll("port: 8443", `port: ${port}`);
  const gateway = await startMeasuredGateway(
    started,
    joinDocuments(classWithDefaults({ clients }), example, service("app", [backend])),
    { workers: 2, limits: { maxHeapBytes: Math.floor(limitMiB * mebibyte * containerMemory.heapShare) } },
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
  const socketMiB = () => ({
    clients: socketBytes(`sport = :${port}`) / mebibyte,
    backend: socketBytes(`dport = :${backend.port}`) / mebibyte,
  });
  return { ...gateway, port, open, socketMiB };
}

const socketBytes = (filter: string): number =>
  execFileSync("ss", ["-Htmn", filter], { encoding: "utf8", maxBuffer: 64 * mebibyte })
    .matchAll(/skmem:\(r(\d+),.*?,w(\d+)/g)
    .reduce((sum, [, received, queued]) => sum + Number(received) + Number(queued), 0);
