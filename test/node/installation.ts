// Gatewright as users install it: the Helm chart of a release, in a namespace with the restricted level.
import path from "node:path";
import type { Pod } from "@gatewright/crd-types/core/v1";
import { manifest } from "../support/manifest.ts";
import { apply, get, helm, kubectl, waitFor } from "./clients.ts";
import { folders } from "./places.ts";
import { step } from "./progress.ts";

export const system = "gatewright-system";

export const restrictedNamespace = (name: string) =>
  manifest("Namespace", { name, labels: { "pod-security.kubernetes.io/enforce": "restricted" } });

export const rollout = (namespace: string, workload: string): Promise<string> =>
  step(`rolling out ${workload}`, () => kubectl(["rollout", "status", "-n", namespace, workload, "--timeout=20m"]));

/** Those that are not being deleted. */
export async function podsOf(namespace: string, selector: string): Promise<readonly Pod[]> {
  const { items } = await get<{ readonly items: readonly Pod[] }>(namespace, "pods", `--selector=${selector}`);
  return items.filter(({ metadata }) => metadata?.deletionTimestamp === undefined);
}

export const operatorPods = (): Promise<readonly Pod[]> => podsOf(system, "app.kubernetes.io/component=operator");

export const restartsOf = (pods: readonly Pod[]): readonly number[] =>
  pods.flatMap(({ status }) => status?.containerStatuses?.map(({ restartCount }) => restartCount) ?? []);

let installed: string | undefined;

/** Installs or upgrades. One replica spares the emulator a start; nothing else differs from the defaults but `values`. */
export async function install(...values: readonly string[]): Promise<void> {
  if (installed === values.join()) return;
  await apply(system, restrictedNamespace(system));
  await step("installing the chart", async () => {
    // The chart refuses to remove the mesh while a MeshConfig enables it.
    if ((await helm("list", "--short", `--namespace=${system}`)) !== "") await configure({});
    const chart = path.join(folders.release, "gatewright-chart");
    const flags = ["replicas=1", ...values].map((value) => `--set=${value}`);
    await helm("upgrade", "--install", "gatewright", chart, `--namespace=${system}`, "--server-side=false", ...flags);
  });
  await rollout(system, "deployment/gatewright");
  installed = values.join();
}

/** Sets the MeshConfig of the class. Its webhook may need a moment after the operator is ready. */
export async function configure(spec: { readonly proxy?: object; readonly [part: string]: unknown }): Promise<void> {
  const reference = { group: "config.aether.io", kind: "MeshConfig", name: "default", namespace: system };
  const config = manifest("MeshConfig", { name: "default" });
  await waitFor("the MeshConfig", () =>
    apply(system, { ...config, spec: { ...spec, proxy: { replicas: 1, ...spec.proxy } } }),
  );
  const patch = JSON.stringify({ spec: { parametersRef: reference } });
  await kubectl(["patch", "gatewayclass/gatewright", "--type=merge", `--patch=${patch}`]);
}

/** As `kubectl rollout restart`, until the earlier pods are gone. */
export async function replacePods(namespace: string, workload: string): Promise<void> {
  await kubectl(["rollout", "restart", "-n", namespace, workload]);
  await rollout(namespace, workload);
  await untilNoneTerminates(namespace);
}

export const untilNoneTerminates = (namespace: string): Promise<true> =>
  waitFor("the earlier pods to end", async () => {
    const times = await kubectl(["get", "pods", "-n", namespace, "--output=jsonpath={..deletionTimestamp}"]);
    return times === "" || undefined;
  });
