// The programs that only slow tests need. The gate does not build them.
import { envoyGateway } from "../../bench/cluster/sides/envoy-gateway.ts";
import { pickerProgram } from "../../conformance/inference.ts";
import { buildPrograms } from "../../lab/index.ts";

/**
 * Builds the programs of the slow tests before any lab starts. Otherwise a test builds its program within its own time
 * limit, which is too short while other labs take the cores.
 */
export async function buildSlowPrograms(report: (line: string) => void): Promise<void> {
  await buildPrograms([pickerProgram], { report });
  await envoyGateway(report);
}
