import type { HTTPExternalAuthFilter } from "@gatewright/crd-types/gateway/v1";
import { type Problem, warningOf } from "../problem.ts";

type StatedFilter = { readonly type: string; readonly externalAuth?: HTTPExternalAuthFilter };

const message =
  "is missing, so the backend gets no header from the auth server's response; before Gateway API v1.7.1 it got all of them";
const hint = "list the headers that the backend needs, or write [] for none";

/**
 * Warns of an ExternalAuth without `allowedResponseHeaders` in the list at `field`. Until Gateway API v1.7.0 it copied
 * all headers, and backends may rely on them.
 */
export const uncopiedHeaderWarnings = (field: string, filters: readonly StatedFilter[] = []): readonly Problem[] =>
  filters.flatMap(({ externalAuth }, index) => {
    if (externalAuth?.protocol !== "HTTP" || externalAuth.http?.allowedResponseHeaders !== undefined) return [];
    const at = `${field}[${index}].externalAuth.http.allowedResponseHeaders`;
    return { ...warningOf("no-copied-headers", message, at), hint };
  });
