// cert-manager's controllers beside a lab, with Pebble in place of Let's Encrypt.
import { writeFile } from "node:fs/promises";
import path from "node:path";
import type { Block } from "../../docs/examples.ts";
import type { Reader } from "../../examples/reader.ts";
import { addonPrograms, buildPrograms, type Lab, mustRun } from "../../lab/index.ts";
import { untilEstablished } from "../../lab/testing/established.ts";
import { until } from "../../lab/testing/until.ts";
import { makeCertificate } from "../../support/certificates.ts";

/** The programs run in the reader's terminals. `curlHome` gets settings with which curl reaches and trusts shop.example.com. */
export async function installCertManager(lab: Lab, reader: Reader, curlHome: string) {
  const report = (line: string) => void process.stderr.write(`${line}\n`);
  const { "cert-manager": program } = await buildPrograms(addonPrograms, { report });
  const list = ["list", "-m", "-f", "{{.Dir}}", "github.com/cert-manager/cert-manager"];
  const sources = await mustRun(["go", "-C", addonPrograms[0].module, ...list], {
    env: { ...process.env, ...addonPrograms[0].environment },
  });
  await lab.kubectl(["apply", "--server-side", `--filename=${sources.trim()}/deploy/crds`]);
  await untilEstablished(lab);
  await lab.addImage({ match: "acmesolver", files: { "/solver": program }, entrypoint: ["/solver"], user: "1000" });

  const { certificate, privateKey } = makeCertificate({ dnsNames: ["localhost"] });
  const pebble = `https://localhost:14000/dir\n    caBundle: ${btoa(certificate)}`;
  const inTerminal = (command: string) =>
    reader.follow({ language: "console", marks: ["terminal"], text: `$ ${command}\n`, line: 0 });

  /** Each name resolves to `address`. `config` is the value of that name in cert-manager's chart. */
  async function start(address: string, config: object = { gatewayAPI: { enabled: true } }): Promise<void> {
    const dns = "127.0.0.1:8053";
    const settings = { listenAddress: "127.0.0.1:14000", managementListenAddress: "127.0.0.1:15000", httpPort: 80 };
    const json = JSON.stringify({ pebble: { ...settings, certificate: "pebble.pem", privateKey: "pebble.pem" } });
    await writeFile(path.join(reader.folder, "pebble.pem"), certificate + privateKey);
    await writeFile(path.join(reader.folder, "pebble.json"), json);
    const unused = "-defaultIPv6= -http01= -https01= -tlsalpn01= -management=127.0.0.1:8055";
    await inTerminal(`pebble-challtestsrv -dns01=${dns} -defaultIPv4=${address} ${unused}`);
    await inTerminal(`PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 pebble -config=pebble.json -dnsserver=${dns}`);
    const getRoot = ["curl", "-sk", "-o", `${curlHome}/root.pem`, "https://127.0.0.1:15000/roots/0"];
    await until("Pebble's root", () => mustRun(lab.inside(getRoot)));
    await writeFile(`${curlHome}/.curlrc`, `cacert ${curlHome}/root.pem\nresolve shop.example.com:443:${address}\n`);
    const type = { apiVersion: "controller.config.cert-manager.io/v1alpha1", kind: "ControllerConfiguration" };
    await writeFile(path.join(reader.folder, "cert-manager.json"), JSON.stringify({ ...type, ...config }));
    const solver = `--acme-http01-solver-image=acmesolver --acme-http01-solver-nameservers=${dns}`;
    await inTerminal(`${program} --kubeconfig=${lab.kubeconfig} --config=cert-manager.json ${solver}`);
  }

  const withPebble = (block: Block): Block => ({ ...block, text: block.text.replace(/https:\S+directory/, pebble) });
  return { withPebble, start };
}
