// `gatewright import` from a real API server.
import assert from "node:assert/strict";
import { examples, users } from "../import/support/examples.ts";
import { configMap, deployment, objectsOf, secret, toYaml, withSnippets } from "../import/support/ingresses.ts";
import { gatewright } from "../import/support/workspace.ts";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { gatewrightMain } from "../support/commands.ts";

describeInLab("import from a cluster", function () {
  this.timeout(10 * 60_000);
  const { lab, startLab, removeLab } = ownLab("import");
  before(() => startLab());
  after(removeLab);

  it("gives the same bytes as from kubectl get, and changes nothing", async () => {
    for (const name of ["shop", "ingress-nginx"]) await lab.kubectl(["create", "namespace", name]);
    const others = [
      deployment(["--tcp-services-configmap=ingress-nginx/tcp"]),
      configMap("tcp", { 5432: "shop/web:main" }),
      configMap("headers", { "x-from": "cluster" }),
      secret("users", { auth: users }),
    ];
    const config = { ...withSnippets, "add-headers": "ingress-nginx/headers" };
    await lab.kubectl(
      ["create", "--filename=-"],
      toYaml(objectsOf({ ingresses: examples.flatMap(({ ingresses }) => ingresses), config, others })),
    );
    const get = (kinds: string) => lab.kubectl(["get", kinds, "--all-namespaces", "--output=yaml"]);
    const stored = await get("ingress,service,secret");
    const context = (await lab.kubectl(["config", "current-context"])).trim();
    const { stdout, stderr } = await lab.run([
      process.execPath,
      ...gatewrightMain,
      "import",
      "--context",
      context,
      "--kubeconfig",
      lab.kubeconfig,
    ]);
    for (const part of ["x-from", "TCPRoute", "users--sha"])
      assert(stdout.includes(part), `${part} is missing: ${stderr}`);
    assert.equal(
      stdout,
      (await gatewright(["import", "-"], await get("ingress,ingressclass,service,deployment,configmap,secret"))).out,
    );
    assert.equal(await get("ingress,service,secret"), stored);
  });
});
