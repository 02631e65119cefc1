// Two defaults need something of a node: without a memory cgroup Envoy does not start, and without TCP signatures it
// connects to no external name. Envoy can do without neither once it is told to use them, so the operator looks at its
// own pod, and takes the other nodes to be alike. Only a clear lack counts.
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Logger } from "../core/lib/index.ts";
import type { TranslationSettings } from "../gatewayapi/index.ts";
import type { OperatorOptions } from "./options.ts";

/** The files that Envoy's monitor looks for. */
const hasMemoryCgroup = (root: string): boolean =>
  ["memory.current", "memory"].some((name) => existsSync(join(root, "sys/fs/cgroup", name)));

function readIfAllowed(path: string): Buffer {
  try {
    return readFileSync(path);
  } catch {
    return Buffer.alloc(0);
  }
}

/** Node cannot set a socket option. But the list of the kernel's functions needs no privilege. */
function whyNoSignatures(root: string): string | undefined {
  if (readIfAllowed(join(root, "proc/sys/crypto/fips_enabled")).includes("1")) return "is in FIPS mode";
  const symbols = readIfAllowed(join(root, "proc/kallsyms"));
  return symbols.includes(" tcp_v4_connect") && !symbols.includes(" tcp_v4_md5_lookup")
    ? "lacks CONFIG_TCP_MD5SIG"
    : undefined;
}

export function settingsForNodes(
  { env, addressFence = true }: Pick<OperatorOptions, "env" | "addressFence">,
  logger: Logger,
  root = "/",
): Pick<TranslationSettings, "fencesExternalNames" | "lacksMemoryCgroup"> {
  const isInPod = env["KUBERNETES_SERVICE_HOST"] !== undefined;
  if (!isInPod) return { fencesExternalNames: addressFence };
  const obstacle = addressFence ? whyNoSignatures(root) : undefined;
  if (obstacle !== undefined)
    logger.warn(
      {},
      `the kernel ${obstacle}, so external names can lead to loopback and link-local addresses; set backends.externalNames: Deny, or limit Envoy's egress`,
    );
  const lacksMemoryCgroup = !hasMemoryCgroup(root);
  if (lacksMemoryCgroup)
    logger.info({}, "containers see no memory cgroup, so proxy.watchContainerMemory is off by default");
  return {
    fencesExternalNames: addressFence && obstacle === undefined,
    ...(lacksMemoryCgroup && { lacksMemoryCgroup }),
  };
}
