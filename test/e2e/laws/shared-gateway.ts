// One Envoy that several teams share. It tells which teams a request has reached, by their servers and certificates.
import { once } from "node:events";
import { createServer as createHttpServer, request as httpRequest, type RequestListener } from "node:http";
import { createServer as createHttp2Server } from "node:http2";
import { createServer as createHttpsServer, request as httpsRequest } from "node:https";
import { type AddressInfo, createServer } from "node:net";
import { TLSSocket } from "node:tls";
import { makeCertificate } from "../../support/certificates.ts";
import { freePort } from "../../support/free-port.ts";
import { basicsOf, platform } from "../../support/team-objects.ts";
import type { Manifest } from "../../support/manifest.ts";
import { startGateway } from "../support/law-gateway.ts";

export const teams = [platform, "shop", "blog", "pay"];

export type Ports = Readonly<Record<"HTTP" | "HTTPS" | "TLS" | "spare", number>>;

export type Probe = {
  readonly port: number;
  readonly isTls: boolean;
  readonly host: string;
  readonly path: string;
  /** Default: the host. */
  readonly serverName?: string;
  readonly headers?: Readonly<Record<string, string>>;
};

export type Fate = {
  /** 0 if the connection was refused or closed. */
  readonly status: number;
  readonly location?: string | undefined;
  /** The team whose certificate the client got. */
  readonly certificate?: string | undefined;
  /** The teams whose servers got the request, as backends or for its authorization. */
  readonly seenBy: readonly string[];
};

export async function startSharedGateway(closing: AsyncDisposableStack) {
  const seen = new Map<string, string[]>();
  async function listen(server: ReturnType<typeof createServer>): Promise<number> {
    server.on("connection", (socket) => closing.defer(() => void socket.destroy()));
    await once(server.listen(0, "127.0.0.1"), "listening");
    closing.defer(() => void server.close());
    return (server.address() as AddressInfo).port;
  }

  const basics: Manifest[] = [];
  for (const team of teams) {
    const note = (id: unknown) => void seen.get(String(id))?.push(team);
    const answer: RequestListener = ({ headers }, response) => {
      note(headers.authorization);
      response.setHeader("connection", "close").end();
    };
    const shown = makeCertificate({ dnsNames: [team] });
    const http1 = createHttpServer(answer);
    const http2 = createHttp2Server(({ headers }, response) => response.end(note(headers.authorization) ?? ""));
    // The backend of a GRPCRoute gets HTTP/2.
    const either = createServer((socket) =>
      socket.once("readable", () => {
        const start: Buffer | null = socket.read();
        if (start !== null) socket.unshift(start);
        (start?.toString().startsWith("PRI") ? http2 : http1).emit("connection", socket);
      }),
    );
    const tls = createHttpsServer({ cert: shown.certificate, key: shown.privateKey }, answer);
    basics.push(...basicsOf(team, { app: await listen(either), tls: await listen(tls) }, shown));
  }
  const serve = await startGateway(closing);
  let sent = 0;

  function ask({ port, isTls, host, path, serverName = host, headers }: Probe): Promise<Fate> {
    const [authorization, seenBy] = [`Probe ${sent++}`, new Array<string>()];
    seen.set(authorization, seenBy);
    const options = { host: "127.0.0.1", port, path, agent: false, headers: { ...headers, host, authorization } };
    return new Promise((resolve) => {
      const request = isTls
        ? httpsRequest({ ...options, servername: serverName, rejectUnauthorized: false })
        : httpRequest(options);
      request.on("error", () => resolve({ status: 0, seenBy })).end();
      request.on("response", (response) => {
        const { socket, statusCode: status = 0 } = response;
        const certificate = socket instanceof TLSSocket ? String(socket.getPeerCertificate().subject.CN) : undefined;
        resolve({ status, location: response.headers.location, certificate, seenBy });
        response.resume();
      });
    });
  }

  return {
    ask,
    /** Serves objects on new ports, so that no request meets the objects of an earlier call. */
    serve: async (objectsAt: (ports: Ports) => readonly Manifest[]): Promise<Ports> => {
      const ports = { HTTP: await freePort(), HTTPS: await freePort(), TLS: await freePort(), spare: await freePort() };
      const objects = [...basics, ...objectsAt(ports)];
      for (const port of [ports.HTTP, ports.HTTPS, ports.TLS]) await serve(objects, port);
      seen.clear();
      return ports;
    },
  };
}
