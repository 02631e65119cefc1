// Answers large AdmissionReviews off the main thread. `reviewer.ts` starts it.
import { parentPort } from "node:worker_threads";
import type { Surroundings } from "./validators.ts";
import { review, type Reviewed } from "./review.ts";

export type ReviewRequest = { readonly text: Uint8Array; readonly surroundings: Surroundings };
export type Report = Reviewed | undefined;

parentPort?.on("message", ({ text, surroundings }: ReviewRequest) => {
  const report: Report = review(Buffer.from(text).toString(), surroundings);
  parentPort?.postMessage(report, []);
});
