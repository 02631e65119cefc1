// Reads and sends the test requests of `gatewright module test`, and checks their responses.
import { request } from "node:http";
import { text } from "node:stream/consumers";
import { type Schema, unknownFields, validate } from "@gatewright/crd-types/schema";
import { findYamlFile } from "./yaml-file.ts";

type HeaderMap = Readonly<Record<string, string>>;

/** An entry of `requests.yaml`. */
export type TestRequest = {
  readonly name?: string;
  readonly method?: string;
  readonly path?: string;
  readonly headers?: HeaderMap;
  readonly body?: string;
  readonly expect?: { readonly status?: number; readonly headers?: HeaderMap; readonly body?: string };
};

const string = { type: "string" };
const messageFields = { headers: { type: "object", additionalProperties: string }, body: string };
const properties = {
  name: string,
  method: { ...string, pattern: "^[A-Z]+$" },
  path: { ...string, pattern: "^/[!-~]*$" },
  ...messageFields,
  expect: { type: "object", properties: { status: { type: "integer" }, ...messageFields } },
};
const schema: Schema = { type: "array", minItems: 1, items: { type: "object", properties } };

/** Reads the requests of a test. Without a file there is one request, which must get any response. */
export async function readTestRequests(givenPath: string | undefined, module: string): Promise<readonly TestRequest[]> {
  const file = await findYamlFile(givenPath, module, "requests.yaml");
  if (file === undefined) return [{}];
  const value = file.value ?? [];
  file.reject([...unknownFields(schema, value), ...validate(schema, value)]);
  // The schema has validated the entries.
  return Array.isArray(value) ? value : [];
}

export const testRequestTitle = ({ name, method = "GET", path = "/" }: TestRequest): string =>
  name ?? `${method} ${path}`;

export type TestResult = { readonly status: number; readonly mismatches: readonly string[] };

const timeoutMs = 30_000;

/**
 * Sends the request to a port of loopback, and compares the response with the request's `expect`. Rejects if no
 * response comes.
 */
export function runTestRequest(port: number, testRequest: TestRequest): Promise<TestResult> {
  const { method, path, headers = {}, body, expect = {} } = testRequest;
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(timeoutMs);
    const options = { host: "127.0.0.1", port, method, path, signal, agent: false };
    const length = body === undefined ? {} : { "content-length": Buffer.byteLength(body) };
    request({ ...options, headers: { host: "app.example", ...length, ...headers } }, (response) => {
      const { statusCode: status = 0, headersDistinct } = response;
      const headerOf = (name: string) => headersDistinct[name.toLowerCase()]?.join(", ");
      text(response).then((got) => {
        const mismatches = [
          ...describeMismatch("the status", status, expect.status ?? status),
          ...Object.entries(expect.headers ?? {}).flatMap(([name, value]) =>
            describeMismatch(name, headerOf(name), value),
          ),
          ...(got.includes(expect.body ?? "")
            ? []
            : [`the body lacks ${quote(expect.body)}: ${quote(got.slice(0, 300))}`]),
        ];
        resolve({ status, mismatches });
      }, reject);
    })
      .on("error", (error) => reject(signal.aborted ? new Error(`none after ${timeoutMs / 1_000} s`) : error))
      .end(body);
  });
}

const quote = (value: unknown): string => JSON.stringify(value) ?? "missing";

const describeMismatch = (what: string, got: unknown, expected: unknown): readonly string[] =>
  got === expected ? [] : [`${what} is ${quote(got)}, not ${quote(expected)}`];
