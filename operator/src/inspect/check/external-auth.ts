import type { HTTPExternalAuthFilter } from "@gatewright/crd-types/gateway/v1";
import type { Reporter } from "./reporter.ts";
import type { Translated } from "./translate.ts";

type Filters = readonly { readonly externalAuth?: HTTPExternalAuthFilter }[];

/**
 * Warns of an ExternalAuth without `allowedResponseHeaders`. Until Gateway API v1.7.0 it copied all headers, and
 * backends may rely on them.
 */
export function tellUncopiedHeaders({ store: { objects } }: Translated, reporter: Reporter): void {
  function tell(kind: string, key: string, at: string, filters: Filters = []): void {
    for (const [index, { externalAuth }] of filters.entries())
      if (externalAuth?.protocol === "HTTP" && externalAuth.http?.allowedResponseHeaders === undefined)
        reporter.tell({
          kind,
          key,
          field: `${at}[${index}].externalAuth.http.allowedResponseHeaders`,
          severity: "warning",
          rule: "no-copied-headers",
          message:
            "is missing, so the backend gets no header from the auth server's response; before Gateway API v1.7.1 it got all of them",
          hint: "list the headers that the backend needs, or write [] for none",
        });
  }

  for (const key of objects.HTTPRoute.keys())
    for (const [index, { filters }] of (objects.HTTPRoute.get(key)?.spec.rules ?? []).entries())
      tell("HTTPRoute", key, `spec.rules[${index}].filters`, filters);
  for (const kind of ["Gateway", "ListenerSet"] as const)
    for (const key of objects[kind].keys())
      for (const [index, { filters }] of (objects[kind].get(key)?.spec.listeners ?? []).entries())
        tell(kind, key, `spec.listeners[${index}].filters.requests`, filters?.requests);
}
