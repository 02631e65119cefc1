// A lab with a release of these sources, which tests install with Helm or kubectl.
import path from "node:path";
import { copyRelease } from "../../conformance/charts-command.ts";
import { imageName, loadImage } from "../../conformance/installation.ts";
import { buildPrograms, helmProgram, type Lab, mustRun, type UpOptions } from "../../lab/index.ts";
import { poll } from "../../support/wait.ts";
import { patienceMs } from "./case-places.ts";
import { systemNamespace } from "./manifests.ts";
import { ownLab } from "../../lab/testing/own-lab.ts";
import { untilNoPodTerminates } from "./terminating-pods.ts";

export type HelmLab = {
  readonly lab: Lab;
  /** The argument of kubectl for a file of the release. */
  readonly file: (name: string) => string;
  /** Installs or upgrades the chart, and waits until only its new pods run. */
  readonly install: (flags?: readonly string[], namespace?: string) => Promise<void>;
  /** Waits until a host answers with a status; 000: not at all. */
  readonly answers: (address: string, host: string, status: string) => Promise<unknown>;
  readonly operatorLog: (namespace?: string) => Promise<string>;
};

const report = () => undefined;

/** Starts the lab before the tests of a suite, and removes it after them. */
export function useHelmLab(name: string, options: UpOptions = {}): HelmLab {
  const { lab, folder, startLab, removeLab } = ownLab(name);
  let helm = "";

  before(async () => {
    ({ helm } = await buildPrograms([helmProgram], { report }));
    await startLab(options);
    const tag = await loadImage(lab, { report, version: "0.1.0" });
    await copyRelease(folder, "0.1.0", `${imageName}:${tag}`);
  });
  after(removeLab);

  return {
    lab,
    file: (file) => `--filename=${path.join(folder, file)}`,
    install: async (flags = [], namespace = systemNamespace) => {
      const home = { HELM_CACHE_HOME: folder, HELM_CONFIG_HOME: folder, HELM_DATA_HOME: folder };
      const chart = ["gatewright", path.join(folder, "gatewright-chart"), `--namespace=${namespace}`];
      const command = [helm, "upgrade", "--install", ...chart, "--create-namespace", "--set=replicas=1", ...flags];
      await mustRun(lab.inside(command), { env: { ...lab.environment, ...home } });
      await lab.kubectl(["rollout", "status", "deployment/gatewright", `--namespace=${namespace}`, "--timeout=240s"]);
      await untilNoPodTerminates(lab, namespace);
    },
    answers: (address, host, status) =>
      poll(
        `${status} from ${host}`,
        async () => {
          const flags = ["--silent", "--max-time", "3", "--output", "/dev/null", "--write-out", "%{http_code}"];
          const { stdout } = await lab.run(["curl", ...flags, "--header", `host: ${host}`, `http://${address}/`]);
          if (stdout !== status) throw new Error(`it is ${stdout}`);
          return true;
        },
        patienceMs,
      ),
    operatorLog: (namespace = systemNamespace) =>
      lab.kubectl(["logs", "deployment/gatewright", `--namespace=${namespace}`]),
  };
}
