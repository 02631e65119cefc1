// Counts the calls of each function with V8's coverage, so that the code needs no counters of its own.
import { Session } from "node:inspector/promises";
import path from "node:path";
import { pathToFileURL } from "node:url";

export type Calls = { readonly file: string; readonly name: string; readonly count: number };

const root = `${pathToFileURL(path.resolve(import.meta.dirname, "../../..")).href}/`;

/** The functions that `work` calls, by their place. Files are named from the root of the repository. */
export async function countCalls(work: () => void): Promise<ReadonlyMap<string, Calls>> {
  const session = new Session();
  session.connect();
  try {
    await session.post("Profiler.enable");
    await session.post("Profiler.startPreciseCoverage", { callCount: true });
    // Taking the counts resets them.
    await session.post("Profiler.takePreciseCoverage");
    work();
    const { result } = await session.post("Profiler.takePreciseCoverage");
    await session.post("Profiler.stopPreciseCoverage");
    return new Map(
      result.flatMap(({ url, functions }) =>
        functions.map(({ functionName: name, ranges: [range] }) => {
          const file = url.replace(root, "");
          return [`${file}, offset ${range?.startOffset}`, { file, name, count: range?.count ?? 0 }] as const;
        }),
      ),
    );
  } finally {
    session.disconnect();
  }
}
