// Serves the middleware that the argument names, as a pod does.
import { serve } from "@gatewright/middleware";
import { all } from "./all.ts";

const middleware = new Map(Object.entries(all)).get(process.argv[2] ?? "");
if (!middleware) throw new Error(`name one of ${Object.keys(all).join(", ")}`);
await serve(middleware);
