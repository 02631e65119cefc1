// Keeps V8's compiled code between starts, since compiling takes more than half of a start. The cache is in the user's
// own folder, and whoever can write there can run code as the user anyway.
import { constants, enableCompileCache, registerHooks } from "node:module";
import { join } from "node:path";
import { setFlagsFromString } from "node:v8";
import { userCacheFolder } from "./core/lib/cache-folder.ts";

/** These run in pods, where the memory of functions that are never called matters more than the start. */
const podCommands: ReadonlySet<string | undefined> = new Set(["operator", "agent", "node", "capture-test"]);

/**
 * Node caches a module before it runs, and V8 compiles a function only at its first call, so the cache would lack nearly
 * all functions. With `--no-lazy` it has them. V8 rejects a cache that was made with other flags, also those of Node's
 * own modules. So the flag is set only while a chunk of our bundle is compiled, and such chunks have their own folder.
 */
function compileWholeChunks(): void {
  const compileLazily = () => setFlagsFromString("--lazy");
  registerHooks({
    resolve(specifier, context, next) {
      const resolved = next(specifier, context);
      if (/\/dist\/bundled\/[^/]+\.js$/.test(resolved.url)) {
        setFlagsFromString("--no-lazy");
        queueMicrotask(compileLazily);
      } else compileLazily();
      return resolved;
    },
  });
}

export function cacheCompiledCode(command: string | undefined): void {
  const isInPod = podCommands.has(command);
  const { status } = enableCompileCache(join(userCacheFolder(), "compiled", isInPod ? "" : "whole"));
  // The image and `$NODE_COMPILE_CACHE` choose the folder earlier, and for all commands.
  if (!isInPod && status === constants.compileCacheStatus.ENABLED) compileWholeChunks();
}
