// Does what a page says, as a reader would in a clone of the repository.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { cp, mkdtemp, readdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { type Block, blocksOf } from "../docs/examples.ts";
import { runCommand } from "../lab/run-command.ts";
import { poll } from "../support/wait.ts";
import { envoyBinary } from "../support/envoy.ts";
import { freePort } from "../support/free-port.ts";
import { needProgram } from "../support/needs.ts";

export const root = path.resolve(import.meta.dirname, "../..");

/** The examples in YAML. The processor is a project of its own. */
export const exampleNames = readdirSync(path.join(root, "examples"), { withFileTypes: true })
  .filter((entry) => entry.isDirectory() && entry.name !== "processor")
  .map(({ name }) => name);

export const blocksIn = (page: string) => blocksOf(path.join(root, page));

export type Place = {
  /** The folder to work in, which is removed at the end. Default: a clone of the repository. */
  readonly folder?: string;
  /** Changes each command, answer and example file. */
  readonly adapt?: (text: string) => string;
  /** Wraps each command. */
  readonly inside?: (command: readonly string[]) => readonly string[];
  readonly environment?: NodeJS.ProcessEnv;
};

export type Reader = {
  readonly folder: string;
  /**
   * Runs `sh` blocks whole and `console` blocks command by command. Each must succeed and print what is shown, if anything is.
   * The command of a block marked `terminal` runs until `interrupt`, and a block marked `save=FILE` is written there.
   */
  readonly follow: (...blocks: readonly Block[]) => Promise<void>;
  /** Presses Ctrl-C in all terminals. */
  readonly interrupt: () => Promise<unknown>;
  readonly close: () => Promise<void>;
};

export async function openReader(place: Place): Promise<Reader> {
  needProgram("curl");
  const { adapt = (text) => text, inside = (command) => command, environment = process.env } = place;
  const folder = place.folder ?? (await cloneRepository(adapt));
  const env = { ...environment, GATEWRIGHT_ENVOY: await envoyBinary(), npm_config_update_notifier: "false" };
  const shell = (script: string) => inside(["bash", "-ec", `cd ${folder}\n${script}`]);
  const terminals: (() => Promise<unknown>)[] = [];
  let printed = "";

  function openTerminal(command: string): void {
    const [program = "", ...args] = shell(command);
    const child = spawn(program, args, { env, detached: true, stdio: ["ignore", "pipe", "pipe"] });
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk: Buffer) => (printed += String(chunk)));
    const closed = once(child, "close");
    terminals.push(() => {
      if (child.pid !== undefined && child.exitCode === null) process.kill(-child.pid, "SIGINT");
      return closed;
    });
  }

  async function run(script: string, shown = ""): Promise<true> {
    const { code, stdout, stderr } = await runCommand(shell(script), { env });
    const report = `${script}\n${stdout}${stderr}\nin the terminals:\n${printed.slice(-3000)}`;
    if (shown !== "") assert.equal(stdout.replaceAll("\r", ""), shown, report);
    assert.equal(code, 0, report);
    return true;
  }

  async function followSession(text: string, isTerminal: boolean): Promise<void> {
    let functions = "";
    let hasAnswered = false;
    for (const [, command = "", shown = ""] of text.matchAll(/^\$ (.*)\n((?:(?!\$ ).*\n)*)/gm)) {
      if (isTerminal) openTerminal(command);
      else if (/^\w+\(\) /.test(command)) functions += `${command}\n`;
      else if (hasAnswered || shown === "") await run(functions + command, shown);
      // A reader is slower than this test, so the first check may come too early.
      else hasAnswered = await poll(command, () => run(functions + command, shown));
    }
  }

  const interrupt = () => Promise.all(terminals.splice(0).map((end) => end()));
  return {
    folder,
    follow: async (...blocks) => {
      for (const { language, marks, text } of blocks) {
        const file = marks.find((mark) => mark.startsWith("save="))?.slice("save=".length);
        if (file !== undefined) await writeFile(path.join(folder, file), adapt(text));
        if (language === "sh") await run(adapt(text));
        if (language === "console") await followSession(adapt(text), marks.includes("terminal"));
      }
    },
    interrupt,
    close: async () => {
      await interrupt();
      await rm(folder, { recursive: true, force: true });
    },
  };
}

/** Other programs on this machine may have the ports that the pages name. */
export async function openReaderOnFreePorts(place: Omit<Place, "adapt"> = {}): Promise<Reader> {
  const shown = ["8080", "8443", "3001", "3002", "3003", "3004", "3005"];
  const free = await Promise.all(shown.map(() => freePort()));
  const ports = new RegExp(String.raw`\b(${shown.join("|")})\b`, "g");
  return await openReader({
    ...place,
    adapt: (text) => text.replaceAll(ports, (port) => String(free[shown.indexOf(port)])),
  });
}

/** A folder with a copy of the examples, and links to what the commands need after `npm ci`. */
async function cloneRepository(adapt: (text: string) => string): Promise<string> {
  const folder = await mkdtemp(path.join(tmpdir(), "gatewright-reader-"));
  for (const name of ["package.json", "node_modules", "operator", "test"])
    await symlink(path.join(root, name), path.join(folder, name));
  const examples = path.join(folder, "examples");
  await cp(path.join(root, "examples"), examples, { recursive: true });
  for (const name of await readdir(examples, { recursive: true })) {
    const file = path.join(examples, name);
    if (/\.(ts|yaml)$/.test(name)) await writeFile(file, adapt(await readFile(file, "utf8")));
  }
  return folder;
}
