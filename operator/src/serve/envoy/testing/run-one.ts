// Runs one Envoy under a watchdog and prints its pid when it is ready, so that a test can kill this process. Arguments:
// binary, folder, port.
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { silentLogger } from "../../../core/lib/index.ts";
import { startEnvoyProcess } from "../envoy-process.ts";
import { createWatchdog } from "../watchdog.ts";
import { directResponseBootstrap } from "./direct-response.ts";

const [binary = "", folder = "", port = ""] = process.argv.slice(2);
mkdirSync(folder, { recursive: true });
const envoy = startEnvoyProcess({
  binary,
  folder: join(folder, "one"),
  bootstrap: (socket) => directResponseBootstrap(socket, Number(port), "hello"),
  concurrency: 1,
  verbose: false,
  logger: silentLogger,
  guard: createWatchdog(folder),
  onState: ({ kind }) => {
    if (kind === "ready") process.stdout.write(`${envoy.pid()}\n`);
  },
});
