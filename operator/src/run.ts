// The composition root: the command line in this process.
import { exitOnEarlySignal, exitWithNpx } from "./commands/cli/end-signals.ts";
import { cacheCompiledCode } from "./compile-cache.ts";

// Before the slow imports: a server may get a signal at any moment.
exitOnEarlySignal(process.argv[2]);
exitWithNpx(process.env);

// A reader that has seen enough (`gatewright translate … | head`) is no error.
process.stdout.on("error", (error: NodeJS.ErrnoException) => {
  if (error.code !== "EPIPE") throw error;
  process.exit(0);
});

cacheCompiledCode(process.argv[2]);
const { processIo, runCli } = await import("./commands/cli/index.ts");
process.exitCode = await runCli(process.argv.slice(2), processIo);
