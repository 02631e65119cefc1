// Each answer that differs from a recorded release's, under the words of CHANGELOG.md that announce it.

export type Difference = {
  /** A part of a line that stands above the release's heading. */
  readonly changelog: string;
  /** Today's answers. */
  readonly answers: Readonly<Record<string, string>>;
};

export const differences: readonly Difference[] = [];
