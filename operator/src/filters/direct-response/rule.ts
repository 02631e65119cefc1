import type { HTTPRouteFilter } from "@gatewright/crd-types/gateway/v1";
import type { HeaderChange, Origin, RouteAction } from "../../core/ir/index.ts";
import type { DirectAnswer } from "./form.ts";

/** The types of filters that do nothing unless a request is forwarded. */
export const needsForwarding = ({ type }: HTTPRouteFilter): boolean =>
  type === "RequestHeaderModifier" || type === "RequestMirror" || type === "URLRewrite";

export const actionOfAnswer = ({ status, origin, body }: DirectAnswer & { readonly origin: Origin }): RouteAction => ({
  kind: "respond",
  status,
  answer: { origin, body },
});

/** A rule's ResponseHeaderModifier changes the headers of its answer as it would change those of a backend. */
export function headersOfAnswer({ status, headers }: DirectAnswer, modifier?: HeaderChange): HeaderChange {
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
