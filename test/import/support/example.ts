import { hash } from "node:crypto";
import { type Expectation, type Probe, testLogin } from "../../../operator/src/migrate/import/prove/proof.ts";
import type { TestIngress } from "./ingresses.ts";

/** A path on the example's first host, or a URL. */
type Request = readonly [url: string, expected: Expectation, probe?: Partial<Probe>];

export type Example = {
  readonly title: string;
  readonly ingresses: readonly [TestIngress, ...TestIngress[]];
  readonly requests: readonly Request[];
  /** It needs the controller's Lua, or something else that the plain nginx lacks. */
  readonly isBeyondNginx?: true;
};

export const users = `alice:$apr1$salt$VEpBc9VHGUKwI9.yg13Iu0\n${testLogin.user}:{SHA}${hash("sha1", testLogin.password, "base64")}\n`;

export const at = (service: string, path?: string): Expectation => ({
  status: "200",
  service: `shop/${service}:80`,
  ...(path && { path }),
});
export const status = (code: number, location?: string): Expectation => ({
  status: String(code),
  ...(location && { location }),
});
export const sending = (headers: Probe["headers"], method = "GET") => ({ headers, method });
export const posting = (bodyBytes: number) => ({ method: "POST", bodyBytes });
export const origin = "response access-control-allow-origin";
export const basic = { "auth-type": "basic", "auth-secret": "users", "auth-realm": "Staff" };
export const signedIn = { cookie: "probe-login=path=/oauth2/auth&headers=x-auth-request-user" };
export const moved = { "permanent-redirect": "https://neu.example/start", "permanent-redirect-code": "308" };
export const inside = { "whitelist-source-range": "10.0.0.0/9" };
