// Builds the Grafana dashboards of panels.ts. `OF` in a query stands for the selector of a dashboard's variables.
import { Chart } from "cdk8s";
import { ConfigMap } from "@gatewright/constructs/api";
import {
  DashboardBuilder,
  DatasourceVariableBuilder,
  QueryVariableBuilder,
  VariableRefresh,
} from "@grafana/grafana-foundation-sdk/dashboard";
import { DataqueryBuilder, PromQueryFormat } from "@grafana/grafana-foundation-sdk/prometheus";
import { PanelBuilder as TableBuilder } from "@grafana/grafana-foundation-sdk/table";
import { PanelBuilder } from "@grafana/grafana-foundation-sdk/timeseries";
import { VizLegendOptionsBuilder } from "@grafana/grafana-foundation-sdk/common";
import type { Construct } from "constructs";
import type { MonitoringOptions } from "../operator-monitoring.ts";
import { labels, name } from "../operator-options.ts";
import { type DashboardDefinition, type Graph, operatorDashboard, type Table, trafficDashboard } from "./panels.ts";

const datasource = { type: "prometheus", uid: "$datasource" };

function buildTable({ title, query, columns }: Table, selector: string): TableBuilder {
  const target = new DataqueryBuilder().refId("A").expr(query.replaceAll("OF", selector));
  const options = {
    excludeByName: { Time: true, Value: true },
    indexByName: Object.fromEntries(columns.map((label, index) => [label, index])),
  };
  return new TableBuilder()
    .title(title)
    .datasource(datasource)
    .withTarget(target.instant().format(PromQueryFormat.Table))
    .withTransformation({ id: "organize", options })
    .noValue("None")
    .span(12)
    .height(8);
}

function buildGraph({ title, unit, query, legend }: Graph, selector: string): PanelBuilder {
  const target = new DataqueryBuilder().refId("A").expr(query.replaceAll("OF", selector)).legendFormat(legend);
  return new PanelBuilder()
    .title(title)
    .unit(unit)
    .datasource(datasource)
    .withTarget(target)
    .legend(new VizLegendOptionsBuilder().showLegend(true))
    .span(12)
    .height(8);
}

function buildDashboard({ id, variables, panels }: DashboardDefinition): string {
  const dashboard = new DashboardBuilder(`Gatewright: ${id}`)
    .uid(`${name}-${id}`)
    .tags([name])
    .time({ from: "now-1h", to: "now" })
    .refresh("30s")
    .withVariable(new DatasourceVariableBuilder("datasource").type(datasource.type));
  for (const label of variables.labels)
    dashboard.withVariable(
      new QueryVariableBuilder(label)
        .datasource(datasource)
        .query(`label_values(${variables.metric}, ${label})`)
        .refresh(VariableRefresh.OnTimeRangeChanged)
        .multi(true)
        .includeAll(true)
        // This value also matches series without the label, such as those of requests without a route.
        .allValue(".*"),
    );
  const selector = variables.labels.map((label) => `${label}=~"$${label}"`).join(", ");
  for (const [index, panel] of panels.entries()) {
    const built = panel.kind === "table" ? buildTable(panel, selector) : buildGraph(panel, selector);
    dashboard.withPanel(built.id(index + 1));
  }
  return JSON.stringify(dashboard.build(), undefined, 1);
}

/** Dashboards for traffic and for the operator, in a ConfigMap with the label that Grafana's sidecar looks for. */
export class GrafanaDashboards extends Chart {
  constructor(scope: Construct, id: string, { namespace }: MonitoringOptions) {
    super(scope, id);
    new ConfigMap(this, "dashboards", {
      metadata: { name: `${name}-grafana`, namespace, labels: { ...labels, grafana_dashboard: "1" } },
      data: Object.fromEntries(
        [trafficDashboard, operatorDashboard].map((each) => [`${name}-${each.id}.json`, buildDashboard(each)]),
      ),
    });
  }
}
