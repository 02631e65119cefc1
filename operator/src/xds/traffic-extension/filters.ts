import type { Any } from "@bufbuild/protobuf/wkt";
import { LuaSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/lua/v3/lua_pb";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { WasmSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/wasm/v3/wasm_pb";
import { RBACSchema as NetworkRbacSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/rbac/v3/rbac_pb";
import { WasmSchema as NetworkWasmSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/wasm/v3/wasm_pb";
import {
  type ExtensionCode,
  extensionName,
  isGuardExtension,
  scriptNameOf,
  type TrafficExtension,
} from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { markKeyOf, sandboxed, skipMarkOf } from "../../filters/index.ts";
import { buildRespond, type NamedFilter, notPredicate, type Predicate, stateIsTrue } from "../filters/index.ts";
import { buildNativeFilter } from "../native/index.ts";
import { onlyFor } from "./marked.ts";
import { nativeName } from "./native.ts";
import { buildSlot } from "./slot.ts";
import { buildPlugin } from "./wasm.ts";

export function buildHttpExtension(extension: TrafficExtension): NamedFilter {
  const { code, origin } = extension;
  const name = extensionName(origin);
  const requests = requestsOf(extension);
  if (code.kind === "native") return buildSlot(nativeName(name, code), buildNativeFilter(code), requests);
  const filter = buildWithoutSlot(name, extension);
  return requests ? onlyFor(name, requests, [filter]) : filter;
}

/** The requests for which an extension runs. Undefined if it runs for all. */
function requestsOf({ ofService, skipKey }: TrafficExtension): Predicate | undefined {
  if (ofService !== undefined) return stateIsTrue(markKeyOf(ofService.key));
  return skipKey === undefined ? undefined : notPredicate(stateIsTrue(skipMarkOf(skipKey)));
}

function buildWithoutSlot(name: string, extension: TrafficExtension): NamedFilter {
  const { code } = extension;
  if (code.kind === "wasm") return { name, typedConfig: packAny(WasmSchema, { config: buildPlugin(extension, code) }) };
  if (code.kind === "lua") return { name, typedConfig: buildLua(extension, code) };
  if (code.kind === "error") return { ...buildRespond({ status: 500 }), name };
  return {
    name,
    typedConfig: packAny(RBACSchema, { ...rulesOf(extension), rulesStatPrefix: `module-default-${code.kind}` }),
  };
}

export function buildNetworkExtension(extension: TrafficExtension): Any {
  const { code } = extension;
  if (code.kind === "native") return buildNativeFilter(code, "network");
  if (code.kind === "wasm") return packAny(NetworkWasmSchema, { config: buildPlugin(extension, code) });
  return packAny(NetworkRbacSchema, { ...rulesOf(extension), statPrefix: `module-default-${code.kind}` });
}

/**
 * The rules of the RBAC filter that stands in for an extension. RBAC without rules allows everything; with empty rules
 * it denies everything.
 */
const rulesOf = ({ code }: TrafficExtension) => (code.kind === "allow" ? {} : { rules: {} });

function buildLua(
  extension: TrafficExtension,
  { source, closesAt, config, ...own }: ExtensionCode & { kind: "lua" },
): Any {
  const { origin, callouts, ofService } = extension;
  const name = scriptNameOf(origin);
  const clusters = Object.fromEntries(callouts.map((cluster) => [cluster, cluster]));
  const script = sandboxed(source, {
    name,
    clusters,
    own,
    parameters: config,
    closesAt: isGuardExtension(extension) ? "error" : closesAt,
  });
  // A Service's script may change the path and headers, but the request must stay with that Service.
  return packAny(LuaSchema, { ...script, ...(ofService && { clearRouteCache: false }) });
}
