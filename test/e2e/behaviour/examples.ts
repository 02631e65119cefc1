// The examples, each with namespaces and ports of its own.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseDocuments } from "../../support/golden.ts";

/** The requests for each example that serves HTTP and needs nothing but backends. `tls` sends one over HTTPS. */
export const exampleRequests: Readonly<Record<string, string>> = {
  "api-keys": `GET / x-api-key:example-key
    GET / x-api-key:wrong`,
  canary: "GET / x-canary:always",
  certificates: `GET / tls host:shop.example.com
    GET / tls host:wiki.example.org`,
  compression: "GET / accept-encoding:gzip",
  cors: `GET / origin:https://shop.example.com
    GET / origin:https://other.example.com
    OPTIONS / origin:https://shop.example.com access-control-request-method:PUT`,
  "cross-namespace": "GET /",
  "envoy-filter": `POST /cart origin:http://localhost
    POST /cart origin:https://other.example
    POST /news origin:https://other.example`,
  hello: `GET /hello
    GET /a//b/../c;x?d=%2F
    GET /a%2Fb
    POST / x-http-method-override:DELETE x-original-url:/a`,
  https: "GET / tls",
  "ip-allowlist": `GET / x-forwarded-for:192.0.2.7
    GET / x-forwarded-for:203.0.113.9
    GET /`,
  limits: `GET /search
    POST /`,
  login: `GET /
    GET /admin
    GET /admin password
    GET /admin;x
    GET /Admin
    GET / x-user:admin`,
  mirror: "GET /cart?item=1",
  production: `GET /cart
    GET / tls
    GET /a%2Fb tls password accept-encoding:gzip`,
  "redirect-to-https": `GET /cart?item=1
    GET /cart tls`,
  rewrite: `GET /shop/cart
    GET /shop`,
  routing: `GET /
    GET /v2/cart
    GET / host:beta.example.com`,
  teams: `GET / host:shop.example.com
    GET / host:www.example.com`,
  timeout: "GET /",
};

/** All examples share the default class. */
export function objectsOfExample(name: string, ports: ReadonlyMap<unknown, number>): readonly object[] {
  const files = globSync(join(import.meta.dirname, "../../../examples", name, "**/*.yaml")).filter(
    (file) => !file.endsWith("/class.yaml"),
  );
  const adapt = (key: string, value: unknown) =>
    key === "namespace" ? `${name}-${String(value)}` : key === "port" ? (ports.get(value) ?? value) : value;
  return files
    .flatMap((file) => parseDocuments(readFileSync(file, "utf8")))
    .map((document) => {
      const object = JSON.parse(JSON.stringify(document), adapt);
      const { kind, metadata } = object;
      const own =
        kind === "Namespace"
          ? { name: `${name}-${metadata.name}` }
          : { namespace: metadata.namespace ?? `${name}-default` };
      return { ...object, metadata: { ...metadata, ...own } };
    });
}
