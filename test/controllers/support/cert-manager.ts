// cert-manager's controllers beside a lab, with Pebble in place of Let's Encrypt. They run in the reader's terminals.
import { writeFile } from "node:fs/promises";
import path from "node:path";
import type { ReaderLab } from "../../cluster/support/reader-lab.ts";
import type { Block } from "../../docs/examples.ts";
import type { Reader } from "../../examples/reader.ts";
import { certManagerProgram, type Lab, mustRun } from "../../lab/index.ts";
import { untilEstablished } from "../../lab/testing/established.ts";
import { poll } from "../../support/wait.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { inTerminal, pathOf, sourcesOf } from "./cluster.ts";

const dns = "127.0.0.1:8053";

export async function installCertManager({ lab, folder: curlHome }: ReaderLab, reader: Reader) {
  const program = await pathOf(certManagerProgram);
  const sources = await sourcesOf(certManagerProgram, "github.com/cert-manager/cert-manager");
  await lab.kubectl(["apply", "--server-side", `--filename=${sources}/deploy/crds`]);
  await untilEstablished(lab);
  await lab.addImage({ match: "acmesolver", files: { "/solver": program }, entrypoint: ["/solver"], user: "1000" });

  const { certificate, privateKey } = makeCertificate({ dnsNames: ["localhost"] });
  const pebble = `https://localhost:14000/dir\n    caBundle: ${btoa(certificate)}`;

  /** Each name resolves to `address`. The reader's curl then reaches and trusts shop.example.com. */
  async function startPebble(address: string): Promise<void> {
    const settings = { listenAddress: "127.0.0.1:14000", managementListenAddress: "127.0.0.1:15000", httpPort: 80 };
    const json = JSON.stringify({ pebble: { ...settings, certificate: "pebble.pem", privateKey: "pebble.pem" } });
    await writeFile(path.join(reader.folder, "pebble.pem"), certificate + privateKey);
    await writeFile(path.join(reader.folder, "pebble.json"), json);
    const unused = "-defaultIPv6= -http01= -https01= -tlsalpn01= -management=127.0.0.1:8055";
    await inTerminal(reader, `pebble-challtestsrv -dns01=${dns} -defaultIPv4=${address} ${unused}`);
    // A renewal must pass a challenge again.
    const variables = "PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 PEBBLE_AUTHZREUSE=0";
    await inTerminal(reader, `${variables} pebble -config=pebble.json -dnsserver=${dns}`);
    const getRoot = ["curl", "-sk", "-o", `${curlHome}/root.pem`, "https://127.0.0.1:15000/roots/0"];
    await poll("Pebble's root", () => mustRun(lab.inside(getRoot)));
    await writeFile(`${curlHome}/.curlrc`, `cacert ${curlHome}/root.pem\nresolve shop.example.com:443:${address}\n`);
  }

  /** `config` is the value of that name in cert-manager's chart. */
  async function start(config: object): Promise<void> {
    const type = { apiVersion: "controller.config.cert-manager.io/v1alpha1", kind: "ControllerConfiguration" };
    await writeFile(path.join(reader.folder, "cert-manager.json"), JSON.stringify({ ...type, ...config }));
    const solver = `--acme-http01-solver-image=acmesolver --acme-http01-solver-nameservers=${dns}`;
    await inTerminal(reader, `${program} --kubeconfig=${lab.kubeconfig} --config=cert-manager.json ${solver}`);
  }

  const withPebble = (block: Block): Block => ({ ...block, text: block.text.replace(/https:\S+directory/, pebble) });
  return { withPebble, startPebble, start };
}

/** Does what `cmctl renew` does, and waits for the new certificate. */
export async function renew(lab: Lab, name: string, namespace = "default"): Promise<void> {
  const certificate = [`certificate/${name}`, `--namespace=${namespace}`];
  const revision = "jsonpath={.status.revision}";
  const next = Number(await lab.kubectl(["get", ...certificate, `--output=${revision}`])) + 1;
  const value = { type: "Issuing", status: "True", reason: "ManuallyTriggered", message: "renew" };
  const patch = JSON.stringify([{ op: "add", path: "/status/conditions/-", value }]);
  await lab.kubectl(["patch", ...certificate, "--subresource=status", "--type=json", `--patch=${patch}`]);
  await lab.kubectl(["wait", ...certificate, `--for=${revision}=${next}`, "--timeout=180s"]);
}
