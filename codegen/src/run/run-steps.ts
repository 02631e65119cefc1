// Runs the steps of `npm run generate`, and skips those whose inputs and outputs have the same hashes as last time.
import { mkdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import type { CodegenStep } from "../step.ts";
import { hashFiles } from "./hash.ts";
import { createStage } from "./stage.ts";

export type RunStepsOptions = {
  /** The folder that paths of steps are relative to. */
  readonly root: string;
  /** The folder for hashes and unfinished outputs, on the same file system as `root`. */
  readonly cacheFolder: string;
  /** Run every step, even if it is up to date. */
  readonly force: boolean;
  readonly print: (line: string) => void;
};

export type StepOutcome = { readonly name: string; readonly kind: "ran" | "up to date" };

/** Runs outdated steps in order. A failure ends the run and leaves the last outputs of the step in place. */
export const runSteps = async (
  steps: readonly CodegenStep[],
  options: RunStepsOptions,
): Promise<readonly StepOutcome[]> => {
  const outcomes: StepOutcome[] = [];
  for (const step of steps) outcomes.push({ name: step.name, kind: await runStep(step, options) });
  return outcomes;
};

const runStep = async (step: CodegenStep, options: RunStepsOptions): Promise<StepOutcome["kind"]> => {
  const slug = step.name.toLowerCase().replaceAll(/[^a-z0-9]+/g, "-");
  const stateFile = path.join(options.cacheFolder, `${slug}.state`);
  const inputs = await hashFiles(options.root, step.inputs, isTest);
  const before = await readFile(stateFile, "utf8").catch(() => "");
  if (!options.force && before === stateText(inputs, await hashFiles(options.root, step.outputs))) {
    options.print(`${step.name}: up to date`);
    return "up to date";
  }
  options.print(`${step.name}: …`);
  const stage = await createStage(options.root, path.join(options.cacheFolder, "stage", slug), step.outputs);
  try {
    await step.run((line) => options.print(`${step.name}: ${line}`), stage.stagedPath);
    await stage.commit();
  } catch (error) {
    await stage.discard();
    throw error;
  }
  await mkdir(options.cacheFolder, { recursive: true });
  // This is the hash from before the run, so an input that was edited meanwhile makes the step outdated again.
  await writeFile(stateFile, stateText(inputs, await hashFiles(options.root, step.outputs)));
  options.print(`${step.name}: done`);
  return "ran";
};

const stateText = (inputs: string, outputs: string) => `inputs ${inputs}\noutputs ${outputs}\n`;

// Whether a file is a test or its data, which do not affect the output.
const isTest = (file: string) => /\.test\.ts$|_test\.go$|\/testdata\//.test(file);
