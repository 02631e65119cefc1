// Ordinary ways to put well-known applications behind a Gateway, with requests that their clients send.
// After a change of this file, record the releases again; see record.ts.
import {
  type Application,
  type Filter,
  below,
  cors,
  exact,
  fullPath,
  method,
  only,
  password,
  prefix,
  redirect,
  regex,
  replacing,
  routesOf,
  setting,
  sso,
  toSecond,
} from "./application.ts";

const everything = { app: [prefix("/")] };

/** A site whose rule for `/` has one filter, beside a rule that rewrites `/de` to `/` and lacks it. */
const translated = (site: object | undefined, requests: string, ...own: readonly Filter[]): Application => ({
  ...(site && { filters: { site } }),
  routes: { app: [prefix("/", "site"), prefix("/de", ...own, replacing("/"))] },
  requests,
});

const pages = `GET /page
  GET /de/page`;
const script = (inlineCode: string) => ({ lua: { inlineCode } });
const denying = (permission: object) => ({
  rbac: { action: "DENY", policies: [{ name: "denied", permissions: [permission] }] },
});

/** The key is also the application's namespace. */
export const applications: Readonly<Record<string, Application>> = {
  wordpress: {
    routes: { app: [prefix("/", "sso")] },
    requests: `GET /wp-admin/
      GET /wp-admin/ session
      POST /wp-json/wp/v2/posts/7 session x-http-method-override:DELETE
      POST /wp-json/wp/v2/posts/7 session x-http-method-override:PUT
      POST /wp-json/wp/v2/posts/7 x-http-method-override:DELETE`,
  },
  "wordpress-public": {
    routes: {
      app: [
        prefix("/"),
        prefix("/wp-admin", "password"),
        exact("/wp-admin/admin-ajax.php"),
        exact("/xmlrpc.php", "forbidden"),
        prefix("/de", replacing("/")),
      ],
    },
    requests: `GET /2027/01/hello-world/
      GET /wp-admin/edit.php
      GET /wp-admin/edit.php password
      POST /wp-admin/admin-ajax.php
      POST /xmlrpc.php
      GET /de/about
      POST /de/wp-admin/admin-ajax.php
      GET /de/wp-admin/edit.php
      POST /wp-json/wp/v2/posts/7 x-http-method-override:DELETE`,
  },
  rabbitmq: {
    ofGateway: {
      basicAuth: { usersFrom: { name: "users" }, forwardPassword: false },
      except: routesOf("rabbitmq", "app"),
    },
    routes: everything,
    requests: `GET /api/whoami own-password
      GET /api/queues/%2F/orders own-password
      PUT /api/exchanges/%2F/a%23b own-password`,
  },
  "rabbitmq-below-a-path": {
    routes: { app: [prefix("/rabbitmq", "local", replacing("/"))] },
    requests: `GET /rabbitmq/
      GET /rabbitmq/api/queues/%2F/orders own-password`,
  },
  grafana: {
    ofGateway: { ...sso, except: [{ path: { type: "Exact", value: "/api/health" } }, ...below("/public")] },
    routes: everything,
    requests: `GET /api/health
      GET /public/build/app.1a2b.js
      GET /d/abc/overview?var-job=a%2Fb
      GET /d/abc/overview?var-job=a%2Fb session
      GET /api/datasources/proxy/uid/a/api/v1/label/job%2Fname/values session
      GET /public/build/app.js remote-user:admin`,
  },
  gitlab: {
    ofGateway: { ...sso, except: below("/api", "/jwt/auth") },
    routes: everything,
    requests: `GET /group/project session
      GET /api/v4/projects/7 token
      GET /api/v4/projects/group%2Fproject token
      GET /api/v4/projects/7/repository/files/src%2Fmain%2Erb/raw token
      GET /api/%252e%252e/admin`,
  },
  gitea: {
    ofGateway: { ...sso, except: routesOf("gitea", "api") },
    routes: { ...everything, api: [regex("(/gitea)?/(api|info/lfs).*")] },
    requests: `GET /explore
      GET /api/v1/version
      GET /api/v1/repos/a/b/branches/feature%2Fx token
      GET /api/v1/repos/a/b/branches/feature%2Fx session`,
  },
  nextcloud: {
    ofGateway: { ...sso, except: below("/remote.php", "/ocs", "/.well-known") },
    routes: { app: [prefix("/", "upload"), exact("/.well-known/caldav", redirect("/remote.php/dav/"))] },
    requests: `GET /apps/files/ session
      GET /.well-known/caldav
      PROPFIND /remote.php/dav/files/ann/ own-password depth:1
      PUT /remote.php/dav/files/ann/Invoice%20%2312.pdf own-password
      PUT /remote.php/dav/files/ann/50%25.png own-password
      PUT /remote.php/dav/files/ann/a;b.txt own-password
      PUT /remote.php/dav/files/ann/%C3%9Cbersicht.odt own-password`,
  },
  jenkins: {
    ofGateway: { ...sso, except: routesOf("jenkins", "hooks") },
    routes: {
      ...everything,
      hooks: [exact("/hooks/github", { type: "URLRewrite", urlRewrite: fullPath("/github-webhook/") })],
    },
    requests: `POST /hooks/github x-hub-signature-256:sha256=00
      POST /github-webhook/
      GET /job/app/job/feature%252Fx/ session`,
  },
  "partner-api": {
    ofGateway: { ...sso, except: routesOf("partner-api", "partner") },
    routes: { ...everything, partner: [prefix("/partner/v1", "key", replacing("/api/v1"))] },
    requests: `GET /partner/v1/orders key
      GET /partner/v1/orders
      GET /api/v1/orders key
      GET /api/v1/orders session`,
  },
  portainer: {
    ofGateway: { ...sso, except: routesOf("portainer", "api") },
    routes: { app: [prefix("/portainer", replacing("/"))], api: [prefix("/portainer/api", replacing("/api"))] },
    requests: `GET /portainer/
      GET /portainer/ session
      GET /portainer/api/status token`,
  },
  minio: {
    ofGateway: { ...sso, except: routesOf("minio", "s3") },
    routes: { ...everything, s3: [toSecond(prefix("/files", replacing("/bucket")))] },
    requests: `GET /browser session
      GET /files/a.png
      PUT /files/2027%2F01/a+b%20c.png?partNumber=1&uploadId=x token`,
  },
  keycloak: {
    routes: { app: [prefix("/"), prefix("/admin", "office"), prefix("/metrics", "hidden")] },
    requests: `GET /realms/shop/.well-known/openid-configuration
      GET /realms/Admin/account
      POST /realms/shop/login-actions/authenticate;jsessionid=1?tab_id=a
      GET /admin/master/console/
      GET /admin;x/master/console/
      GET /Admin/master/console/
      GET /metrics`,
  },
  "spring-boot": {
    routes: {
      app: [prefix("/"), prefix("/actuator", "forbidden"), prefix("/actuator/health"), prefix("/shop", replacing("/"))],
    },
    requests: `GET /cart;jsessionid=1
      GET /cars;color=red/models
      GET /actuator/health/liveness
      GET /actuator/env
      GET /actuator;x/env
      GET /shop/cart
      GET /shop/actuator/health
      GET /shop/actuator/env`,
  },
  "asp-net": {
    routes: { app: [prefix("/", "limit"), prefix("/admin", "password")] },
    requests: `GET /Products/Details/7
      GET /admin/users password
      GET /Admin/Users password
      GET /Admin/Users`,
  },
  odata: {
    routes: { app: [prefix("/", "sso")] },
    requests: `GET /odata/Orders(7)?$expand=Items session
      POST /odata/Orders(7) session x-http-method:MERGE
      GET /odata/Files('a%2Fb') session`,
  },
  jira: {
    routes: { app: [prefix("/"), regex("/[A-Z]{2,10}(/.*)?", "password")] },
    requests: `GET /about
      GET /about-us
      GET /OPS/7
      GET /OPS/7 password`,
  },
  mediawiki: {
    routes: { app: [prefix("/"), prefix("/wiki/Special:UserLogin", "limit"), prefix("/mw-config", "office")] },
    requests: `GET /wiki/AC/DC
      GET /wiki/100%25_Love
      GET /wiki/Who%3F
      GET /wiki/Steins;Gate
      GET /wiki/Special:UserLogin
      GET /mw-config/`,
  },
  verdaccio: {
    filters: {
      credential: {
        targetRefs: [{ kind: "Service", name: "app" }],
        backendCredential: { header: { prefix: "Bearer ", valueFrom: { name: "keys", key: "billing" } } },
        except: [{ path: { type: "Exact", value: "/-/ping" } }],
      },
    },
    routes: everything,
    requests: `GET /-/ping
      GET /yaml
      GET /@types%2Fnode`,
  },
  registry: {
    routes: { app: [method("GET", "/v2"), method("HEAD", "/v2"), prefix("/v2", "password", "upload")] },
    requests: `GET /v2/
      GET /v2/library/app/manifests/sha256:0a1b
      POST /v2/library/app/blobs/uploads/
      POST /v2/library/app/blobs/uploads/?mount=sha256%3A0a&from=a%2Fb password
      DELETE /v2/library/app/manifests/latest password`,
  },
  elasticsearch: {
    routes: { app: [prefix("/", "key"), method("DELETE", "/", "office")] },
    requests: `POST /logs-*/_search key
      GET /%3Clogs-%7Bnow%2Fd%7D%3E/_search key
      GET /a,b/_doc/x%2Fy key
      DELETE /logs key`,
  },
  prometheus: {
    ofGateway: { ...password, except: [{ path: { type: "Exact", value: "/prometheus/-/healthy" }, methods: ["GET"] }] },
    routes: { app: [prefix("/prometheus"), prefix("/prometheus/api/v1/admin", "forbidden")] },
    requests: `GET /prometheus/-/healthy
      GET /prometheus/api/v1/query?query=up%7Bjob%3D%22a%22%7D
      GET /prometheus/api/v1/query?query=up%7Bjob%3D%22a%22%7D password
      POST /prometheus/api/v1/admin/tsdb/snapshot password`,
  },
  argocd: {
    ofGateway: { ...sso, except: [{ path: { type: "Exact", value: "/api/webhook" }, methods: ["POST"] }] },
    routes: everything,
    requests: `POST /api/webhook x-github-event:push
      GET /api/webhook
      GET /api/v1/repositories/https%3A%2F%2Fgit.test%2Fa.git session`,
  },
  "home-assistant": {
    ofGateway: { ...sso, except: [...below("/api/webhook"), { clientCIDRs: ["192.0.2.0/24"] }] },
    routes: everything,
    requests: `POST /api/webhook/-a_B7
      GET /lovelace/0
      GET /lovelace/0 x-forwarded-for:192.0.2.7
      GET /lovelace/0 session`,
  },
  vaultwarden: {
    awaitsCertificate: true,
    routes: { app: [prefix("/"), prefix("/admin", "password")] },
    requests: `GET /api/sync token
      GET /admin
      GET /admin password`,
  },
  jellyfin: {
    routes: { app: [prefix("/"), prefix("/metrics", "office"), exact("/", redirect("/web/"))] },
    requests: `GET /
      GET /Users/AuthenticateByName
      GET /Videos/7/stream.mkv range:bytes=0-
      GET /metrics`,
  },
  matrix: {
    routes: {
      app: [toSecond(prefix("/")), prefix("/_matrix"), prefix("/_synapse/client"), prefix("/_synapse/admin", "office")],
    },
    requests: `GET /_matrix/client/v3/directory/room/%23room%3Aexample.test token
      PUT /_matrix/client/v3/rooms/!a%3Ab/state/m.room.member/%40a%2Fb token
      GET /_synapse/admin/v1/users token
      GET /index.html`,
  },
  mastodon: {
    routes: { app: [prefix("/", "gzip"), toSecond(prefix("/api/v1/streaming")), prefix("/sidekiq", "password")] },
    requests: `GET /@ann@example.test
      GET /.well-known/webfinger?resource=acct:ann@example.test
      GET /api/v1/streaming/health
      POST /settings/profile x-http-method-override:PATCH
      GET /sidekiq`,
  },
  django: {
    filters: {
      frame: {
        lua: { inlineCode: 'function envoy_on_response(h) h:headers():replace("x-frame-options", "DENY") end' },
      },
    },
    routes: {
      app: [
        prefix("/"),
        prefix("/reports", "frame"),
        prefix("/orders", "gone"),
        prefix("/de", replacing("/"), setting("accept-language", "de")),
        toSecond(prefix("/static", replacing("/", { hostname: "bucket.test" }))),
      ],
    },
    requests: `GET /reports
      GET /de/reports
      GET /orders
      GET /de/orders
      GET /static/admin/css/base.css`,
  },
  "single-page-app": {
    routes: { app: [toSecond(prefix("/")), prefix("/api", cors, "key", replacing("/"))] },
    requests: `GET /orders/7
      OPTIONS /api/orders origin:https://www.test access-control-request-method:PUT
      PUT /api/orders key origin:https://www.test
      PUT /api/orders origin:https://www.test`,
  },
  stripe: {
    routes: { app: [prefix("/", "password")], hooks: [method("POST", "/stripe", replacing("/webhooks/stripe"))] },
    requests: `POST /stripe stripe-signature:t=1,v1=00
      GET /stripe
      POST /webhooks/stripe`,
  },
  n8n: {
    ofGateway: { ...password, except: [{ path: { type: "RegularExpression", value: "/webhook(-test)?/.*" } }] },
    routes: everything,
    requests: `POST /webhook/7f3a own-password
      POST /webhook-test/7f3a
      GET /workflow/1
      GET /workflow/1 password`,
  },
  "beside-a-webhook": {
    routes: { ...everything, neighbour: [method("POST", "/hook", "key")] },
    requests: `POST /wp-json/wp/v2/posts/7 x-http-method-override:DELETE
      GET /index.php x-original-url:/news
      POST /hook key
      POST /hook`,
  },
  "beside-a-rejected-route": {
    routes: { app: [prefix("/"), prefix("/shop")], neighbour: [regex("/(?!shop|api)[a-z]+/reports", "password")] },
    requests: `GET /
      GET /shop/cart`,
  },
  "beside-a-missing-grant": {
    routes: {
      app: [prefix("/api", replacing("/"))],
      neighbour: [
        { ...prefix("/orders"), backendRefs: [{ name: "app", namespace: "beside-a-missing-grant", port: 80 }] },
      ],
    },
    requests: `GET /api/items
      GET /api/orders
      GET /orders`,
  },
  "translated-without-bots": translated(
    denying({ header: { name: "user-agent", value: "badbot" } }),
    `${pages}
      GET /page user-agent:badbot
      GET /de/page user-agent:badbot`,
  ),
  "translated-without-metrics": translated(
    denying({ pathPrefix: "/metrics" }),
    `${pages}
      GET /metrics
      GET /de/metrics`,
  ),
  "translated-and-audited": translated({ rbac: { ...only("192.0.2.0/24").rbac, mode: "AUDIT" } }, pages, "limit"),
  "translated-with-a-max-age": translated(
    script(`function envoy_on_response(h)
      if h:headers():get(":status") == "200" then h:headers():replace("cache-control", "max-age=60") end
    end`),
    pages,
  ),
  "translated-with-a-release": translated(
    script('function envoy_on_response(h) h:headers():add("x-release", "7") end'),
    pages,
  ),
  "translated-with-a-comment": translated(
    script(`-- This corresponds to the release.
    function envoy_on_request(h) h:headers():add("x-release", "7") end`),
    pages,
  ),
  "translated-with-csrf": translated(
    {
      filter: "envoy.filters.http.csrf",
      typedConfig: {
        "@type": "type.googleapis.com/envoy.extensions.filters.http.csrf.v3.CsrfPolicy",
        filterEnabled: { defaultValue: { numerator: 100 } },
      },
    },
    `${pages}
      POST /page origin:https://other.test
      POST /de/page origin:https://other.test`,
    "limit",
  ),
  "translated-with-an-optional-token": translated(
    {
      jwt: {
        optional: true,
        providers: [
          { name: "staff", issuer: "https://id.test", audiences: ["app"], keysFrom: { name: "issuer", key: "jwks" } },
        ],
      },
    },
    pages,
    "limit",
  ),
  "translated-with-a-processor": translated(
    { externalProcessor: { backendRef: { name: "second", port: 80 } } },
    "GET /de/page",
  ),
  "translated-with-a-missing-filter": translated(undefined, pages),
  "translated-with-rules-for-paths": {
    filters: { paths: { forwardAuth: { backendRef: { name: "auth", port: 80 }, path: "/by-path" } } },
    routes: {
      app: [
        prefix("/"),
        prefix("/admin", "paths"),
        prefix("/de", replacing("/")),
        prefix("/de/admin", "paths", replacing("/admin")),
      ],
    },
    requests: `GET /de/page
      GET /admin/users
      GET /de/admin/users
      GET /de/admin/users session`,
  },
  "jenkins-badges": {
    ofGateway: { ...password, except: routesOf("jenkins-badges", "badges") },
    routes: { ...everything, badges: [regex("/job/.+/badge/icon")] },
    requests: `GET /job/a/job/main/badge/icon
      GET /job/a/job/feature%2Fx/badge/icon`,
  },
  "long-ids": {
    filters: {
      trim: script(`local json = require("json")
        function envoy_on_request(h)
          local ids = json.decode(h:headers():get("x-ids"))
          table.remove(ids, 1)
          h:headers():replace("x-ids", json.encode(ids))
        end`),
    },
    routes: { app: [prefix("/", "trim")] },
    requests: `GET / x-ids:[1,2,3]
      GET / x-ids:[1,1234567890123456789,1234567890123456790]`,
  },
};
