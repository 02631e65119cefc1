// One team's certificates that Envoy rejects, on a port that it shares with a neighbour under load, with two replicas.
import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { describeInLab } from "../lab/testing/lab-mode.ts";
import { poll } from "../support/wait.ts";
import { type Certificate, makeCertificate } from "../support/certificates.ts";
import { bareManifest, manifest } from "../support/manifest.ts";
import { oddKinds } from "../support/odd-certificates.ts";
import { untilEachEnvoy } from "./support/each-envoy.ts";
import { type FaultLab, openFaultLab, steadyGateway } from "./support/fault-lab.ts";
import { gateway, httpListener, httpsListener, meshConfig, secret, systemNamespace } from "./support/manifests.ts";

describeInLab("certificates that Envoy rejects", function () {
  this.timeout(600_000);
  describeRejections();
});

const hostOf = (name: string) => `${name}.example`;
const valid = (name: string) => makeCertificate({ dnsNames: [hostOf(name)] });

function listenerSet(name: string, listeners: readonly string[], options: object = {}) {
  const withOptions = (each: ReturnType<typeof httpsListener>) => ({ ...each, tls: { ...each.tls, options } });
  return bareManifest("ListenerSet", name, {
    parentRef: steadyGateway,
    listeners: listeners.map((each) => withOptions(httpsListener(hostOf(each), each))),
  });
}

/** Each kind comes as a new Secret, and as the renewal of a Secret whose first certificate is valid. */
const cases = oddKinds.flatMap(([kind, { make, says }]) => [
  { name: `new-${kind}`, make, says, isRenewal: false },
  { name: `renewed-${kind}`, make, says, isRenewal: true },
]);
const names = cases.map(({ name }) => name);

function describeRejections(): void {
  let faults: FaultLab;
  const firsts = new Map<string, Certificate>();

  /** Saves certificates or keys for curl, and returns the file. */
  async function saved(name: string, ...texts: readonly string[]): Promise<string> {
    const file = path.join(faults.lab.folder, `${name}.pem`);
    await writeFile(file, texts.join(""));
    return file;
  }

  /** Waits until each Envoy gives each host this status, and its certificate. No route matches, so 404 means served. */
  async function allAnswer(status: string, hosts: ReadonlyMap<string, Certificate>, ...flags: readonly string[]) {
    const trusted = await saved("trusted", ...hosts.values().map(({ certificate }) => certificate));
    const urls = [...hosts.keys()].map((name) => `https://${hostOf(name)}/`);
    await untilEachEnvoy(faults.lab, steadyGateway, status.repeat(hosts.size), async (envoy) => {
      const options = ["--silent", "--max-time", "10", "--write-out", "%{http_code}", "--cacert", trusted, ...flags];
      return (await faults.lab.run(["curl", ...options, "--connect-to", `::${envoy}:443`, ...urls])).stdout;
    });
  }

  type Listeners = readonly {
    name: string;
    conditions: readonly { type: string; status: string; message: string }[];
  }[];
  const oddTeamHears = (check: (message: string, of: (typeof cases)[number]) => void) =>
    poll(
      "the statuses of the odd team's listeners",
      async () => {
        const get = ["get", "listenerset/sites", "--namespace=odd", "--output=jsonpath={.status.listeners}"];
        const listeners = JSON.parse(await faults.lab.kubectl(get)) as Listeners;
        for (const each of cases) {
          const { conditions = [] } = listeners.find(({ name }) => name === each.name) ?? {};
          check(conditions.find(({ type }) => type === "ResolvedRefs")?.message ?? assert.fail(each.name), each);
        }
        return true;
      },
      120_000,
    );

  async function onlyOddTeamIsAffected(step: string): Promise<void> {
    await oddTeamHears((message, { name, says, isRenewal }) => {
      assert.match(message, new RegExp(`Secret odd/${name}: .*${says.source}`));
      assert.equal(message.includes("its last usable certificate stays in effect"), isRenewal, message);
    });
    await allAnswer("404", firsts);
    await faults.says("gateway/steady", { Accepted: "True", Programmed: "True" });

    const added = new Map([[step, valid(step)]]);
    await faults.apply(...added.entries().map((each) => secret(...each)), listenerSet(step, [step]));
    await allAnswer("404", added);
    const issuer = makeCertificate({ dnsNames: [`${step}-ca`], authority: true });
    const client = makeCertificate({ dnsNames: ["client"], issuer });
    await faults.apply(
      manifest("ConfigMap", { name: step }, { data: { "ca.crt": issuer.certificate } }),
      listenerSet(step, [step], { "gatewright.dev/client-ca": `ConfigMap/${step}` }),
    );
    await allAnswer("000", added);
    await allAnswer("404", added, "--cert", await saved("client", client.certificate, client.privateKey));
  }

  before(async function () {
    this.timeout(30 * 60_000);
    faults = await openFaultLab("rejected");
    await faults.lab.kubectl(["create", "namespace", "odd"]);
    const shared = gateway("steady", [httpListener, httpsListener("steady.example", "steady")]);
    await faults.apply({ ...shared, spec: { ...shared.spec, allowedListeners: { namespaces: { from: "All" } } } });
    for (const { name, isRenewal } of cases) if (isRenewal) firsts.set(name, valid(name));
    await faults.applyTo("odd", ...firsts.entries().map((each) => secret(...each)), listenerSet("sites", names));
    await allAnswer("404", firsts);
  });
  after(() => faults?.close());

  it("affect only their own listeners, as new Secrets and as renewals", () =>
    faults.steadily(async () => {
      await faults.applyTo("odd", ...cases.map(({ name, make }) => secret(name, make(hostOf(name)))));
      await faults.applyTo("odd", listenerSet("sites", names, { "gatewright.dev/min-version": "1.3" }));
      await onlyOddTeamIsAffected("after-arrival");
    }));

  it("do not hold back a change of the Gateway's settings", () =>
    faults.steadily(async () => {
      const config = meshConfig();
      await faults.apply({ ...config, spec: { ...config.spec, clients: { tls: { minVersion: "1.3" } } } });
      const asks = async (envoy: string) => {
        const flags = ["--silent", "--insecure", "--tls-max", "1.2", "--connect-to", `::${envoy}:443`];
        return String((await faults.lab.run(["curl", ...flags, "https://steady.example/"])).code);
      };
      const handshakeFailure = "35";
      await untilEachEnvoy(faults.lab, steadyGateway, handshakeFailure, asks);
      await onlyOddTeamIsAffected("after-settings");
    }));

  it("stay with their listeners when the leader and then the Envoys are replaced", () =>
    faults.steadily(async () => {
      await faults.lab.kubectl(["delete", "pod", await faults.leader(), `--namespace=${systemNamespace}`]);
      await faults.rollout("deployment/gatewright", systemNamespace);
      await onlyOddTeamIsAffected("after-leader");
      await faults.kubectl("rollout", "restart", "deployment/steady-gatewright");
      await faults.rollout("deployment/steady-gatewright");
      await onlyOddTeamIsAffected("after-envoys");
    }));

  it("are served as soon as they are repaired", () =>
    faults.steadily(async () => {
      const repaired = new Map(names.map((name) => [name, valid(name)]));
      await faults.applyTo("odd", ...repaired.entries().map((each) => secret(...each)));
      await allAnswer("404", repaired);
      await oddTeamHears((message) => assert.equal(message, ""));
    }));
}
