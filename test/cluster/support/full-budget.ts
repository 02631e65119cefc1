// A namespace that fills the budget of 0.6.0, which charged nothing for retries and timeouts, keeps its routes.
import assert from "node:assert/strict";
import { copyRelease } from "../../conformance/charts-command.ts";
import { imageName, loadImage, waitUntilAccepted } from "../../conformance/installation.ts";
import { root } from "../../examples/reader.ts";
import { untilEstablished } from "../../lab/testing/established.ts";
import { slow } from "../../lab/testing/lab-mode.ts";
import { ownLab } from "../../lab/testing/own-lab.ts";
import { poll } from "../../support/wait.ts";
import { type Found, makePlace, patienceMs, type Place, says } from "./case-places.ts";
import { untilEachEnvoy } from "./each-envoy.ts";
import { gateway, route, systemNamespace } from "./manifests.ts";
import { buildReleasedVersion } from "./released-version.ts";
import { openGuide, operatorPods, replacing, upgradeCommands } from "./upgrade-guide.ts";

/** Large routes fill most of the budget, and small ones leave less than one rule of it. */
const routes = Array.from({ length: 70 }, (_, index) => {
  const plain = route(`r${100 + index}`, { gateway: "web" });
  const rules = Array.from({ length: index < 16 ? 16 : 1 }, (_rule, at) => ({
    ...plain.spec.rules[0],
    matches: [{ path: { value: `/${at}` } }],
    retry: { attempts: 3, codes: [503] },
    timeouts: { request: "30s", backendRequest: "10s" },
  }));
  return { ...plain, spec: { ...plain.spec, rules } };
});

export function describeFullBudget(commit: string): void {
  const { lab, folder, startLab, removeLab } = ownLab("full-budget");
  const apply = (text: string) => lab.kubectl(["apply", "--server-side", "--filename=-"], text);
  let place: Place;

  async function setBudget(configuration: string): Promise<void> {
    const patch = `--patch=${JSON.stringify({ spec: { namespaceBudget: { configuration } } })}`;
    await lab.kubectl(["patch", "meshconfig/default", `--namespace=${systemNamespace}`, "--type=merge", patch]);
  }

  async function readStatuses() {
    const { items } = JSON.parse(await place.kubectl("get", "httproutes", "--output=json")) as { items: Found[] };
    const namesOf = (isSo: (found: Found) => boolean) => items.filter(isSo).map(({ metadata }) => metadata.name);
    const accepted = namesOf(says("Accepted", "True"));
    const refused = namesOf(says("Accepted", "False", "OverBudget"));
    assert.equal(accepted.length + refused.length, items.length);
    return { accepted, refused };
  }

  const allAnswer = (names: readonly string[], status: string) =>
    untilEachEnvoy(lab, { namespace: "shop", name: "web" }, status.repeat(names.length), async (envoy) => {
      const requests = names.flatMap((name) => ["-o/dev/null", `http://${name}.example/0`]);
      return (await lab.run(["curl", "-sm10", "-w%{http_code}", "--connect-to", `::${envoy}:80`, ...requests])).stdout;
    });

  before(async () => {
    const released = await buildReleasedVersion(commit);
    await startLab({ maxGraceSeconds: 2 });
    await lab.addImage({ match: "gatewright/released", ...released.image });
    await apply(await released.charts("crds", "--channel=experimental", "--extension-crds"));
    await untilEstablished(lab);
    await apply(await released.charts("install", "--no-crds", "--image=gatewright/released:0.1.0"));
    await lab.kubectl(["wait", "--for=create", "gatewayclass/gatewright", "--timeout=240s"]);
    await waitUntilAccepted(lab, "gatewright");
    place = await makePlace({ lab }, "shop");
    await setBudget("1Mi");
    await place.apply(gateway("web"), ...routes);
  });
  after(removeLab);

  slow.it("accepts and serves the same routes, and warns of their cost", async () => {
    await place.when(`httproute/${routes.at(-1)?.metadata.name}`, says("Accepted", "False", "OverBudget"));
    const earlier = await poll("each route has a status", readStatuses, patienceMs);
    await allAnswer(earlier.accepted, "200");

    const image = `${imageName}:${await loadImage(lab, { version: "0.9.0" })}`;
    await copyRelease(folder, "0.9.0", image);
    const commands = await upgradeCommands("upgrade=files");
    const guide = await openGuide(lab, folder);
    const upgrade = () => guide.run(commands, { checkout: root, files: folder, image });
    await replacing(lab, [operatorPods], upgrade).finally(guide.close);

    // Only the new operator writes this warning, and a new Envoy has nothing from the old one.
    await place.when(`httproute/${earlier.accepted.at(-1)}`, says("Accepted", "True", "Accepted", /named defaults/));
    await place.kubectl("delete", "pods", "--selector=gateway.networking.k8s.io/gateway-name=web");
    await allAnswer(earlier.accepted, "200");
    await allAnswer(earlier.refused, "500");
    assert.deepEqual(await readStatuses(), earlier);
    await place.when("gateway/web", says("CostlyNamespaces", "True", "OverBudget", /past it \(\d+ still served\)/));

    // This is the advice of `doctor`.
    await setBudget("8Mi");
    await place.when("gateway/web", says("CostlyNamespaces", "True", "WithinBudget"));
    await lab.kubectl(["annotate", "gatewayclass/gatewright", "gatewright.dev/defaults=0.8", "--overwrite"]);
    await allAnswer([...earlier.accepted, ...earlier.refused], "200");
  });
}
