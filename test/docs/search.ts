// Tries the search of the built site in Chromium: node test/docs/search.ts [SCREENSHOT]. It is not part of the gate.
import path from "node:path";
import { launchBrowser } from "../dashboard/support/browser.ts";

/** What users type, and the page that must come first. */
const phrases = {
  "ip allowlist": "guides/ip-allowlist",
  "whitelist source ip": "guides/ip-allowlist",
  "tls passthrough": "guides/tls-passthrough",
  udproute: "guides/tcp-udp",
  referencegrant: "guides/cross-namespace",
  "multiple certificates sni": "guides/several-certificates",
  "request mirroring": "guides/mirror",
  cors: "guides/cors",
  "strip prefix rewrite": "guides/rewrite",
  "air gapped": "guides/air-gapped",
  "proxy protocol": "guides/load-balancer",
  "real client ip": "guides/load-balancer",
  "http to https redirect": "guides/redirect-to-https",
  "cert-manager": "guides/certificates",
  "sticky sessions": "reference/gateway-api",
  "client certificates": "reference/tls",
  "circuit breaker": "reference/service-policy",
  "access logs": "reference/telemetry",
  "no healthy upstream": "guides/troubleshooting",
  "migrate ingress-nginx": "guides/from-ingress-nginx",
  "websocket timeout": "reference/connections",
  "504 upstream request timeout": "guides/troubleshooting",
  "static ip": "reference/addresses",
  nodeport: "reference/addresses",
  "daemonset hostnetwork": "reference/proxies",
  "max body size": "reference/filters/bodyLimit",
  "413 request entity too large": "guides/troubleshooting",
  "response headers too big": "reference/connections",
  "skip tls verification": "reference/service-policy",
  externalname: "reference/backends",
  "lets encrypt": "guides/certificates",
  "connection coalescing": "guides/several-certificates",
  "upstream connect error": "guides/troubleshooting",
  "escaped slashes": "reference/connections",
  "migrate from ingress-nginx": "guides/from-ingress-nginx",
  websockets: "reference/connections",
  "maintenance mode": "reference/filters/directResponse",
  "remove server header": "reference/filters/headerMutation",
  "https backend": "reference/tls",
  "header too large": "guides/troubleshooting",
  "custom nodeports": "reference/addresses",
};

const site = path.resolve(import.meta.dirname, "../../release/site");
const base = `http://localhost${process.env["SITE_BASE"] ?? "/"}`;
const browser = await launchBrowser();
const faults: string[] = [];
try {
  const page = await browser.newPage({ viewport: { width: 1280, height: 900 } });
  page.setDefaultTimeout(120_000);
  page.on("pageerror", ({ message }) => faults.push(message));
  await page.route("**", (route) => {
    const url = route.request().url();
    if (url.startsWith(base)) return route.fulfill({ path: path.join(site, url.slice(base.length)) });
    faults.push(`the site asks the network for ${url}`);
    return route.abort();
  });
  await page.goto(`${base}docs/concepts/index.html`, { waitUntil: "networkidle" });
  const [screenshot] = process.argv.slice(2);
  if (screenshot !== undefined) await page.screenshot({ path: `${screenshot}-page.png`, fullPage: true });
  await page.getByRole("button", { name: "Search" }).click();
  const first = page.locator("a.result").first();
  for (const [phrase, wanted] of Object.entries(phrases)) {
    await page.getByRole("searchbox").fill("");
    await first.waitFor({ state: "detached" });
    await page.getByRole("searchbox").fill(phrase);
    const found = (await first.getAttribute("href")) ?? "";
    if (!found.includes(`/docs/${wanted}.html`)) faults.push(`"${phrase}" finds ${found}, not ${wanted}`);
  }
  if (screenshot !== undefined) await page.screenshot({ path: `${screenshot}-search.png` });
} finally {
  await browser.close();
}
const report = faults.join("\n") || `each of ${Object.keys(phrases).length} phrases finds its page first`;
process.stdout.write(`${report}\n`);
process.exitCode = faults.length > 0 ? 1 : 0;
