// Verifies the signature of one large file off the main thread. `file-signatures.ts` starts it.
import { parentPort, workerData } from "node:worker_threads";
import { verifyFileSignature } from "./verify-file.ts";

if (parentPort) parentPort.postMessage(await verifyFileSignature(workerData), []);
