// What the suite of the Inference Extension needs besides a lab with Gatewright. Only a run of that suite builds it.
import path from "node:path";
import { buildPrograms, inferencePoolCrd, type Lab, labPrograms } from "../lab/index.ts";
import { suiteProgram } from "./suite-program.ts";

const module = path.join(import.meta.dirname, "inference");

/** Its go.mod has the versions of the other suite, so that Go compiles their libraries once. */
export const inferenceSuiteProgram = { ...suiteProgram, name: "inference-suite", module } as const;

export const pickerProgram = {
  name: "lwepp",
  module,
  package: "sigs.k8s.io/gateway-api-inference-extension/cmd/lwepp",
  flags: suiteProgram.flags,
  environment: suiteProgram.environment,
  coldMinutes: 4,
} as const;

/** Gives the lab the suite's images and the CRD. The operator is already running, and must notice the CRD. */
export async function prepareInference(lab: Lab, gatewayClass: string, report: (line: string) => void): Promise<void> {
  const echo = labPrograms.filter(({ name }) => name === "echo-basic");
  const built = await buildPrograms([pickerProgram, ...echo], { report });
  for (const [match, name] of [
    ["gateway-api-inference-extension/lwepp", "lwepp"],
    ["k8s-staging-gateway-api/echo-basic", "echo-basic"],
  ] as const)
    await lab.addImage({ match, files: { [`/${name}`]: built[name] }, entrypoint: [`/${name}`] });
  report("installing the CRD of InferencePool");
  await lab.kubectl(["apply", "--server-side", `--filename=${await inferencePoolCrd()}`]);
  const feature = '{.status.supportedFeatures[?(@.name=="SupportInferencePool")].name}';
  await lab.kubectl(["wait", `--for=jsonpath=${feature}`, `gatewayclass/${gatewayClass}`, "--timeout=120s"]);
}
