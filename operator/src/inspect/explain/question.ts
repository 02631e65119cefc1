// Parses and validates what a user asks `gatewright explain` about: a request, or a Kubernetes object.
import { isIP } from "node:net";
import { type Fields, fieldsOf, isFields, listOf, textOf } from "../../core/lib/index.ts";
import { isHeaderValue, isToken } from "../../core/envoy-facts/index.ts";
import { isStoredKind, type StoredKind, storedKinds } from "../../core/store/index.ts";
import { parseCurl } from "./curl.ts";
import { invalidInput, type InvalidInput, isHttpUrl, isTlsUrl, type ParsedUrl, parseRequestUrl } from "./target.ts";

export type Question = RequestQuestion | ObjectQuestion;

export type RequestQuestion = {
  readonly kind: "request";
  readonly url: string;
  readonly method: string;
  /** In the form `name: value`. */
  readonly headers: readonly string[];
  /** `1.1` or `2`. If it is set, as for a curl command, the query is sent as it is written. */
  readonly httpVersion?: string;
  /** The TLS server name, or empty for none. By default it is the URL's host, unless that is an IP address. */
  readonly sni?: string;
  /** The client's IP address. */
  readonly from?: string;
  /** The request goes from a pod of this namespace to a Service, and not to a Gateway. */
  readonly fromNamespace?: string;
  /** In the form `namespace/name`. */
  readonly gateway?: string;
  /** The request has a valid token or session with exactly these claims. */
  readonly claims?: Fields;
  /** The request passes all authentication. Its claims are not known, unless `claims` has them. */
  readonly hasCredentials?: true;
};

export type ObjectQuestion = {
  readonly kind: "object";
  readonly objectKind: StoredKind;
  readonly name: string;
  /** The object's namespace. It can be left out if the name is unique. */
  readonly namespace?: string;
};

export type QuestionOptions = Partial<Omit<RequestQuestion, "kind" | "url">> & {
  /** In the form `package.Service/Method`. */
  readonly grpc?: string;
  readonly namespace?: string;
};

/** The longest request that can be explained. It is below Envoy's default limits for headers. */
const maxRequestLength = 60_000;
const maxHeaders = 500;

/** Parses a URL, `METHOD URL`, a curl command, or `kind/[namespace/]name`. */
export function parseQuestion(line: string, options: QuestionOptions = {}): Question | InvalidInput {
  const text = line.trim().replace(/^\$ +/, "");
  if (text.length > maxRequestLength) return tooLargeError;
  if (/^curl(?:\.exe)?\s/.test(text)) {
    const curl = parseCurl(text);
    if (curl.kind === "invalid") return curl;
    const headers = [...curl.headers, ...(options.headers ?? [])];
    return buildRequestQuestion(curl.url, {
      ...options,
      method: options.method ?? curl.method,
      headers,
      httpVersion: curl.httpVersion,
    });
  }
  const [, method, url] = /^(?:([A-Z]+) +)?([a-zA-Z]+:.*?)(?: HTTP\/[\d.]+)?$/s.exec(text) ?? [];
  if (url !== undefined) return buildRequestQuestion(url, { ...options, ...(method !== undefined && { method }) });
  const [, kind, namespace = options.namespace, name] =
    /^([a-z]+)[/ ](?:([^/]+)\/)?([^/]+)$/i.exec(withoutGroup(text)) ?? [];
  if (kind === undefined)
    return invalidInput(
      "expected a URL such as http://shop.io/cart, a curl command in quotes, or an object such as httproute/shop",
    );
  return readQuestion({ kind: "object", objectKind: resolveKindName(kind) ?? kind, namespace, name });
}

/** Removes the API group from a kind, since kubectl prints `httproute.gateway.networking.k8s.io/shop`. */
const withoutGroup = (text: string): string =>
  text.replace(/^([a-z]+)\.([a-z\d.-]+)/i, (whole, kind: string, groupText) =>
    Object.values(storedKinds).some(({ group }) => group === groupText) ? kind : whole,
  );

const tooLargeError = invalidInput(
  `a request can have at most ${maxRequestLength} characters and ${maxHeaders} headers`,
);

function buildRequestQuestion(
  url: string,
  { grpc, method, headers = [], ...options }: QuestionOptions,
): Question | InvalidInput {
  if (grpc === undefined) return readRequest({ ...options, url, method, headers });
  if (!/^\/?[\w.]+\/\w+$/.test(grpc)) return invalidInput("a gRPC method must have the form package.Service/Method");
  if (!/^https?:\/\/[^/?#]+\/?$/i.test(url))
    return invalidInput("a gRPC call needs an http or https URL without a path");
  return readRequest({
    ...options,
    url: `${url.replace(/\/$/, "")}/${grpc.replace(/^\//, "")}`,
    method: "POST",
    headers: [...headers, "content-type: application/grpc", "te: trailers"],
  });
}

const shortNames = new Map(
  Object.entries({
    gtw: "Gateway",
    gw: "Gateway",
    gc: "GatewayClass",
    svc: "Service",
    cm: "ConfigMap",
    ns: "Namespace",
    refgrant: "ReferenceGrant",
    btlspolicy: "BackendTLSPolicy",
    lset: "ListenerSet",
  }),
);

/** The kinds that a user can ask about. Pods are left out, since we store them only for their addresses. */
const explainedKinds = Object.keys(storedKinds).filter((kind) => kind !== "Pod");

function resolveKindName(word: string): string | undefined {
  const lower = word.toLowerCase();
  const singulars = new Set([lower, lower.replace(/s$/, ""), lower.replace(/es$/, ""), lower.replace(/ies$/, "y")]);
  return shortNames.get(lower) ?? explainedKinds.find((kind) => singulars.has(kind.toLowerCase()));
}

/** Validates a question from an untrusted source. */
export function readQuestion(value: unknown): Question | InvalidInput {
  const fields = fieldsOf(value);
  if (fields["kind"] === "request") return readRequest(fields);
  if (fields["kind"] !== "object") return invalidInput("the kind of a question must be request or object");
  const [objectKind = "", name = "", namespace = ""] = ["objectKind", "name", "namespace"].map((key) =>
    textOf(fields[key]),
  );
  if (!isStoredKind(objectKind) || !explainedKinds.includes(objectKind))
    return invalidInput(`${objectKind} is not one of the kinds ${explainedKinds.join(", ")}`);
  return name === ""
    ? invalidInput("the object has no name")
    : { kind: "object", objectKind, name, ...(namespace && { namespace }) };
}

const optionalFields = {
  httpVersion: { accepts: (text: string) => text === "1.1" || text === "2", form: "1.1 or 2" },
  sni: { accepts: (text: string) => /^[\w.-]{0,253}$/.test(text), form: "a hostname" },
  from: { accepts: (text: string) => isIP(text) !== 0, form: "an IP address" },
  fromNamespace: { accepts: (text: string) => /^[a-z\d-]{1,63}$/.test(text), form: "the name of a namespace" },
  gateway: { accepts: (text: string) => /^[a-z\d-]+\/[a-z\d.-]+$/.test(text), form: "of the form namespace/name" },
};

function readRequest(fields: Fields): RequestQuestion | InvalidInput {
  const url = textOf(fields["url"]);
  const method = textOf(fields["method"] ?? "GET");
  const headers = listOf(fields["headers"]).map(textOf);
  if (headers.length > maxHeaders || url.length + headers.join("").length > maxRequestLength) return tooLargeError;
  const target = parseRequestUrl(url);
  if ("kind" in target) return target;
  if (!/^[A-Z-]+$/.test(method)) return invalidInput("the method must be in upper case, such as POST");
  const badHeaderIndex = headers.map(splitHeader).findIndex(([name, value]) => !isToken(name) || !isHeaderValue(value));
  if (badHeaderIndex !== -1) return invalidInput(`header ${badHeaderIndex + 1} must have the form "name: value"`);
  if (!isHttpUrl(target) && (headers.length > 0 || method !== "GET" || target.path !== "/"))
    return invalidInput(`a ${target.scheme} connection has no method, path or headers`);
  if (!isTlsUrl(target) && fields["sni"] !== undefined) return invalidInput("sni needs an https or tls URL");
  const optional: Record<string, string> = {};
  for (const [name, { accepts, form }] of Object.entries(optionalFields)) {
    const value = fields[name];
    if (value === undefined) continue;
    if (typeof value !== "string" || !accepts(value)) return invalidInput(`${name} must be ${form}`);
    optional[name] = value;
  }
  return withCredentials({ kind: "request", url, method, headers, ...optional }, fields);
}

function withCredentials(
  question: RequestQuestion,
  { claims, hasCredentials }: Fields,
): RequestQuestion | InvalidInput {
  if (claims !== undefined && !isFields(claims)) return invalidInput("claims must be a map, such as {roles: [admin]}");
  if (JSON.stringify(claims ?? {}).length > maxRequestLength) return tooLargeError;
  return { ...question, ...(claims && { claims }), ...(hasCredentials === true && { hasCredentials }) };
}

/** Splits a header line. The name is in lower case, and empty if the line has no colon. */
export function splitHeader(line: string): readonly [name: string, value: string] {
  const colon = line.indexOf(":");
  return [line.slice(0, Math.max(colon, 0)).toLowerCase(), line.slice(colon + 1).trim()];
}

export const parseQuestionUrl = ({ url, httpVersion }: RequestQuestion): ParsedUrl | InvalidInput =>
  parseRequestUrl(url, httpVersion !== undefined);

export const serverNameOfQuestion = ({ sni }: RequestQuestion, target: ParsedUrl): string =>
  isTlsUrl(target) ? (sni?.toLowerCase() ?? (isIP(target.host) ? "" : target.host.replace(/\.$/, ""))) : "";
