// Handles large AdmissionReviews off the main thread. `reviewer.ts` starts it.
import { parentPort } from "node:worker_threads";
import type { ValidationContext } from "./validators.ts";
import { type CompletedReview, reviewAdmission } from "./review.ts";

export type ReviewRequest = { readonly text: Uint8Array; readonly surroundings: ValidationContext };
export type ReviewResult = CompletedReview | undefined;
/** The thread says `started` once, and then responds to each request with a result. */
export type ThreadMessage = "started" | ReviewResult;

const send = (message: ThreadMessage) => parentPort?.postMessage(message, []);

parentPort?.on("message", ({ text, surroundings: validationContext }: ReviewRequest) => {
  send(reviewAdmission(Buffer.from(text).toString(), validationContext));
});
send("started");
