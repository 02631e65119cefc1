// Gatewright's own Lua scripts, whose behaviour is known.
import type { Any } from "@bufbuild/protobuf/wkt";
import { LuaSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/lua/v3/lua_pb";
import { fieldsOf, listOf, textOf } from "../../../core/lib/index.ts";
import { type FilterReplay, holds, unpack } from "../../../core/replay/index.ts";

/** Undefined for other filters and for users' scripts. */
export function scriptNameOf(config: Any): string | undefined {
  const lua = holds(LuaSchema, config) ? unpack(LuaSchema, config) : undefined;
  return lua?.sharedVmId === "gatewright" ? lua.statPrefix : undefined;
}

export const replayForwardAuth: FilterReplay = (config, request) => {
  const { responseHeaders, signInUrl } = unpack(LuaSchema, config).filterContext ?? {};
  const names = listOf(responseHeaders).map(textOf);
  for (const name of request.headers.keys())
    if (names.some((reserved) => reserved.replaceAll("_", "-") === name.replaceAll("_", "-")))
      request.headers.delete(name);
  for (const name of names) request.unsettled.add(name);
  return {
    text: `if the server answers 2xx, the request goes on${names.length > 0 ? ` with its ${names.join(", ")}` : ""}`,
    branches: [
      ...(signInUrl
        ? [{ on: "server", status: 302, text: `302 to ${textOf(signInUrl)}, if the server answers 401` } as const]
        : []),
      { on: "server", text: `the server's response, if it is 3xx${signInUrl ? "" : ", 401"} or 403` },
      { on: "server", status: 503, text: "503, if the server answers anything else or nothing" },
    ],
  };
};

export const replayAuthScheme: FilterReplay = (config, { headers }) => {
  for (const entry of listOf(unpack(LuaSchema, config).filterContext?.["schemes"])) {
    const { header, scheme } = fieldsOf(entry);
    const [, sent = "", credentials] = /^(\S+)\s+(.*)$/.exec(headers.get(textOf(header))?.join(",") ?? "") ?? [];
    if (sent.toLowerCase() === textOf(scheme).toLowerCase())
      headers.set(textOf(header), [`${textOf(scheme)} ${credentials}`]);
  }
  return {};
};

export const replayErrorPages: FilterReplay = (config) => {
  const statuses = Object.keys(fieldsOf(unpack(LuaSchema, config).filterContext?.["statuses"])).join(", ");
  return {
    text: "replaces error pages",
    branches: [{ on: "server", text: `the server's page, if the response is ${statuses}` }],
  };
};
