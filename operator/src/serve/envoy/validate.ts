import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { devNull, tmpdir } from "node:os";
import { join } from "node:path";
import { defaultCaFile, isFields, systemCaBundle } from "../../core/lib/index.ts";
import { rejectionMessage } from "../../core/envoy-facts/index.ts";

const timeoutMs = 300_000;

/** Runs `envoy --mode validate`, which opens no port. Returns why Envoy rejects the configuration, or undefined if it accepts it. */
export async function validateConfig(envoy: string, config: object): Promise<string | undefined> {
  // Only this user can enter the folder: the configuration has private keys.
  const folder = await mkdtemp(join(tmpdir(), "gatewright-validate-"));
  try {
    const file = join(folder, "envoy.json");
    await writeFile(file, await withLocalCaFile(JSON.stringify(config, withoutLogFiles), folder));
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
      execFile(envoy, args, { maxBuffer: 2 ** 28, timeout: timeoutMs }, (error, stdout, stderr) => {
        // Envoy prints its verdict before it frees the configuration, and in this mode it can crash while it does so.
        const [stderrBeforeCrash = ""] = stderr.split(/^Caught \w/m);
        const prefix = `error initializing configuration '${file}': `;
        if (error === null || stdout.includes(`configuration '${file}' OK`)) resolve(undefined);
        else if (typeof error.code === "number" || stderrBeforeCrash.includes(prefix))
          resolve(rejectionMessage(stderrBeforeCrash.replace(prefix, "")));
        else resolve(`Envoy ended with ${error.signal ?? error.code}`);
      });
    });
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** Envoy opens log files even in this mode. Their folders are in its pod, and a check must not write to this machine. */
const withoutLogFiles = (_: string, value: unknown): unknown =>
  isFields(value) && value["@type"] === fileLog ? { ...value, path: devNull } : value;

const fileLog = "type.googleapis.com/envoy.extensions.access_loggers.file.v3.FileAccessLog";

/** A configuration names the file of CAs in Envoy's images, which this machine may lack. */
async function withLocalCaFile(json: string, folder: string): Promise<string> {
  if (existsSync(defaultCaFile) || !json.includes(defaultCaFile)) return json;
  const file = join(folder, "authorities.pem");
  await writeFile(file, systemCaBundle());
  return json.replaceAll(JSON.stringify(defaultCaFile), () => JSON.stringify(file));
}
