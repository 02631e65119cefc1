import { hash } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { buffer } from "node:stream/consumers";
import { setTimeout } from "node:timers/promises";
import { getFromMirror, trialDownloadPath } from "../delivery/index.ts";
import { type AccessOptions, readOperatorAccess } from "./operator-access.ts";

export type FetchModuleOptions = AccessOptions & { readonly sha256: string; readonly out: string };

const retryForMs = 60_000;
const retryMs = 200;

/**
 * Downloads a Wasm or dynamic module from the operator, for the pod that test-loads it in Envoy (a trial). It retries
 * for a minute, because the replica that responds may not have the module yet.
 */
export async function fetchModule(options: FetchModuleOptions): Promise<void> {
  const { sha256, out } = options;
  const [access, signal] = [readOperatorAccess(options), AbortSignal.timeout(retryForMs)];
  for (let lastError: unknown; ; await setTimeout(retryMs)) {
    try {
      const { status, body } = await getFromMirror(access, trialDownloadPath(sha256), signal);
      const bytes = await buffer(body);
      if (status !== 200) throw new Error(`the operator answers ${status}`);
      if (hash("sha256", bytes) !== sha256) throw new Error("the operator has sent a different file than requested");
      return await writeFile(out, bytes);
    } catch (error) {
      if (signal.aborted) throw lastError ?? error;
      lastError = error;
    }
  }
}
