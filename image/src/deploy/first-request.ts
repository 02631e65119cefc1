// The commands that lead from an installation to a request through a Gateway.
import path from "node:path";
import { projectRoot } from "../project.ts";
import type { Installation } from "./arguments.ts";
import { type OperatorDeployment, operatorFlagValue, operatorGatewayClass } from "./operator-options.ts";

const shellQuote = (word: string) =>
  /^[\w@:./=-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;

/** `cwd` is the folder in which the user runs them. */
export function formatFirstRequest(
  operator: OperatorDeployment,
  { context, namespace }: Pick<Installation, "context" | "namespace">,
  cwd: string,
): string {
  const className = operatorGatewayClass(operator);
  if (className === undefined) return "Next, create a GatewayClass, and try an example: examples/README.md\n";
  // An operator always watches its own namespace.
  const watched =
    operatorFlagValue(operator, "watch-namespaces") ??
    (operatorFlagValue(operator, "watch-namespace-label") && namespace);
  const scopeFlags = [context && `--context=${context}`, watched && `--namespace=${watched}`].flatMap(
    (each) => each || [],
  );
  const kubectl = (...words: readonly string[]) => ["kubectl", ...scopeFlags, ...words].map(shellQuote).join(" ");
  const example = path.relative(cwd, path.join(projectRoot, "examples/hello")) || ".";
  const patch = JSON.stringify({ spec: { gatewayClassName: className } });
  const envoy = `deployment/web-${className}`;
  const commands = [
    // Unlike `apply`, this overwrites no object of the same name.
    kubectl("create", "-f", example),
    ...(className === "gatewright" ? [] : [kubectl("patch", "gtw/web", "--type=merge", "--patch", patch)]),
    kubectl("wait", envoy, "--for=create"),
    kubectl("wait", envoy, "deployment/app", "--for=condition=Available", "--timeout=5m"),
    `${kubectl("port-forward", envoy, "8080")} &`,
    "curl --fail --retry 5 --retry-connrefused http://127.0.0.1:8080/hello",
  ];
  return `Send a first request through a Gateway:\n\n${commands.map((line) => `  ${line}\n`).join("")}`;
}
