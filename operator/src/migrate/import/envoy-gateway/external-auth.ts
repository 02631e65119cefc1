// Converts `extAuth` of Envoy Gateway's SecurityPolicy to an HTTPFilter with Envoy's ext_authz.
import { convertServerRef } from "./backends.ts";
import {
  createPolicyFilter,
  type EnvoyGatewayConversion,
  formatEnvoyDuration,
  opaqueFilterSpec,
} from "./conversion.ts";
import { type SpecField, undefinedIfEmpty } from "./field.ts";
import { usesStrategicMerge } from "./policies.ts";

/**
 * Envoy reads `context_extensions` only from the per-route configuration under the name of the filter's entry in the
 * chain, and our shared filter chain already uses that key. So the auth server can get these values only as metadata of
 * the gRPC call.
 */
function convertContextExtensions({ verdicts }: EnvoyGatewayConversion, field: SpecField) {
  const why = "the auth server gets no context_extensions, although its decision may depend on them";
  const choices = {
    metadata: "send each as metadata of the gRPC call; the server must read them there",
    ignore: "convert the rest without this field",
  };
  const extensions = usesStrategicMerge(field.source) ? field.itemsBy("name") : field.items;
  const items = extensions.length > 0 && verdicts.refuse(field, why, choices) === "metadata" ? extensions : [];
  const isReference = (item: SpecField) => item.at("type").text === "ValueRef";
  const initialMetadata = items.map((item) => ({
    key: item.at("name").text?.toLowerCase(),
    value: isReference(item) ? undefined : item.at("value").text?.replaceAll("%", "%%"),
  }));
  const valuesFrom = items.flatMap((item, index) => {
    const ref = item.at("valueRef");
    const [kind, name, key] = ["kind", "name", "key"].map((each) => ref.at(each).text);
    const source = { kind, name, key, namespace: ref.owner.namespace };
    return isReference(item) ? { field: `grpcService.initialMetadata[${index}].value`, ...source } : [];
  });
  return { initialMetadata: undefinedIfEmpty(initialMetadata), valuesFrom: undefinedIfEmpty(valuesFrom) };
}

export function convertExtAuth(conversion: EnvoyGatewayConversion, field: SpecField) {
  const [http, body] = [field.at("http"), field.at("bodyToExtAuth")];
  const headers = ({ texts }: SpecField) =>
    texts.length > 0 ? { patterns: texts.map((name) => ({ exact: name.toLowerCase(), ignoreCase: true })) } : undefined;
  const timeout = formatEnvoyDuration(field.at("timeout")) ?? "10s";
  const allowedUpstreamHeaders = headers(http.at("headersToBackend"));
  const httpService = {
    serverUri: { timeout },
    pathPrefix: http.at("path").text,
    pathOverride: http.at("pathOverride").text,
    authorizationResponse: allowedUpstreamHeaders && { allowedUpstreamHeaders },
  };
  // Envoy Gateway sends these only to a gRPC server.
  const context = http.isSet ? undefined : convertContextExtensions(conversion, field.at("contextExtensions"));
  const config = {
    ...(http.isSet ? { httpService } : { grpcService: { timeout, initialMetadata: context?.initialMetadata } }),
    allowedHeaders: headers(field.at("headersToExtAuth")),
    withRequestBody: body.isSet
      ? { maxRequestBytes: body.at("maxRequestBytes").value ?? 32_768, packAsBytes: body.at("packAsBytes").value }
      : undefined,
    failureModeAllow: field.at("failOpen").isTrue || undefined,
    statusOnError: { code: field.at("statusOnError").value ?? 403 },
  };
  const { verdicts } = conversion;
  if (http.isSet && field.at("grpc").isSet)
    verdicts.refuse(field.at("grpc"), "it has both http and grpc, which a merge of two policies can cause");
  const backendRef = convertServerRef(conversion, http.isSet ? http : field.at("grpc"));
  return [
    createPolicyFilter(field, "ext-auth", {
      ...opaqueFilterSpec("ext_authz", "ExtAuthz", config),
      backendRef,
      valuesFrom: context?.valuesFrom,
    }),
  ];
}
