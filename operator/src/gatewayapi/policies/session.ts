// Parses the Gateway API's `sessionPersistence` of a route rule or a backend, which uses a cookie or a header.
import { createHash } from "node:crypto";
import type { HTTPRouteRule } from "@gatewright/crd-types/gateway/v1";
import type { SessionPersistence } from "../../core/ir/index.ts";
import { isFramingHeader, isToken } from "../../core/envoy-facts/index.ts";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import type { Problem } from "../problem.ts";

/** Makes the problem for a field, whose path is relative to `sessionPersistence`. */
type Reject = (field: string, message: string) => Problem;

type SessionSpec = NonNullable<HTTPRouteRule["sessionPersistence"]>;

/**
 * Reads `sessionPersistence`. `owner` identifies the rule or backend, so that each gets a different default cookie
 * name. `at` is the path of the field. https://gateway-api.sigs.k8s.io/geps/gep-1619/
 */
export function parseSession(spec: SessionSpec, owner: string, at: string): SessionPersistence | Problem {
  const reject: Reject = (field, message) => ({ reason: "UnsupportedValue", field: at + field, message });
  const { type = "Cookie" } = spec;
  if (type === "Header") return parseHeaderSession(spec, reject);
  if (type === "Cookie") return parseCookieSession(spec, owner, reject);
  return reject(".type", `${JSON.stringify(type)} is not supported`);
}

function parseHeaderSession({ header, absoluteTimeout }: SessionSpec, reject: Reject): SessionPersistence | Problem {
  const name = header?.name ?? "";
  if (!isToken(name) || isFramingHeader(name) || reservedHeaders.has(name.toLowerCase()))
    return reject(".header.name", `${JSON.stringify(name)} is not a header that can be set`);
  if (absoluteTimeout !== undefined) return reject(".absoluteTimeout", "is supported for permanent cookies only");
  return { kind: "session", carrier: "header", name: name.toLowerCase() };
}

function parseCookieSession(
  { cookie = {}, absoluteTimeout }: SessionSpec,
  owner: string,
  reject: Reject,
): SessionPersistence | Problem {
  const { name = defaultCookieName(owner), path = "/", lifetimeType = "Session" } = cookie;
  if (!isToken(name)) return reject(".cookie.name", `${JSON.stringify(name)} is not a valid cookie name`);
  if (!cookiePathSyntax.test(path)) return reject(".cookie.path", `${JSON.stringify(path)} is not a valid cookie path`);
  const session = { kind: "session", carrier: "cookie", name, path } as const;
  if (lifetimeType === "Session")
    return absoluteTimeout === undefined
      ? session
      : reject(".absoluteTimeout", "is supported for permanent cookies only");
  if (lifetimeType !== "Permanent")
    return reject(".cookie.lifetimeType", `${JSON.stringify(lifetimeType)} is not supported`);
  // Cookies count in seconds.
  const lifetimeSeconds = Math.ceil((parseDurationMs(absoluteTimeout ?? "") ?? 0) / 1000);
  return lifetimeSeconds > 0
    ? { ...session, lifetimeSeconds }
    : reject(".absoluteTimeout", "must be the lifetime of the permanent cookie, such as 1h");
}

const reservedHeaders: ReadonlySet<string> = new Set(["host", "cookie", "set-cookie"]);

/** https://www.rfc-editor.org/rfc/rfc6265#section-4.1.1 */
const cookiePathSyntax = /^\/[\x20-\x3a\x3c-\x7e]*$/;

const defaultCookieName = (owner: string): string =>
  `gatewright-${createHash("sha256").update(owner).digest("hex").slice(0, 16)}`;
