// Another team's rule rewrites to the paths of a site, and `exposure` says what its requests get: docs/reference/protections.md#rewrites
import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { describeLine, type Line, linesAbout } from "../e2e/laws/lines.ts";
import { filterRef, manifest } from "../support/manifest.ts";
import { addresses } from "../lab/index.ts";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { gatewrightMain } from "../support/commands.ts";
import { makePlace, type Place } from "./support/case-places.ts";
import type { FaultLab } from "./support/fault-lab.ts";
import { gateway, httpListener } from "./support/manifests.ts";
import { useSharedLab } from "./support/shared-lab.ts";

const [api, own] = ["gateway.networking.k8s.io", "config.aether.io/v1"];
const object = (apiVersion: string, kind: string, name: string, spec: object) => ({
  apiVersion,
  kind,
  metadata: { name },
  spec,
});
const rule = (value: string, ...filters: readonly object[]) => ({
  matches: [{ path: { value } }],
  filters,
  backendRefs: [{ name: "echo", namespace: "site", port: 8080 }],
});
const route = (name: string, hosts: readonly string[], ...rules: readonly object[]) =>
  object(`${api}/v1`, "HTTPRoute", name, {
    parentRefs: [{ name: "web", namespace: "site" }],
    hostnames: hosts.map((host) => `${host}.example`),
    rules,
  });
const listener = (name: string) => ({
  ...httpListener,
  name,
  hostname: `${name}.example`,
  allowedRoutes: { namespaces: { from: "All" } },
});

const port = 5003;
const forwardAuth = { backendRef: { name: "auth", port: 80 } };
const ofSite = [
  object("v1", "Service", "auth", { ports: [{ name: "http", port: 80 }] }),
  manifest(
    "EndpointSlice",
    { name: "auth", labels: { "kubernetes.io/service-name": "auth" } },
    { addressType: "IPv4", ports: [{ name: "http", port }], endpoints: [{ addresses: [addresses.node] }] },
  ),
  object(`${api}/v1beta1`, "ReferenceGrant", "german", {
    from: [{ group: api, kind: "HTTPRoute", namespace: "german" }],
    to: [{ group: "", kind: "Service", name: "echo" }],
  }),
  object(own, "HTTPFilter", "login", { forwardAuth }),
  object(own, "HTTPFilter", "members", {
    forwardAuth,
    targetRefs: [{ kind: "Gateway", name: "web", sectionName: "members" }],
  }),
  object(own, "HTTPFilter", "no-metrics", {
    rbac: { action: "DENY", policies: [{ name: "metrics", permissions: [{ pathPrefix: "/metrics" }] }] },
  }),
  gateway("web", [listener("public"), listener("members")]),
  route("public", ["public"], rule("/", filterRef("no-metrics")), rule("/admin", filterRef("login"))),
  route("members", ["members"], rule("/")),
];
const toRoot = { type: "URLRewrite", urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch: "/" } } };

/** It needs a session only for `/admin`, and ends with its input. */
const server = `http.createServer(({ headers }, response) => {
    response.writeHead(headers["x-forwarded-uri"].startsWith("/admin") && !headers.cookie ? 401 : 200).end();
  }).listen(${port}, "${addresses.node}");
  process.stdin.resume().on("end", () => process.exit());`;

describeInLab("a rewrite from another namespace, in a cluster", function () {
  this.timeout(15 * 60_000);
  let faults: FaultLab;
  let auth: ChildProcess | undefined;
  const places: Place[] = [];
  after(async () => {
    auth?.stdin?.end();
    await Promise.all(places.map((place) => place.delete()));
  });
  useSharedLab((lab) => (faults = lab));

  it("gets the responses that exposure predicts", async () => {
    const { lab } = faults;
    const [command = "", ...args] = lab.inside([process.execPath, "-e", server]);
    auth = spawn(command, args, { stdio: ["pipe", "ignore", "inherit"] });
    const [site, german] = [await makePlace(faults, "site"), await makePlace(faults, "german", true)];
    places.push(site, german);
    await site.apply(...ofSite);
    await german.apply(route("german", ["public", "members"], rule("/de", toRoot)));
    const address = await site.serves("web");

    /** The path that the backend gets, or else the status. */
    async function outcomeOf(host: string, path: string, cookie: string): Promise<string> {
      const options = ["-s", "-m", "10", "-w", "\n%{http_code}", "-H", `host: ${host}`, "-H", `cookie:${cookie}`];
      const { stdout } = await lab.run(["curl", ...options, `http://${address}${path}`]);
      return /"path": "(.*)"/.exec(stdout)?.[1] ?? stdout.slice(-3);
    }
    for (const host of ["public.example", "members.example"])
      await poll(`${host} is served`, async () => (await outcomeOf(host, "/de/a", "")) === "/a" || undefined);

    const exposure = [process.execPath, ...gatewrightMain, "exposure", `--kubeconfig=${lab.kubeconfig}`, "-ojson"];
    const { lines }: { readonly lines: readonly Line[] } = JSON.parse((await lab.run(exposure)).stdout);
    for (const [host, path, ...expected] of [
      // What `exposure` says, what a stranger gets, and what a client with a session gets.
      ["public.example", "/de/page", "open", "/page", "/page"],
      ["public.example", "/de/metrics", "no-backend", "403", "403"],
      ["public.example", "/de/admin", "no-backend", "403", "403"],
      ["public.example", "/admin", "guarded", "401", "/admin"],
      ["members.example", "/de/admin", "guarded", "401", "/admin"],
    ] as const) {
      const said = linesAbout(lines, host, { method: "GET", path, query: "", headers: {}, has: "none" });
      const got = [await outcomeOf(host, path, ""), await outcomeOf(host, path, "sid=1")];
      const message = `${host}${path} gets ${got.join(" and ")}:${lines.map(describeLine).join("")}`;
      assert.deepEqual([...said.map(({ access }) => access), ...got], expected, message);
    }
  });
});
