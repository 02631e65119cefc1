import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { machineAuthorities, rejectionMessage, usualCaFile } from "../../core/lib/index.ts";

const timeoutMs = 300_000;

/** Runs `envoy --mode validate`, which opens no port. Returns why Envoy rejects the configuration, or undefined if it accepts it. */
export async function validateConfig(envoy: string, config: object): Promise<string | undefined> {
  // Only this user can enter the folder: the configuration has private keys.
  const folder = await mkdtemp(join(tmpdir(), "gatewright-validate-"));
  try {
    const file = join(folder, "envoy.json");
    await writeFile(file, await withLocalAuthorities(JSON.stringify(config), folder));
    const args = [
      "--mode",
      "validate",
      "-c",
      file,
      "--log-level",
      "critical",
      "--log-format",
      "%v",
      "--concurrency",
      "1",
    ];
    return await new Promise((resolve) => {
      execFile(envoy, args, { maxBuffer: 2 ** 28, timeout: timeoutMs }, (error, _, stderr) => {
        if (error === null) resolve(undefined);
        else if (typeof error.code !== "number") resolve(`Envoy ended with ${error.signal ?? error.code}`);
        else resolve(rejectionMessage(stderr.replace(`error initializing configuration '${file}': `, "")));
      });
    });
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** A configuration names the file of CAs in Envoy's images, which this machine may lack. */
async function withLocalAuthorities(json: string, folder: string): Promise<string> {
  if (existsSync(usualCaFile) || !json.includes(usualCaFile)) return json;
  const file = join(folder, "authorities.pem");
  await writeFile(file, machineAuthorities());
  return json.replaceAll(JSON.stringify(usualCaFile), () => JSON.stringify(file));
}
