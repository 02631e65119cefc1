import type { AdsServer } from "../serve/ads/index.ts";
import type { OperatorIdentity } from "../cluster/identity/index.ts";
import type { HttpEndpoints } from "../core/telemetry/index.ts";
import { messageOf } from "../core/lib/index.ts";
import { StartError } from "./options.ts";

/** Throws a `StartError` that names the option if it cannot listen on the port. */
export async function listenOn(option: string, listen: () => Promise<HttpEndpoints>): Promise<HttpEndpoints> {
  try {
    return await listen();
  } catch (error) {
    throw new StartError(`${option}: ${messageOf(error)}`);
  }
}

/** Listens on all addresses, dual-stack if the host supports it. Resolves to the port. */
export async function listenForProxies(
  ads: Pick<AdsServer, "listen">,
  port: number,
  credentials: OperatorIdentity["credentials"],
): Promise<number> {
  try {
    return await ads.listen(`[::]:${port}`, credentials);
  } catch {
    // Fall back to IPv4. If the port is in use, this fails too and reports it.
    try {
      return await ads.listen(`0.0.0.0:${port}`, credentials);
    } catch (error) {
      throw new StartError(`--ads-port ${port}: ${messageOf(error)}`);
    }
  }
}
