#!/usr/bin/env node
// The entry point of `gatewright-codegen`, which generates TypeScript for other projects' Go API types or CRDs.
import { runCodegen } from "./anywhere/index.ts";

process.exitCode = await runCodegen(process.argv.slice(2), { out: console.log, err: console.error });
