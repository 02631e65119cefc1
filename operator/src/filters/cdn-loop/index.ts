import { CdnLoopConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/cdn_loop/v3/cdn_loop_pb";
import { isToken } from "../../core/envoy-facts/index.ts";
import { possibleResponseEffect } from "../../core/replay/index.ts";
import { checkEach, envoyFilter } from "../kit/index.ts";

/** Whether a text is a valid `cdn-id`: https://www.rfc-editor.org/rfc/rfc8586#section-2 */
const isCdnId = (id: string): boolean => isToken(id) || /^(\[[0-9A-Fa-f:.]+\]|[\w.~-]+)(:\d*)?$/.test(id);

export const cdnLoop = envoyFilter({
  name: "envoy.filters.http.cdn_loop",
  refusals: /^(cdn_loop_detected|invalid_cdn_loop)/,
  does: "returns 502 for requests that have already passed through this proxy (RFC 8586)",
  reason: "can only refuse requests",
  byDefault: true,
  traits: { isInstant: true, restricts: true },
  perRoute: CdnLoopConfigSchema,
  checks: [
    checkEach(CdnLoopConfigSchema, ({ cdnId }, report) => {
      if (cdnId !== "" && !isCdnId(cdnId)) report(["cdn_id"], "must be a host name or a token");
    }),
  ],
  replay: (_, { headers }) => {
    const isMarked = headers.has("cdn-loop");
    headers.set("cdn-loop", [undefined]);
    return isMarked ? possibleResponseEffect(502, "cdn-loop shows a loop") : {};
  },
});
