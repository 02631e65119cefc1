import assert from "node:assert/strict";
import { makeCertificate } from "../../test/support/certificates.ts";
import * as gw from "./index.ts";
import { chartIn, login, named, printedBy, serve, strictApp } from "./testing/apps.ts";

function createShop(strict: boolean | "all") {
  const app = strictApp({ strict });
  const chart = chartIn(app, "shop");
  const gateway = new gw.Gateway(chart, "web");
  const http = gateway.addListener("http", gw.Listener.http());
  const https = gateway.addListener("https", gw.Listener.https({ certificates: [gw.Secret.fromName("tls")] }));
  const cart = serve(chart, "cart");
  const site = new gw.HttpRoute(chart, "site", { parents: [https], rules: [{ backends: [cart] }] });
  const filter = (config: gw.FilterConfig, more = {}) =>
    new gw.HttpFilter(chart, `filter-${chart.node.children.length}`, { filter: config, ...more });
  const rule = (more: gw.HttpRule) => site.addRule({ matches: [gw.Match.prefix("/a")], backends: [cart], ...more });
  return { app, chart, gateway, http, cart, site, filter, rule };
}

const limit = (requests: number) => gw.FilterConfig.localRateLimit({ requests });
const office = gw.FilterConfig.rbac({ policies: [{ name: "office", principals: [{ cidr: "192.0.2.0/24" }] }] });

/** Apps for which 0.4.0 had no warning, by a part of today's. */
const later: Readonly<Record<string, (shop: ReturnType<typeof createShop>) => unknown>> = {
  "missing-weight": ({ rule, cart, chart }) => rule({ backends: [{ name: cart, weight: 9 }, serve(chart, "next")] }),
  "plain-password": ({ chart, http, gateway, filter }) => [
    new gw.HttpsRedirect(chart, "redirect", { parents: [http] }),
    filter(login, { targets: [gateway] }),
  ],
  "redirects to port 8443": ({ chart, http }) =>
    new gw.HttpsRedirect(chart, "redirect", { parents: [http], port: 8443 }),
  "slashes of a JavaScript": ({ rule }) => rule({ matches: [gw.Match.regex(String(/^\/a$/))] }),
  "every IPv4 address": ({ filter, site }) =>
    filter(login, { targets: [site], except: [{ clientCIDRs: ["0.0.0.0/0"] }] }),
  "has this class": ({ chart }) => new gw.GatewayClass(chart, "class"),
  "both read": ({ filter, gateway, site }) => [gateway, site].map((each) => filter(login, { targets: [each] })),
  "limits add up": ({ filter, gateway, site }) => [
    filter(limit(1), { targets: [gateway] }),
    filter(limit(9), { targets: [site] }),
  ],
  "can still try passwords": ({ filter, site }) => [login, office].map((each) => filter(each, { targets: [site] })),
  "a new installation": ({ filter, rule }) =>
    rule({
      filters: [
        { type: "URLRewrite", urlRewrite: { path: { type: "ReplaceFullPath", replaceFullPath: "/b" } } },
        filter(office),
      ],
    }),
  "lost-listener-guard": ({ gateway, http, filter }) => [
    gateway.addListener("shop", gw.Listener.http({ hostname: "shop.test" })),
    filter(office, { targets: [http] }),
  ],
  "the CA ": ({ chart, cart }) => {
    const notAfter = new Date(Date.now() + 86_400_000);
    const { certificate } = makeCertificate({ dnsNames: ["ca.test"], authority: true, notAfter });
    new gw.ConfigMap(chart, "ca", { ...named("ca"), data: { "ca.crt": certificate } });
    const validation = { hostname: "cart.test", caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }] };
    return new gw.BackendTlsPolicy(chart, "tls", { spec: { targetRefs: [cart], validation } });
  },
};

describe("a strict app", () => {
  for (const [text, add] of Object.entries(later))
    it(`prints the warning "${text}", and fails for it only with "all"`, () => {
      const [some, all] = [createShop(true), createShop("all")];
      for (const shop of [some, all]) add(shop);
      assert.match(printedBy(some.app), new RegExp(`^warning: .*${text}`, "m"));
      assert.throws(() => printedBy(all.app), new RegExp(text));
    });

  for (const strict of [true, "all"] as const)
    it(`fails for a warning of 0.4.0 with ${strict}`, () => {
      const { app, filter } = createShop(strict);
      filter(login);
      assert.throws(() => printedBy(app), /\[no-effect\]/);
    });
});
