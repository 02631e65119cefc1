// docs/guides/dns.md with external-dns.
import assert from "node:assert/strict";
import { blocksIn, type Reader } from "../examples/reader.ts";
import { externalDnsProgram, mustRun } from "../lab/index.ts";
import { poll } from "../support/wait.ts";
import { marked, pathOf, useCluster } from "./support/cluster.ts";
import { startTraffic } from "./support/traffic.ts";

const host = "shop.example.com";
const blocks = await blocksIn("docs/guides/dns.md");
const [flags = [], shown = []] = ["flags", "records"].map((mark) => marked(blocks, mark)[0]?.text.trim().split("\n"));

describe("the guide to DNS", function () {
  this.timeout(15 * 60_000);
  let reader: Reader | undefined;
  after(() => reader?.close());
  const cluster = useCluster("dns", [externalDnsProgram]);
  const { lab, gatewayAddress } = cluster;
  const example = (name: string) => `--filename=${reader?.folder}/examples/${name}`;

  async function writes(records: string): Promise<void> {
    const program = await pathOf(externalDnsProgram);
    const command = lab.inside([program, ...flags, "--provider=inmemory", `--kubeconfig=${lab.kubeconfig}`]);
    await poll(records, async () => (assert.equal((await mustRun(command)).trim(), records), true));
  }

  before(async () => {
    await cluster.startLab();
    await cluster.install();
    reader = await cluster.openReader({ adapt: (text) => text.replace("hostname: localhost", `hostname: ${host}`) });
  });

  it("shows the records that external-dns writes", async () => {
    for (const [index, name] of ["routing", "teams"].entries()) {
      await lab.kubectl(["apply", example(name)]);
      await writes(shown[index]?.replace("203.0.113.7", await gatewayAddress()) ?? "");
      await lab.kubectl(["annotate", "gateway/web", "external-dns.kubernetes.io/target=203.0.113.7"]);
      await writes(shown[index] ?? "");
      await lab.kubectl(["delete", example(name)]);
      await lab.kubectl([
        "wait",
        "deployment/web-gatewright",
        "service/web-gatewright",
        "--for=delete",
        "--timeout=120s",
      ]);
    }
  });

  it("says which accident takes the record of the recommended set-up, and no stranger passes meanwhile", async () => {
    await lab.kubectl(["apply", example("production")]);
    const address = await gatewayAddress();
    const record = `${host} A ${address}`;
    using traffic = startTraffic(lab, { address, host });
    await traffic.serves("app");
    await writes(record);
    for (const [lost, left] of Object.entries({ "secret/users": record, "httpfilter/login": "" }))
      await traffic.during(`the loss and repair of ${lost}`, async () => {
        await lab.kubectl(["delete", lost]);
        await traffic.settles({ user: "500", stranger: "500" });
        await writes(left);
        await lab.kubectl(["apply", example("production")]);
        await traffic.serves("app");
        await writes(record);
      });
  });
});
