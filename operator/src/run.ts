// The composition root: the command line in this process.
import { enableCompileCache } from "node:module";
import { join } from "node:path";
import { userCacheFolder } from "./core/lib/cache-folder.ts";
import { exitOnEarlySignal, exitWithNpx } from "./commands/cli/end-signals.ts";

// Before the slow imports: a server may get a signal at any moment.
exitOnEarlySignal(process.argv[2]);
exitWithNpx(process.env);

// A reader that has seen enough (`gatewright translate … | head`) is no error.
process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  if (error.code !== "EPIPE") throw error;
  process.exit(0);
});

// Compiling takes more than half of a start, so it is cached. The cache is in the user's own folder, and whoever can
// write there can run code as the user anyway.
enableCompileCache(join(userCacheFolder(), "compiled"));
const { processIo, runCli } = await import("./commands/cli/index.ts");
process.exitCode = await runCli(process.argv.slice(2), processIo);
