// Each answer that differs from a recorded release's, under the words of CHANGELOG.md that announce it.

export type Difference = {
  /** A part of a line that stands above the release's heading. */
  readonly changelog: string;
  /** Today's answers. */
  readonly answers: Readonly<Record<string, string>>;
};

export const differences: readonly Difference[] = [
  {
    changelog: "A method override such as WordPress's reaches the backend again",
    answers: {
      "wordpress: POST /wp-json/wp/v2/posts/7 session x-http-method-override:DELETE": "200 from app [remote-user: ann]",
      "wordpress: POST /wp-json/wp/v2/posts/7 session x-http-method-override:PUT": "200 from app [remote-user: ann]",
      "odata: POST /odata/Orders(7) session x-http-method:MERGE": "200 from app [remote-user: ann]",
      "beside-a-webhook: POST /wp-json/wp/v2/posts/7 x-http-method-override:DELETE": "200 from app",
    },
  },
  {
    changelog: "no longer makes a rule remove `X-Original-URL`",
    answers: {
      "beside-a-webhook: GET /index.php x-original-url:/news": "200 from app",
    },
  },
  {
    changelog: "no longer closes another namespace's requests",
    answers: {
      "beside-a-rejected-route: GET /": "200 from app",
      "beside-a-rejected-route: GET /shop/cart": "200 from app",
      "beside-a-missing-grant: GET /api/orders": "200 from app as GET /orders [x-envoy-original-path: /api/orders]",
    },
  },
  {
    changelog: "can rewrite to a part of a guarded rule",
    answers: {
      "jenkins: POST /hooks/github x-hub-signature-256:sha256=00":
        "200 from app as POST /github-webhook/ [x-envoy-original-path: /hooks/github]",
      "partner-api: GET /partner/v1/orders key":
        "200 from app as GET /api/v1/orders [no x-api-key] [x-client: billing] [x-envoy-original-path: /partner/v1/orders]",
      "portainer: GET /portainer/api/status token":
        "200 from app as GET /api/status [x-envoy-original-path: /portainer/api/status]",
    },
  },
  {
    changelog: "A rewrite no longer gets 403 for paths that a more specific rule or an exception opens",
    answers: {
      "wordpress-public: POST /de/wp-admin/admin-ajax.php":
        "200 from app as POST /wp-admin/admin-ajax.php [x-envoy-original-path: /de/wp-admin/admin-ajax.php]",
      "spring-boot: GET /shop/actuator/health":
        "200 from app as GET /actuator/health [x-envoy-original-path: /shop/actuator/health]",
      "django: GET /de/reports":
        "200 from app as GET /reports [accept-language: de] [x-envoy-original-path: /de/reports]",
      "django: GET /de/orders": "200 from app as GET /orders [accept-language: de] [x-envoy-original-path: /de/orders]",
    },
  },
  {
    changelog: "runs the guard of these paths in place of returning 403",
    answers: {
      "wordpress-public: GET /de/wp-admin/edit.php": "401 [www-authenticate: Basic]",
    },
  },
  {
    changelog: "keep the exception of their prefix",
    answers: {
      "gitea: GET /api/v1/repos/a/b/branches/feature%2Fx token": "200 from app",
      "gitea: GET /api/v1/repos/a/b/branches/feature%2Fx session": "200 from app",
      "verdaccio: GET /@types%2Fnode": "200 from app [authorization: Bearer example-key]",
      "gitlab: GET /api/v4/projects/group%2Fproject token": "200 from app",
      "gitlab: GET /api/v4/projects/7/repository/files/src%2Fmain%2Erb/raw token":
        "200 from app as GET /api/v4/projects/7/repository/files/src%2Fmain.rb/raw",
      "nextcloud: PUT /remote.php/dav/files/ann/Invoice%20%2312.pdf own-password": "200 from app",
      "nextcloud: PUT /remote.php/dav/files/ann/50%25.png own-password": "200 from app",
      "nextcloud: PUT /remote.php/dav/files/ann/a;b.txt own-password": "200 from app",
    },
  },
  {
    changelog: "A guarded `[A-Z]` takes no lower case",
    answers: {
      "jira: GET /about": "200 from app",
    },
  },
  {
    changelog: "no longer makes `/Admin` answer 400",
    answers: {
      "asp-net: GET /Admin/Users password": "200 from app [x-user: admin]",
      "asp-net: GET /Admin/Users": "401 [www-authenticate: Basic]",
    },
  },
  {
    changelog: "the backend gets its own Basic password",
    answers: {
      "rabbitmq: GET /api/whoami own-password": "200 from app",
      "rabbitmq: GET /api/queues/%2F/orders own-password": "200 from app",
      "rabbitmq: PUT /api/exchanges/%2F/a%23b own-password": "200 from app",
    },
  },
  {
    changelog: "leaves its host to a wildcard listener",
    answers: {
      "vaultwarden: GET /api/sync token": "200 from app",
      "vaultwarden: GET /admin": "401 [www-authenticate: Basic]",
      "vaultwarden: GET /admin password": "200 from app [x-user: admin]",
    },
  },
  {
    changelog: "A rule that rewrites to the very paths of a guarded rule",
    answers: {
      "translated-without-bots: GET /de/page user-agent:badbot": "403",
      "translated-without-metrics: GET /de/metrics": "403",
      "translated-with-csrf: POST /de/page origin:https://other.test": "403",
      "translated-with-a-processor: GET /de/page": "403",
      "translated-with-a-missing-filter: GET /de/page": "403",
    },
  },
  {
    changelog: "is served again.** 0.7.0 returned 403",
    answers: Object.fromEntries(
      [
        "without-bots",
        "without-metrics",
        "and-audited",
        "with-a-max-age",
        "with-a-comment",
        "with-csrf",
        "with-an-optional-token",
      ].map((name) => [
        `translated-${name}: GET /de/page`,
        "200 from app as GET /page [x-envoy-original-path: /de/page]",
      ]),
    ),
  },
  {
    changelog: "`json.encode` raises an error",
    answers: {
      "long-ids: GET / x-ids:[1,1234567890123456789,1234567890123456790]": "500",
    },
  },
  {
    changelog: "`forwardAuth` also asks its server about a",
    answers: {
      "translated-with-rules-for-paths: GET /de/admin/users": "401",
    },
  },
];
