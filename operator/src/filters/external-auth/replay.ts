// Simulates `ext_authz` for the `explain` command. An unsettled header is one whose value it cannot predict.
import { ExtAuthzSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ext_authz/v3/ext_authz_pb";
import { listOf, textOf } from "../../core/lib/index.ts";
import { type FilterReplay, unpack } from "../../core/replay/index.ts";
import { luaFilterContextOf } from "../kit/index.ts";

export const replayUnverifiedRemoval: FilterReplay = (config, request) => {
  for (const name of listOf(luaFilterContextOf(config)["claimed"])) request.headers.delete(textOf(name));
  return {};
};

export const replayExternalAuth: FilterReplay = (config, request) => {
  const { services, statusOnError, failureModeAllow } = unpack(ExtAuthzSchema, config);
  const names =
    services.case === "httpService"
      ? (services.value.authorizationResponse?.allowedUpstreamHeaders?.patterns ?? []).map(({ matchPattern }) =>
          matchPattern.case === "exact" ? matchPattern.value : "*",
        )
      : ["*"];
  for (const name of names) request.unsettled.add(name);
  const status = statusOnError?.code ?? 403;
  return {
    text: `if the server allows the request, it continues; the server may set ${names.includes("*") ? "any header" : names.join(", ") || "no header"}`,
    branches: [
      { on: "server", text: "the server's response, if it denies the request" },
      ...(failureModeAllow
        ? []
        : [{ on: "server", status, text: `${status}, if the server does not respond` } as const]),
    ],
  };
};
