import { readFile } from "node:fs/promises";
import { testProgram } from "./test-programs.ts";

/** Returns the plugin in `wasm-plugin/`, compiled. */
export const buildWasmPlugin = async (): Promise<Buffer> => readFile(await testProgram("wasmPlugin"));
