import type { DirectResponseActionSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { RouteAction } from "../../core/ir/index.ts";
import type { Init } from "../../core/proto/index.ts";

/** The body is a format without commands. For a plain `body` above 4 KiB, every route table would need a higher limit. */
export const buildDirectResponse = ({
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
