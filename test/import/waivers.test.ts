// An import switches off each protection that would change a converted set-up, and no other.
import assert from "node:assert/strict";
import { importObjects } from "../../operator/src/migrate/import/import.ts";
import { formatImportReport } from "../../operator/src/migrate/import/report/format.ts";
import type { Note } from "../../operator/src/migrate/import/report/notes.ts";
import { objectStates, toReportEntries } from "../../operator/src/migrate/import/report/report.ts";
import { fieldAt, textOf } from "../../operator/src/core/lib/index.ts";
import { closedBypassesOf, translateInputs } from "../../operator/src/inspect/check/index.ts";
import { parseDocuments } from "../support/golden.ts";
import { manifest } from "../support/manifest.ts";
import { importDocuments, settings } from "./support/envoy-gateway.ts";
import { type Installation, objectsOf, toYaml } from "./support/ingresses.ts";
import { parseObjects, usualOptions } from "./support/workspace.ts";

type Imported = { readonly manifests: readonly unknown[]; readonly notes: readonly Note[] };

const translate = (values: readonly unknown[]) =>
  translateInputs([{ name: "imported", values }], {
    ...settings,
    channel: "experimental",
    isComplete: false,
    gatewayClass: "gatewright",
    nowMs: 0,
  }).translated;

/** The acknowledgements as `KIND NAME`. The short report must show each, and they must leave nothing changed. */
function waiversIn({ manifests, notes }: Imported, ...staying: readonly object[]): readonly string[] {
  const entries = toReportEntries(notes);
  const report = {
    hosts: [],
    objects: objectStates(entries),
    notes: entries,
    unreadable: [],
    files: [],
    nextSteps: [],
  };
  const text = formatImportReport(report, "text", false);
  assert.deepEqual(closedBypassesOf(translate([...manifests, ...staying])), []);
  return manifests.flatMap((object) => {
    const name = textOf(fieldAt(object, "metadata", "annotations", "gatewright.dev/acknowledge"));
    if (name === "") return [];
    assert(text.includes(`${textOf(fieldAt(object, "metadata", "name"))} gets the annotation`), text);
    return `${textOf(fieldAt(object, "kind"))} ${name}`;
  });
}

function fromNginx(ingresses: Installation["ingresses"], ...others: readonly object[]): Imported {
  const { files, notes } = importObjects(parseObjects(toYaml(objectsOf({ ingresses, others }))), usualOptions);
  return { manifests: [...files.values()].flatMap((text) => parseDocuments(text)), notes };
}

const http = { name: "http", port: 80, protocol: "HTTP" };
const https = { name: "https", port: 443, protocol: "HTTPS", tls: { certificateRefs: [{ name: "site" }] } };
const gateway = (spec: object = {}) =>
  manifest("Gateway", "web", { spec: { gatewayClassName: "eg", listeners: [http, https], ...spec } });
const route = (name: string, sectionName: string, ...rules: readonly object[]) =>
  manifest("HTTPRoute", name, { spec: { parentRefs: [{ name: "web", sectionName }], rules } });
const to = (name: string, path = "/") => ({ matches: [{ path: { value: path } }], backendRefs: [{ name, port: 80 }] });
const policy = (target: object, spec: object) =>
  manifest("SecurityPolicy", "login", {
    apiVersion: "gateway.envoyproxy.io/v1alpha1",
    spec: { targetRefs: [target], ...spec },
  });
const basicAuth = { users: { name: "users" } };

const sticky = (namespace: string) =>
  manifest(
    "Service",
    { name: "main", namespace },
    { spec: { sessionAffinity: "ClientIP", ports: [{ name: "main", port: 80 }] } },
  );

function clustersOf(values: readonly unknown[]) {
  const { clusters } = translate(values).ir;
  return [...clusters.keys()].flatMap((key) => clusters.get(key) ?? []);
}

describe("the protections that an import from ingress-nginx switches off", function () {
  this.timeout(30_000);
  const host = "shop.example";

  it("passes a client's identity header only if an open path has the same backend", () => {
    const annotations = { "auth-url": "http://auth.shop.svc/check", "auth-response-headers": "x-user" };
    const beside = (backend: string) =>
      fromNginx([
        { host, paths: ["/ P main"], annotations },
        { host, name: "api", paths: [`/api P ${backend}`] },
      ]);
    assert.deepEqual(waiversIn(beside("main")), ["HTTPFilter forged-identity"]);
    assert.deepEqual(waiversIn(beside("other")), []);
  });

  for (const [what, annotations, hasHash] of [
    ["without a policy", {}, false],
    ["with a policy for its port", { "proxy-connect-timeout": "7" }, false],
    ["with a hash of its own", { "upstream-hash-by": "$request_uri" }, true],
  ] as const)
    it(`ignores the affinity of a Service ${what}`, () => {
      const { manifests, notes } = fromNginx([{ host, paths: ["/ P main"], annotations }], sticky("shop"));
      const clusters = clustersOf([...manifests, sticky("shop")]);
      assert.deepEqual(
        clusters.map(({ hasAffinity, traffic }) => traffic?.hashBy?.length ?? hasAffinity),
        [hasHash ? 1 : undefined],
      );
      assert.equal(
        notes.some(({ topic }) => topic === "sessionAffinity"),
        !hasHash,
      );
    });
});

describe("the protections that an import from Envoy Gateway switches off", function () {
  this.timeout(30_000);
  const inPlace = (routes: readonly object[], ...others: readonly object[]) =>
    waiversIn(importDocuments([...routes, ...others], true), ...routes);

  it("passes a client's identity header only if an open route has the same backend", () => {
    const extAuth = { http: { backendRefs: [{ name: "auth", port: 80 }], headersToBackend: ["x-user"] } };
    const beside = (backend: string) =>
      inPlace(
        [route("app", "https", to("main")), route("api", "https", to(backend, "/api"))],
        gateway(),
        policy({ kind: "HTTPRoute", name: "app" }, { extAuth }),
      );
    assert.deepEqual(beside("main"), ["HTTPFilter forged-identity"]);
    assert.deepEqual(beside("other"), []);
  });

  it("passes that header on a rule that skips its login only by another acknowledgement", () => {
    const extAuth = { http: { backendRefs: [{ name: "auth", port: 80 }], headersToBackend: ["x-user"] } };
    const beta = { ...to("main"), matches: [{ path: { value: "/" }, headers: [{ name: "x-beta", value: "1" }] }] };
    const { manifests, files } = importDocuments([
      gateway(),
      route("app", "https", { name: "site", ...to("main") }, beta),
      policy({ kind: "HTTPRoute", name: "app", sectionName: "site" }, { extAuth }),
    ]);
    assert.match(files.get("attach-routes.sh") ?? "", /acknowledge":"hidden-rule"/);
    assert.match(JSON.stringify(manifests), /acknowledge":"forged-identity"/);
  });

  const redirect = route("redirect", "http", {
    filters: [{ type: "RequestRedirect", requestRedirect: { scheme: "https" } }],
  });

  it("asks for a password before the redirect only if the login guards the HTTP listener", () => {
    const guarding = (target: object) =>
      inPlace([redirect, route("app", "https", to("main"))], gateway(), policy(target, { basicAuth }));
    assert.deepEqual(guarding({ kind: "Gateway", name: "web" }), ["HTTPFilter plain-password"]);
    assert.deepEqual(guarding({ kind: "Gateway", name: "web", sectionName: "https" }), []);
  });

  it("reports a redirect that skips its own login, which nothing can prevent", () => {
    const { notes } = importDocuments([
      gateway(),
      redirect,
      policy({ kind: "HTTPRoute", name: "redirect" }, { basicAuth }),
    ]);
    const note = notes.find(({ message }) => message.includes("without asking for a login"));
    assert.deepEqual([note?.verdict, note?.source?.name], ["differs", "redirect"]);
  });

  it("annotates a route with a literal * by the script, or asks the user to", () => {
    const objects = [
      gateway(),
      route("app", "https", to("main")),
      route("admin", "https", to("main", "/admin/*")),
      policy({ kind: "HTTPRoute", name: "admin" }, { basicAuth }),
    ];
    assert.match(importDocuments(objects).files.get("attach-routes.sh") ?? "", / admin .*acknowledge":"literal-path"/);
    const note = importDocuments(objects, true).notes.find(({ message }) => message.includes("literal-path yourself"));
    assert.deepEqual([note?.verdict, note?.source?.name], ["differs", "admin"]);
  });

  it("copies the subject of a client certificate that is not verified", () => {
    const set = [{ name: "x-subject", value: "%DOWNSTREAM_PEER_SUBJECT%" }];
    const filters = [{ type: "RequestHeaderModifier", requestHeaderModifier: { set } }];
    const withMode = (mode: string) => {
      const validation = { mode, caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }] };
      const objects = [
        gateway({ tls: { frontend: { default: { validation } } } }),
        route("app", "https", { ...to("main"), filters }),
      ];
      return waiversIn(importDocuments(objects, true));
    };
    assert.deepEqual(withMode("AllowInsecureFallback"), ["HTTPFilter unverified-header"]);
    assert.deepEqual(withMode("AllowValidOnly"), []);
  });

  it("ignores the affinity of a Service that a route uses", () => {
    const hasAffinity = (backend: string) => {
      const staying = [route("app", "https", to(backend)), sticky("team-a")];
      const { manifests } = importDocuments([gateway(), ...staying], true);
      const hasPolicy = manifests.some((each) => fieldAt(each, "kind") === "ServicePolicy");
      return { hasPolicy, isSticky: clustersOf([...manifests, ...staying]).some((each) => each.hasAffinity) };
    };
    assert.deepEqual(hasAffinity("main"), { hasPolicy: true, isSticky: false });
    assert.deepEqual(hasAffinity("other"), { hasPolicy: false, isSticky: false });
  });
});
