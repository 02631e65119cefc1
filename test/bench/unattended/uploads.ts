// Uploads with curl through a relay that acts as a link of 100 Mbit/s with a round trip of 100 ms. The relay delays what
// HTTP/2 sees, but not the acknowledgements of TCP.
import { execFile } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { makeCertificate } from "../../support/certificates.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { ignoringErrors } from "../../support/paused-clients.ts";
import { startNginx } from "./nginx.ts";
import { authorization, startProduction } from "./production.ts";

const [delayMs, bytesPerMs, uploadBytes] = [50, 12_500, 30_000_000];

function carry(from: Socket, to: Socket): void {
  const onTheWay: { readonly dueMs: number; readonly chunk: Buffer }[] = [];
  let busyUntilMs = 0;
  ignoringErrors(from).on("data", (chunk: Buffer) => {
    busyUntilMs = Math.max(busyUntilMs, performance.now()) + chunk.length / bytesPerMs;
    onTheWay.push({ dueMs: busyUntilMs + delayMs, chunk });
  });
  const timer = setInterval(() => {
    while ((onTheWay[0]?.dueMs ?? Infinity) <= performance.now()) to.write(onTheWay.shift()?.chunk ?? "");
  }, 2);
  from.on("close", () => {
    clearInterval(timer);
    to.destroy();
  });
}

async function megabytesPerSecond(port: number, file: string): Promise<number> {
  await using relay = createServer({ noDelay: true }, (client) => {
    const server = connect({ port, host: "127.0.0.1", noDelay: true });
    carry(client, server);
    carry(server, client);
  }).listen(0, "127.0.0.1");
  await once(relay, "listening");
  const { port: near } = relay.address() as AddressInfo;
  const request = ["--http2", "--upload-file", file, "--header", `authorization: ${authorization}`];
  const place = ["--noproxy", "*", "--resolve", `localhost:${near}:127.0.0.1`, `https://localhost:${near}/`];
  const { stdout } = await promisify(execFile)("curl", [
    "-sSfk",
    "--write-out",
    "%{speed_upload}",
    ...request,
    ...place,
  ]);
  return Math.round(Number(stdout) / 100_000) / 10;
}

/** The arguments are further sizes of the stream's window to try. */
export async function benchUploads(windows: readonly string[]): Promise<boolean> {
  await using started = new AsyncDisposableStack();
  const backend = await startHttpServer((request, response) => request.resume().on("end", () => response.end()));
  started.defer(backend.close);
  const { certificate, privateKey } = makeCertificate({ dnsNames: ["localhost"] });
  const peer = await startNginx(
    started,
    `ssl http2; ssl_certificate tls.pem; ssl_certificate_key tls.pem; client_max_body_size 0; client_body_buffer_size 64m;
      location / { proxy_pass http://127.0.0.1:${backend.port}; }`,
    { "tls.pem": certificate + privateKey, upload: Buffer.alloc(uploadBytes) },
  );
  const file = join(peer.folder, "upload");
  const through = async (clients = {}) =>
    megabytesPerSecond((await startProduction(started, backend, { clients })).port, file);
  const [nginx, gatewright] = [await megabytesPerSecond(peer.port, file), await through()];
  console.log(`MB/s: nginx ${nginx}, Gatewright ${gatewright}`);
  for (const streamWindowSize of windows)
    console.log(`with ${streamWindowSize}: ${await through({ http2: { streamWindowSize } })}`);
  return gatewright >= 0.9 * nginx;
}
