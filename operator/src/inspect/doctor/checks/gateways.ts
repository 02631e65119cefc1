import type { Gateway, GatewayClass } from "@gatewright/crd-types/gateway/v1";
import type { DoctorCheck } from "../cluster-facts.ts";
import { type DoctorResult, error, problemsOrOk, warning } from "../result.ts";

/** Checks that Gateways and their listeners are programmed. `gateway-addresses` checks those without an address. */
export const checkGateways: DoctorCheck = async ({ served }) => {
  const gateways = ((await served())?.gateways ?? []).filter(({ status }) => status?.addresses?.length);
  if (gateways.length === 0) return [];
  return problemsOrOk(
    gateways.flatMap(diagnoseGateway),
    `each Gateway with an address is programmed (${gateways.length})`,
  );
};

function diagnoseGateway({ metadata: { namespace, name }, status }: Gateway): readonly DoctorResult[] {
  const [gateway, describe] = [`Gateway ${namespace}/${name}`, `kubectl -n ${namespace} describe gateway ${name}`];
  const cause = ["Accepted", "Programmed"]
    .map((wanted) => status?.conditions?.find(({ type }) => type === wanted))
    .find((condition) => condition !== undefined && condition.status !== "True");
  if (cause !== undefined) return [error(`${gateway} is not ${cause.type.toLowerCase()}: ${cause.message}`, describe)];
  return (status?.listeners ?? []).flatMap(({ name: listener, conditions }) =>
    conditions
      .filter(({ type, status: value }) => type in failureTexts && value === "False")
      .map(({ type, message }) =>
        warning(`listener ${listener} of ${gateway} ${failureTexts[type]}: ${message}`, describe),
      ),
  );
}

const failureTexts: Readonly<Record<string, string>> = {
  Programmed: "is not programmed",
  HTTP3: "serves no HTTP/3",
  SplitRouteTable: "is slow to change",
};

export const checkGatewayClasses: DoctorCheck = async ({ served }) => {
  const { classes = [] } = (await served()) ?? {};
  if (classes.length === 0) return [];
  return problemsOrOk(classes.flatMap(diagnoseClass), `each GatewayClass is accepted (${classes.length})`);
};

function diagnoseClass({ metadata: { name }, spec, status }: GatewayClass): readonly DoctorResult[] {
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
