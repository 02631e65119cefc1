/** An error that the user can fix. The message says how. */
export class ImageError extends Error {
  override readonly name = "ImageError";
}

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** This machine cannot get Debian's packages. A base image can take their place, except for the mesh. */
export class NoDebianError extends ImageError {
  /** What to do for those who need the packages. */
  readonly advice: string;

  constructor(message: string, advice: string) {
    super(message);
    this.advice = advice;
  }
}
