import { benchPressure } from "./pressure.ts";
import { benchPushBack } from "./push-back.ts";
import { benchSizes } from "./sizes.ts";
import { benchSoak } from "./soak.ts";
import { benchUploads } from "./uploads.ts";

const usage = `Usage: npm run bench -- unattended NAME [arguments]

Each runs a real Envoy on Linux, and sends traffic only over loopback.

  pressure [pattern [MiB [seconds]]]  paused, slow and idle clients, and new keys of rate limits, ask examples/production for more
                                      than its memory limit (default 512 MiB), and stay (default 20 s); needs nginx and ss
  uploads [window…]                   an upload over HTTP/2 at 100 ms, beside nginx; needs curl and nginx
  sizes [clients|workers]             what a connection, a stream, a worker, a script and the cache take; needs ss
  soak [seconds [rounds a second]]    ever new names, tokens, cookies, keys and addresses (default 3600 s, 20 rounds)
  push-back [seconds]                 PostgreSQL and RabbitMQ read nothing (default 300 s); needs the programs of both in PATH
`;

const benches: Readonly<Record<string, (args: readonly string[]) => Promise<boolean>>> = {
  pressure: benchPressure,
  uploads: benchUploads,
  sizes: benchSizes,
  soak: benchSoak,
  "push-back": benchPushBack,
};

/** Returns the exit code. */
export async function benchUnattended([name = "", ...args]: readonly string[]): Promise<number> {
  const bench = benches[name];
  if (bench !== undefined) return (await bench(args)) ? 0 : 1;
  console.log(usage);
  return name === "--help" ? 0 : 2;
}
