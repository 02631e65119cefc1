import assert from "node:assert/strict";
import { ApiObject } from "cdk8s";
import { parseAllDocuments } from "yaml";
import * as gw from "./index.ts";
import { chartIn, named, serve, strictApp } from "./testing/apps.ts";

type Maker = { readonly apiVersion: string; readonly kind: string };

/** The values of each object's annotations, by its name. */
function annotationsWith(settings: gw.ClusterSettings, annotations: Record<string, string> = {}, maker?: Maker) {
  const app = strictApp(settings);
  const chart = chartIn(app, "shop");
  new gw.Namespace(chart, "shop", named("shop"));
  const gateway = new gw.Gateway(chart, "web", { ...named("web"), listeners: { http: gw.Listener.http() } });
  const rules = [{ backends: [serve(chart, "front")] }];
  const route = new gw.HttpRoute(chart, "site", { metadata: { name: "site", annotations }, parents: [gateway], rules });
  const guard = (name: string, targets: NonNullable<gw.HttpFilterOptions["targets"]>) => {
    const keysFrom = maker
      ? new ApiObject(chart, `${name}-keys`, { ...maker, ...named(`${name}-keys`) })
      : new gw.Secret(chart, `${name}-keys`, { ...named(`${name}-keys`), stringData: { a: "key" } });
    new gw.HttpFilter(chart, name, { ...named(name), targets, filter: gw.FilterConfig.apiKeyAuth({ keysFrom }) });
  };
  guard("sso", [gateway]);
  guard("admin", [route]);
  const objects = parseAllDocuments(app.synthYaml()).map((each) => each.toJS().metadata);
  return Object.fromEntries(objects.map((each) => [each.name, Object.values(each.annotations ?? {}).join(" ")]));
}

describe("the setting gitops", () => {
  it("puts guards and their Secrets first, prunes last, and keeps a Gateway with its guards", () => {
    const kept = "Prune=false,Delete=false";
    assert.deepEqual(annotationsWith({ gitops: true }), {
      shop: `${kept} disabled`,
      web: `${kept} disabled`,
      sso: `${kept} -1 disabled`,
      "sso-keys": `${kept} -1 disabled`,
      admin: "PruneLast=true -1",
      "admin-keys": "PruneLast=true -1",
      site: "PruneLast=true",
      front: "",
    });
  });

  for (const maker of [
    { apiVersion: "external-secrets.io/v1", kind: "ExternalSecret" },
    { apiVersion: "bitnami.com/v1alpha1", kind: "SealedSecret" },
  ])
    it(`treats an object of the kind ${maker.kind} like its Secret`, () =>
      assert.deepEqual(annotationsWith({ gitops: true }, {}, maker), annotationsWith({ gitops: true })));

  it("adds to the options that the app states", () => {
    const stated = { "argocd.argoproj.io/sync-options": "ServerSideApply=true" };
    assert.equal(annotationsWith({ gitops: true }, stated)["site"], "ServerSideApply=true,PruneLast=true");
  });

  it("is off by default", () => assert.equal(Object.values(annotationsWith({})).join(""), ""));
});
