// Two operators in one cluster, each with its own namespace, controller name and class.
import assert from "node:assert/strict";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { charts } from "../conformance/charts-command.ts";
import { installCrds } from "../conformance/install-crds.ts";
import { imageName, loadImage } from "../conformance/installation.ts";
import { describeInLab, slow } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { makeCertificate } from "../support/certificates.ts";
import { bareManifest } from "../support/manifest.ts";
import { makePlace, patienceMs, type Place, says } from "./support/case-places.ts";
import { untilEachEnvoyServes } from "./support/each-envoy.ts";
import {
  gateway,
  gatewayClass,
  httpListener,
  httpsListener,
  meshConfig,
  route,
  secret,
  systemNamespace,
} from "./support/manifests.ts";
import { ownLab } from "../lab/testing/own-lab.ts";
import { startSteadyLoad, type SteadyLoad } from "./support/steady-load.ts";

describeInLab("two operators in one cluster", function () {
  this.timeout(30 * 60_000);
  describeOperators();
});

type Side = {
  /** The operator's namespace. */
  readonly system: string;
  readonly className: string;
  readonly options: readonly string[];
  /** The Gateway's namespace. */
  readonly namespace: string;
};

const ours: Side = { system: systemNamespace, className: gatewayClass, options: [], namespace: "ours" };
const theirs: Side = {
  system: "their-system",
  className: "theirs",
  options: ["--namespace=their-system", "--controller-name=example.com/theirs", "--gateway-class=theirs"],
  namespace: "theirs",
};
const sides = [ours, theirs];

/** Only the root namespace may have such a one, and each operator has its own. */
const rootMeshConfig = bareManifest("MeshConfig", "root", {
  telemetry: { accessLog: { format: "%RESPONSE_CODE%\n" } },
});

type AuditEvent = {
  readonly verb: string;
  readonly user: { readonly username: string };
  readonly requestURI: string;
};

function describeOperators(): void {
  const { lab, folder, startLab, removeLab } = ownLab("operators");
  let installed: readonly string[] = [];
  const places = new Map<Side, Place>();
  const loads: SteadyLoad[] = [];

  const placeOf = (side: Side) => places.get(side) ?? assert.fail(`${side.namespace} is missing`);
  const rollout = ({ system }: Side) =>
    lab.kubectl(["rollout", "status", "deployment/gatewright", `--namespace=${system}`, "--timeout=240s"]);

  async function open(side: Side): Promise<void> {
    const host = `${side.namespace}.example`;
    const place = await makePlace({ lab }, side.namespace);
    places.set(side, place);
    const certificate = makeCertificate({ dnsNames: [host] });
    const made = gateway("web", [httpListener, httpsListener(host, "web")]);
    await place.apply(
      meshConfig(),
      secret("web", certificate),
      { ...made, spec: { ...made.spec, gatewayClassName: side.className } },
      route(side.namespace, { gateway: "web" }),
    );
    const address = await place.serves("web");
    await place.kubectl("rollout", "status", "deployment/echo", "--timeout=240s");
    await untilEachEnvoyServes(lab, { namespace: side.namespace, name: "web" }, host);
    const curl = ["curl", "--silent", "--fail", "--max-time", "5", "--header", `host: ${host}`, `http://${address}/`];
    await poll("the Service leads to the Envoys", async () => (await lab.run(curl)).code === 0 || undefined);
    loads.push(await startSteadyLoad(lab, { address, host, certificate, folder }));
  }

  before(async () => {
    await startLab();
    const tag = await loadImage(lab, { version: "test" });
    await installCrds(lab);
    // The roles of users are there once.
    const values = path.join(folder, "values.yaml");
    await writeFile(values, "userRoles: false\n");
    installed = await Promise.all(
      sides.map(({ options }) =>
        charts("install", "--no-crds", `--image=${imageName}:${tag}`, `--values=${values}`, ...options),
      ),
    );
    for (const manifests of installed) await lab.kubectl(["apply", "--server-side", "--filename=-"], manifests);
    for (const side of sides) await rollout(side);
    for (const { system } of sides)
      await poll("the webhook answers", () =>
        lab.kubectl(
          ["apply", "--server-side", `--namespace=${system}`, "--filename=-"],
          JSON.stringify(rootMeshConfig),
        ),
      );
    for (const side of sides) await open(side);
  });
  after(async () => {
    for (const load of loads) await load.close();
    await removeLab();
  });

  /** No request to either Gateway fails meanwhile. */
  const steadily = (work: () => Promise<unknown>) =>
    loads.reduce<() => Promise<unknown>>(
      (inner, { steadily: during }) =>
        () =>
          during(inner),
      work,
    )();
  const takesChanges = async (side: Side, name: string, backend = "echo") => {
    await placeOf(side).apply(route(name, { gateway: "web", backend }));
    const isGood = backend === "echo" ? "True" : "False";
    await placeOf(side).when(`httproute/${name}`, ({ status }) =>
      (status?.parents ?? []).some(({ conditions }) =>
        conditions.some(({ type, status: isSo }) => type === "ResolvedRefs" && isSo === isGood),
      ),
    );
    await placeOf(side).when("gateway/web", says("Programmed", "True"));
  };
  /** The writes of an operator's ServiceAccount. */
  const writesOf = async ({ system }: Side): Promise<readonly string[]> =>
    (await readFile(path.join(lab.folder, "log/audit.log"), "utf8"))
      .split("\n")
      .filter((line) => line.endsWith("}"))
      .map((line) => JSON.parse(line) as AuditEvent)
      .filter(({ user, verb }) => user.username === `system:serviceaccount:${system}:gatewright` && isWrite(verb))
      .map(({ verb, requestURI }) => `${verb} ${requestURI}`);
  const isWrite = (verb: string) => !["get", "list", "watch"].includes(verb);

  it("write only for their own Gateways across restarts, and no request fails", async () => {
    await steadily(async () => {
      for (const side of sides) await takesChanges(side, "good");
      for (const side of sides) await takesChanges(side, "bad", "missing");
      for (const { system } of sides)
        await lab.kubectl(["rollout", "restart", "deployment/gatewright", `--namespace=${system}`]);
      for (const side of sides) await rollout(side);
      for (const side of sides) await takesChanges(side, "after-a-restart");
    });
    for (const { system } of sides) {
      const accepted = ["--for=condition=Accepted", "meshconfig/root", `--namespace=${system}`, "--timeout=60s"];
      await lab.kubectl(["wait", ...accepted]);
    }
    for (const [side, other] of [
      [ours, theirs],
      [theirs, ours],
    ] as const) {
      const writes = await writesOf(side);
      assert.ok(writes.some((line) => line.includes(`/namespaces/${side.namespace}/`)));
      // The status of a MeshConfig outside of their namespaces is written by the one that was here first.
      const foreign = new RegExp(
        `/namespaces/${other.namespace}/(?!meshconfigs/)|/namespaces/${other.system}/|/gatewayclasses/${other.className}\\b`,
      );
      assert.deepEqual(
        writes.filter((line) => foreign.test(line)),
        [],
      );
    }
  });

  slow.it("do not need each other: one is uninstalled, and both Gateways are served on", async () => {
    const lasting = /^kind: (Namespace|GatewayClass)$/m;
    const [, manifests = ""] = installed;
    const removed = manifests.split("\n---\n").filter((text) => !lasting.test(text));
    await steadily(async () => {
      await lab.kubectl(["delete", "--filename=-", "--timeout=120s"], removed.join("\n---\n"));
      await poll(
        "the operator is gone",
        async () =>
          (await lab.kubectl(["get", "pods", `--namespace=${theirs.system}`, "--output=name"])) === ""
            ? true
            : undefined,
        patienceMs,
      );
      await takesChanges(ours, "without-the-other");
    });
    assert.notDeepEqual(await placeOf(theirs).made(), []);
  });
}
