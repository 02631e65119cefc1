import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { Chart, JsonPatch, Testing } from "cdk8s";
import { parse } from "yaml";
import { parseArguments } from "./arguments.ts";
import { Installation, type InstallationProps } from "./index.ts";
import { resolveInstallOptions } from "./install-options.ts";
import { installationCharts } from "./installation.ts";

const image = "example.com/operator:1";
const install = (props: Partial<InstallationProps> = {}, scope?: Chart) =>
  new Installation(scope ?? Testing.app(), "gatewright", { image, crds: false, ...props });
const resourcesOf = (props: Partial<InstallationProps>) =>
  Testing.synth(install(props)).find(({ kind }) => kind === "Deployment").spec.template.spec.containers[0].resources;

describe("Installation", () => {
  it("has the defaults of the command", () => {
    const parsed = parseArguments(["install", "--image", image]);
    assert.ok(parsed.kind === "install");
    assert.deepEqual(resolveInstallOptions({ image }), resolveInstallOptions(parsed.props));
  });

  it("names no public image with the values of the guide for clusters without internet, which lists them all", () => {
    const guide = readFileSync(new URL("../../docs/guides/air-gapped.md", import.meta.url), "utf8");
    const publicImages = (props: Partial<InstallationProps>) =>
      JSON.stringify(Testing.synth(install({ ...props, mesh: true, rateLimit: true }))).match(/docker\.io[^"]+/g) ?? [];
    const defaults = publicImages({});
    assert.ok(defaults.length > 0);
    for (const name of defaults) assert.ok(guide.includes(`| \`${name}\` |`), name);
    assert.deepEqual(publicImages(parse(/```yaml values\n([^]*?)```/.exec(guide)?.[1] ?? "")), []);
  });

  it("has the objects of all parts unchanged and in their order, and no GatewayClass", () => {
    const props = { image, channel: "none", mesh: true, monitoring: true, rateLimit: true, dashboard: true } as const;
    const options = resolveInstallOptions(props);
    const parts = installationCharts({ ...options, operator: { ...options.operator, operatorCreatesClass: true } });
    const objects = Testing.synth(install({ ...props, crds: true }));
    assert.deepEqual(
      objects,
      parts.flatMap((part) => part.toJson()),
    );
    assert.ok(!objects.some(({ kind }) => kind === "GatewayClass"));
  });

  it("is the same in any scope", () => {
    const outer = new Chart(Testing.app(), "platform", { namespace: "other", labels: { team: "a" } });
    assert.deepEqual(install({}, outer).toJson(), install().toJson());
  });

  it("can be patched", () => {
    const installation = install();
    installation.apiObjects
      .find(({ kind }) => kind === "Deployment")
      ?.addJsonPatch(JsonPatch.add("/spec/paused", true));
    assert.equal(Testing.synth(installation).find(({ kind }) => kind === "Deployment").spec.paused, true);
  });

  it("merges resources with the defaults, as Helm does", () => {
    const requests = { cpu: "100m", memory: "256Mi" };
    assert.deepEqual(resourcesOf({ resources: { limits: { memory: "2Gi" } } }), {
      requests,
      limits: { memory: "2Gi" },
    });
    assert.deepEqual(resourcesOf({ resources: { limits: null } }), { requests });
  });

  it("takes the default for a prop that is undefined", () =>
    assert.deepEqual(
      resolveInstallOptions(Object.assign({ image }, { replicas: undefined, guard: undefined } as object)),
      resolveInstallOptions({ image }),
    ));

  it("names a wrong prop", () => {
    const wrong: readonly (readonly [object, RegExp])[] = [
      [{ image: "" }, /image is missing/],
      [{ replicas: 0 }, /replicas/],
      [{ logLevl: "debug" }, /unknown field "logLevl"/],
      [{ namespace: "Edge" }, /namespace "Edge" is not a valid name/],
      [{ channel: "beta" }, /channel must be one of/],
      [{ overlay: "cluster-trust-bundle-ref" }, /overlay needs the channel experimental/],
      [{ extensionCrds: true }, /exclude each other/],
    ];
    for (const [props, message] of wrong) assert.throws(() => install(props), message);
  });
});
