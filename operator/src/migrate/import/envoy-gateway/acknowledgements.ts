// Finds what an imported HTTPFilter must acknowledge, so that it admits the requests that Envoy Gateway admits.
// Its spec is enough for that, so it also holds for the routes that are not in the input.
import { readObjects } from "../../../cluster/source/index.ts";
import { fieldAt, type Fields, fieldOf, fieldsOf, listOf, textOf } from "../../../core/lib/index.ts";
import { isPublicIssuer, wideningsOf } from "../../../filters/index.ts";
import { validateFilter } from "../../../gatewayapi/index.ts";
import { checkExtension } from "../../../xds/index.ts";
import { createManifest } from "../convert/output.ts";
import type { Waiver } from "../convert/waivers.ts";
import type { EnvoyGatewayConversion } from "./conversion.ts";

function literalDenialsIn(spec: Fields): readonly Waiver["name"][] {
  const text = JSON.stringify(createManifest("HTTPFilter", { name: "imported", namespace: "default" }, spec));
  if (!text.includes("rbac") || !/\*|":path"/.test(text)) return [];
  const object = readObjects(JSON.parse(text)).objects[0]?.object;
  const config = object?.kind === "HTTPFilter" ? validateFilter(object, checkExtension, []).config : undefined;
  return config ? wideningsOf(config) : [];
}

export function acknowledgementsFor({ all }: EnvoyGatewayConversion, spec: Fields): readonly Waiver["name"][] {
  const opaque = textOf(spec["filter"]).endsWith(".jwt_authn") ? fieldAt(spec, "typedConfig", "providers") : {};
  const providers = [...listOf(fieldAt(spec, "jwt", "providers")), ...Object.values(fieldsOf(opaque))];
  const isPublic = [...providers, spec["oidc"]].some((each) => isPublicIssuer(textOf(fieldOf(each, "issuer"))));
  const hasPasswords = all("SecurityPolicy").some(({ value }) =>
    ["basicAuth", "apiKeyAuth", "extAuth"].some((feature) => fieldAt(value, "spec", feature)),
  );
  return [
    ...(hasPasswords && "globalRateLimit" in spec ? (["limit-fails-open"] as const) : []),
    ...(providers.some((each) => fieldOf(each, "audiences") === undefined) ? (["any-audience"] as const) : []),
    ...(isPublic ? (["public-issuer"] as const) : []),
    ...literalDenialsIn(spec),
  ];
}
