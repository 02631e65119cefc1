// An EnvoyFilter for Istio often has two patches: one adds a filter to the chain, and one adjusts it for some routes.
// An HTTPFilter is both at once, so people paste either half, and need to be told what to do with it.
import { type DescField, type DescMessage, isMessage, type Message } from "@bufbuild/protobuf";
import { AnySchema } from "@bufbuild/protobuf/wkt";
import { typeNameOf, typeUrl } from "../../core/proto/index.ts";
import type { KnownFilter } from "../../filters/index.ts";

/** The field of a filter's per-route message that holds the message for the chain, if `typeName` names that. */
export const perRouteWrapperField = (perRoute: DescMessage, typeName: string): DescField | undefined =>
  perRoute.fields.find(
    ({ fieldKind, message }) =>
      fieldKind === "message" && message?.typeName === typeName && perRoute.typeName === `${typeName}PerRoute`,
  );

const maxFields = 8;

/** Says how to get from a configuration of the type `typeName` to one that the filter takes. */
export function wrongTypeMessage({ name, perRoute }: KnownFilter, typeName: string, config: object): string {
  const expectedTypeUrl = typeUrl(perRoute);
  if (/\.v2(alpha\d*)?\./.test(typeName))
    return `${typeName} is of Envoy's API v2, which no longer exists; write ${expectedTypeUrl}`;
  if (/PerRoute(Config)?$|\.route\.v3\.FilterConfig$/.test(typeName) && !perRoute.typeName.endsWith("PerRoute")) {
    const text = JSON.stringify(config);
    const start = `${typeName} adjusts another filter, but each HTTPFilter is a filter of its own`;
    if (text.includes('"disabled":true'))
      return `${start}: delete this one, and name the routes that skip the other HTTPFilter in its spec.except`;
    const context = /context_?extensions/i.test(text) ? ". Send context extensions in grpcService.initialMetadata" : "";
    return `${start}: write the whole ${expectedTypeUrl} with these settings, and attach it to the routes that need them${context}`;
  }
  const fields = perRoute.fields.filter(({ deprecated }) => !deprecated).map(({ jsonName }) => jsonName);
  const fieldList = [...fields.slice(0, maxFields), ...(fields.length > maxFields ? ["…"] : [])].join(", ");
  return `${typeName} is not what ${name} takes; write ${expectedTypeUrl}${fieldList && `, whose fields are ${fieldList}`}`;
}

/**
 * Says why a message may not be packed into a filter's configuration. An extension inside of an extension can do what
 * the filter itself cannot: run Lua, load code, call other services. A malformed path template even crashes Envoy. So
 * only what is known to be harmless passes.
 */
export function nestedExtensionProblem(message: Message, allowed: readonly string[]): string | undefined {
  if (!isMessage(message, AnySchema)) return undefined;
  const typeName = typeNameOf(message.typeUrl);
  return allowed.includes(typeName) ? undefined : `${typeName} may not be used here`;
}
