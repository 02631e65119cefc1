// Translates an HTTPFilter's `backendCredential`: a static header or an OAuth2 client that Envoy uses for a backend.
import type { BackendCredential, ClientCredentials } from "@gatewright/crd-types/config/v1";
import { Sensitive } from "../../core/lib/index.ts";
import { type FormProblem, headerNameProblems, typedForm, type ValueReader } from "../kit/index.ts";

type TokenSource = Pick<ClientCredentials, "tokenEndpoint" | "clientID"> &
  Required<Pick<ClientCredentials, "scopes" | "parameters">> & {
    /** Set if Envoy reaches the token endpoint by its URL, not by a Service. */
    readonly direct?: { readonly authorities?: string | undefined };
  };

export type Credential = {
  /** The name of the header that carries the credential, in lower case. */
  readonly header: string;
  /** The header's whole value. If `tokens` is set, it is the OAuth client's secret instead. */
  readonly secret: Sensitive;
  readonly tokens?: TokenSource;
  /** Set on a route for the credential of a failover backend. */
  readonly isOfStandby?: true;
};

const reservedParameters = ["grant_type", "client_id", "client_secret", "scope"];

function tokenProblems({ tokenEndpoint, parameters = [] }: ClientCredentials): readonly FormProblem[] {
  const url = URL.parse(tokenEndpoint);
  const isEndpoint = url !== null && url.username === "" && url.password === "" && !tokenEndpoint.includes("#");
  const message = "must be an http or https URL without credentials or fragment";
  return [
    ...(isEndpoint ? [] : [{ field: "oauth2.tokenEndpoint", message }]),
    ...parameters.flatMap(({ name }, index) =>
      reservedParameters.includes(name)
        ? { field: `oauth2.parameters[${index}].name`, message: `the filter itself sets ${name}` }
        : [],
    ),
  ];
}

function headerProblem({ header, oauth2 }: BackendCredential): FormProblem | undefined {
  if (oauth2 !== undefined) return tokenProblems(oauth2)[0];
  const { name = "authorization" } = header ?? {};
  // In a failover cluster, `x-gatewright-backend` decides whose credential a request gets.
  if (/^x-gatewright-/i.test(name)) return { field: "header.name", message: `the header ${name} cannot be set` };
  return headerNameProblems(name, "header.name")[0];
}

/** Reads a credential from a Secret. It must be one line of ASCII, since a line break would add headers. */
function readCredential(values: ValueReader, ref: Parameters<ValueReader["text"]>[0], field: string): string {
  // `echo … | base64` ends a secret with a newline.
  const text = values.text(ref, field).trim();
  if (!/^[ -~]{1,16384}$/.test(text))
    values.reject?.(field, `the entry ${JSON.stringify(ref.key)} must be one line of 1 to 16384 ASCII characters`);
  return text;
}

function oauthCredential(oauth2: ClientCredentials, values: ValueReader): Credential {
  const { tokenEndpoint, clientID, clientSecretFrom, scopes = [], parameters = [], backendRef, caFrom } = oauth2;
  const field = "spec.backendCredential.oauth2";
  const secret = readCredential(values, { key: "client-secret", ...clientSecretFrom }, `${field}.clientSecretFrom`);
  return {
    header: "authorization",
    secret: new Sensitive(secret),
    tokens: {
      // The URL is normalized, because Envoy's parser accepts fewer forms than browsers do.
      tokenEndpoint: URL.parse(tokenEndpoint)?.href ?? tokenEndpoint,
      clientID,
      scopes,
      parameters,
      ...(backendRef === undefined && { direct: { authorities: caFrom && values.text(caFrom, `${field}.caFrom`) } }),
    },
  };
}

export const form = typedForm({
  field: "backendCredential",
  problem: headerProblem,
  servers: ({ oauth2 }) => (oauth2?.backendRef ? [{ field: "oauth2.backendRef", ref: oauth2.backendRef }] : []),
  config: ({ header, oauth2 }, values): Credential => {
    if (oauth2 !== undefined) return oauthCredential(oauth2, values);
    const { name = "authorization", prefix = "", valueFrom = { name: "", key: "" } } = header ?? {};
    const entry = readCredential(values, valueFrom, "spec.backendCredential.header.valueFrom");
    return { header: name.toLowerCase(), secret: new Sensitive(prefix + entry) };
  },
});
