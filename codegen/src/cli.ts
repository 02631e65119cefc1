#!/usr/bin/env node
// The entry point of `gatewright-codegen`, which generates types and cdk8s constructs for the APIs of other projects.
import { runCodegen } from "./anywhere/index.ts";

process.exitCode = await runCodegen(process.argv.slice(2), { out: console.log, err: console.error });
