// Imports a case as its user would, and serves the result in standalone mode. The commands run in this process, which saves their start.
import { mkdir, readdir, readFile, rm, writeFile } from "node:fs/promises";
import path from "node:path";
import { parse, parseAllDocuments, stringify } from "yaml";
import { runCli } from "../../../operator/src/commands/cli/index.ts";
import type { ImportReport, ReportEntry } from "../../../operator/src/migrate/import/report/report.ts";
import { captureIo } from "../../support/capture-io.ts";
import { envoyBinary } from "../../support/envoy.ts";
import { startRateLimitService } from "../../support/rate-limit-service.ts";
import type { KubernetesObject } from "../cluster/objects.ts";
import { hostAddress } from "../cluster/own-network.ts";
import { until } from "../cluster/program.ts";
import { grpcService } from "../traffic/objects.ts";
import { type Case, hasGlobalLimit, sourceClass, testNamespace, usualIssuer } from "./cases.ts";
import { type Observation, observe } from "./client.ts";
import { at, find, nameOf, ofKind, textAt } from "./fields.ts";
import type { Probe } from "./probes.ts";
import type { StandIns } from "./stand-ins.ts";

export type Ours = { readonly notes: readonly ReportEntry[]; readonly observations: readonly Observation[] };

const asYaml = (objects: readonly KubernetesObject[]) =>
  objects.map((one) => stringify(one, { version: "1.1" })).join("---\n");

/** `folder` keeps the input, the import's files and report, and the statuses. */
export async function observeOurs(
  one: Case,
  probes: readonly Probe[],
  standIns: StandIns,
  folder: string,
): Promise<Ours> {
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
  const { notes, written } = await runImport(one, folder);

  await using started = new AsyncDisposableStack();
  const objects = [...one.objects.map((object) => retargeted(object, one)), ...standIns.slicesOf(one), ...written];
  if (hasGlobalLimit(one)) {
    const { port, close } = await startRateLimitService({ GRPC_HOST: hostAddress });
    started.defer(close);
    objects.push(...grpcService("gatewright-ratelimit", port, { namespace: "gatewright-system", port: 8081 }));
  }
  // As `kubectl apply` would, an imported object replaces the one of its name.
  const served = [...new Map(objects.map((object) => [nameOf(object), object])).values()].filter(
    ({ apiVersion }) => !apiVersion.startsWith("gateway.envoyproxy.io/"),
  );
  const addresses = await serve(started, served, folder);
  const observations: Observation[] = [];
  for (const probe of probes) {
    const host = addresses.get(probe.gateway) || "127.0.0.254";
    observations.push(await observe(probe, { host, port: probe.port }, standIns));
  }
  return { notes, observations };
}

async function runImport(one: Case, folder: string) {
  const [input, out, decisions] = [`${folder}/input.yaml`, `${folder}/imported`, `${folder}/decisions.txt`];
  await writeFile(input, asYaml([sourceClass, ...one.objects]));
  async function run(): Promise<readonly ReportEntry[]> {
    const io = captureIo();
    const code = await runCli(
      ["import", input, "--in-place", "--out", out, "--decisions", decisions, "-o", "json"],
      io,
    );
    if (code > 1) throw new Error(`the import has failed: ${io.complaints()}`);
    await writeFile(`${folder}/report.json`, io.written());
    return (JSON.parse(io.written()) as ImportReport).notes;
  }
  let notes = await run();
  // An answer can raise a new question.
  for (const answers = new Set<string>(); ; notes = await run()) {
    const known = answers.size;
    for (const answer of notes.flatMap((note) => answerTo(note, one))) answers.add(answer);
    if (answers.size === known) break;
    await writeFile(decisions, [...answers].join(""));
  }
  const texts = await readAll(out);
  return {
    notes,
    written: texts.flatMap((text) => parseAllDocuments(text).map((each) => each.toJS() as KubernetesObject)),
  };
}

/** Answers the questions whose answer keeps Envoy Gateway's behaviour. The others stay open. */
function answerTo({ question, object, topic }: ReportEntry, one: Case): readonly string[] {
  if (question === undefined) return [];
  if (question.choices["except"]) return [`${question.id}: except\n`];
  // A route of another namespace needs the Secret of the policy that it merges with.
  if (question.choices["deny"] && topic.includes("/") && question.choices["grant"]) return [`${question.id}: grant\n`];
  if (question.choices["ISSUER"]) return [`${question.id}: ${usualIssuer}\n`];
  const isRetargeted = ofKind(one.objects, "BackendTLSPolicy").some(
    (policy) => serviceBehind(policy, one)?.backend === object,
  );
  return topic === "tls" && isRetargeted ? [`${question.id}: ignore\n`] : [];
}

/** The Service of the cluster that the target of a BackendTLSPolicy names, if that target is a Backend. */
function serviceBehind(policy: KubernetesObject, { objects }: Case) {
  const [target] = at(policy, "spec", "targetRefs").filter((one) => textAt(one, "kind") === "Backend");
  const backend = ofKind(objects, "Backend").find(({ metadata }) => metadata.name === textAt(target, "name"));
  const [name, namespace] = textAt(backend, "spec", "endpoints", "fqdn", "hostname").split(".");
  return backend && namespace === testNamespace ? { backend: nameOf(backend), name } : undefined;
}

/** Does what the report asks for: the Service gets the BackendTLSPolicy of the Backend that stood for it. */
function retargeted(object: KubernetesObject, one: Case): KubernetesObject {
  const service = object.kind === "BackendTLSPolicy" ? serviceBehind(object, one) : undefined;
  if (service === undefined) return object;
  const targetRefs = [{ group: "", kind: "Service", name: service.name }];
  return { ...object, spec: { targetRefs, validation: at(object, "spec", "validation")[0] } };
}

async function readAll(folder: string): Promise<readonly string[]> {
  const names = await readdir(folder, { recursive: true }).catch(() => []);
  const files = names.filter((name) => name.endsWith(".yaml")).map((name) => path.join(folder, name));
  return await Promise.all(files.map((file) => readFile(file, "utf8")));
}

/** Returns the address of each Gateway, once nothing is pending. */
async function serve(started: AsyncDisposableStack, objects: readonly KubernetesObject[], folder: string) {
  const [file, statusFolder] = [`${folder}/served.yaml`, `${folder}/statuses`];
  await writeFile(file, asYaml(objects));
  const io = captureIo("", { ...process.env, GATEWRIGHT_CACHE: `${folder}/cache` });
  const endRequest = Promise.withResolvers<() => void>();
  const flags = ["--status-dir", statusFolder, "--envoy", await envoyBinary(), "--concurrency=1", "--drain-seconds=0"];
  const ended = runCli(["standalone", file, ...flags], {
    ...io,
    onEndRequest: (listener) => {
      endRequest.resolve(listener);
      return () => undefined;
    },
  });
  started.defer(async () => {
    // A second request ends the Envoys at once.
    void endRequest.promise.then((end) => [end(), end()]);
    await ended;
    await writeFile(`${folder}/standalone.log`, io.complaints());
  });
  let statuses: readonly KubernetesObject[] = [];
  const isSettled = async () => {
    statuses = (await readAll(statusFolder)).map((text) => parse(text) as KubernetesObject);
    const isPending = find(statuses, "conditions").some((one) => textAt(one, "reason") === "Pending");
    return ofKind(statuses, "Gateway").length === ofKind(objects, "Gateway").length && !isPending;
  };
  await until("standalone mode serves the import", isSettled, { withinMs: 20_000, everyMs: 50, state: io.complaints });
  return new Map(
    ofKind(statuses, "Gateway").map((one) => [one.metadata.name, textAt(at(one, "status", "addresses"), "value")]),
  );
}
