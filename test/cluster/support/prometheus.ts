// A real Prometheus in a lab, configured from the chart's objects as the Prometheus operator would do it:
// https://prometheus-operator.dev/docs/api-reference/api/
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import type { Pod, Service } from "@gatewright/crd-types/core/v1";
import { type Lab, mustRun } from "../../lab/index.ts";

type Endpoint = {
  readonly port: string;
  readonly path?: string;
  readonly params?: Readonly<Record<string, readonly string[]>>;
  readonly relabelings?: readonly object[];
  readonly metricRelabelings?: readonly object[];
};

type Rule = { readonly alert: string; readonly expr: string };

/** A ServiceMonitor, PodMonitor or PrometheusRule. */
export type Monitoring = {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec: {
    readonly namespaceSelector?: { readonly any: true };
    readonly selector?: {
      readonly matchLabels?: Readonly<Record<string, string>>;
      readonly matchExpressions?: readonly { readonly key: string; readonly values: readonly string[] }[];
    };
    readonly endpoints?: readonly Endpoint[];
    readonly podMetricsEndpoints?: readonly Endpoint[];
    readonly groups?: readonly { readonly rules: readonly Rule[] }[];
  };
};

const meta = (label: string) => `__meta_kubernetes_${label.replaceAll(/\W/g, "_")}`;
const keep = (label: string, regex: string) => ({ action: "keep", source_labels: [meta(label)], regex });
const copy = (label: string, target: string) => ({ source_labels: [meta(label)], target_label: target });
const inSnakeCase = (relabeling: object) =>
  Object.fromEntries(Object.entries(relabeling).map(([key, value]) => [key.replace("Label", "_label"), value]));

const metaLabels = (prefix: string, labels: Labels = {}): Labels =>
  Object.fromEntries(Object.entries(labels).map(([name, value]) => [meta(prefix + name), value]));

type Targets = Awaited<ReturnType<typeof discover>>;

/**
 * The targets of the roles `pod` and `endpoints`, which Debian's build cannot discover:
 * https://prometheus.io/docs/prometheus/latest/configuration/configuration/#kubernetes_sd_config
 */
async function discover(lab: Lab) {
  const list = async <Item>(kind: string): Promise<readonly Item[]> =>
    JSON.parse(await lab.kubectl(["get", kind, "--all-namespaces", "--output=json"])).items;
  const ofPods = (await list<Pod>("pods")).flatMap(
    ({ metadata: { namespace = "", name = "", labels }, spec, status }) =>
      [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])]
        .flatMap(({ ports = [] }) => ports)
        .map(({ name: port = "", containerPort }) => ({
          targets: [`${status?.podIP}:${containerPort}`],
          labels: {
            ...metaLabels("", { namespace }),
            ...metaLabels("pod_", {
              name,
              ip: status?.podIP ?? "",
              host_ip: status?.hostIP ?? "",
              container_port_name: port,
            }),
            ...metaLabels("pod_label_", labels),
          },
        })),
  );
  const ofServices = (await list<Service>("services")).flatMap(
    ({ metadata: { namespace = "", name = "", labels }, spec }) =>
      (spec?.ports ?? []).flatMap(({ name: port = "", targetPort }) => {
        const wanted = {
          ...metaLabels("", { namespace, pod_container_port_name: String(targetPort) }),
          ...metaLabels("pod_label_", spec?.selector),
        };
        const own = {
          ...metaLabels("", { service_name: name, endpoint_port_name: port }),
          ...metaLabels("service_label_", labels),
        };
        return ofPods
          .filter((pod) => Object.entries(wanted).every(([label, value]) => pod.labels[label] === value))
          .map((pod) => ({ ...pod, labels: { ...pod.labels, ...own } }));
      }),
  );
  return { ofPods, ofServices };
}

function scrapeConfigs({ kind, metadata: { name, namespace }, spec }: Monitoring, targets: Targets) {
  const isForPods = kind === "PodMonitor";
  const { matchLabels = {}, matchExpressions = [] } = spec.selector ?? {};
  const selector = [
    ...Object.entries(matchLabels).map(([key, value]) => ({ key, values: [value] })),
    ...matchExpressions,
  ];
  return (spec.podMetricsEndpoints ?? spec.endpoints ?? []).map((endpoint, index) => ({
    job_name: `${kind}/${name}/${index}`,
    metrics_path: endpoint.path,
    params: endpoint.params,
    static_configs: (isForPods ? targets.ofPods : targets.ofServices).filter(
      ({ labels }) => spec.namespaceSelector?.any ?? labels[meta("namespace")] === namespace,
    ),
    relabel_configs: [
      ...selector.map(({ key, values }) => keep(`${isForPods ? "pod" : "service"}_label_${key}`, values.join("|"))),
      keep(isForPods ? "pod_container_port_name" : "endpoint_port_name", endpoint.port),
      copy("namespace", "namespace"),
      copy("pod_name", "pod"),
      isForPods ? { target_label: "job", replacement: `${namespace}/${name}` } : copy("service_name", "job"),
      ...(endpoint.relabelings ?? []).map(inSnakeCase),
    ],
    metric_relabel_configs: endpoint.metricRelabelings?.map(inSnakeCase),
  }));
}

export type Labels = Readonly<Record<string, string>>;
export type Prometheus = Awaited<ReturnType<typeof startPrometheus>>;

const address = "127.0.0.1:19090";
/** In the lab's network. */
export const prometheusUrl = `http://${address}`;

/** It scrapes the pods that exist now every two seconds, and its alerts fire after four. */
export async function startPrometheus(lab: Lab, folder: string, objects: readonly Monitoring[]) {
  const [config, rules] = [path.join(folder, "prometheus.json"), path.join(folder, "rules.json")];
  const targets = await discover(lab);
  const groups = objects.flatMap(({ spec }) => spec.groups ?? []);
  await writeFile(rules, JSON.stringify({ groups }));
  await mustRun(["promtool", "check", "rules", "--lint-fatal", rules]);
  await writeFile(
    rules,
    JSON.stringify({ groups }, (key, value) => (key === "for" ? "4s" : value)),
  );
  await writeFile(
    config,
    JSON.stringify({
      global: { scrape_interval: "2s", evaluation_interval: "2s" },
      rule_files: [rules],
      scrape_configs: objects.flatMap((object) => scrapeConfigs(object, targets)),
    }),
  );
  await mustRun(["promtool", "check", "config", config]);
  const [program = "", ...args] = lab.inside([
    "prometheus",
    `--config.file=${config}`,
    `--storage.tsdb.path=${path.join(folder, "data")}`,
    `--web.listen-address=${address}`,
  ]);
  const child = spawn(program, args, { stdio: "ignore" });
  const ended = once(child, "exit");

  async function ask<Data>(resource: string, ...options: readonly string[]): Promise<Data> {
    const { stdout, stderr } = await lab.run(["curl", "-sS", `${prometheusUrl}/api/v1/${resource}`, ...options]);
    assert.match(stdout, /^\{"status":"success"/, stdout + stderr);
    return (JSON.parse(stdout) as { readonly data: Data }).data;
  }

  type Sample = { readonly metric: Labels; readonly value: readonly [number, string] };
  type Alert = { readonly labels: Labels; readonly annotations: Labels; readonly state: string };
  return {
    rules: groups.flatMap((group) => group.rules),
    /** The labels of the results that are numbers. */
    query: async (query: string): Promise<readonly Labels[]> => {
      const { result } = await ask<{ result: readonly Sample[] }>("query", "--data-urlencode", `query=${query}`);
      return result.filter(({ value }) => value[1] !== "NaN").map(({ metric }) => metric);
    },
    firing: async () =>
      (await ask<{ alerts: readonly Alert[] }>("alerts")).alerts.filter(({ state }) => state === "firing"),
    close: async () => {
      child.kill();
      await ended;
    },
  };
}
