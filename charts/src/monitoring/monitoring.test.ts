// Prometheus itself evaluates the queries: https://prometheus.io/docs/prometheus/latest/configuration/unit_testing_rules/
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Testing } from "cdk8s";
import { needProgram } from "../../../test/support/needs.ts";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { OperatorAlerts } from "../operator-monitoring.ts";
import { GrafanaDashboards } from "./dashboards.ts";
import { errorRatioQuery } from "./queries.ts";

type Target = { readonly expr: string; readonly legendFormat?: string; readonly instant?: boolean };
type Panel = { readonly title: string; readonly type: string; readonly targets: readonly [Target] };

const options = { namespace: "system" };

function panel(title: string): Panel {
  const [{ data }] = Testing.synth(new GrafanaDashboards(Testing.app(), "grafana", options));
  const panels = Object.values<string>(data).flatMap((file): readonly Panel[] => JSON.parse(file).panels);
  return panels.find((each) => each.title.startsWith(title)) ?? assert.fail(title);
}

/** Asserts the value of each line of a query, by the labels that `legend` names. */
function assertLines(expr: string, label: string, series: Record<string, string>, lines: Record<string, number>): void {
  const query = expr.replaceAll("$__rate_interval", "5m").replaceAll(/"\$[a-z_]+"/g, '".*"');
  const test = {
    input_series: Object.entries(series).map(([name, values]) => ({ series: name, values })),
    promql_expr_test: [
      {
        expr: `sum by (${label}) (${query})`,
        eval_time: "10m",
        exp_samples: Object.entries(lines).map(([name, value]) => ({ labels: `{${label}="${name}"}`, value })),
      },
    ],
  };
  const folder = temporaryFolder("promql");
  writeFileSync(join(folder, "test.json"), JSON.stringify({ tests: [{ interval: "1m", ...test }] }));
  const { status, stdout, stderr } = spawnSync(needProgram("promtool"), ["test", "rules", join(folder, "test.json")], {
    encoding: "utf8",
  });
  rmSync(folder, { recursive: true });
  assert.equal(status, 0, stdout + stderr);
}

function assertLegend(title: string, series: Record<string, string>, lines: Record<string, number>): void {
  const [{ expr, legendFormat = "" }] = panel(title).targets;
  assertLines(expr, /^\{\{(\w+)\}\}/.exec(legendFormat)?.[1] ?? "", series, lines);
}

describe("the Grafana dashboards", () => {
  it("show the resident memory of Envoys, and say so where they have only the heap", () => {
    const series = {
      'envoy_server_memory_physical_size{namespace="shop", pod="a", gateway="shop/web"}': "9x10",
      'envoy_server_memory_physical_size{namespace="shop", pod="b", gateway="shop/web"}': "8x10",
      'container_memory_working_set_bytes{namespace="shop", pod="a", container="envoy"}': "76x10",
      'container_memory_working_set_bytes{namespace="shop", pod="a"}': "80x10",
      'container_memory_working_set_bytes{namespace="shop", pod="sidecar", container="envoy"}': "50x10",
    };
    assertLegend("Memory of Envoys", series, { a: 76, "b (heap only)": 8 });
  });

  it("count a response that was cut as failed", () => {
    const series = {
      'envoy_gatewright_requests{rule="a", code="200"}': "0+180x10",
      'envoy_gatewright_requests{rule="a", code="503"}': "0+60x10",
      'envoy_gatewright_cut_responses{rule="a"}': "0+60x10",
    };
    assertLines(errorRatioQuery("5m").replaceAll("OF", 'rule="a"'), "rule", series, { a: 0.5 });
  });

  it("name requests without a route", () => {
    const series = {
      'envoy_gatewright_requests{gateway="shop/web", code="404"}': "0+60x10",
      'envoy_gatewright_requests{gateway="shop/web", route_namespace="shop", route_name="cart", rule="0"}': "0+120x10",
    };
    assertLegend("Busiest rules", series, { "no route": 1, "shop/cart rule 0": 2 });
    const legends = ["Busiest", "Failing", "Slowest"].map((title) => panel(title).targets[0].legendFormat);
    assert.equal(new Set(legends).size, 1);
  });

  it("list the objects that are not served now in a table", () => {
    const { type, targets } = panel("Objects that are not served");
    assert.deepEqual([type, targets[0].instant], ["table", true]);
  });
});

describe("the alerts", () => {
  function expressionOf(name: string): string {
    const [{ spec }] = Testing.synth(new OperatorAlerts(Testing.app(), "alerts", options));
    const rules: readonly { readonly alert: string; readonly expr: string }[] = spec.groups[0].rules;
    return rules.find(({ alert }) => alert === name)?.expr ?? assert.fail(name);
  }

  it("name a certificate in its last week, but not before its status warns", () => {
    const hoursLeft = { new6: [144, 120], old6: [23, -1], old90: [167, -169], warned90: [200, -136], over: [-1, -25] };
    const series = Object.entries(hoursLeft).flatMap(([secret, times]) =>
      times.map((hours, index) => [
        `gatewright_certificate_${index === 0 ? "expiry" : "overdue"}_timestamp_seconds{namespace="system", secret="${secret}"}`,
        `${600 + hours * 3_600}x10`,
      ]),
    );
    const firing = { old6: 23 * 3_600, old90: 167 * 3_600, over: -3_600 };
    assertLines(expressionOf("GatewrightCertificateExpires"), "secret", Object.fromEntries(series), firing);
  });

  it("name a filter with stale keys, also if only one replica cannot fetch them", () => {
    const series = {
      'gatewright_httpfilter_keys_stale{namespace="system", pod="a", object="shop/sso"}': "1x10",
      'gatewright_httpfilter_keys_stale{namespace="system", pod="b", object="shop/sso"}': "0x10",
      'gatewright_httpfilter_keys_stale{namespace="system", pod="a", object="shop/fresh"}': "0x10",
    };
    assertLines(expressionOf("GatewrightKeysStale"), "object", series, { "shop/sso": 1 });
  });

  it("name a Gateway whose Envoy has reset streams or closed idle connections", () => {
    const resets = "envoy_envoy_overload_actions_reset_high_memory_stream_count";
    const closing = "envoy_overload_gatewright_close_idle_connections_scale_percent";
    const series = {
      [`${resets}{gateway="shop/resets"}`]: "0x5 7x4",
      [`${closing}{gateway="shop/closes"}`]: "0x5 40 0x3",
      [`${resets}{gateway="shop/calm"}`]: "7x10",
      [`${closing}{gateway="shop/calm"}`]: "0x10",
    };
    const firing = `(${expressionOf("GatewrightEnvoyOverloaded")}) > bool 0`;
    assertLines(firing, "gateway", series, { "shop/resets": 1, "shop/closes": 1 });
  });

  it("name a withdrawn module of this installation", () => {
    const series = {
      'gatewright_module_withdrawn{namespace="system", extension="shop/waf", reason="Crashed"}': "1x10",
      'gatewright_module_withdrawn{namespace="other", extension="blog/waf", reason="Crashed"}': "1x10",
    };
    assertLines(expressionOf("GatewrightModuleWithdrawn"), "extension", series, { "shop/waf": 1 });
  });
});
