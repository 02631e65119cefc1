import assert from "node:assert/strict";
import { withSetValuesAnnotation } from "../../../charts/src/adjust.ts";
import { readValues, resolveInstallOptions } from "../../../charts/src/install-options.ts";
import { installationCharts } from "../../../charts/src/installation.ts";
import { projectRoot } from "../project.ts";
import { formatFirstRequest } from "./first-request.ts";
import { type OperatorDeployment, operatorGatewayClass, optionsLostByUpgrade } from "./operator-options.ts";

function deploymentOf(values: string, image: string, operatorCreatesClass = true): OperatorDeployment {
  const props = readValues(values, { image });
  if (typeof props === "string") assert.fail(props);
  const options = resolveInstallOptions({ ...props, namespace: "system", crds: false });
  const deployment = installationCharts({ ...options, operator: { ...options.operator, operatorCreatesClass } })
    .flatMap((chart) => chart.toJson())
    .find(({ kind }) => kind === "Deployment");
  return { ...deployment, ...withSetValuesAnnotation(deployment, props) };
}

describe("the commands for a first request", () => {
  const commands = (values: string, context?: string) =>
    formatFirstRequest(deploymentOf(values, "new"), { context, namespace: "system" }, projectRoot);

  it("name the context, and a namespace that the operator watches", () => {
    assert.match(commands("", "a b"), /^ {2}kubectl '--context=a b' create -f examples\/hello$/m);
    assert.match(commands("watchNamespaces: [shop]"), /kubectl --namespace=shop create/);
    assert.match(commands("watchNamespaceLabel: edge=true"), /kubectl --namespace=system create/);
  });

  it("use the installation's class", () =>
    assert.match(commands("gatewayClass: edge"), /"gatewayClassName":"edge"[^]*port-forward deployment\/web-edge/));
});

describe("the options of an installed operator", () => {
  const next = deploymentOf("", "new");

  it("are not lost by a new image, or by leaving the class to the operator", () =>
    assert.deepEqual(optionsLostByUpgrade(deploymentOf("", "old", false), next), []));

  it("are not lost if the installed operator has its namespace in the flag --namespace", () => {
    const installed = JSON.stringify(next).replace("--operator-namespace=", "--namespace=");
    assert.deepEqual(optionsLostByUpgrade(JSON.parse(installed), next), []);
  });

  for (const [values, lost] of Object.entries({
    "mesh: true": "--mesh-namespace=system-mesh",
    "watchNamespaces: [shop]": "--watch-namespaces=shop",
    "controllerName: example.com/edge": "--controller-name=example.com/edge",
    "replicas: 3": "replicas",
    "extraEnv: [{name: HTTPS_PROXY, value: proxy}]": "extraEnv",
    "imagePullSecrets: [{name: registry}]": "imagePullSecrets",
    "resources: {limits: {memory: 2Gi}}": "resources",
  }))
    it(`name what the defaults would change of ${values}`, () =>
      assert.deepEqual(optionsLostByUpgrade(deploymentOf(values, "old"), next), [lost]));

  it("name the class that it creates", () =>
    assert.deepEqual(
      [operatorGatewayClass(next), operatorGatewayClass(deploymentOf("gatewayClass: ''", "new"))],
      ["gatewright", undefined],
    ));
});
