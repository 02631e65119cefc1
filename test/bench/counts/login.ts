import { type Answer, eventually, type Target } from "../../support/http-client.ts";
import { patience } from "./counted-gateway.ts";

const cookiesOf = ({ headers }: Answer) =>
  [headers["set-cookie"] ?? []]
    .flat()
    .map((line) => line.replace(/;.*/, ""))
    .filter((cookie) => !/^[^=]*=(deleted)?$/.test(cookie))
    .join("; ");

/** The first hundred logged-in requests or so cost more, by an amount that differs between runs. Call it while nothing is counted. */
export async function warmUpSession(target: Target, headers: Readonly<Record<string, string>>): Promise<void> {
  for (let sent = 0; sent < 200; sent++)
    await eventually(target, "/", ({ status }) => status === 200, { headers, ...patience });
}

/** Waits for the HTTPFilter `login`. Returns a function that logs a new user in, and gives the headers of that session. */
export async function startLogin(target: Target): Promise<() => Promise<{ readonly cookie: string }>> {
  const redirected = (path: string, headers: Record<string, string>) =>
    eventually(target, path, ({ status }) => status === 302, { headers, ...patience });
  const start = await redirected("/", { accept: "text/html" });
  const state = /state=([^&]+)/.exec(String(start.headers["location"]))?.[1];
  const callback = `/oauth2/login/callback?code=1&state=${state}`;
  return async () => ({ cookie: cookiesOf(await redirected(callback, { cookie: cookiesOf(start) })) });
}
