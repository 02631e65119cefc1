import { type ReaderLab, readerLab } from "../../cluster/support/reader-lab.ts";
import type { Block } from "../../docs/examples.ts";
import type { Reader } from "../../examples/reader.ts";
import { buildPrograms, type GoProgram, labPrograms, mustRun } from "../../lab/index.ts";
import { needProgram } from "../../support/needs.ts";

const report = (line: string) => void process.stderr.write(`${line}\n`);

/** Call it in a `describe`. The suite's time limit does not count the builds. */
export function useCluster(name: string, programs: readonly GoProgram[]): ReaderLab {
  const cluster = readerLab(`controllers-${name}`);
  before(async function () {
    this.timeout(0);
    needProgram("curl");
    await buildPrograms([...labPrograms, ...programs], { report });
  });
  after(cluster.removeLab);
  return cluster;
}

export const pathOf = async (program: GoProgram): Promise<string> =>
  (await buildPrograms([program], { report }))[program.name] ?? "";

/** The folder with the sources of a Go module that a program requires. */
export async function sourcesOf(program: GoProgram, module: string): Promise<string> {
  const env = { ...process.env, ...program.environment };
  return JSON.parse(await mustRun(["go", "-C", program.module, "mod", "download", "-json", module], { env })).Dir;
}

/** The command runs until the reader is interrupted. */
export const inTerminal = (reader: Reader, command: string) =>
  reader.follow({ language: "console", marks: ["terminal"], text: `$ ${command}\n`, line: 0 });

export const marked = (blocks: readonly Block[], mark: string) => blocks.filter(({ marks }) => marks.includes(mark));
