// Each interface that users call, as a process in the folder that `project.ts` writes.
import { probe } from "./manifests.ts";

export type Interface = {
  /** The arguments of `gatewright`, or a program that has the variable `app`. */
  readonly run: { readonly command: readonly string[] } | { readonly program: string };
  /** Set for a server, which is stopped once it has served a request. */
  readonly serves?: true;
  /** The exit code that means success. Default: 0. */
  readonly exitCode?: number;
  /** Set if the last release is measured too: at which size, and the arguments that it needs for the same behaviour. */
  readonly inLastRelease?: { readonly routes: number; readonly args: readonly string[] };
};

export function interfacesAt(port: number) {
  const url = `http://${probe.host}:${port}${probe.path}`;
  const asToday = ["--defaults", "0.8"];
  const asserting = (...lines: readonly string[]) => ({
    program: ['import * as assertions from "@gatewright/constructs/assertions";', ...lines].join("\n"),
  });
  const findings = "assertions.Findings.of(app);";
  const routing = `assertions.Routing.of(app).request("${url}").expect({ path: "${probe.path}" });`;
  const exposure = "assertions.Exposure.of(app);";
  return {
    check: { run: { command: ["check", "manifests"] }, inLastRelease: { routes: 5, args: asToday } },
    explain: { run: { command: ["explain", url, "manifests"] }, inLastRelease: { routes: 5000, args: asToday } },
    diff: { run: { command: ["diff", "--fail-on", "none", "manifests", "edited"] } },
    exposure: { run: { command: ["exposure", "manifests"] } },
    translate: { run: { command: ["translate", "manifests"] } },
    analyze: { run: { command: ["analyze", "--envoy-version", "1.41", "manifests"] } },
    // Its report has questions.
    import: { run: { command: ["import", "ingresses"] }, exitCode: 1 },
    "to-typescript": { run: { command: ["to-typescript", "manifests"] }, inLastRelease: { routes: 5000, args: [] } },
    standalone: { run: { command: ["standalone", "manifests"] }, serves: true },
    synthesis: { run: { program: "app.synth();" } },
    "check-of-synthesis": { run: { command: ["check", "dist"] } },
    Findings: { run: asserting(findings) },
    Routing: { run: asserting(routing) },
    Exposure: { run: asserting(exposure) },
    RoutingDiff: { run: asserting('assertions.RoutingDiff.between(app, (await import("./edited.ts")).app);') },
    "synthesis-and-assertions": { run: asserting("app.synth();", findings, routing, exposure) },
    dev: { run: { command: ["dev", "synthesis.ts"] }, serves: true },
    startGateway: {
      run: {
        program: `import { startGateway } from "@gatewright/operator/testing";
await using gateway = await startGateway(app);
while (!(await gateway.fetch("${url}").catch(() => undefined))?.ok) await new Promise((go) => setTimeout(go, 100));`,
      },
    },
  } as const satisfies Record<string, Interface>;
}

export type InterfaceName = keyof ReturnType<typeof interfacesAt>;
