// Sends the request of a line, and says in one line what the client and the backend got.
import {
  type IncomingHttpHeaders,
  type IncomingMessage,
  request as httpRequest,
  type RequestListener,
} from "node:http";
import { request as httpsRequest } from "node:https";

const credentials: Readonly<Record<string, string>> = {
  password: `authorization:Basic ${btoa("admin:secret")}`,
  "own-password": `authorization:Basic ${btoa("rabbit:carrot")}`,
  token: "authorization:Bearer own-token",
  key: "x-api-key:example-key",
  session: "cookie:sid=ok",
};

/** It wants a session. When it is called at `/by-path`, it wants one only for `/admin`. */
export const authorizer: RequestListener = ({ url, headers }, response) => {
  const isPublic = url === "/by-path" && !String(headers["x-forwarded-uri"]).startsWith("/admin");
  if (headers.cookie === "sid=ok") response.writeHead(200, { "remote-user": "ann" }).end();
  else response.writeHead(isPublic ? 200 : 401).end();
};

/** It reports in a header, so that the body can be compressed. */
export const backend =
  (name: string): RequestListener =>
  ({ method, url, headers }, response) =>
    void response
      .writeHead(200, { "content-type": "text/plain", "x-arrival": JSON.stringify({ name, method, url, headers }) })
      .end("a page ".repeat(500));

export type Place = {
  readonly host: string;
  readonly http: number;
  readonly https: number;
  readonly isSecure?: boolean;
};

/** They differ from run to run, or belong to the connection and the body. */
const ignored =
  /^(?:date|connection|keep-alive|transfer-encoding|content-(?:length|type)|x-request-id|x-envoy-upstream-service-time|x-arrival)$/;

function changesBetween(usual: IncomingHttpHeaders, got: IncomingHttpHeaders): string {
  const names = Object.keys({ ...usual, ...got }).filter((name) => !ignored.test(name) && usual[name] !== got[name]);
  return names
    .toSorted()
    .map((name) => (name in got ? ` [${name}: ${String(got[name])}]` : ` [no ${name}]`))
    .join("");
}

export async function answerTo(line: string, { host, http, https, isSecure }: Place): Promise<string> {
  const [method, path, ...words] = line.split(" ");
  const stated = words.filter((word) => word !== "tls").map((word) => (credentials[word] ?? word).split(/:(.*)/, 2));
  const headers = { host, ...Object.fromEntries(stated) };
  const hasTls = isSecure ?? words.includes("tls");
  const options = {
    host: "127.0.0.1",
    port: hasTls ? https : http,
    method,
    path,
    headers,
    agent: false,
    rejectUnauthorized: false,
  };
  const response = await new Promise<IncomingMessage | undefined>((resolve) => {
    (hasTls ? httpsRequest : httpRequest)(options, resolve)
      .on("error", () => resolve(undefined))
      .end();
  });
  if (response === undefined) return "no response";
  const { "x-arrival": report, "www-authenticate": challenge, ...others } = response.resume().headers;
  const toClient = changesBetween(
    {},
    { ...others, ...(challenge && { "www-authenticate": challenge.replace(/ .*/, "") }) },
  );
  const answer = `${response.statusCode}${toClient.replace(`:${https}`, ":8443").replace(`:${http}`, ":8080")}`;
  if (report === undefined) return answer;
  const arrival = JSON.parse(String(report));
  // For a client on loopback, Envoy appends an address of the machine.
  arrival.headers["x-forwarded-for"] &&= arrival.headers["x-forwarded-for"].replace(/[^,]+$/, "CLIENT");
  const ofProxy = {
    "x-forwarded-for": "CLIENT",
    "x-envoy-external-address": "127.0.0.1",
    "x-forwarded-proto": hasTls ? "https" : "http",
  };
  const target = arrival.method === method && arrival.url === path ? "" : ` as ${arrival.method} ${arrival.url}`;
  return `${answer} from ${arrival.name}${target}${changesBetween({ ...ofProxy, ...headers }, arrival.headers)}`;
}
