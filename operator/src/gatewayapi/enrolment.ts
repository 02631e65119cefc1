import type { CallerMatch, CapturedPort, Carried, EnrolmentStep } from "../core/ir/index.ts";
import type { Problem } from "./problem.ts";

/** A port of a Service whose ServicePolicy sets `mtls`. */
export type Enrolment = CapturedPort & {
  /** The key of that policy. */
  readonly policy: string;
  readonly createdAt: string;
  readonly carries: Carried;
  readonly targetPort: number | string;
  /** The Service's selector. */
  readonly labels: Readonly<Record<string, string>>;
  readonly callers: readonly CallerMatch[];
  readonly refusesPlaintext: boolean;
  /** Why the port is closed to everybody. */
  readonly problem?: Problem;
};

export type EnrolledPort = Enrolment & { readonly step: EnrolmentStep };

/** Whether the receiver runs the filters of the Service, so that callers do not. */
export const isFilteredByReceiver = ({ step, carries }: EnrolledPort): boolean =>
  step !== "receiving" && carries === "requests";
