// Installs the CRDs of these sources in a lab. An API server needs seconds of CPU to validate them, so only the first lab of a run
// does that. The other labs get the stored CRDs written into their etcd.
import { parseAllDocuments } from "yaml";
import { etcdUrl, type Lab, mustRun } from "../lab/index.ts";
import { untilEstablished } from "../lab/testing/established.ts";
import { poll } from "../support/wait.ts";
import { textOncePerRun } from "../support/make-once.ts";
import { charts } from "./charts-command.ts";

/** A CRD as etcd stores it. Key and value are in base64. */
type Entry = { readonly key: string; readonly value: string };

type Installed = {
  readonly names: readonly string[];
  readonly entries: readonly Entry[];
  /** The objects that come with the CRDs, such as roles. */
  readonly others: readonly object[];
};

export const applyManifests = (lab: Lab, manifests: string): Promise<string> =>
  lab.kubectl(["apply", "--server-side", "--force-conflicts", "--filename=-"], manifests);

const askEtcd = (lab: Lab, method: "range" | "put", body: object) =>
  mustRun(lab.inside(["curl", "-sS", "--fail-with-body", "--data-binary", "@-", `${etcdUrl}/v3/kv/${method}`]), {
    input: JSON.stringify(body),
    env: lab.environment,
  });

/** `flags` are those of `npm run charts -- crds`. */
export async function installCrds(lab: Lab, ...flags: readonly string[]): Promise<void> {
  let isFirst = false;
  const text = await textOncePerRun(`installed crds ${flags.join(" ")}`, async () => {
    isFirst = true;
    return JSON.stringify(await applyAndRead(lab, await charts("crds", ...flags)));
  });
  if (isFirst) return;
  const { names, entries, others } = JSON.parse(text) as Installed;
  for (const entry of entries) await askEtcd(lab, "put", entry);
  await poll("all CRDs are served", async () => {
    const served = (await lab.kubectl(["api-resources", "--output=name"])).split("\n");
    return names.every((name) => served.includes(name)) || undefined;
  });
  await applyManifests(lab, JSON.stringify({ apiVersion: "v1", kind: "List", items: others }));
}

async function applyAndRead(lab: Lab, manifests: string): Promise<Installed> {
  await applyManifests(lab, manifests);
  await untilEstablished(lab);
  const objects = parseAllDocuments(manifests).map((document) => document.toJS());
  const isCrd = ({ kind }: { readonly kind: string }) => kind === "CustomResourceDefinition";
  const names: readonly string[] = objects.filter(isCrd).map(({ metadata }) => metadata.name);
  const entries: Entry[] = [];
  for (const name of names) {
    const key = btoa(`/registry/apiextensions.k8s.io/customresourcedefinitions/${name}`);
    entries.push({ key, value: JSON.parse(await askEtcd(lab, "range", { key })).kvs[0].value });
  }
  return { names, entries, others: objects.filter((object) => !isCrd(object)) };
}
