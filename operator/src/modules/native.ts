import { open } from "node:fs/promises";
import { findAbiVersion } from "./elf/abi-version.ts";
import { readSharedLibrary, type SharedLibrary } from "./elf/elf-file.ts";
import { ModuleFault } from "./fault.ts";
import type { ModuleRequest } from "./types.ts";

/** The metadata in a native module's file. */
export type NativeModule = Pick<SharedLibrary, "architecture" | "libraries" | "glibcMinor"> & {
  /** The Envoy hooks that the module exports, without their common prefix. */
  readonly hooks: ReadonlySet<string>;
  readonly abiVersion: string | undefined;
  readonly startsThreads: boolean;
};

const hookPrefix = "envoy_dynamic_module_on_";

/** The functions that start a thread in POSIX (also used by Rust and Go), C11 and libstdc++. */
const threadFunctions = /^(?:pthread_create$|thrd_create$|_ZNSt6thread15_M_start_thread)/;

/** The hooks that Envoy 1.40 requires for each use. */
const requiredHooks: Readonly<Record<ModuleRequest["use"], readonly string[]>> = {
  http: [
    "http_filter_config_new",
    "http_filter_config_destroy",
    "http_filter_new",
    "http_filter_request_headers",
    "http_filter_request_body",
    "http_filter_request_trailers",
    "http_filter_response_headers",
    "http_filter_response_body",
    "http_filter_response_trailers",
    "http_filter_stream_complete",
    "http_filter_destroy",
    "http_filter_http_callout_done",
    "http_filter_http_stream_headers",
    "http_filter_http_stream_data",
    "http_filter_http_stream_trailers",
    "http_filter_http_stream_complete",
    "http_filter_http_stream_reset",
    "http_filter_scheduled",
    "http_filter_downstream_above_write_buffer_high_watermark",
    "http_filter_downstream_below_write_buffer_low_watermark",
  ],
  network: [
    "network_filter_config_new",
    "network_filter_config_destroy",
    "network_filter_new",
    "network_filter_new_connection",
    "network_filter_read",
    "network_filter_write",
    "network_filter_event",
    "network_filter_destroy",
  ],
};

/** Reads a native module's file without loading its code. */
export async function readNativeModule(path: string): Promise<NativeModule> {
  const file = await open(path);
  try {
    const { exports, imports, ...library } = await readSharedLibrary(file);
    const hooks = [...exports]
      .filter((name) => name.startsWith(hookPrefix))
      .map((name) => name.slice(hookPrefix.length));
    if (!hooks.includes("program_init"))
      throw new ModuleFault(
        "InvalidModule",
        `it is not a dynamic module for Envoy: it has no function ${hookPrefix}program_init`,
      );
    const startsThreads = imports.values().some((name) => threadFunctions.test(name));
    return { ...library, hooks: new Set(hooks), abiVersion: await findAbiVersion(file), startsThreads };
  } finally {
    await file.close();
  }
}

/** Throws if a module lacks a hook that Envoy requires for this use. */
export function assertRequiredHooks({ hooks }: NativeModule, use: ModuleRequest["use"]): void {
  const missing = requiredHooks[use].filter((hook) => !hooks.has(hook));
  if (missing.length === 0) return;
  const [first = ""] = missing;
  throw new ModuleFault(
    "InvalidModule",
    `it is not ${use === "http" ? "an HTTP" : "a network"} filter: ${missing.length} functions are missing, such as ${hookPrefix}${first}`,
  );
}

export const takesRouteConfig = ({ hooks }: NativeModule): boolean =>
  hooks.has("http_filter_per_route_config_new") && hooks.has("http_filter_per_route_config_destroy");
