// Runs nginx with the configuration that the controller would write. It shares no code with the importer's model, and copies
// snippets as they are. The controller's Lua is missing: `if` stands in for its HTTPS redirect, and there are no canaries or sessions.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, rmSync } from "node:fs";
import { chmod, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { sendProbes } from "../../../operator/src/migrate/import/prove/client.ts";
import { createEchoServers, loopback } from "../../../operator/src/migrate/import/prove/echo.ts";
import type { Probe } from "../../../operator/src/migrate/import/prove/proof.ts";
import { createTestCertificates, freePorts } from "../../../operator/src/migrate/import/prove/stand-ins.ts";
import { needProgram, skipWithout } from "../../support/needs.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { type Installation, namespace, pathsOf, type TestIngress } from "./ingresses.ts";

type Annotations = NonNullable<TestIngress["annotations"]>;
type Location = {
  readonly path: string;
  readonly type: string;
  readonly service: string;
  readonly annotations: Annotations;
};

const when = (condition: unknown, text: string): string => (condition ? text : "");
const each = (list: string | undefined, format: (item: string) => string): string =>
  list
    ?.split(",")
    .map((item) => format(item.trim()))
    .join("\n") ?? "";
const quoted = (text: string): string => JSON.stringify(text);
const rewrites = ({ path, annotations }: Location): boolean => (annotations["rewrite-target"] ?? path) !== path;
const isRegex = (location: Location): boolean => rewrites(location) || location.annotations["use-regex"] === "true";

function locationsOf(members: readonly TestIngress[]): readonly Location[] {
  const stated = members.flatMap((member) =>
    pathsOf(member).map((path) => ({ ...path, annotations: member.annotations ?? {} })),
  );
  const all = [
    ...stated,
    { path: "/", type: "Prefix", service: "default", annotations: members[0]?.annotations ?? {} },
  ];
  return all
    .filter(
      (one) => all.find(({ path, type }) => path === one.path && (type === "Exact") === (one.type === "Exact")) === one,
    )
    .toSorted(
      (left, right) =>
        right.path.length - left.path.length || Number(left.path < right.path) - Number(left.path > right.path),
    )
    .flatMap((one) => {
      if (one.type !== "Prefix" || one.path === "/" || isRegex(one)) return one;
      const hasExact = all.some(({ path, type }) => path === one.path && type === "Exact");
      return [{ ...one, path: one.path.replace(/\/?$/, "/") }, ...(hasExact ? [] : [{ ...one, type: "Exact" }])];
    });
}

function cors(a: Annotations): string {
  const { "cors-allow-origin": origins = "*" } = a;
  const pattern = origins.replaceAll(".", "\\.").replaceAll("*", "[a-z0-9-]+").replaceAll(", ", "|");
  const usual =
    "DNT,Keep-Alive,User-Agent,X-Requested-With,If-Modified-Since,Cache-Control,Content-Type,Range,Authorization";
  const headers = Object.entries({
    "Allow-Origin": origins === "*" ? "*" : "$http_origin",
    "Allow-Credentials": when(a["cors-allow-credentials"] !== "false", "true"),
    "Allow-Methods": a["cors-allow-methods"] ?? "GET, PUT, POST, DELETE, PATCH, OPTIONS",
    "Allow-Headers": a["cors-allow-headers"] ?? usual,
    "Expose-Headers": a["cors-expose-headers"] ?? "",
    "Max-Age": a["cors-max-age"] ?? "1728000",
  })
    .map(([name, value]) => when(value, `more_set_headers "Access-Control-${name}: ${value}";`))
    .join(" ");
  return `${origins === "*" ? "set $cors yes;" : `if ($http_origin ~* "(${pattern})$") { set $cors yes; }`}
    if ($request_method = OPTIONS) { set $cors "$cors-preflight"; }
    if ($cors = yes) { ${headers} }
    if ($cors = yes-preflight) { ${headers} return 204; }`;
}

/** Annotations that become the directive of their name. */
const directives = [
  "proxy-request-buffering",
  "proxy-buffering",
  "proxy-buffer-size",
  "proxy-max-temp-file-size",
  "proxy-http-version",
  "client-body-buffer-size",
];

function locationBody(location: Location, hasTls: boolean): string {
  const { annotations: a, path, service } = location;
  const rewrite = when(rewrites(location), `rewrite ${quoted(`(?i)${path}`)} ${a["rewrite-target"]} break;`);
  const needsHttps =
    (a["force-ssl-redirect"] === "true" || (hasTls && a["ssl-redirect"] !== "false")) &&
    !path.startsWith("/.well-known/acme-challenge");
  const protocol = service === "default" ? "http" : (a["backend-protocol"]?.toLowerCase() ?? "http");
  const module = protocol.startsWith("grpc") ? "grpc" : "proxy";
  const headers = {
    Host: a["upstream-vhost"] ?? "$best_http_host",
    "X-Real-IP": "$remote_addr",
    "X-Forwarded-For": "$remote_addr",
    "X-Forwarded-Host": "$best_http_host",
    "X-Forwarded-Port": "$pass_port",
    "X-Forwarded-Proto": "$pass_access_scheme",
    "X-Forwarded-Scheme": "$pass_access_scheme",
    "X-Scheme": "$pass_access_scheme",
    "X-Original-Forwarded-For": "$http_x_forwarded_for",
    "X-Request-ID": "$req_id",
    Upgrade: "$http_upgrade",
    Connection: a["connection-proxy-header"] ?? "$connection_upgrade",
    Proxy: "",
    ...(rewrite && { "X-Forwarded-Prefix": a["x-forwarded-prefix"] ?? "" }),
  };
  return `
    ${each(a["denylist-source-range"], (range) => `deny ${range};`)}
    ${each(a["whitelist-source-range"], (range) => `allow ${range};`)} ${when(a["whitelist-source-range"], "deny all;")}
    ${when(a["enable-cors"], cors(a))}
    ${when(a["auth-url"], "auth_request /_auth;")} ${when(a["auth-signin"], "error_page 401 = @signin;")}
    ${each(a["auth-response-headers"], (name) => `auth_request_set $user $upstream_http_${name.toLowerCase().replaceAll("-", "_")}; proxy_set_header ${name} $user;`)}
    ${when(a["auth-type"], `auth_basic "${a["auth-realm"]}"; auth_basic_user_file users; proxy_set_header Authorization "";`)}
    ${when(a["limit-rps"], `limit_req zone=rps${a["limit-rps"]} burst=${Number(a["limit-rps"]) * Number(a["limit-burst-multiplier"] ?? 5)} nodelay;`)}
    ${when(a["satisfy"], `satisfy ${a["satisfy"]};`)}
    ${when(a["custom-http-errors"], "proxy_intercept_errors on;")} ${each(a["custom-http-errors"], (code) => `error_page ${code} = @custom_${code};`)}
    ${directives.map((name) => when(a[name], `${name.replaceAll("-", "_")} ${a[name]};`)).join(" ")}
    client_max_body_size ${a["proxy-body-size"] ?? "1m"}; proxy_read_timeout ${a["proxy-read-timeout"] ?? 60}s;
    ${Object.entries(headers)
      .map(([name, value]) => `${module}_set_header ${name} "${value}";`)
      .join("\n")}
    ${a["configuration-snippet"] ?? ""}
    ${when(a["permanent-redirect"], `return ${a["permanent-redirect-code"] ?? 301} ${a["permanent-redirect"]};`)}
    ${when(a["temporal-redirect"], `return ${a["temporal-redirect-code"] ?? 302} "${a["temporal-redirect"]}";`)}
    ${when(needsHttps, `if ($pass_access_scheme = http) { return 308 https://$host${a["preserve-trailing-slash"] === "true" ? "$request_uri" : "$without_slash"}; }`)}
    ${rewrite} ${module}_pass ${protocol}://${service};`;
}

function server(host: string, members: readonly TestIngress[], listen: string): string {
  const locations = locationsOf(members);
  const a: Annotations = Object.fromEntries(
    members.toReversed().flatMap(({ annotations = {} }) => Object.entries(annotations)),
  );
  const selector = ({ path, type }: Location) =>
    locations.some(isRegex) ? `~* ${quoted(`^${path}`)}` : `${when(type === "Exact", "=")} ${quoted(path)}`;
  return `server { ${listen}
    server_name ${host.startsWith("*") ? `~^[\\w-]+${host.slice(1).replaceAll(".", "\\.")}$` : host} ${a["server-alias"] ?? ""};
    ${when(a["auth-tls-secret"], "ssl_client_certificate ca.pem; ssl_verify_client on;")}
    ${a["server-snippet"] ?? ""}
    ${when(a["app-root"], `if ($uri = /) { return 302 $scheme://$http_host${a["app-root"]}; }`)}
    ${when(
      a["auth-url"],
      `location = /_auth { internal; proxy_pass_request_body off; proxy_set_header Content-Length "";
      proxy_set_header X-Sent-From nginx-ingress-controller; proxy_pass http://login${a["auth-url"]?.replace(/^.*?\/\/[^/]*/, "")}; }`,
    )}
    ${when(a["auth-signin"], `location @signin { return 302 ${a["auth-signin"]}?${a["auth-signin-redirect-param"] ?? "rd"}=$scheme://$http_host$request_uri; }`)}
    ${each(
      a["custom-http-errors"],
      (code) => `location @custom_${code} { proxy_set_header X-Code ${code}; proxy_set_header Host $best_http_host;
      rewrite (.*) / break; proxy_pass http://${a["default-backend"]}; }`,
    )}
    ${locations
      .map(
        (one) =>
          `location ${selector(one)} { ${locationBody(
            one,
            members.some(({ tls }) => tls),
          )} }`,
      )
      .join("\n")}
  }`;
}

/** Returns the directives that load the modules which this build of nginx does not contain. */
function loadModules(): string {
  const { stderr: build } = spawnSync(needProgram("nginx"), ["-V"], { encoding: "utf8" });
  const folder = /--modules-path=(\S+)/.exec(build)?.[1] ?? `${/--prefix=(\S+)/.exec(build)?.[1]}/modules`;
  const load = (name: string, builtIn: RegExp) => {
    if (builtIn.test(build)) return "";
    const file = join(folder, `ngx_${name}_module.so`);
    return existsSync(file) ? `load_module ${file};` : skipWithout(`nginx's module ${name}`);
  };
  return load("http_headers_more_filter", /--add-module=\S*headers-more/) + load("stream", /--with-stream\s/);
}

export type Nginx = Awaited<ReturnType<typeof startNginx>>;

export async function startNginx({ ingresses, config = {} }: Installation, users: string) {
  const modules = loadModules();
  const folder = temporaryFolder("nginx");
  // Workers of root run as another user.
  await chmod(folder, 0o755);
  const certificates = await createTestCertificates();
  const echoes = createEchoServers(certificates.server);
  const services = [...new Set(ingresses.flatMap(pathsOf).map(({ service }) => service))];
  const upstreams = await Promise.all(
    services.map(
      async (name) => `upstream ${name} { server ${loopback}:${await echoes.portOf(`${namespace}/${name}:80`)}; }`,
    ),
  );
  const database = await echoes.portOf("db/pg:5432");
  const [http, https, tcp, plain, notFound] = await freePorts(5);
  const listen = `listen ${loopback}:${http} proxy_protocol; listen ${loopback}:${https} ssl proxy_protocol; listen ${loopback}:${plain};`;
  const isForwarded = config["use-forwarded-headers"] === "true";
  const forwarded = (header: string, variable: string, usual: string) =>
    `map $http_x_forwarded_${header} $${variable} { "" ${usual}; default ${isForwarded ? `$http_x_forwarded_${header}` : usual}; }`;
  const text = `${modules}
    daemon off; pid nginx.pid; error_log stderr notice; events {}
    stream { server { listen ${loopback}:${tcp} proxy_protocol; proxy_pass ${loopback}:${database}; } }
    http {
      ${each("client_body, proxy, fastcgi, uwsgi, scgi", (name) => `${name}_temp_path ${name};`)}
      log_format usual '$remote_addr - $remote_user [$time_local] "$request" $status $body_bytes_sent "$http_referer" "$http_user_agent" '
        '$request_length $request_time [${namespace}-$proxy_host-80] [] $upstream_addr $upstream_response_length $upstream_response_time $upstream_status $request_id';
      access_log access.log usual;
      ssl_certificate cert.pem; ssl_certificate_key key.pem; port_in_redirect off; server_tokens off; server_names_hash_bucket_size 128; proxy_http_version 1.1; proxy_buffering off;
      set_real_ip_from 0.0.0.0/0; real_ip_recursive on; real_ip_header ${isForwarded ? "X-Forwarded-For" : "proxy_protocol"};
      ${forwarded("host", "best_http_host", "$http_host")} ${forwarded("proto", "pass_access_scheme", "$scheme")} ${forwarded("port", "pass_port", "$proxy_protocol_server_port")}
      map $request_uri $without_slash { ~^(?<rest>.*)/$ $rest; default $request_uri; }
      map $http_upgrade $connection_upgrade { "" ""; default upgrade; }
      map $http_x_request_id $req_id { "" $request_id; default $http_x_request_id; }
      map $scheme $hsts { https "max-age=31536000; includeSubDomains"; }
      more_set_headers "Strict-Transport-Security: $hsts"; more_clear_headers Server;
      limit_req_zone $binary_remote_addr zone=rps5:1m rate=5r/s; limit_req_zone $binary_remote_addr zone=rps1:1m rate=1r/s;
      ${config["http-snippet"] ?? ""}
      ${upstreams.join("\n")} upstream default { server ${loopback}:${notFound}; }
      server { ${listen} listen ${loopback}:${notFound}; return 404; }
      ${[...Map.groupBy(ingresses, ({ host }) => host)].map(([host, members]) => server(host, members, listen)).join("\n")}
    }`;
  const files = {
    "nginx.conf": text,
    users,
    "cert.pem": certificates.server.cert,
    "key.pem": certificates.server.key,
    "ca.pem": certificates.authority,
  };
  await Promise.all(Object.entries(files).map(([name, content]) => writeFile(join(folder, name), content)));
  const child = spawn("nginx", ["-p", folder, "-c", "nginx.conf", "-e", "stderr"], {
    stdio: ["ignore", "ignore", "pipe"],
  });
  const ended = once(child, "close").finally(() => {
    echoes.close();
    rmSync(folder, { recursive: true });
  });
  let log = "";
  await new Promise((resolve, reject) => {
    child.stderr.on("data", (chunk) => (log += String(chunk)).includes("start worker process") && resolve(undefined));
    ended.then(() => reject(new Error(`nginx has ended: ${log}`)), reject);
  });
  const portOf = ({ port, scheme }: Probe) => (port ? tcp : scheme === "https" ? https : http);
  // nginx takes the client's address from one source only.
  const viaHeader = (probe: Probe): Probe => ({
    ...probe,
    headers: { "x-forwarded-for": probe.address, ...probe.headers },
  });
  return {
    url: `http://${loopback}:${plain}`,
    accessLog: join(folder, "access.log"),
    send: (probes: readonly Probe[]) =>
      sendProbes(
        { address: loopback, portOf, usesProxyProtocol: true, credentials: certificates.client },
        isForwarded ? probes.map(viaHeader) : probes,
      ),
    stop: async () => {
      child.kill();
      await ended;
    },
  };
}
