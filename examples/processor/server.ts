// The processor as it runs in a pod.
import { serve } from "./processor.ts";
import { checkSignature } from "./signature.ts";

const secret = process.env["WEBHOOK_SECRET"];
if (!secret) throw new Error("set WEBHOOK_SECRET");

const server = await serve("0.0.0.0:9002", checkSignature(secret));
process.once("SIGTERM", () => server.tryShutdown(() => process.exit()));
