// The examples' backends on this machine. They answer like echo-basic, the image that the examples run in a cluster.
import { createSocket } from "node:dgram";
import { readFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { createServer as createHttp2Server } from "node:http2";
import { createServer as createHttpsServer } from "node:https";
import { parse } from "yaml";

const capitalize = (name: string) => name.replaceAll(/\b[a-z]/g, (letter) => letter.toUpperCase());

/** Answers with the request as JSON. `?delay=5s` makes it wait, and `/last` answers with the previous path. */
function echo(service: string): RequestListener {
  let last = "";
  return ({ url: path = "", method, headers: { host }, headersDistinct }, response) => {
    if (path === "/last") return void response.end(`${last}\n`);
    last = path;
    const headers = Object.fromEntries(Object.entries(headersDistinct).map(([name, all]) => [capitalize(name), all]));
    const answer = JSON.stringify({ path, host, method, headers, service, pod: "none" }, undefined, 1);
    const delaySeconds = Number(/[?&]delay=(\d+)s/.exec(path)?.[1] ?? 0);
    setTimeout(() => response.setHeader("content-type", "application/json").end(`${answer}\n`), delaySeconds * 1000);
  };
}

/** Answers every call with an empty message. */
const grpc = createHttp2Server((request, response) => {
  request.resume().on("end", () => {
    response.writeHead(200, { "content-type": "application/grpc" }).addTrailers({ "grpc-status": "0" });
    response.end(Buffer.alloc(5));
  });
});

const { stringData } = parse(readFileSync(new URL("cluster-trust-bundle/certificate.yaml", import.meta.url), "utf8"));

createServer(echo("app")).listen(3001, "127.0.0.1");
createServer(echo("app-v2")).listen(3002, "127.0.0.1");
createHttpsServer({ cert: stringData["tls.crt"], key: stringData["tls.key"] }, echo("app")).listen(3005, "127.0.0.1");
const udp = createSocket("udp4", (datagram, { port, address }) => udp.send(datagram, port, address));
udp.bind(3001, "127.0.0.1");
grpc.listen(3003, "127.0.0.1", () =>
  console.log("app, app-v2 and grpc listen on the ports 3001, 3002 and 3003, and app with TLS on 3005"),
);
