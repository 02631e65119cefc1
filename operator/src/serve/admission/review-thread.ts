// Answers large AdmissionReviews off the main thread. `reviewer.ts` starts it.
import { parentPort } from "node:worker_threads";
import type { Surroundings } from "./validators.ts";
import { review, type Reviewed } from "./review.ts";

export type ReviewRequest = { readonly text: Uint8Array; readonly surroundings: Surroundings };
export type Report = Reviewed | undefined;
/** The thread says `started` once, and then answers each request with a report. */
export type ThreadMessage = "started" | Report;

const send = (message: ThreadMessage) => parentPort?.postMessage(message, []);

parentPort?.on("message", ({ text, surroundings }: ReviewRequest) => {
  send(review(Buffer.from(text).toString(), surroundings));
});
send("started");
