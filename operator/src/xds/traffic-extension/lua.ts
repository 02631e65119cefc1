import type { Any } from "@bufbuild/protobuf/wkt";
import { LuaSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/lua/v3/lua_pb";
import type { TrafficExtension } from "../../core/ir/index.ts";
import { packAny } from "../proto/index.ts";

/**
 * Runs `source` with globals of its own, which lead to no file, process or native code.
 *
 * Envoy registers its classes after it has loaded the script, so the first request seals them. That limits calls to
 * `clusters`, protects the filter state that selects routes and addresses, and hides `__gc`, which runs a C++ destructor.
 */
const sandbox = `
local env = {}
for key in ([[_VERSION assert bit collectgarbage coroutine error ipairs math next pairs pcall print rawequal rawget rawset
  select setmetatable string table tonumber tostring type unpack xpcall EnvoyTimestampResolution]]):gmatch("%S+") do
  env[key] = _G[key]
end
env._G = env
env.os = {clock = os.clock, date = os.date, difftime = os.difftime, time = os.time}
function env.getmetatable(value)
  if type(value) == "table" then return getmetatable(value) end
end
function env.load(text, label) return load(text, label, "t", env) end
env.loadstring = env.load
function env.require(module)
  return env[module] or error("module " .. tostring(module) .. " is not available to extensions", 2)
end
local find = string.find
assert(env.load(source, "=" .. name))()

local function checkCall(_, cluster)
  if not clusters[cluster] then error("cluster " .. tostring(cluster) .. " is not in spec.backendRefs", 3) end
end
local function checkState(_, key)
  if find(key, "^envoy%.") or find(key, "^gatewright%.") then error("filter state " .. key .. " is reserved", 3) end
end
local function checked(method, check)
  return method and function(...) check(...) return method(...) end
end
local isSealed
local function seal()
  for class, meta in pairs(debug.getregistry()) do
    if type(class) == "string" and type(meta) == "table" and rawget(meta, "__index") == meta then
      local methods = {}
      for key, method in pairs(meta) do
        if not find(key, "^__") then methods[key] = method end
      end
      methods.httpCall = checked(methods.httpCall, checkCall)
      if find(class, "FilterState") then methods.set = checked(methods.set, checkState) end
      meta.__index = methods
    end
  end
  isSealed = true
end
local function confined(hook)
  return hook and function(handle)
    if not isSealed then seal() end
    hook(handle)
  end
end
envoy_on_request = confined(env.envoy_on_request)
envoy_on_response = confined(env.envoy_on_response)
`;

export function buildLua({ origin, callouts }: TrafficExtension, source: string): Any {
  const name = `${origin.namespace}.${origin.name}`;
  const script = [
    `local name = ${quote(name)}`,
    `local clusters = {${callouts.map((cluster) => `[${quote(cluster)}] = true`).join(", ")}}`,
    `local source = ${quote(source)}`,
    sandbox,
  ].join("\n");
  return packAny(LuaSchema, {
    defaultSourceCode: { specifier: { case: "inlineString", value: script } },
    statPrefix: name,
    // One VM for all filter chains, which keeps its globals when another extension changes.
    sharedVmId: name,
  });
}

/** A Lua string that keeps the lines of the text. */
const quote = (text: string): string =>
  `"${text
    .replaceAll(/["\\\n]/g, "\\$&")
    .replaceAll("\r", "\\r")
    .replaceAll("\0", "\\000")}"`;
