/** The server refused a request; the message is for the user. */
class Rejection extends Error {}

/** All tabs share the key, so that a copied address opens in a new one. It is worthless once the command has ended. */
export const storeKey = (key: string): void => localStorage.setItem("key", key);

export async function get(path: string, signal: AbortSignal): Promise<Response> {
  const headers = { authorization: `Bearer ${localStorage.getItem("key") ?? ""}` };
  const response = await fetch(`api/${path}`, { headers, signal, credentials: "omit" });
  if (!response.ok) throw new Rejection((await response.text()) || response.statusText);
  return response;
}

export const describeFailure = (error: unknown): string =>
  error instanceof Rejection
    ? error.message
    : "Gatewright does not answer. If its command has ended, start it again and open the link that it prints.";
