import { request } from "node:http";
import { awaitResponse, readUpTo, sumOf } from "../../core/lib/index.ts";

/** The Unix socket of an Envoy's admin interface, which other users cannot access. */
export type AdminAddress = { readonly socketPath: string };

export type AdminResponse = { readonly status: number; readonly body: string };

/**
 * Sends a request to Envoy's admin interface; undefined if there is no response.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/operations/admin
 */
export async function callAdmin(
  { socketPath }: AdminAddress,
  method: "GET" | "POST",
  path: string,
  timeoutMs = 2_000,
): Promise<AdminResponse | undefined> {
  const sent = request({ socketPath, method, path, timeout: timeoutMs, agent: false });
  sent.on("timeout", () => sent.destroy());
  try {
    const response = await awaitResponse(sent.end());
    return { status: response.statusCode ?? 0, body: (await readUpTo(response, Infinity)).toString() };
  } catch {
    return undefined;
  }
}

/** Whether Envoy has its first configuration and accepts traffic. */
export async function isEnvoyReady(admin: AdminAddress): Promise<boolean> {
  return (await callAdmin(admin, "GET", "/ready"))?.status === 200;
}

/** Closes the listeners at once. Running requests continue, and their connections are closed afterwards. */
export async function beginDrain(admin: AdminAddress): Promise<void> {
  // A failed health check makes Envoy respond with `connection: close`, which draining alone does not.
  await callAdmin(admin, "POST", "/healthcheck/fail");
  await callAdmin(admin, "POST", "/drain_listeners");
}

/** The number of running requests; undefined if Envoy does not respond. */
export async function activeRequests(admin: AdminAddress): Promise<number | undefined> {
  const response = await callAdmin(admin, "GET", "/stats?filter=%5Ehttp%5C..*downstream_rq_active%24");
  if (response?.status !== 200) return undefined;
  // Lines look like `http.<prefix>.downstream_rq_active: 1`. The admin interface counts its own requests, too.
  const lines = response.body.split("\n").filter((line) => line !== "" && !line.startsWith("http.admin."));
  return sumOf(lines, (line) => Number(line.slice(line.lastIndexOf(" ") + 1)));
}
