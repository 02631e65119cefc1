// The code of the extensions. Each marks the responses that it sees, and scripts and plugins can wait for a call.
import { buildModule, sha256Of } from "../../../support/native-module.ts";
import { buildPlugin } from "./plugin.ts";
import { type ExtensionName, extensionNames } from "./states.ts";

export const markOf = (name: ExtensionName): string => `x-ran-${name}`;

export const calleeCluster = "outbound|80||callee.team-a.svc.cluster.local";

export const scriptOf = (name: ExtensionName, version: number): string => `
function envoy_on_request(handle)
  if handle:headers():get("x-script-calls") then
    handle:httpCall("${calleeCluster}", {[":method"] = "GET", [":path"] = "/script", [":authority"] = "callee"}, "", 300000)
  end
end
function envoy_on_response(handle) handle:headers():replace("${markOf(name)}", "${version}") end`;

export type Module = { readonly bytes: Buffer; readonly sha256: string };

/** The modules, by paths such as `/wasm/one`. */
export async function buildModules(): Promise<ReadonlyMap<string, Module>> {
  const modules = new Map<string, Module>();
  for (const name of extensionNames) {
    const bytes = buildPlugin(markOf(name));
    modules.set(`/wasm/${name}`, { bytes, sha256: sha256Of(bytes) });
    modules.set(`/native/${name}`, await buildModule("http", { HEADER: markOf(name) }));
  }
  return modules;
}
