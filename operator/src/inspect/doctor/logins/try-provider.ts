// Tests an OIDC provider with the requests that a login sends, but without a user.
//
// A made-up authorization code tests the client secret, and `prompt=none` tests the redirect URI. We do not use
// `client_credentials`: few such clients may use that grant, and it would issue a real token. The operator does not run
// this test, since each start would cause failures that could get the client blocked. Nor does a pod run it, since
// `doctor` changes nothing in the cluster; so providers inside the cluster cannot be tested.
//
// A tenant chooses the URLs, but an administrator runs this command. So it calls only URLs that the operator may call,
// shows only error codes, and reads another namespace's Secret only for an accepted filter.
import { hash, randomUUID } from "node:crypto";
import type { OIDC } from "@gatewright/crd-types/config/v1";
import { fieldOf, parseJson, Sensitive, textOf } from "../../../core/lib/index.ts";
import { usesDiscovery } from "../../../filters/index.ts";
import { formatList } from "../../../gatewayapi/index.ts";
import { type FetchPolicy, type HttpClient, readLimitedBody } from "../../../modules/index.ts";
import { createProviderClient, fetchProvider } from "../../../providers/index.ts";
import { type DoctorResult, error, ok } from "../result.ts";

export type LoginSettings = {
  /** The OIDC settings. The client ID is filled in even if it comes from a Secret. */
  readonly oidc: OIDC & { readonly clientID: string };
  /** The client secret; undefined for a public client. */
  readonly secret: Sensitive | undefined;
  readonly authorities: string | undefined;
  readonly policies: readonly FetchPolicy[];
  /** For each host, its possible redirect URIs. The provider must know one of them. */
  readonly callbacks: readonly (readonly string[])[];
};

const timeoutMs = 10_000;
const timeoutSignal = () => AbortSignal.timeout(timeoutMs);

/** Throws if the provider does not respond, or has no valid discovery document or keys. */
export async function probeOidcProvider(login: LoginSettings): Promise<readonly DoctorResult[]> {
  const { oidc, authorities, policies, callbacks } = login;
  const needsEndpoints = oidc.authorizationEndpoint === undefined || oidc.tokenEndpoint === undefined;
  const source = {
    id: "",
    refreshMs: 0,
    maxAgeMs: 0,
    ...(usesDiscovery({ ...oidc, needsEndpoints }) && { issuer: oidc.issuer }),
    ...(oidc.keysURL !== undefined && { keysUrl: oidc.keysURL }),
    ...(authorities !== undefined && { authorities }),
  };
  const client = createProviderClient(source, { policies, allowsLoopback: false }, 0);
  const provider = { ...(await fetchProvider(source, client, timeoutSignal(), async () => undefined)), ...oidc };
  const { authorizationEndpoint, tokenEndpoint } = provider;
  if (authorizationEndpoint === undefined || tokenEndpoint === undefined)
    throw new Error("the discovery document has no valid authorization_endpoint and token_endpoint");
  const isBasic = oidc.clientAuthentication ? oidc.clientAuthentication === "Basic" : provider.needsBasicAuth === true;
  const clientProblem = await probeClientCredentials(client, tokenEndpoint, login, isBasic);
  const outcomes: RedirectResult[] = [];
  for (const uris of callbacks) outcomes.push(await probeHostRedirectUris(client, authorizationEndpoint, oidc, uris));
  const problems = [clientProblem, ...outcomes.map(({ problem }) => problem)].flatMap((each) => each ?? []);
  if (problems.length > 0) return problems;
  const [registeredUris = [], unconfirmedUris = []] = [true, false].map((expected) =>
    outcomes.flatMap(({ uri, isKnown }) => (isKnown === expected ? uri : [])),
  );
  const parts = [
    "its provider has keys, and does not reject the client",
    ...(registeredUris.length > 0 ? [`it knows ${formatList(registeredUris)}`] : []),
    ...(unconfirmedUris.length > 0
      ? [`the provider's responses do not show whether it knows ${formatList(unconfirmedUris)}`]
      : []),
    ...(outcomes.length === 0
      ? ["no redirect URI was tested, since none of the filter's routes has a hostname without a wildcard"]
      : []),
  ];
  return [ok(parts.join("; "))];
}

/** The error's code, if the text looks like one. The provider's other words may repeat the secret. */
const safeErrorCode = (text: string): string => (/^[a-z_]{1,40}$/.test(text) ? text : "");

/**
 * Tests the client and its secret by redeeming a made-up code. A provider authenticates the client before it looks at
 * the code: https://www.rfc-editor.org/rfc/rfc6749#section-5.2
 */
async function probeClientCredentials(
  client: HttpClient,
  endpoint: string,
  login: LoginSettings,
  isBasic: boolean,
): Promise<DoctorResult | undefined> {
  const { oidc, secret, callbacks } = login;
  const form = new URLSearchParams({
    grant_type: "authorization_code",
    code: "gatewright-doctor",
    code_verifier: randomUUID().repeat(2),
    redirect_uri: callbacks[0]?.[0] ?? "https://doctor.invalid/",
  });
  const basicCredentials =
    secret && isBasic ? [oidc.clientID, secret.reveal()].map(encodeURIComponent).join(":") : undefined;
  if (basicCredentials === undefined) form.set("client_id", oidc.clientID);
  if (basicCredentials === undefined && secret !== undefined) form.set("client_secret", secret.reveal());
  const response = await client.get(new URL(endpoint), {
    form: new Sensitive(form.toString()),
    authorization:
      basicCredentials === undefined
        ? undefined
        : new Sensitive(`Basic ${Buffer.from(basicCredentials).toString("base64")}`),
    headers: { accept: "application/json" },
    signal: timeoutSignal(),
  });
  const code = safeErrorCode(
    textOf(fieldOf(parseJson(String(await readLimitedBody(response, 1024 * 1024, endpoint))), "error")),
  );
  // Retry with HTTP Basic authentication, as a real login does unless its filter sets `clientAuthentication`.
  if (code === "invalid_client" && secret && !oidc.clientAuthentication && !isBasic)
    return probeClientCredentials(client, endpoint, login, true);
  if (
    code === "invalid_client" ||
    code === "unauthorized_client" ||
    (response.status === 401 && code !== "invalid_grant")
  )
    return error(
      `the provider rejects the client ${oidc.clientID}: ${code || "HTTP 401"}`,
      rejectedClientAdvice(login, isBasic),
    );
  return code === ""
    ? error(
        `${endpoint} answers HTTP ${response.status} without an OAuth error, when it gets a made-up authorization code`,
        "see whether it is the token endpoint, and whether a firewall responds in its place",
      )
    : undefined;
}

function rejectedClientAdvice({ oidc, secret }: LoginSettings, isBasic: boolean): string {
  if (secret === undefined)
    return "compare clientID with the provider's, and make the client public there or add clientSecretFrom";
  const advice = "compare clientID and the Secret with the provider's";
  const triedBothMethods = isBasic && oidc.clientAuthentication === undefined;
  return triedBothMethods ? advice : `${advice}, or set clientAuthentication to ${isBasic ? "Post" : "Basic"}`;
}

type RedirectResult = { readonly uri: string; readonly isKnown: boolean; readonly problem?: DoctorResult };

async function probeHostRedirectUris(
  client: HttpClient,
  endpoint: string,
  oidc: LoginSettings["oidc"],
  uris: readonly string[],
): Promise<RedirectResult> {
  const [uri = "", ...others] = uris;
  const outcome = await probeRedirectUri(client, endpoint, oidc, uri);
  if (outcome.isKnown || others.length === 0) return outcome;
  const other = await probeHostRedirectUris(client, endpoint, oidc, others);
  return other.isKnown || (outcome.problem && !other.problem) ? other : outcome;
}

/**
 * Tests whether the provider knows a redirect URI. It redirects only to one that it knows, even to report an error:
 * https://www.rfc-editor.org/rfc/rfc6749#section-4.1.2.1
 */
async function probeRedirectUri(
  client: HttpClient,
  endpoint: string,
  oidc: LoginSettings["oidc"],
  uri: string,
): Promise<RedirectResult> {
  const url = new URL(endpoint);
  const query = {
    client_id: oidc.clientID,
    redirect_uri: uri,
    response_type: "code",
    scope: [...new Set(["openid", ...(oidc.scopes ?? ["email", "profile"])])].join(" "),
    prompt: "none",
    state: randomUUID(),
    code_challenge: hash("sha256", randomUUID(), "base64url"),
    code_challenge_method: "S256",
  };
  for (const [name, value] of Object.entries(query)) url.searchParams.set(name, value);
  const { status, headers, body } = await client.get(url, {
    headers: { accept: "text/html" },
    keepsRedirect: true,
    signal: timeoutSignal(),
  });
  body.destroy();
  const target = URL.parse(headers.location ?? "", url.href) ?? url;
  if (target.origin + target.pathname === uri) {
    const code = safeErrorCode(target.searchParams.get("error") ?? "");
    // An error such as `login_required` is the normal response to a login without a user.
    if (code === "" || code.endsWith("_required")) return { uri, isKnown: true };
    const advice = "compare scopes with those of the client, and allow it the authorization code flow";
    return { uri, isKnown: true, problem: error(`the provider refuses to start a login: ${code}`, advice) };
  }
  // Some providers refuse by redirecting to an error page of their own.
  const isRefused = (status >= 400 && status < 500) || target.pathname.endsWith("/error");
  const problem = error(
    `the provider rejects the redirect URI ${uri} (HTTP ${status})`,
    `add it to the client ${oidc.clientID}`,
  );
  return { uri, isKnown: false, ...(isRefused && { problem }) };
}
