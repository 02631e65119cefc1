// Validates and translates the HTTP subrequest that `forwardAuth` and `errorPages` send to a server.
import type * as api from "@gatewright/crd-types/config/v1";
import { isFramingHeader } from "../../core/envoy-facts/index.ts";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import type { FormProblem } from "./typed-form.ts";

/** Its texts may have variables such as `{host}`. */
export type ServerCall = {
  readonly path: string;
  /** The `Host` header of the call. If undefined, it is that of the client's request. */
  readonly host?: string;
  /** The headers of the call, by their names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
};

type CallSpec = api.ForwardAuth | api.ErrorPages;

export const requestVariables = ["{method}", "{scheme}", "{host}", "{path}", "{url}"];

export const serverCallOf = ({ path = "/", host, setHeaders = [], timeout = "5s" }: CallSpec): ServerCall => ({
  path,
  ...(host !== undefined && { host }),
  headers: Object.fromEntries(setHeaders.map(({ name, value }) => [name.toLowerCase(), value])),
  timeoutMs: parseDurationMs(timeout) ?? 0,
});

const maxTimeoutMs = 3_600_000;

export const timeoutProblems = (timeoutMs: number): readonly FormProblem[] =>
  timeoutMs > 0 && timeoutMs <= maxTimeoutMs ? [] : [{ field: "timeout", message: "must be from 1ms to 1h" }];

export function serverCallProblems(call: CallSpec, ownVariables: readonly string[]): readonly FormProblem[] {
  const { path, timeoutMs } = serverCallOf(call);
  const variables = [...requestVariables, ...ownVariables];
  // Variables from the request are allowed only in the query. Otherwise a client could steer the call to a public page
  // of the server, whose 2xx would allow the request.
  const inPath = requestVariables.filter((variable) => path.split("?")[0]?.includes(variable));
  return [
    ...templateProblems(path, "path", variables),
    ...inPath.map((variable) => ({ field: "path", message: `${variable} is only supported in the query` })),
    ...timeoutProblems(timeoutMs),
    ...(call.setHeaders ?? []).flatMap(({ name, value }, index) => [
      ...headerNameProblems(name, `setHeaders[${index}].name`),
      ...templateProblems(value, `setHeaders[${index}].value`, variables),
    ]),
  ];
}

export const headerNameProblems = (name: string, field: string): readonly FormProblem[] =>
  isFramingHeader(name.toLowerCase()) || /^(host$|expect$|x-envoy-)/i.test(name)
    ? [{ field, message: `the header ${name} cannot be set` }]
    : [];

export const templateProblems = (text: string, field: string, variables: readonly string[]): readonly FormProblem[] =>
  (text.match(/\{\w+\}/g) ?? [])
    .filter((variable) => !variables.includes(variable))
    .map((variable) => ({
      field,
      message: `${variable} is not a variable; the variables are ${variables.join(", ")}`,
    }));
