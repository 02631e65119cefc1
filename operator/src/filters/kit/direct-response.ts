// A fixed response that a rule gives instead of calling a backend.
//
// It is the route's action, so that it comes after every guard. A filter would respond before the last stage of
// extensions. The body is a `body_format`, since a plain `body` needs a higher limit in every route table, and is
// small, since each match has a copy. It never comes from a Secret: a ReferenceGrant meant for authentication must not
// let a route publish the Secret. A status of 400 or above is often meant to block clients, so such a rule also matches
// paths with parameters. Envoy's CORS and global limits skip routes that do not forward, so CORS gets routes of its
// own, and a global limit gets a warning.
import type { DirectResponseActionSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { Header, HeaderChange, RouteAction } from "../../core/ir/index.ts";
import type { Init } from "../../core/proto/index.ts";

export type FixedResponse = {
  readonly status: number;
  readonly body: string;
  /** Set if the body is binary. */
  readonly encoding?: "base64";
  readonly headers: readonly Header[];
};

/**
 * The response headers of a direct response, as changed by the rule's ResponseHeaderModifier, which applies as it would
 * to a backend's.
 */
export function directResponseHeaders({ status, headers }: FixedResponse, modifier?: HeaderChange): HeaderChange {
  const { set = [], add = [], remove = [] } = modifier ?? {};
  const replaced = new Set([...set.map(({ name }) => name), ...remove]);
  // With these statuses, Envoy adds a `Location` header with the request's own URL, which we remove.
  const hasLocation = status === 201 || (status >= 300 && status < 400);
  return {
    set: [...headers.filter(({ name }) => !replaced.has(name)), ...set],
    add,
    remove: hasLocation ? [...new Set([...remove, "location"])] : remove,
  };
}

function escapeBodyAsFormat({ body, encoding }: Pick<FixedResponse, "body" | "encoding">) {
  if (encoding === undefined) return { case: "inlineString", value: body.replaceAll("%", "%%") } as const;
  const bytes = Buffer.from(body, encoding).toString("latin1");
  return { case: "inlineBytes", value: Buffer.from(bytes.replaceAll("%", "%%"), "latin1") } as const;
}

/**
 * Builds Envoy's direct response. The body is given as a format string without commands, because a plain `body` above 4
 * KiB would need a higher limit in every route table.
 */
export const buildDirectResponse = ({
  status,
  answer: response,
}: RouteAction & { kind: "respond" }): Init<typeof DirectResponseActionSchema> => ({
  status,
  ...(response?.body && {
    bodyFormat: {
      format: {
        case: "textFormatSource",
        value: { specifier: escapeBodyAsFormat(response) },
      },
    },
  }),
});
