// Continuously requests one path over persistent HTTP/1.1 and HTTP/2 connections. Prints the number of denied requests as JSON for each
// input line, and counts by status at the end.
import { createInterface } from "node:readline";
import { openHttp1, openHttp2, startLoop } from "../../support/kept-connections.ts";

export type KeptOptions = { readonly address: string; readonly host: string; readonly path: string };
export type KeptCommand = { readonly isLast?: true };
export type KeptResult = {
  readonly refused: number;
  /** Whether all connections stayed open. */
  readonly areKept: boolean;
  readonly statuses: Readonly<Record<string, number>>;
};

const { path, ...place } = JSON.parse(process.argv[2] ?? "{}") as KeptOptions;
const target = { ...place, port: 80 };
const connections = [openHttp1, openHttp2].flatMap((open) => Array.from({ length: 4 }, () => open(target)));
const loops = connections.map((connection) => startLoop(connection, path, {}));

async function report({ isLast }: KeptCommand): Promise<KeptResult> {
  const statuses: Record<string, number> = {};
  if (isLast === true)
    for (const loop of loops)
      for (const [status, count] of await loop.stop()) statuses[status] = (statuses[status] ?? 0) + count;
  return {
    refused: loops.reduce((sum, { answers }) => sum + answers(403), 0),
    areKept: connections.every(({ isKept }) => isKept()),
    statuses,
  };
}

createInterface(process.stdin)
  .on("line", (line) => {
    void report(JSON.parse(line) as KeptCommand).then((result) => process.stdout.write(`${JSON.stringify(result)}\n`));
  })
  .on("close", () => process.exit(0));
