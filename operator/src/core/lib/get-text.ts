import { get } from "node:http";

const maxLength = 4 * 1024 * 1024;

/**
 * Sends a plain HTTP request, ignoring any configured HTTP proxy. Rejects unless the status is 200 and the body is
 * complete in time.
 */
export const getText = (
  target: { readonly host: string; readonly port: number; readonly path: string },
  timeoutMs: number,
): Promise<string> =>
  new Promise((resolve, reject) => {
    const request = get({ ...target, agent: false, signal: AbortSignal.timeout(timeoutMs) }, (response) => {
      if (response.statusCode !== 200) return void request.destroy(new Error(`status ${response.statusCode}`));
      let text = "";
      response.setEncoding("utf8").on("data", (chunk: string) => {
        text += chunk;
        if (text.length > maxLength) request.destroy(new Error("the response is too large"));
      });
      response.on("end", () => resolve(text)).on("error", reject);
    }).on("error", (error) => reject(error.name === "AbortError" ? new Error("timeout") : error));
  });
