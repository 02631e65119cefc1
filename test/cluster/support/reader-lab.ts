// A lab with Gatewright, and a reader of the manual who has kubectl.
import { symlink, writeFile } from "node:fs/promises";
import { charts } from "../../conformance/charts-command.ts";
import { imageName, loadImage, waitUntilAccepted } from "../../conformance/installation.ts";
import { openReader, type Place } from "../../examples/reader.ts";
import { ownLab } from "../../lab/testing/own-lab.ts";
import { poll } from "../../support/wait.ts";
import { gatewrightMain } from "../../support/commands.ts";
import { systemNamespace } from "./manifests.ts";

/** The lab's `folder` is in the reader's PATH, and the home of its curl. */
export function readerLab(name: string) {
  const own = ownLab(name);
  const { lab, folder } = own;
  const field = (what: string, jsonpath: string) => lab.kubectl(["get", what, `--output=jsonpath={${jsonpath}}`]);
  return {
    ...own,
    field,
    gatewayAddress: () =>
      poll("an address", async () => (await field("gateway/web", ".status.addresses[0].value")) || undefined),
    startLab: async (options?: Parameters<typeof own.startLab>[0]) => {
      await own.startLab(options);
      const kubectl = (await lab.kubectlCommand([])).find((word) => word.endsWith("/kubectl"));
      await symlink(kubectl ?? "", `${folder}/kubectl`);
      const script = `#!/bin/sh\nexec ${[process.execPath, ...gatewrightMain].join(" ")} "$@"\n`;
      await writeFile(`${folder}/gatewright`, script, { mode: 0o755 });
    },
    /** The output of the chart `Installation` with its defaults: the standard channel, and the webhook. */
    install: async () => {
      const tag = await loadImage(lab, { version: "test" });
      const manifests = await charts("install", `--image=${imageName}:${tag}`, "--replicas=1");
      await poll("the installation", () => lab.kubectl(["apply", "--server-side", "--filename=-"], manifests));
      const operator = ["deployment/gatewright", `--namespace=${systemNamespace}`];
      await lab.kubectl(["rollout", "status", ...operator, "--timeout=240s"]);
      await waitUntilAccepted(lab, "gatewright");
    },
    openReader: (place: Pick<Place, "adapt"> = {}) => {
      const environment = { ...lab.environment, PATH: `${folder}:${process.env["PATH"]}`, CURL_HOME: folder };
      return openReader({ ...place, inside: lab.inside, environment });
    },
  };
}

export type ReaderLab = ReturnType<typeof readerLab>;
