// Constant HTTP and HTTPS load on a Gateway while a test changes the cluster.
import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import type { Lab } from "../../lab/index.ts";
import type { Certificate } from "../../support/certificates.ts";
import { startAskedProgram } from "./asked-program.ts";
import type { SteadyOptions, SteadyCommand, SteadyResult } from "./steady-client.ts";

export type SteadyTarget = Omit<SteadyOptions, "authority"> & {
  /** The certificate that the Gateway must present. */
  readonly certificate: Certificate;
  /** For a file with the certificate. */
  readonly folder: string;
};

export type SteadyLoad = {
  /** Every request that is sent while the work is done must be answered with 200. Returns how many were. */
  readonly steadily: (work: () => Promise<unknown>) => Promise<number>;
  readonly close: () => Promise<void>;
};

export async function startSteadyLoad(lab: Lab, { certificate, folder, ...target }: SteadyTarget): Promise<SteadyLoad> {
  const authority = path.join(folder, `${target.host}.crt`);
  await writeFile(authority, certificate.certificate);
  const script = path.join(import.meta.dirname, "steady-client.ts");
  const client = await startAskedProgram<SteadyCommand, SteadyResult>(lab, script, { ...target, authority });
  return {
    steadily: async (work) => {
      // Discard earlier failures.
      await client.ask({ isCounted: true });
      const startedMs = Date.now();
      const problem = await work().then(
        () => undefined,
        (error: unknown) => ({ error }),
      );
      const { answered, failures } = await client.ask({ isCounted: false });
      assert.deepEqual(
        failures,
        [],
        [`requests failed between ${startedMs} and ${Date.now()}:`, ...failures].join("\n"),
      );
      if (problem !== undefined) throw problem.error;
      assert.ok(answered > 0, "nobody asked");
      return answered;
    },
    close: client.close,
  };
}
