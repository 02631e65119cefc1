// The commands of a checkout and their flags, as `--help` shows them.
import { execFile } from "node:child_process";
import { existsSync, realpathSync } from "node:fs";
import path from "node:path";
import { promisify } from "node:util";
import type * as Cli from "@gatewright/operator/cli";
import { importPathsOf, packagesOf } from "./exports.ts";

/** For each command, such as `gatewright module push`: `--flag`, `--flag VALUE`, and `--flag=choice` for each choice. */
export type Commands = Readonly<Record<string, readonly string[]>>;

/** The npm scripts that the guides tell users to run. */
const scripts = {
  "npm run charts": "charts/src/main.ts",
  "npm run image": "image/src/main.ts",
  "npm run deploy": "image/src/deploy/main.ts",
};
/** The operator runs these in pods; its help does not list them. */
const hidden: Readonly<Record<string, readonly string[]>> = { gatewright: ["fetch-module"] };

export async function readCommands(checkout: string): Promise<Commands> {
  const programs = [
    ...packagesOf(checkout).flatMap(({ folder, bin = {} }) =>
      Object.entries(bin).map(([name, file]) => [
        name,
        path.join(folder, file.replace(/dist\/(.*)\.js$/, "src/$1.ts")),
      ]),
    ),
    ...Object.entries(scripts).map(([name, file]) => [name, path.join(realpathSync(checkout), file)]),
  ];
  const cli: typeof Cli = await import(importPathsOf(checkout).get("@gatewright/operator/cli") ?? "");
  const commands: Record<string, readonly string[]> = {};
  async function visit(name: string, words: readonly string[], help: string): Promise<void> {
    const line = [name, ...words].join(" ");
    const isOwnHelp = help.startsWith(`Usage: ${line} `);
    if (words.length > 0 && !isOwnHelp) return;
    commands[line] = flagsIn(help);
    for (const word of [...subcommandsIn(help), ...(hidden[line] ?? [])])
      if (name === "gatewright") await visit(name, [...words, word], await helpOfSubcommand(cli, [...words, word]));
      // The other programs have one help for all their commands.
      else commands[`${line} ${word}`] = [];
  }
  // A program may have two names.
  for (const [file = "", named] of Map.groupBy(programs, ([, each]) => each)) {
    if (!existsSync(file)) continue;
    const help = await helpOfProgram(checkout, file);
    for (const [name = ""] of named) await visit(name, [], help);
  }
  return commands;
}

async function helpOfProgram(checkout: string, file: string): Promise<string> {
  const args = ["--conditions=source", file, "--help"];
  return (await promisify(execFile)(process.execPath, args, { cwd: checkout })).stdout;
}

/** Asks `gatewright` in this process, which loads it once for all its commands. */
async function helpOfSubcommand({ runCli, processIo }: typeof Cli, words: readonly string[]): Promise<string> {
  let help = "";
  const code = await runCli([...words, "--help"], { ...processIo, out: (text) => void (help += text) });
  if (code !== 0) throw new Error(`gatewright ${words.join(" ")} --help: exit code ${code}`);
  return help;
}

function subcommandsIn(help: string): readonly string[] {
  const groups = help.match(/^Commands.*:\n(?: .*\n)+/gm) ?? [];
  const listed = groups.join("").match(/(?<=^ {2})[a-z][\w-]*/gm) ?? [];
  const inUsage = help.match(/(?<=^(?:Usage:| {6}) gatewright-\w+ )[a-z][\w-]*/gm) ?? [];
  return [...listed, ...inUsage].filter((word) => word !== "help");
}

export function flagsIn(help: string): readonly string[] {
  const options = help.matchAll(
    /^ {2}(?:(-\w|--[\w-]+), )?(--[\w-]+|-\w)( <| \[| [A-Z][A-Z:=|]*\b)?(.*(?:\n {4,}.*)*)/gm,
  );
  const flags = [...options].flatMap(([, first, long = "", value, text = ""]) => {
    const choices = /choices:((?:\s+"[^"]*",?)+)/.exec(text)?.[1]?.matchAll(/"([^"]*)"/g) ?? [];
    const names = first === undefined ? [long] : [first, long];
    const spellings = { " [": ["", " VALUE"], "": [""] }[value ?? ""] ?? [" VALUE"];
    return [
      ...names.flatMap((name) => spellings.map((spelling) => name + spelling)),
      ...[...choices].map(([, choice]) => `${long}=${choice}`),
    ];
  });
  return [...new Set(flags)];
}
