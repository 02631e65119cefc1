// Detects crashes of Envoy in pod statuses, so that a dynamic module that causes them can be rolled back.
import { toLabelValue } from "../cluster/infra/index.ts";
import type { ObjectEvent } from "../cluster/kubernetes/index.ts";
import { configurationOf, type GatewayKey } from "../core/ir/index.ts";
import { fieldOf, fieldsOf, listOf, textOf } from "../core/lib/index.ts";
import type { Crash, EnvoyRuntime } from "../serve/delivery/index.ts";
import { describeCrash } from "../serve/envoy/index.ts";

/**
 * The signals that end a container's first process when it calls `abort()`: SIGSEGV on x64, SIGTRAP on arm64. SIGABRT
 * cannot, because the kernel does not deliver it to process 1.
 */
const abortFallbackSignals = ["SIGSEGV", "SIGTRAP"];

export type RuntimeOf = (gateway: GatewayKey, spec: unknown) => EnvoyRuntime | undefined;

export function findEnvoyCrashes(
  events: readonly ObjectEvent[],
  gateways: () => Iterable<GatewayKey>,
  runtimeIn: RuntimeOf,
): readonly Crash[] {
  return events.flatMap((event): readonly Crash[] => {
    if (event.kind !== "present") return [];
    const statuses = listOf(fieldOf(event.object["status"], "containerStatuses")).map(fieldsOf);
    const { state, lastState } = statuses.find(({ name }) => name === "envoy") ?? {};
    const { exitCode, startedAt, finishedAt } = fieldsOf(
      fieldOf(state, "terminated") ?? fieldOf(lastState, "terminated"),
    );
    const signal = describeCrash(Number(exitCode));
    if (signal === undefined) return [];
    const isFirstProcess = fieldOf(event.object["spec"], "shareProcessNamespace") !== true;
    const mayBeAbort = isFirstProcess && abortFallbackSignals.includes(signal);
    const signalName = mayBeAbort ? `${signal} or SIGABRT` : signal;
    const { namespace, name, labels } = fieldsOf(event.object.metadata);
    const label = fieldOf(labels, "gateway.networking.k8s.io/gateway-name");
    const gateway = [...gateways()].find((key) => {
      const [gatewayNamespace, gatewayName = ""] = key.split("/");
      return gatewayNamespace === namespace && toLabelValue(gatewayName) === label;
    });
    if (gateway === undefined) return [];
    // The time is rounded up, because Kubernetes drops the fraction of a second.
    const atMs = Date.parse(textOf(finishedAt)) + 999;
    const message = `${signalName}; see kubectl logs --previous -n ${textOf(namespace)} ${textOf(name)}, which may show the credentials of a request`;
    const pod = {
      envoy: `${textOf(namespace)}/${textOf(name)}`,
      startedMs: Date.parse(textOf(startedAt)) || 0,
      runtime: runtimeIn(gateway, event.object["spec"]),
    };
    return [{ proxy: configurationOf(gateway), atMs, message, pod, mayBeHang: mayBeAbort || signal === "SIGABRT" }];
  });
}

/** The variables that the operator adds to the class's environment. */
const operatorEnvNames: ReadonlySet<unknown> = new Set(["POD_NAME", "POD_NAMESPACE", "GATEWRIGHT_MEMORY_LIMIT"]);

/**
 * Reads Envoy's image and environment from the pod itself, which may be older than its Gateway's parameters. Undefined
 * if the pod does not state them.
 */
export function runtimeOf(spec: unknown): EnvoyRuntime | undefined {
  const containers = listOf(fieldOf(spec, "containers")).map(fieldsOf);
  const { image, command, env, envFrom } = containers.find(({ name }) => name === "envoy") ?? {};
  const variables = listOf(env)
    .map(fieldsOf)
    .filter(({ name }) => !operatorEnvNames.has(name));
  if (command !== undefined || envFrom !== undefined || variables.some(({ valueFrom }) => valueFrom !== undefined))
    return undefined;
  return {
    image: textOf(image),
    env: Object.fromEntries(variables.map(({ name, value }) => [textOf(name), textOf(value)])),
  };
}
