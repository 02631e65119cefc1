import { createHash } from "node:crypto";
import type { HTTPRouteRule } from "@gatewright/crd-types/gateway/v1";
import type { SessionPersistence } from "../../core/ir/index.ts";
import { isFraming, isToken, parseDurationMs } from "../../core/lib/index.ts";
import type { RuleReport } from "./report.ts";

/** `field` is relative to `sessionPersistence`. */
type Refuse = (field: string, message: string) => undefined;

type Stated = NonNullable<HTTPRouteRule["sessionPersistence"]>;

/**
 * `rule` identifies the rule, so that each rule gets a different default cookie name.
 * https://gateway-api.sigs.k8s.io/geps/gep-1619/
 */
export function translateSession(
  { sessionPersistence }: HTTPRouteRule,
  rule: string,
  report: RuleReport,
): SessionPersistence | undefined {
  if (sessionPersistence === undefined) return undefined;
  function refuse(field: string, message: string): undefined {
    report.refuse(`sessionPersistence${field}`, message);
  }
  const stated = withCurrentNames(sessionPersistence);
  const { type = "Cookie" } = stated;
  if (type === "Header") return sessionByHeader(stated, refuse);
  if (type === "Cookie") return sessionByCookie(stated, rule, refuse);
  return refuse(".type", `${JSON.stringify(type)} is not supported`);
}

/** The fields of a cluster whose CRDs are older than v1.7. */
type Former = { readonly sessionName?: string; readonly cookieConfig?: Stated["cookie"] };

function withCurrentNames({ sessionName: name, cookieConfig, ...stated }: Stated & Former): Stated {
  const named = name === undefined ? undefined : { name };
  return { ...(named && { header: named }), ...stated, cookie: { ...named, ...cookieConfig, ...stated.cookie } };
}

function sessionByHeader({ header, absoluteTimeout }: Stated, refuse: Refuse): SessionPersistence | undefined {
  const name = header?.name ?? "";
  if (!isToken(name) || isFraming(name) || reservedHeaders.has(name.toLowerCase()))
    return refuse(".header.name", `${JSON.stringify(name)} is not the name of a header that can be set`);
  if (absoluteTimeout !== undefined) return refuse(".absoluteTimeout", "is supported for permanent cookies only");
  return { kind: "session", carrier: "header", name: name.toLowerCase() };
}

function sessionByCookie(
  { cookie = {}, absoluteTimeout }: Stated,
  rule: string,
  refuse: Refuse,
): SessionPersistence | undefined {
  const { name = defaultName(rule), path = "/", lifetimeType = "Session" } = cookie;
  if (!isToken(name)) return refuse(".cookie.name", `${JSON.stringify(name)} is not the name of a cookie`);
  if (!pathSyntax.test(path)) return refuse(".cookie.path", `${JSON.stringify(path)} is not the path of a cookie`);
  const session = { kind: "session", carrier: "cookie", name, path } as const;
  if (lifetimeType === "Session")
    return absoluteTimeout === undefined
      ? session
      : refuse(".absoluteTimeout", "is supported for permanent cookies only");
  if (lifetimeType !== "Permanent")
    return refuse(".cookie.lifetimeType", `${JSON.stringify(lifetimeType)} is not supported`);
  // Cookies count in seconds.
  const lifetimeSeconds = Math.ceil((parseDurationMs(absoluteTimeout ?? "") ?? 0) / 1000);
  return lifetimeSeconds > 0
    ? { ...session, lifetimeSeconds }
    : refuse(".absoluteTimeout", "must be the lifetime of the permanent cookie, such as 1h");
}

const reservedHeaders: ReadonlySet<string> = new Set(["host", "cookie", "set-cookie"]);

/** https://www.rfc-editor.org/rfc/rfc6265#section-4.1.1 */
const pathSyntax = /^\/[\x20-\x3a\x3c-\x7e]*$/;

const defaultName = (rule: string): string =>
  `gatewright-${createHash("sha256").update(rule).digest("hex").slice(0, 16)}`;
