import { mock } from "node:test";
import { type App, type AppProps, Chart, Testing } from "cdk8s";
import * as gw from "../index.ts";

/** An app in which each warning is an error. */
export function strictApp(settings: gw.ClusterSettings = {}, props: AppProps = {}): App {
  const app = Testing.app(props);
  app.node.setContext("gatewright.dev/check", { strict: "all", ...settings });
  return app;
}

export const chartIn = (app: App, namespace: string, id = namespace): Chart => new Chart(app, id, { namespace });

export const named = (name: string) => ({ metadata: { name } });

export const serve = (chart: Chart, name: string): gw.Service =>
  new gw.Service(chart, name, { ...named(name), spec: { selector: { name }, ports: [{ port: 80 }] } });

export const login = gw.FilterConfig.basicAuth({ usersFrom: gw.Secret.fromName("users") });

/** Synthesizes the app, and returns what it has written to standard error. */
export function printedBy(app: App): string {
  const printed: string[] = [];
  const write = mock.method(process.stderr, "write", (line: string) => printed.push(line));
  try {
    app.synthYaml();
  } finally {
    write.mock.restore();
  }
  return printed.join("");
}
