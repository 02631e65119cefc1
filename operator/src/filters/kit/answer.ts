// A response that becomes the action of a rule's routes: docs/adr/0090-a-direct-response-is-the-routes-action.md
import type { DirectResponseActionSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { Header, HeaderChange, RouteAction } from "../../core/ir/index.ts";
import type { Init } from "../../core/proto/index.ts";

export type Answer = { readonly status: number; readonly body: string; readonly headers: readonly Header[] };

/** A rule's ResponseHeaderModifier changes the headers of its answer as it would change those of a backend. */
export function headersOfAnswer({ status, headers }: Answer, modifier?: HeaderChange): HeaderChange {
  const { set = [], add = [], remove = [] } = modifier ?? {};
  const replaced = new Set([...set.map(({ name }) => name), ...remove]);
  // With these statuses Envoy would send the request's own URL.
  const hasLocation = status === 201 || (status >= 300 && status < 400);
  return {
    set: [...headers.filter(({ name }) => !replaced.has(name)), ...set],
    add,
    remove: hasLocation ? [...new Set([...remove, "location"])] : remove,
  };
}

/** The body is a format without commands. For a plain `body` above 4 KiB, every route table would need a higher limit. */
export const buildAnswer = ({
  status,
  answer,
}: RouteAction & { kind: "respond" }): Init<typeof DirectResponseActionSchema> => ({
  status,
  ...(answer?.body && {
    bodyFormat: {
      format: {
        case: "textFormatSource",
        value: { specifier: { case: "inlineString", value: answer.body.replaceAll("%", "%%") } },
      },
    },
  }),
});
