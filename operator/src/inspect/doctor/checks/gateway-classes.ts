import type { GatewayClass } from "@gatewright/crd-types/gateway/v1";
import type { Check } from "../cluster-facts.ts";
import { error, orOk, type Result, warning } from "../result.ts";

export const checkGatewayClasses: Check = async ({ served }) => {
  const { classes = [] } = (await served()) ?? {};
  if (classes.length === 0) return [];
  return orOk(classes.flatMap(problemsOf), `each GatewayClass is accepted (${classes.length})`);
};

function problemsOf({ metadata: { name }, spec, status }: GatewayClass): readonly Result[] {
  const accepted = status?.conditions?.find(({ type }) => type === "Accepted");
  const describe = `kubectl describe gatewayclass ${name}`;
  if (accepted === undefined || accepted.status === "Unknown")
    return [
      error(`GatewayClass ${name} waits for its controller`, "see whether the operator is ready, and read its log"),
    ];
  if (accepted.status === "False") {
    const { parametersRef: ref } = spec;
    const advice =
      ref === undefined || accepted.message.startsWith("metadata.")
        ? describe
        : `create or correct ${ref.kind} ${ref.name}, or the class's spec.parametersRef`;
    return [error(`GatewayClass ${name} is not accepted: ${accepted.message}`, advice)];
  }
  return (status?.conditions ?? [])
    .filter((each) => each.status === "False")
    .map(({ type, message }) => warning(`GatewayClass ${name} has ${type}: False: ${message}`, describe));
}
