/** A part of `npm run generate`. It is skipped if its inputs and outputs have not changed. */
export type CodegenStep = {
  /** The name in progress lines, for example `protobuf types`. */
  readonly name: string;
  /** Files and folders that the output depends on, relative to the repository. Tests and `testdata` do not count. */
  readonly inputs: readonly string[];
  /** Folders and files that only this step writes, relative to the repository. */
  readonly outputs: readonly string[];
  /**
   * Generates the outputs. `report` prints progress; a `CodegenError` names file and line.
   *
   * `stage` returns the absolute path for writing an output or a file in one. Staged outputs replace the real ones when
   * the step has succeeded.
   */
  readonly run: (report: (line: string) => void, stage: (output: string) => string) => Promise<void>;
};

/** An error that the user can fix. If it is in an input file, the message names the file. */
export class CodegenError extends Error {
  override readonly name = "CodegenError";
}
