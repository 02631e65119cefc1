// Operators that watch only some namespaces, with the roles of the chart.
import assert from "node:assert/strict";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { bareManifest } from "../support/manifest.ts";
import { listenerSays, makePlace, patienceMs, type Place, says } from "./support/case-places.ts";
import { useHelmLab } from "./support/helm-lab.ts";
import { gateway, httpListener, httpsListener, route, systemNamespace } from "./support/manifests.ts";

describeInLab("an operator for some namespaces", function () {
  this.timeout(30 * 60_000);
  describeNamespaces();
});

const filter = (name: string, spec: object) => bareManifest("HTTPFilter", name, spec);
const validFilter = filter("valid", {
  headerToMetadata: { rules: [{ header: "x-tenant", metadataKey: "tenant", metadataNamespace: "shop" }] },
});
const invalidFilter = filter("invalid", {
  filter: "no.such.filter",
  typedConfig: { "@type": "type.googleapis.com/x" },
});

function describeNamespaces(): void {
  const { lab, install, answers, operatorLog } = useHelmLab("namespaces");
  const limited = ["--set=watchNamespaces={shop},watchNamespaceLabel=edge=true"];
  let shop: Place;
  let blog: Place;
  let address = "";

  const eventually = (what: string, isSo: () => Promise<boolean>) =>
    poll(what, async () => (await isSo()) || undefined, patienceMs);
  const isValidated = ({ namespace }: Place) =>
    lab.kubectl(["create", "--dry-run=server", "-n", namespace, "--filename=-"], JSON.stringify(invalidFilter)).then(
      () => false,
      (error: unknown) => !String(error).includes("failed calling") && String(error).includes("no.such.filter"),
    );
  const open = { ...httpListener, allowedRoutes: { namespaces: { from: "All" } } };
  const sharedRoute = route("blog", { gateway: "web" });
  const toShop = { ...sharedRoute, spec: { ...sharedRoute.spec, parentRefs: [{ name: "web", namespace: "shop" }] } };

  it("takes over from one for all namespaces, and may then read Secrets only in its own", async () => {
    await install();
    shop = await makePlace({ lab }, "shop");
    await shop.apply(gateway("web", [open]), route("web", { gateway: "web" }));
    address = await shop.serves("web");
    await install(limited);
    blog = await makePlace({ lab }, "blog");
    await blog.apply(gateway("own"), route("own", { gateway: "own" }), toShop);
    await shop.apply(route("later", { gateway: "web" }));
    await answers(address, "later.example", "200");
    await answers(address, "blog.example", "404");
    assert.deepEqual(await blog.made(), []);

    const may = async (scope: string) => {
      const as = `--as=system:serviceaccount:${systemNamespace}:gatewright`;
      return lab.kubectl(["get", "secrets", scope, as]).then(
        () => true,
        () => false,
      );
    };
    const scopes = ["--all-namespaces", "--namespace=blog", "--namespace=shop"];
    assert.deepEqual(await Promise.all(scopes.map(may)), [false, false, true]);
    assert.doesNotMatch(await operatorLog(), /forbidden|cannot/i);
  });

  it("validates only there", async () => {
    await eventually(
      "shop is validated and blog is not",
      async () => (await isValidated(shop)) && !(await isValidated(blog)),
    );
  });

  it("fails closed for a reference into another namespace, whatever that grants, and says why", async () => {
    const group = "gateway.networking.k8s.io";
    const from = ["HTTPRoute", "Gateway"].map((kind) => ({ group, kind, namespace: "shop" }));
    const to = ["Service", "Secret"].map((kind) => ({ group: "", kind }));
    await blog.apply({
      apiVersion: `${group}/v1`,
      kind: "ReferenceGrant",
      metadata: { name: "shop" },
      spec: { from, to },
    });
    const across = route("across", { gateway: "web" });
    const rules = [{ backendRefs: [{ name: "echo", namespace: "blog", port: 8080 }] }];
    const secure = {
      ...httpsListener("a.example", "tls"),
      tls: { certificateRefs: [{ name: "a", namespace: "blog" }] },
    };
    await shop.apply({ ...across, spec: { ...across.spec, rules } }, gateway("web", [open, secure]));
    const why = /Gatewright does not watch namespace blog/;
    await shop.when("httproute/across", says("ResolvedRefs", "False", "RefNotPermitted", why));
    await shop.when("gateway/web", listenerSays("tls", "ResolvedRefs", "False", "RefNotPermitted", why));
    await answers(address, "across.example", "500");
    await shop.apply(gateway("web", [open]));
  });

  it("starts although a namespace with the label lacks its RoleBinding, and logs that", async () => {
    await lab.kubectl(["label", "namespace", "blog", "edge=true"]);
    await install([...limited, "--set=logFormat=json"]);
    assert.match(await operatorLog(), /namespace blog is not watched until a RoleBinding/);
    await answers(address, "web.example", "200");
  });

  slow.it("serves a namespace that gains the label and the RoleBinding", async () => {
    const role = `--clusterrole=gatewright-operator-${systemNamespace}-namespaced`;
    await blog.kubectl("create", "rolebinding", "gatewright", role, `--serviceaccount=${systemNamespace}:gatewright`);
    await answers(await blog.serves("own"), "own.example", "200");
    for (const host of ["blog.example", "across.example"]) await answers(address, host, "200");
    await blog.when("httproute/blog", says("Accepted", "True"));
    await eventually("blog is validated", () => isValidated(blog));
  });

  slow.it("stops serving a namespace that loses the label, and withdraws its Envoys and statuses", async () => {
    await lab.kubectl(["label", "namespace", "blog", "edge-"]);
    await answers(address, "blog.example", "404");
    await answers(address, "across.example", "500");
    await blog.when(
      "gateway/own",
      ({ status }) => status?.conditions?.every(({ reason }) => reason === "Pending") === true,
    );
    await blog.when("httproute/blog", ({ status }) => status?.parents?.length === 0);
    await eventually("the Envoys are gone", async () => (await blog.made()).length === 0);
    await eventually("blog is not validated", async () => !(await isValidated(blog)));
  });

  slow.it("serves it again when the label returns", async () => {
    await lab.kubectl(["label", "namespace", "blog", "edge=true"]);
    await answers(await blog.serves("own"), "own.example", "200");
  });

  slow.it("leaves other namespaces to a second operator, which reports and validates there", async () => {
    const wiki = await makePlace({ lab }, "wiki");
    const values = "controllerName=example.com/wiki,gatewayClass=wiki,userRoles=false,watchNamespaces={wiki}";
    await install([`--set=${values},sharedCrds=false`], "second");
    const own = gateway("wiki");
    await wiki.apply({ ...own, spec: { ...own.spec, gatewayClassName: "wiki" } }, route("wiki", { gateway: "wiki" }));
    await answers(await wiki.serves("wiki"), "wiki.example", "200");
    for (const place of [wiki, shop]) {
      await place.apply(validFilter);
      await place.when("httpfilter/valid", says("Accepted", "True"));
      await eventually(`${place.namespace} is validated`, () => isValidated(place));
    }
    await answers(address, "web.example", "200");
    for (const namespace of [systemNamespace, "second"])
      assert.doesNotMatch(await operatorLog(namespace), /revert|restored/);
  });
}
