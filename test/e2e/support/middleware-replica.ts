// A server of middleware in a process of its own, which prints its port. Its argument is a `Replica` as JSON.
import { setTimeout as sleep } from "node:timers/promises";
import { type Middleware, serve } from "@gatewright/middleware";

export type Replica = Omit<Middleware, "handle"> & { readonly lookupMs?: number; readonly shutdownDelayMs?: number };

const { lookupMs, shutdownDelayMs, ...needs }: Replica = JSON.parse(process.argv[2] ?? "{}");
const { port } = await serve(
  {
    ...needs,
    async handle(request, next) {
      if (lookupMs) await sleep(lookupMs);
      request.headers.set("x-tenant", "shop");
      return next();
    },
  },
  { port: 0, host: "127.0.0.1", ...(shutdownDelayMs !== undefined && { shutdownDelayMs }) },
);
process.stdout.write(`${port}\n`);
