/** The server refused a request; the message is for the user. */
class Rejection extends Error {}

/** Moves the key from the address bar, where others may see it, to the storage of this tab. */
export function takeKey(): void {
  const key = /^#key=([\w-]+)$/.exec(location.hash)?.[1];
  if (key === undefined) return;
  sessionStorage.setItem("key", key);
  history.replaceState(undefined, "", "#map");
}

export async function get(path: string, signal: AbortSignal): Promise<Response> {
  const headers = { authorization: `Bearer ${sessionStorage.getItem("key") ?? ""}` };
  const response = await fetch(`api/${path}`, { headers, signal, credentials: "omit" });
  if (!response.ok) throw new Rejection((await response.text()) || response.statusText);
  return response;
}

export const describeFailure = (error: unknown): string =>
  error instanceof Rejection ? error.message : "Gatewright does not answer. Is the command still running?";
