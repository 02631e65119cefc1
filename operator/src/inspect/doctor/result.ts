export type DoctorResult = {
  /** `unknown`: the check could not be made, mostly for lack of rights. */
  readonly verdict: "ok" | "warning" | "error" | "unknown";
  readonly message: string;
  /** What to do. */
  readonly advice?: string;
};

export const ok = (message: string): DoctorResult => ({ verdict: "ok", message });
export const warning = (message: string, advice: string): DoctorResult => ({ verdict: "warning", message, advice });
export const error = (message: string, advice: string): DoctorResult => ({ verdict: "error", message, advice });
export const unknownResult = (message: string): DoctorResult => ({ verdict: "unknown", message });

/** The problems, or else a result that says that there are none. */
export const problemsOrOk = (problems: readonly DoctorResult[], message: string): readonly DoctorResult[] =>
  problems.length > 0 ? problems : [ok(message)];
