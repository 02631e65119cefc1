import { StringValueSchema } from "@bufbuild/protobuf/wkt";
import { FailurePolicy, type PluginConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/wasm/v3/wasm_pb";
import { calloutsVariable, type TrafficExtension, type WasmCode } from "../../core/ir/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { buildCapabilities, buildModuleFile } from "../native/index.ts";

const policies = {
  FAIL_CLOSE: FailurePolicy.FAIL_CLOSED,
  FAIL_OPEN: FailurePolicy.FAIL_OPEN,
  FAIL_RELOAD: FailurePolicy.FAIL_RELOAD,
};

export function buildPlugin(
  { origin, callouts, restarts }: TrafficExtension,
  code: WasmCode,
): Init<typeof PluginConfigSchema> {
  const name = `${origin.namespace}.${origin.name}`;
  return {
    name,
    rootId: code.rootId,
    ...(code.config !== "" && { configuration: packAny(StringValueSchema, { value: code.config }) }),
    failurePolicy: policies[restarts ? "FAIL_RELOAD" : code.failStrategy],
    // Envoy 1.40 deprecates this field in favour of one in the VM's configuration. We keep it, because an Envoy that
    // does not know the new field would allow everything.
    capabilityRestrictionConfig: buildCapabilities({ call: callouts.length > 0, isPrivileged: code.isPrivileged }),
    vm: {
      case: "vmConfig",
      value: {
        // The ID names the extension, because plugins with the same ID share their data. It also names the
        // capabilities, because a running VM keeps those with which it started.
        vmId: `${name}${callouts.length > 0 ? "+calls" : ""}${code.isPrivileged ? "+root" : ""}`,
        runtime: "envoy.wasm.runtime.v8",
        code: buildModuleFile(code.file),
        environmentVariables: {
          keyValues: { ...code.env, ...(callouts.length > 0 && { [calloutsVariable]: callouts.join(",") }) },
          hostEnvKeys: [...code.hostEnv],
        },
      },
    },
  };
}
