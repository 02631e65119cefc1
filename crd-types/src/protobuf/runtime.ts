// The runtime of generated protobuf code. It wraps the library's `fileDesc`, which would otherwise take half of the
// load time to follow imports: see `importOf`.
import type { DescFile } from "@bufbuild/protobuf";
import { fileDesc as describe, type GenFile } from "@bufbuild/protobuf/codegenv2";
import { importOf } from "./import-of.ts";

export * from "@bufbuild/protobuf/codegenv2";

export const fileDesc = (base64: string, imports?: DescFile[]): GenFile => describe(base64, imports?.map(importOf));
