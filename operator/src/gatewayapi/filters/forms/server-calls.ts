import type * as api from "@gatewright/crd-types/config/v1";
import type { CallingFilter } from "../../views.ts";
import { isFraming, parseDurationMs } from "../../../core/lib/index.ts";
import type { FormProblem } from "../../../filters/index.ts";

type Call = api.ForwardAuth | api.ErrorPages;

const requestVariables = ["{method}", "{scheme}", "{host}", "{path}", "{url}"];

export function translateForwardAuth(auth: api.ForwardAuth): CallingFilter | FormProblem {
  const { method = "GET", responseHeaders = [], signInURL } = auth;
  const [problem] = [
    ...callProblems(auth, []),
    ...responseHeaders.flatMap((name, index) => nameProblems(name, `responseHeaders[${index}]`)),
    ...templateProblems(signInURL ?? "", "signInURL", requestVariables),
  ];
  return (
    problem ?? {
      kind: "forward-auth",
      ...callOf(auth),
      method,
      responseHeaders: [...new Set(responseHeaders.map((name) => name.toLowerCase()))],
      ...(signInURL !== undefined && { signInUrl: signInURL }),
    }
  );
}

export const translateErrorPages = (pages: api.ErrorPages): CallingFilter | FormProblem =>
  callProblems(pages, ["{status}"])[0] ?? { kind: "error-pages", ...callOf(pages), statuses: pages.statuses };

const callOf = ({ path = "/", host, setHeaders = [], timeout = "5s" }: Call) => ({
  path,
  ...(host !== undefined && { host }),
  headers: Object.fromEntries(setHeaders.map(({ name, value }) => [name.toLowerCase(), value])),
  timeoutMs: parseDurationMs(timeout) ?? 0,
});

const maxTimeoutMs = 3_600_000;

function callProblems(call: Call, ownVariables: readonly string[]): readonly FormProblem[] {
  const { path, timeoutMs } = callOf(call);
  const variables = [...requestVariables, ...ownVariables];
  // Clients must not choose what the server is asked for: any of its public pages would allow the request.
  const early = requestVariables.filter((variable) => path.split("?")[0]?.includes(variable));
  return [
    ...templateProblems(path, "path", variables),
    ...early.map((variable) => ({ field: "path", message: `${variable} is only supported in the query` })),
    ...(timeoutMs > 0 && timeoutMs <= maxTimeoutMs ? [] : [{ field: "timeout", message: "must be from 1ms to 1h" }]),
    ...(call.setHeaders ?? []).flatMap(({ name, value }, index) => [
      ...nameProblems(name, `setHeaders[${index}].name`),
      ...templateProblems(value, `setHeaders[${index}].value`, variables),
    ]),
  ];
}

const nameProblems = (name: string, field: string): readonly FormProblem[] =>
  isFraming(name.toLowerCase()) || /^(host$|expect$|x-envoy-)/i.test(name)
    ? [{ field, message: `the header ${name} cannot be set` }]
    : [];

const templateProblems = (text: string, field: string, variables: readonly string[]): readonly FormProblem[] =>
  (text.match(/\{\w+\}/g) ?? [])
    .filter((variable) => !variables.includes(variable))
    .map((variable) => ({ field, message: `${variable} is not a variable; there are ${variables.join(", ")}` }));
