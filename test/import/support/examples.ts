// Ingresses as people write them, with requests and the answers of nginx.
import { testLogin } from "../../../operator/src/migrate/import/prove/proof.ts";
import { type Example, at, basic, inside, moved, origin, posting, sending, signedIn, status } from "./example.ts";
import { rareExamples } from "./rare-examples.ts";

export { type Example, users } from "./example.ts";

export const examples: readonly Example[] = [
  {
    title: "TLS without annotations",
    ingresses: [{ host: "kiosk.example", tls: true }],
    requests: [
      ["/a/", { status: "308", location: ["https://kiosk.example/a", "https://kiosk.example/a/"] }],
      [
        "https://kiosk.example/",
        {
          ...at("web"),
          "response strict-transport-security": "max-age=31536000; includeSubDomains",
          "request x-forwarded-proto": "https",
          "request x-real-ip": "192.0.2.1",
        },
      ],
      ["https://kiosk.example/", status(413), posting(2_000_000)],
    ],
  },
  {
    title: "rewrite-target / on the path /",
    ingresses: [{ host: "root.example", annotations: { "rewrite-target": "/" } }],
    requests: [["/cart?x=1", at("web", "/cart?x=1")]],
  },
  {
    title: "a rewrite that strips a prefix",
    ingresses: [
      {
        host: "depot.example",
        paths: ["/depot(/|$)(.*) I wms"],
        annotations: { "use-regex": "true", "rewrite-target": "/$2" },
      },
    ],
    requests: [
      ["/depot", at("wms", "/")],
      ["/Depot/a?b=1", at("wms", "/a?b=1")],
      ["/depots", status(404)],
    ],
  },
  {
    title: "rewrite-target / on a prefix",
    ingresses: [{ host: "api.example", paths: ["/api P api", "/ P web"], annotations: { "rewrite-target": "/" } }],
    requests: [
      ["/api/users", at("api", "/")],
      ["/API/x", at("api", "/")],
      ["/apis", at("api", "/")],
      ["/x", at("web", "/x")],
    ],
  },
  {
    title: "a regular expression of another Ingress",
    ingresses: [
      { host: "mixed.example", paths: ["/status E mon", "/ P web"] },
      { host: "mixed.example", name: "attic", paths: ["/old/(.*) I attic"], annotations: { "rewrite-target": "/$1" } },
      { host: "alone.example", paths: ["/status E mon", "/ P web"] },
    ],
    requests: [
      ["/STATUS-old", at("mon")],
      ["/old/x/y", at("attic", "/x/y")],
      ["http://alone.example/STATUS-old", at("web")],
    ],
  },
  {
    title: "types of paths",
    ingresses: [
      { host: "types.example", paths: ["/img I cdn", "/img/big P api", "/docs/ P wiki", "/foo P foo", "/ P web"] },
    ],
    requests: [
      ["/imgs", at("cdn")],
      ["/img/big/1", at("api")],
      ["/IMG", at("web")],
      ["/foobar", at("web")],
      ["/docs", status(301, "http://types.example/docs/")],
    ],
  },
  {
    title: "a permanent redirect",
    ingresses: [
      { host: "alt.example", paths: ["/alt P web"], annotations: moved },
      { host: "both.example", paths: ["/alt P web"], annotations: moved },
      { host: "both.example", name: "rest" },
    ],
    requests: [
      ["/alt/x", status(308, "https://neu.example/start")],
      ["/else", status(308, "https://neu.example/start")],
      ["http://both.example/else", at("web")],
    ],
  },
  {
    title: "a URL as rewrite-target",
    ingresses: [
      { host: "away.example", paths: ["/(.*) I web"], annotations: { "rewrite-target": "https://neu.example/$1" } },
    ],
    requests: [["/a/b?c=1", status(302, "https://neu.example/a/b?c=1")]],
  },
  {
    title: "a canary",
    isBeyondNginx: true,
    ingresses: [
      { host: "canary.example", paths: ["/ P old"] },
      {
        host: "canary.example",
        name: "new",
        paths: ["/ P new"],
        annotations: { canary: "true", "canary-by-header": "x-new", "canary-by-cookie": "beta", "canary-weight": "0" },
      },
    ],
    requests: [
      ["/", at("new"), sending({ "x-new": "always" })],
      ["/", at("old"), sending({ "x-new": "never", cookie: "beta=always" })],
      ["/", at("new"), sending({ cookie: "a=1; beta=always" })],
      ["/", at("old"), sending({ "x-new": "yes" })],
    ],
  },
  {
    title: "CORS for all origins",
    ingresses: [
      { host: "cors.example", annotations: { "enable-cors": "true" } },
      { host: "off.example", annotations: { "cors-allow-origin": "*" } },
    ],
    requests: [
      ["/", { [origin]: ["*", "https://a.example"], credentials: "" }, sending({ origin: "https://a.example" })],
      [
        "/",
        { status: ["200", "204"], service: "" },
        sending({ origin: "https://a.example", "access-control-request-method": "PUT" }, "OPTIONS"),
      ],
      ["http://off.example/", { ...at("web"), [origin]: "" }, sending({ origin: "https://a.example" })],
    ],
  },
  {
    title: "CORS for listed origins",
    ingresses: [
      {
        host: "hof.example",
        annotations: { "enable-cors": "true", "cors-allow-origin": "https://*.hof.example, https://a.example" },
      },
    ],
    requests: [
      [
        "/",
        { [origin]: "https://x.hof.example", credentials: "allowed" },
        sending({ origin: "https://x.hof.example" }),
      ],
      ["/", { ...at("web"), [origin]: "" }, sending({ origin: "https://evil.example" })],
      ["/", { ...at("web"), [origin]: "" }],
    ],
  },
  {
    title: "basic authentication",
    ingresses: [{ host: "staff.example", annotations: basic }],
    requests: [
      ["/", { status: "401", "response www-authenticate": 'Basic realm="Staff"' }],
      ["/", { ...at("web"), "request authorization": "" }, sending({ authorization: testLogin.authorization })],
    ],
  },
  {
    title: "oauth2-proxy",
    ingresses: [
      {
        host: "sso.example",
        annotations: {
          "auth-url": "https://$host/oauth2/auth",
          "auth-signin": "https://$host/oauth2/start",
          "auth-response-headers": "X-Auth-Request-User",
        },
      },
      { host: "sso.example", name: "login", paths: ["/oauth2 P login"] },
    ],
    requests: [
      ["/a", status(302, "https://sso.example/oauth2/start?rd=http://sso.example/a")],
      [
        "/a",
        { ...at("web"), "request x-auth-request-user": "probe" },
        sending({ ...signedIn, "x-auth-request-user": "root" }),
      ],
      [
        "/a",
        { ...at("web"), "request x-auth-request-user": "" },
        sending({ cookie: "probe-login=1", "x-auth-request-user": "root" }),
      ],
      ["/a", status(503), { headers: signedIn, outage: { service: "shop/login:80", isTotal: true } }],
    ],
  },
  {
    title: "a rate limit",
    ingresses: [{ host: "rate.example", annotations: { "limit-rps": "5" } }],
    requests: ["192.0.2.7", "192.0.2.8"].map((address) => [
      "/",
      { status: "503", burst: "limited" },
      { address, burst: { size: 26, perSecond: 5 } },
    ]),
  },
  {
    title: "an address list",
    ingresses: [{ host: "inside.example", annotations: inside }],
    requests: [
      ["/", at("web"), { address: "10.1.1.1" }],
      ["/", status(403), sending({ "x-forwarded-for": "10.1.1.1" })],
    ],
  },
  {
    title: "body sizes",
    ingresses: [
      { host: "upload.example", annotations: { "proxy-body-size": "8m" } },
      { host: "unlimited.example", annotations: { "proxy-body-size": "0" } },
    ],
    requests: [
      ["/", at("web"), posting(8 * 1024 ** 2)],
      ["/", status(413), posting(8 * 1024 ** 2 + 1)],
      ["http://unlimited.example/", at("web"), posting(3_000_000)],
    ],
  },
  {
    title: "a read timeout",
    ingresses: [
      { host: "slow.example", annotations: { "proxy-read-timeout": "2" } },
      { host: "socket.example", annotations: { "proxy-read-timeout": "3600" } },
    ],
    requests: [
      ["/", status(504), sending({ "x-probe-silence-ms": "9000" })],
      ["/", { ...at("web"), body: "complete" }, sending({ "x-probe-stream-ms": "3000" })],
      ["http://socket.example/", at("web"), sending({ "x-probe-silence-ms": "3000" })],
    ],
  },
  {
    title: "snippets",
    ingresses: [
      {
        host: "snippet.example",
        annotations: {
          "configuration-snippet":
            'more_set_headers "X-Frame-Options: DENY";\nif ($http_user_agent ~* "Wget") { return 403; }',
          "server-snippet": String.raw`location /metrics { deny all; } location = /robots.txt { return 200 "User-agent: *\nDisallow: /\n"; }`,
        },
      },
    ],
    requests: [
      ["/", { ...at("web"), "response x-frame-options": "DENY" }],
      ["/metrics", status(403)],
      ["/robots.txt", { ...status(200), service: "", "response content-type": "text/plain" }],
      ["/", status(403), sending({ "user-agent": "Wget/1.21" })],
    ],
  },
  {
    title: "a snippet with Lua",
    isBeyondNginx: true,
    ingresses: [
      {
        host: "lua.example",
        annotations: {
          "configuration-snippet": 'access_by_lua_block { if ngx.var.http_role ~= "}" then ngx.exit(403) end }',
        },
      },
    ],
    requests: [["/", status(403)]],
  },
  {
    title: "a session cookie",
    isBeyondNginx: true,
    ingresses: [{ host: "sticky.example", annotations: { affinity: "cookie" } }],
    requests: [["/", { ...at("web"), cookie: "INGRESSCOOKIE; HttpOnly", pods: "1" }, { session: "shop/web:80" }]],
  },
  {
    title: "an HTTPS backend and a TCP service",
    ingresses: [{ host: "vault.example", paths: ["/ P vault"], annotations: { "backend-protocol": "HTTPS" } }],
    requests: [
      ["/", { ...at("vault"), protocol: "https" }],
      ["/", { service: "db/pg:5432" }, { port: 5432 }],
    ],
  },
  ...rareExamples,
];

/** With `use-forwarded-headers`. */
export const forwardedExamples: readonly Example[] = [
  {
    title: "an address list",
    ingresses: [{ host: "inside.example", annotations: inside }],
    requests: [
      ["/", at("web"), sending({ "x-forwarded-for": "10.1.1.1" })],
      ["/", status(403), sending({ "x-forwarded-for": "192.0.2.9" })],
    ],
  },
  {
    title: "TLS that ends at the load balancer",
    ingresses: [{ host: "offload.example", annotations: { "force-ssl-redirect": "true" } }],
    requests: [
      ["/a", status(308, "https://offload.example/a")],
      ["/a", at("web"), sending({ "x-forwarded-proto": "https" })],
    ],
  },
];
