// Stands in for every server that the manifests name: backends, authorization servers, processors and identity providers.
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { createServer as createHttpServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createHttp2Server, type Http2ServerRequest, type Http2ServerResponse } from "node:http2";
import { createServer, type ListenOptions, type Socket } from "node:net";
import path from "node:path";
import { text as readText } from "node:stream/consumers";
import { createServer as createTlsServer } from "node:tls";
import { fromBinary, fromJson, type JsonValue, toBinary, toJson } from "@bufbuild/protobuf";
import { protoRegistry } from "../../../operator/src/core/proto/index.ts";
import { mustRun } from "../../lab/run-command.ts";
import { manifest } from "../../support/manifest.ts";
import type { KubernetesObject } from "../cluster/objects.ts";
import { type Case, deploymentOf, type KeyPair, keyPairsOf, signingKey } from "./cases.ts";
import { at, find, ofKind, textAt, textsAt } from "./fields.ts";

/** How a backend answers. */
export type Behaviour = {
  readonly status?: number;
  /** Only this many attempts get `status`. */
  readonly times?: number;
  readonly delayMs?: number;
  readonly headers?: Readonly<Record<string, string>>;
};

/** A request as a backend got it. */
export type Arrival = {
  readonly service: string;
  readonly pod: string;
  readonly protocol: string;
  readonly target: string;
  /** Names and values in turn, as they were written. */
  readonly rawHeaders: readonly string[];
};

export type StandIns = {
  /** The EndpointSlices of the case's Services. The Service `without-pods` gets no endpoints. */
  readonly slicesOf: (one: Case) => readonly KubernetesObject[];
  /** Gives the servers the images and certificates that they have in this case. */
  readonly use: (one: Case) => void;
  /** Also serves a Service at this address. */
  readonly serveAt: (address: string, service: KubernetesObject) => Promise<void>;
  /** Sets how backends answer from now on. The returned list gets the requests that they receive. */
  readonly expect: (behaviour?: Behaviour) => readonly Arrival[];
};

type Server = { readonly service: string; readonly image: string; readonly keyPair: KeyPair | undefined };
type Connection = { readonly server: Server; readonly pod: string; readonly tls: string };
type Request = IncomingMessage | Http2ServerRequest;
type Response = ServerResponse | Http2ServerResponse;

export const year2100 = 4_102_444_800;
/** The authorization servers allow `Bearer user1` and the like, and name that user to the backend. */
const userOf = (authorization = "") => /^Bearer (user\d)$/.exec(authorization)?.[1];
const page = "Long enough to be compressed. ".repeat(100);

const portsOf = (service: KubernetesObject) =>
  at(service, "spec", "ports")
    .filter((port) => textAt(port, "protocol") !== "UDP")
    .map((one) => {
      const [port = 0, targetPort = port] = [...at(one, "port"), ...at(one, "targetPort")].map(Number);
      return { name: textAt(one, "name"), port, targetPort };
    });

/** The servers last as long as the process. Their names go into an `/etc/hosts` that only this mount namespace has. */
export async function startStandIns(cases: readonly Case[], folder: string): Promise<StandIns> {
  const services = cases.flatMap(({ objects }) => ofKind(objects, "Service"));
  const names = [...new Set(["infra-backend-v1", ...services.map(({ metadata }) => metadata.name)])];
  const addressOf = (name: string, pod = 0) => `198.18.${pod}.${10 + names.indexOf(name)}`;
  const servers = new Map<string, Server>();
  const listening = new Set<string>();
  let expected = { behaviour: {} as Behaviour, arrivals: [] as Arrival[] };

  async function listen(where: ListenOptions, service: string): Promise<void> {
    if (listening.size === listening.add(JSON.stringify(where)).size) return;
    const listener = createServer((socket) => {
      const server = servers.get(service);
      if (server) accept(socket, { server, pod: where.host ?? "", tls: "" }, () => expected);
    });
    await once(listener.listen(where).unref(), "listening");
  }

  // Envoy Gateway's proxies have some of these ports on all addresses.
  async function serveAt(host: string, service: KubernetesObject): Promise<void> {
    for (const port of portsOf(service).flatMap((one) => [one.port, one.targetPort]))
      if (port < 19_000) await listen({ host, port, reusePort: true }, service.metadata.name);
  }

  function use(one: Case): void {
    for (const service of ofKind(one.objects, "Service")) {
      const deployment = deploymentOf(service, one);
      const secrets = find(deployment, "secretName");
      servers.set(service.metadata.name, {
        service: service.metadata.name,
        image: find(deployment, "image").join(),
        keyPair: keyPairsOf(one).find(({ name }) => name === secrets[0]),
      });
    }
  }

  const podsOf = ({ objects }: Case) => (find(objects, "loadBalancer").length > 0 ? [0, 1, 2] : [0]);
  for (const one of cases) {
    use(one);
    for (const service of ofKind(one.objects, "Service"))
      for (const pod of podsOf(one)) await serveAt(addressOf(service.metadata.name, pod), service);
  }
  await mkdir("/var/run/ext-proc", { recursive: true });
  await listen({ path: "/var/run/ext-proc/extproc.sock" }, "grpc-ext-proc");

  const hosts = services.map(({ metadata: { name, namespace } }) =>
    [addressOf(name), ...["", ".svc", ".svc.cluster.local"].map((end) => `${name}.${namespace}${end}`)].join(" "),
  );
  await mountFile("/etc/hosts", ["127.0.0.1 localhost", ...new Set(hosts)], folder);
  await mountFile("/etc/resolv.conf", ["nameserver 127.0.0.1"], folder);

  return {
    use,
    serveAt,
    expect: (behaviour = {}) => (expected = { behaviour, arrivals: [] }).arrivals,
    slicesOf: (one) =>
      ofKind(one.objects, "Service").map(({ metadata, ...service }) =>
        manifest(
          "EndpointSlice",
          { ...metadata, labels: { "kubernetes.io/service-name": metadata.name } },
          {
            addressType: "IPv4",
            ports: portsOf({ metadata, ...service }).map(({ name, targetPort }) => ({ name, port: targetPort })),
            endpoints: (metadata.name === "without-pods" ? [] : podsOf(one)).map((pod) => ({
              addresses: [addressOf(metadata.name, pod)],
              conditions: { ready: true },
            })),
          },
        ),
      ),
  };
}

async function mountFile(target: string, lines: readonly string[], folder: string): Promise<void> {
  const file = path.join(folder, path.basename(target));
  await writeFile(file, `${lines.join("\n")}\n`);
  await mustRun(["mount", "--bind", file, target]);
}

type Expected = () => { readonly behaviour: Behaviour; readonly arrivals: Arrival[] };

/** Tells TLS, HTTP/2 and HTTP/1.1 apart by the first bytes, so that each port serves them all. */
function accept(socket: Socket, connection: Connection, expected: Expected): void {
  socket.on("error", () => socket.destroy());
  socket.once("data", (first: Buffer) => {
    socket.pause().unshift(first);
    const { keyPair } = connection.server;
    const handle = (request: Request, response: Response) => void answer(request, response, connection, expected);
    if (first[0] === 0x16 && keyPair) {
      const options = { ...keyPair, requestCert: true, rejectUnauthorized: false, ALPNProtocols: ["h2", "http/1.1"] };
      createTlsServer(options, (secure) => {
        const client = secure.getPeerX509Certificate()?.serialNumber ?? "none";
        accept(secure, { ...connection, tls: ` in TLS for ${secure.servername}, certificate ${client}` }, expected);
      }).emit("connection", socket);
    } else if (first.toString("latin1", 0, 4) === "PRI ") createHttp2Server(handle).emit("connection", socket);
    else {
      createHttpServer({ keepAliveTimeout: 0 }, handle).emit("connection", socket);
      socket.resume();
    }
  });
}

async function answer(request: Request, response: Response, { server, pod, tls }: Connection, expected: Expected) {
  const { url = "", headers, method, rawHeaders } = request;
  const send = (status: number, body = "", more: object = {}) => {
    (response as ServerResponse)
      .writeHead(status, { "content-type": "text/plain", "content-length": body.length, ...more })
      .end(body);
  };
  const json = (body: object) => send(200, JSON.stringify(body), { "content-type": "application/json" });
  request.on("error", () => undefined);
  if (url.endsWith(".Authorization/Check")) return serveGrpc(request, response, "auth.v3.Check", check);
  if (url.endsWith(".ExternalProcessor/Process"))
    return serveGrpc(request, response, "ext_proc.v3.Processing", processed);
  const body = await readText(request).catch(() => "");
  if (server.service.includes("otel-collector")) return send(200);
  if (headers["user-agent"] === "Envoy/HC") return send(Number(/^\/status\/(\d+)/.exec(url)?.[1] ?? 200));
  if (/\/(?:jwks\.json|certs)$/.test(url)) return json({ keys: [signingKey.jwk] });
  if (server.image.includes("ext-auth")) {
    const user = userOf(headers.authorization);
    return user ? send(200, "", { "x-current-user": user, "x-checked": `${method} ${url}` }) : send(403, "denied");
  }
  const realm = /^(\/realms\/\w+)\/.*?([\w-]+)$/.exec(url);
  if (realm) {
    const issuer = `https://${String(headers[":authority"] ?? headers.host).split(":")[0]}${realm[1]}`;
    return json(realm[2] === "token" ? tokens(issuer, new URLSearchParams(body)) : discovery(issuer));
  }
  const { behaviour, arrivals } = expected();
  const protocol = `HTTP/${request.httpVersion}${tls}`;
  const attempt = arrivals.push({ service: server.service, pod, protocol, target: `${method} ${url}`, rawHeaders });
  const { status = 200, times = attempt, delayMs = 0 } = behaviour;
  setTimeout(() => send(attempt <= times ? status : 200, page, behaviour.headers), delayMs);
}

const discovery = (issuer: string) => ({
  issuer,
  authorization_endpoint: `${issuer}/protocol/openid-connect/auth`,
  token_endpoint: `${issuer}/protocol/openid-connect/token`,
  jwks_uri: `${issuer}/protocol/openid-connect/certs`,
});

/** The client skips the provider's page, and makes up a code that is the query of its address. */
function tokens(iss: string, form: URLSearchParams) {
  const asked = new URLSearchParams(Buffer.from(form.get("code") ?? "", "base64url").toString());
  const claims = { iss, sub: "user", aud: asked.get("client_id"), exp: year2100 };
  return {
    token_type: "Bearer",
    expires_in: 3600,
    access_token: signingKey.tokenOf(claims),
    id_token: signingKey.tokenOf({ ...claims, ...(asked.has("nonce") && { nonce: asked.get("nonce") }) }),
  };
}

function check(request: JsonValue): JsonValue {
  const user = userOf(textsAt(request, "attributes", "request", "http", "headers", "authorization")[0]);
  return user
    ? { status: { code: 0 }, okResponse: { headers: [{ header: { key: "x-current-user", value: user } }] } }
    : { status: { code: 7 } };
}

/** Adds a header that lists the attributes which came with the headers. */
function processed(request: JsonValue): JsonValue {
  const phase = ["requestHeaders", "responseHeaders"].find((name) => at(request, name).length > 0);
  if (phase === undefined) return { [at(request, "requestBody").length > 0 ? "requestBody" : "responseBody"]: {} };
  const attributes = at(request, "attributes", "envoy.filters.http.ext_proc").flatMap((one) => Object.keys(one ?? {}));
  const header = { key: "x-processed", rawValue: btoa([phase, ...attributes.toSorted()].join(" ")) };
  return { [phase]: { response: { headerMutation: { setHeaders: [{ header }] } } } };
}

/** Answers each message of a call. https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md */
function serveGrpc(request: Request, response: Response, stem: string, reply: (message: JsonValue) => JsonValue): void {
  const [asked, answered] = ["Request", "Response"].map((end) =>
    protoRegistry().getMessage(`envoy.service.${stem}${end}`),
  );
  if (!asked || !answered) throw new Error(`Envoy's API has no ${stem}Request`);
  const out = response as ServerResponse;
  let bytes = Buffer.alloc(0);
  out.writeHead(200, { "content-type": "application/grpc" });
  request.on("data", (chunk: Buffer) => {
    bytes = Buffer.concat([bytes, chunk]);
    while (bytes.length >= 5 && bytes.length >= 5 + bytes.readUInt32BE(1)) {
      const end = 5 + bytes.readUInt32BE(1);
      const json = toJson(asked, fromBinary(asked, bytes.subarray(5, end)), { registry: protoRegistry() });
      const message = toBinary(answered, fromJson(answered, reply(json)));
      const frame = Buffer.concat([Buffer.alloc(5), message]);
      frame.writeUInt32BE(message.length, 1);
      out.write(frame);
      bytes = bytes.subarray(end);
    }
  });
  request.on("end", () => {
    out.addTrailers({ "grpc-status": "0" });
    out.end();
  });
}
